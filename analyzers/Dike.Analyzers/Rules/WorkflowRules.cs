using System.Runtime.CompilerServices;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

/// <summary>Runs the rules about how a workflow is declared and what it awaits. It binds only files that name a type of workflows.</summary>
internal static class WorkflowRules
{
    // An edit keeps the other files' trees, so only its own text is searched again.
    private static readonly ConditionalWeakTable<SyntaxTree, StrongBox<bool>> Files = new();

    public static void Register(CompilationStartAnalysisContext start)
    {
        if (start.Compilation.SyntaxTrees.Any(MayApplyTo))
        {
            start.RegisterSemanticModelAction(OnFile);
        }
    }

    private static bool MayApplyTo(SyntaxTree file) => Files.GetValue(file, static tree => new(tree.ToString().Contains(WorkflowShape.Prefix))).Value;

    private static void OnFile(SemanticModelAnalysisContext context)
    {
        SemanticModel model = context.SemanticModel;
        SyntaxNode root = model.SyntaxTree.GetRoot(context.CancellationToken);
        if (!MayApplyTo(model.SyntaxTree))
        {
            return;
        }

        IEnumerable<Diagnostic> faults =
            root.DescendantNodes().SelectMany(node => Check(node, model, context.CancellationToken)).OfType<Diagnostic>();
        IEnumerable<Diagnostic> writes = root.DescendantNodes().OfType<TypeDeclarationSyntax>()
            .SelectMany(part => DIKE0134_WorkflowStateWritten.Check(part, model, context.CancellationToken));
        foreach (Diagnostic fault in faults.Concat(writes).Distinct())
        {
            context.ReportDiagnostic(fault);
        }
    }

    private static IEnumerable<Diagnostic?> Check(SyntaxNode node, SemanticModel model, CancellationToken cancellation) => node switch
    {
        TypeDeclarationSyntax declared when model.GetDeclaredSymbol(declared, cancellation) is { } type
            && WorkflowShape.MethodsOf(type).FirstOrDefault()?.Locations[0].SourceTree == node.SyntaxTree =>
            [.. DIKE0100_WorkflowInvalid.Check(type, model.Compilation)],
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Signal" or "Start" or "Ask" } }
            when model.GetOperation(node, cancellation) is IInvocationOperation call =>
            [DIKE0100_WorkflowInvalid.Check(call, model.GetEnclosingSymbol(node.SpanStart, cancellation)?.ContainingType)],
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name: GenericNameSyntax { Identifier.ValueText: "Update" } } }
            when model.GetOperation(node, cancellation) is IInvocationOperation call && DIKE0135_ValidatorWrites.IsUpdate(call) =>
            [DIKE0100_WorkflowInvalid.CheckUpdate(call), .. DIKE0135_ValidatorWrites.Check(call)],
        InvocationExpressionSyntax race when race.Expression.DescendantTokens().Any(token => token.ValueText == "WhenAny")
            && model.GetOperation(node, cancellation) is IInvocationOperation { TargetMethod.Name: "WhenAny" } call =>
            [DIKE0104_RaceLoserGoesOn.Check(call)],
        CatchClauseSyntax when model.GetOperation(node, cancellation) is ICatchClauseOperation clause =>
            [DIKE0106_CancelSwallowed.Check(clause) ?? DIKE0107_RefusalSwallowed.Check(clause)],
        AwaitExpressionSyntax when model.GetOperation(node, cancellation) is IAwaitOperation awaiting
            && model.GetEnclosingSymbol(node.SpanStart, cancellation) is IMethodSymbol within =>
            [DIKE0101_ForeignAwait.Check(awaiting, within), DIKE0103_CompensationSkipped.Check(awaiting, within)],
        _ => [],
    };
}
