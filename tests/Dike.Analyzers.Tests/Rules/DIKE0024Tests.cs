using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0024Tests
{
    [Fact]
    public async Task CommentsEmptyLinesAndARetiredMachine_IsQuiet()
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);
        project.Write(UserProject.Unshipped, "# gone since the last release\n\n*RETIRED* Old machine | key | 1 | 1\n");
        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SampledTheory]
    [InlineData("<<<<<<< HEAD", "is no line of a contract")]
    [InlineData("Account state x | many | Int32", "is no line of a contract")]
    [InlineData("Gone machine | key | 1 | 1", "There is no machine 'Gone'")]
    [InlineData("Other state a | 4 | Int32\nOther state b | 4 | Int32", "state b has the same id as a")]
    public async Task FaultyLine_IsReportedThere(string lines, string words)
    {
        using UserProject project = await UserProject.ShippedAsync(ContractChangesTests.Account);

        project.Write(UserProject.Unshipped, "*RETIRED* Old machine | key | 1 | 1\n\n" + lines);

        await project.AssertSaysAsync("DIKE0024", words);
        Assert.Equal(2 + lines.Count('\n'), (await project.DiagnosticsAsync())[0].Location.GetLineSpan().StartLinePosition.Line);
    }
}
