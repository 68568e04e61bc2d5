using Dike.Workflows;

namespace Dike.TestCluster.Tests.Workflows;

public sealed class WorkflowLimitTests : JobCluster
{
    [Theory]
    [InlineData(Plot.TooWide)]
    [InlineData(Plot.TooManyHelpers)]
    public async Task TooManyStepsAtOnce_StartNone(Plot plot)
    {
        await ThenWaitAsync(Job.StartRunAsync(plot));

        Assert.Contains("1,000 steps", (await Job.StatusAsync()).Error, StringComparison.Ordinal);
        Assert.Equal(["release"], Outside.Calls);
        await Job.CancelAsync();
        Assert.Empty(await OutboxAsync());
    }

    [Fact]
    public async Task LongChainOfRaces_Ends()
    {
        await Job.StartRunAsync(Plot.ChainOfRaces);

        Assert.Equal("done", await Job.WaitForRunAsync());
    }

    [Fact]
    public async Task HelperThatCallsItselfForEver_FailsTheInstance()
    {
        await Job.StartRunAsync(Plot.EndlessRecursion);

        Assert.Contains("5,000 deep", (await Job.StatusAsync()).Error, StringComparison.Ordinal);
    }

    /// <summary>The signals come first, so the helpers start inside each other, and then end inside each other.</summary>
    [Theory]
    [InlineData(true, WorkflowPhase.Cancelled)]
    [InlineData(false, WorkflowPhase.Completed)]
    public void DeepHelpers_NeedNoDeepStack(bool cancels, WorkflowPhase end)
    {
        var job = new Job();
        var small = new Thread(Run, maxStackSize: 256 << 10);
        small.Start();
        small.Join();

        Assert.Equal(end, job.Status(QueryContext.ForTest()).Phase);

        void Run()
        {
            for (int depth = 0; depth < 990; depth++)
            {
                job.Signal(CommandContext.ForTest(time: DateTimeOffset.UnixEpoch), new Approval("next"));
            }

            job.StartRun(CommandContext.ForTest(), Plot.Recursion);
            _ = cancels ? job.Cancel(CommandContext.ForTest()) : job.Signal(CommandContext.ForTest(), new Approval("last"));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CommandThatForgetsAndStarts_IsRefused(bool forgetsFirst)
    {
        await Assert.ThrowsAsync<CommandFailedException>(() => Job.RestartAsync(forgetsFirst));

        Assert.Equal(WorkflowPhase.NotStarted, (await RecoverAsync()).Phase);
        Assert.Empty(Outside.Calls);
    }
}
