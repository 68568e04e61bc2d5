using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0134_WorkflowStateWritten
{
    public const string Id = "DIKE0134";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Workflow's state is written outside the workflow",
        "The workflow's next step overwrites '{0}'; set flow.State in the workflow, after a signal or an update, or use another field",
        RuleCategory.Shape,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A field with [DikeWorkflowState] follows the workflow's flow.State, so any other change of it is lost.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Checks one part of a class.</summary>
    public static IEnumerable<Diagnostic> Check(TypeDeclarationSyntax part, SemanticModel model, CancellationToken cancellation)
    {
        IFieldSymbol[] state = model.GetDeclaredSymbol(part, cancellation) is INamedTypeSymbol type ? [.. InteractionShape.StateOf(type)] : [];
        return from name in state.Length == 0 ? [] : part.DescendantNodes(node => node is not ConstructorDeclarationSyntax)
                   .OfType<IdentifierNameSyntax>()
               where state.Any(field => field.Name == name.Identifier.ValueText)
               let use = name.Parent is MemberAccessExpressionSyntax access && access.Name == name ? access : (SyntaxNode)name
               let reference = model.GetOperation(use, cancellation) as IFieldReferenceOperation
               where reference is not null && state.Any(field => field.IsSame(reference.Field)) && IsWritten(reference)
               select Diagnostic.Create(Descriptor, use.GetLocation(), reference.Field.Name);
    }

    /// <summary>Whether a variable, or something inside it, is assigned, passed by reference, or changed by a method of a collection.</summary>
    public static bool IsWritten(IOperation value) => value.Parent switch
    {
        IAssignmentOperation assignment => assignment.Target == value,
        IIncrementOrDecrementOperation => true,
        IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } => true,
        IMemberReferenceOperation member => member.Instance == value && IsWritten(member),
        IArrayElementReferenceOperation element => element.ArrayReference == value && IsWritten(element),
        ITupleOperation tuple => IsWritten(tuple),
        IInvocationOperation call => call.Instance == value && ChangesCollection(call.TargetMethod),
        _ => false,
    };

    private static bool ChangesCollection(IMethodSymbol method) =>
        SymbolNames.NameOf(method.ContainingNamespace) == "System.Collections.Generic"
        && method.Name is "Add" or "AddRange" or "TryAdd" or "Insert" or "Remove" or "RemoveAt" or "RemoveAll" or "Clear" or "Sort"
            or "Push" or "Pop" or "Enqueue" or "Dequeue" or "UnionWith" or "ExceptWith";
}
