using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Analyzers.Faults;

/// <summary>Words a finding for a workflow, which has its own context and no reply delegate.</summary>
internal static class WorkflowAdvice
{
    private const string UseAnEffect = "move it into an [Effect], and await flow.Start().TheEffect(...)";

    public static Finding For(Finding finding) => finding with
    {
        Advice = finding.Fault switch
        {
            Fault.Thread when IsAwaitUsing(finding.Steps.LastOrDefault()?.Site) =>
                "instead of await using, write try and finally, and await the step that cleans up in the finally",
            Fault.Thread when finding.Steps.LastOrDefault()?.Site is CommonForEachStatementSyntax { AwaitKeyword.RawKind: not 0 } =>
                "instead of await foreach, write a while loop that awaits a step for each item or page",
            Fault.Thread => Replacing(finding.Steps.LastOrDefault()?.Member?.Name),
            Fault.Cancellation => "use flow.Within(time, () => ...), or call Cancel() on the task",
            Fault.BroadCatch => "catch WorkflowStepException, or throw again",
            Fault.EffectCall => finding.Advice.Replace("in a command, write context.Start(this)", "write await flow.Start()"),
            Fault.Static => finding.Advice.Replace(LanguageFaults.SettingAdvice, "").Replace("context.", "flow."),
            _ when finding.Advice.Contains("context.Send") => "use flow.Ask",
            _ when finding.Advice.Contains("reply") || finding.Advice.Contains("context.Every") => UseAnEffect,
            _ => finding.Advice.Replace("context.", "flow."),
        },
    };

    /// <summary>What to write instead of a member of <c>Task</c>, or of any other awaitable.</summary>
    public static string Replacing(string? member) => member switch
    {
        "Delay" or "Sleep" or "Yield" => "use flow.Delay",
        "WhenAll" or "WhenAny" => "use WorkflowTask." + member,
        "Run" or "StartNew" => "call an async WorkflowTask helper, which runs beside its caller until that awaits it, or use an [Effect]",
        _ => "let a helper return WorkflowTask; for I/O, " + UseAnEffect,
    };

    /// <summary>Whether it stands at an await of a <c>WorkflowTask</c> method, which has a diagnostic of its own.</summary>
    public static bool IsForeignAwait(Finding finding) =>
        finding.Steps.LastOrDefault()?.Site is (AwaitExpressionSyntax or { Parent: AwaitExpressionSyntax }) and var site
        && site.Ancestors().FirstOrDefault(outer => outer is MethodDeclarationSyntax or LocalFunctionStatementSyntax or LambdaExpressionSyntax)
            is MethodDeclarationSyntax method && method.ReturnType.ToString().Contains("WorkflowTask");

    private static bool IsAwaitUsing(SyntaxNode? site) =>
        site is UsingStatementSyntax { AwaitKeyword.RawKind: not 0 } or LocalDeclarationStatementSyntax { AwaitKeyword.RawKind: not 0 };
}
