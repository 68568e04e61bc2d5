using Dike.Planted;

namespace Dike.House.Tests;

/// <summary>A planted bug counts as caught only if its check fails with it and passes without it.</summary>
public sealed class PlantedJudgeTests
{
    private const string Tests = "Some.Tests ATests";
    private const string Plans = "Dike.Simulator --seeds 30";
    private const string FailedTest = "    Some.Tests.ATests.Two(x: 1) [FAIL]\n      Assert.Equal() Failure\n      Expected: 1\n";
    private const string FailedPlan = "Seed 12 failed:\n  Two values in slot 3.\nreplay: ...\n";

    private static readonly ProcessResult Passed = new(0, "");

    private readonly List<string> _runs = [];

    [Theory]
    [InlineData(Tests, "-noColor -stopOnFail -class *.ATests")]
    [InlineData("Some.Tests ATests.One_Two", "-noColor -stopOnFail -method *.ATests.One_Two")]
    [InlineData(Plans, "--seeds 30 --no-shrink")]
    [InlineData("Dike.Simulator outbox --shared-log --seeds 9", "outbox --shared-log --seeds 9 --fail-fast")]
    public void Arguments_Check_StopAtTheFirstFailure(string check, string arguments) =>
        Assert.Equal(arguments.Split(' '), Check.Parse(check).Arguments);

    [Theory]
    [InlineData("Some.Tests")]
    [InlineData("Some.Tests *")]
    [InlineData("Dike.Simulator outbox")]
    public void Parse_CheckThatIsNoTestAndNoBoundedSearch_IsRefused(string check) => Assert.Throws<CatalogueException>(() => Check.Parse(check));

    [Theory]
    [InlineData(Tests, 1, FailedTest, "ATests.Two(x: 1) [FAIL] Assert.Equal() Failure", Tests)]
    [InlineData(Plans, 1, FailedPlan, "Seed 12 failed: Two values in slot 3.", "Dike.Simulator --seeds 12")]
    [InlineData(Plans, 1, "Seed 2 failed in the check: Lost.\nLast faults:", "Seed 2 failed in the check: Lost.", "Dike.Simulator --seeds 2")]
    [InlineData("Dike.Simulator --from 10 --seeds 9", 1, "Seed 12 failed: X.", "Seed 12 failed: X.", "Dike.Simulator --from 10 --seeds 3")]
    [InlineData(Plans, 134, "Stack overflow.\n at A", "Exit code 134: Stack overflow.", Plans)]
    public async Task JudgeAsync_CheckThatFailsOnlyWithTheBug_IsACatch(string check, int exitCode, string output, string reason, string control)
    {
        BugResult result = await JudgeOf(new ProcessResult(exitCode, output), Passed).JudgeAsync(BugOf(check));

        Assert.Equal(new BugResult(true, reason), result);
        Assert.Equal([$"bug: {check}", $": {control}"], _runs);
    }

    [Theory]
    [InlineData(Tests, 0, "", "passes with the bug")]
    [InlineData(Plans, 1, "Too many seeds did not count", "passes with the bug")]
    [InlineData(Tests, null, "", "does not end in time")]
    public async Task JudgeAsync_CheckThatShowsNoFailure_IsAMiss(string check, int? exitCode, string output, string reason)
    {
        BugResult result = await JudgeOf(new ProcessResult(exitCode, output), Passed).JudgeAsync(BugOf(check));

        Assert.Equal(new BugResult(false, $"'{check}' {reason}."), result);
    }

    [Theory]
    [InlineData(1, FailedTest)]
    [InlineData(2, "Unknown option")]
    [InlineData(null, "")]
    public async Task JudgeAsync_CheckThatDoesNotPassWithoutTheBug_IsAMiss(int? exitCode, string output)
    {
        BugResult result = await JudgeOf(new ProcessResult(1, FailedTest), new ProcessResult(exitCode, output)).JudgeAsync(BugOf(Tests));

        Assert.False(result.IsCaught);
        Assert.Contains("fails without any bug", result.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task JudgeAsync_TwoBugsOfOneCheck_RunsItOnceWithoutThem()
    {
        Judge judge = JudgeOf(new ProcessResult(1, FailedTest), Passed);

        await judge.JudgeAsync(BugOf(Tests));
        BugResult second = await judge.JudgeAsync(BugOf(Tests) with { Id = "other" });

        Assert.True(second.IsCaught);
        Assert.Equal([$"bug: {Tests}", $": {Tests}", $"other: {Tests}"], _runs);
    }

    private static Bug BugOf(string check) => new("bug", check, "why", "f.cs", "x", "{bug}");

    private Judge JudgeOf(ProcessResult with, ProcessResult without) => new((check, bug) =>
    {
        _runs.Add($"{bug}: {check}");
        return Task.FromResult(bug is null ? without : with);
    });
}
