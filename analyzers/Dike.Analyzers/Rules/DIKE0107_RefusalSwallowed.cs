using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0107_RefusalSwallowed
{
    public const string Id = "DIKE0107";

    private const string Refusal = "DikeWorkflowRefusedException";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Workflow swallows the refusal of its state",
        "This catch also takes the refusal of flow.State, and the workflow then continues; catch WorkflowStepException instead, or throw again",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A state that Dike has refused arrives as a DikeWorkflowRefusedException. "
            + "Code that catches every exception continues as if the state were stored.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    public static Diagnostic? Check(ICatchClauseOperation clause) =>
        Swallows(clause) ? Diagnostic.Create(Descriptor, ((CatchClauseSyntax)clause.Syntax).CatchKeyword.GetLocation()) : null;

    public static bool Swallows(ICatchClauseOperation clause) =>
        clause.Parent is ITryOperation statement && DIKE0106_CancelSwallowed.TakesUnnamed(clause, Refusal)
        && statement.Body.Descendants().Any(MayBeRefused) && HasState(clause.SemanticModel!.GetEnclosingSymbol(clause.Syntax.SpanStart));

    private static bool MayBeRefused(IOperation operation) => operation switch
    {
        IAwaitOperation wait => WorkflowShape.IsTask(wait.Operation.Type),
        IPropertyReferenceOperation { Property.Name: "State", Instance.Type.Name: "WorkflowContext" } => true,
        _ => false,
    };

    /// <summary>A helper outside the machine's class names that class in the type of its context.</summary>
    private static bool HasState(ISymbol? symbol) => symbol switch
    {
        null or INamespaceSymbol => false,
        INamedTypeSymbol type when InteractionShape.StateOf(type).Any() => true,
        IMethodSymbol method when method.Parameters.Any(IsContextWithState) => true,
        _ => HasState(symbol.ContainingSymbol),
    };

    private static bool IsContextWithState(IParameterSymbol parameter) =>
        parameter.Type is INamedTypeSymbol { Name: "WorkflowContext", TypeArguments: var machines }
        && machines.OfType<INamedTypeSymbol>().Any(machine => InteractionShape.StateOf(machine).Any());
}
