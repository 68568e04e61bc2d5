using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0029Tests
{
    private const string Plain = "public int N { get; set; }";
    private const string Checked = "public int N { get; set => field = Math.Max(value, 0); }";

    [Theory]
    [InlineData(Plain, Checked, "from none to compared")]
    [InlineData(Checked, Plain, "from compared to none")]
    public async Task Trial_Changes_IsReportedUntilItIsRecorded(string before, string after, string words)
    {
        Assert.Contains("| trial import added, dropped or changed | behaviour |", File.ReadLines(Repository.PathOf("docs/contracts.md")));
        using UserProject project = await UserProject.ShippedAsync(SourceWith(before));

        await project.EditAsync(before, after);

        await project.AssertSaysAsync("DIKE0029", words);
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Empty(await project.DiagnosticsAsync());
    }

    [Theory]
    [InlineData("*RETIRED* M trial | compared", "from none to compared")]
    [InlineData("M trial | imported", "from imported to compared")]
    public async Task Trial_WasRecordedOtherwise_IsReportedAndNoBreak(string line, string words)
    {
        using UserProject project = await UserProject.ShippedAsync(SourceWith(Checked));
        project.Write(UserProject.Shipped, await project.ReadAsync(UserProject.Shipped) + line);

        await project.AssertSaysAsync("DIKE0029", words);
    }

    [Fact]
    public async Task Trial_ChangesWithTheVersion_IsStillReported()
    {
        using UserProject project = await UserProject.ShippedAsync(SourceWith(Plain));

        await project.EditAsync(Plain, Checked);
        await project.EditAsync("[StateMachine]", "[StateMachine(Version = 2)]");

        Assert.Equal(["DIKE0022", "DIKE0029"], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order());
    }

    [Fact]
    public async Task Setter_ChangesAndIsStillTried_IsQuiet()
    {
        using UserProject project = await UserProject.ShippedAsync(SourceWith(Checked));

        await project.EditAsync("Math.Max(value, 0)", "int.Max(value, 0)");

        Assert.Empty(await project.DiagnosticsAsync());
    }

    private static string SourceWith(string members) => $"public class P {{ {members} [Transient] public int Seen; }} [StateMachine] partial class M {{ public P? Held; }}";
}
