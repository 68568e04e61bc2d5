namespace Dike.Testing.Tests.Tool;

public sealed class SimulateWorkloadTests
{
    [SlowTheory]
    [InlineData("membership")]
    [InlineData("backup")]
    [InlineData("deploy")]
    [InlineData("workflows")]
    [InlineData("idempotency")]
    [InlineData("sessions")]
    public async Task Seeds_Pass_AndRepeat(string workload)
    {
        using RecordedSimulator first = new(_ => null), second = new(_ => null);

        Assert.True(await first.RunAsync(workload, "--seeds", Tier.Pick(quick: "1", full: "2")) == 0, first.Output);
        await second.RunAsync(workload, "--seeds", Tier.Pick(quick: "1", full: "2"));

        Assert.Contains(Tier.Pick(quick: "Faults: ", full: "skew"), first.Output, StringComparison.Ordinal);
        Assert.Equal(first.Output, second.Output);
    }

    [SlowTheory]
    [InlineData("membership")]
    [InlineData("backup")]
    [InlineData("deploy")]
    public async Task SharedLogSeed_Passes_AndRepeats(string workload)
    {
        using RecordedSimulator first = new(_ => null), second = new(_ => null);

        Assert.True(await first.RunAsync(workload, "--from", "2", "--seeds", "1", "--shared-log") == 0, first.Output);
        await second.RunAsync(workload, "--from", "2", "--seeds", "1", "--shared-log");

        Assert.Equal(first.Output, second.Output);
    }

    [Fact]
    public async Task WorkflowSeed_WithUpdatesAndReuse_Passes()
    {
        using RecordedSimulator line = new(_ => null);

        Assert.True(await line.RunAsync("workflows", "--from", "3", "--seeds", "1") == 0, line.Output);
    }
}
