using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Rules;

internal static class DIKE0103_CompensationSkipped
{
    public const string Id = "DIKE0103";

    public static readonly DiagnosticDescriptor Descriptor = new(
        Id,
        "Compensation can be skipped",
        "This workflow can skip its compensation: {0}",
        RuleCategory.State,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "A cancel interrupts a delay or a signal in a catch, and StartOver runs no finally.",
        helpLinkUri: RuleCategory.HelpLink(Id));

    /// <summary>Checks an await, which stands in a method, local function or lambda.</summary>
    public static Diagnostic? Check(IAwaitOperation awaiting, IMethodSymbol within)
    {
        SyntaxNode site = awaiting.Syntax;
        string? problem = awaiting.Operation switch
        {
            _ when !WorkflowShape.IsTask(awaiting.Operation.Type) => null,
            IInvocationOperation { TargetMethod.Name: "StartOver" } =>
                site.Ancestors().Any(outer => outer is TryStatementSyntax { Finally: { } clause } && !clause.Contains(site))
                    ? "StartOver never returns, so the finally around it does not run; call it after the try statement"
                    : null,
            _ when site.Ancestors().Any(RunsToItsEnd) => null,
            _ when site.Ancestors().FirstOrDefault(Compensation.IsClause) is { } clause && WaitsBeforeACall(site, clause, within.ContainingType) =>
                "a cancel would interrupt this wait, and the calls after it; set flow.IsCancellable = false first",
            _ => null,
        };
        return problem is null ? null : Diagnostic.Create(Descriptor, site.GetLocation(), problem);
    }

    private static bool RunsToItsEnd(SyntaxNode clause) => clause is FinallyClauseSyntax
        || (clause is CatchClauseSyntax { Declaration.Type: var caught } && caught.GetLastToken().ValueText == "WorkflowCancelledException");

    private static bool WaitsBeforeACall(SyntaxNode site, SyntaxNode clause, INamedTypeSymbol type)
    {
        var code = new Compensation(type);
        return code.ReachedFrom([site]).Overlaps(["Delay", "DelayUntil", Compensation.SignalWait])
            && code.ReachedFrom(clause.DescendantNodes().Where(node => node.SpanStart >= site.SpanStart)).Overlaps(["Start", "Ask"])
            && !code.ReachedFrom([clause]).Contains("IsCancellable");
    }
}
