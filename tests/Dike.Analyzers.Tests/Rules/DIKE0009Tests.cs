using System.Text;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0009Tests
{
    [Fact]
    public async Task Handler_BeyondBudget_IsSaidToBeUnchecked()
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Chain(CheckOptions.DefaultLimit + 5)));
        Assert.Equal(("DIKE0009", DiagnosticSeverity.Info), (diagnostic.Id, diagnostic.Severity));
    }

    [SlowFact]
    public async Task Handler_WithinBudget_IsCheckedToItsEnd()
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Chain(CheckOptions.DefaultLimit - 1)));
        Assert.Equal("DIKE0001", diagnostic.Id);
    }

    /// <summary>Reply code is free to be nondeterministic, so only the search for changes of the state goes through it.</summary>
    [Theory]
    [InlineData("dike.max_methods = 3", "DIKE0009")]
    [InlineData("dike.max_depth = 2", "DIKE0009")]
    [InlineData("dike.max_methods = 4", "DIKE0050")]
    public async Task ReplyCode_BeyondBudget_IsSaidToBeUnchecked(string limit, string id)
    {
        string source = Shop.Source("[Command] public Reply A() => Reply.Done.Then(reply => One()); void One() => Two(); void Two() => count++;");

        Assert.Equal([id], (await EditorConfig.DiagnosticsAsync(limit, source)).Where(said => said.GetMessage(null).StartsWith("'A'", StringComparison.Ordinal)).Select(said => said.Id));
    }

    private static string Chain(int length)
    {
        var methods = new StringBuilder("private long at; [Command] public void Bid() => at = M1();\n");
        for (int index = 1; index < length; index++)
        {
            methods.Append(System.Globalization.CultureInfo.InvariantCulture, $"static long M{index}() => M{index + 1}();\n");
        }

        methods.Append(System.Globalization.CultureInfo.InvariantCulture, $"static long M{length}() => Environment.TickCount64;\n");
        return Verify.InMachine(methods.ToString());
    }
}
