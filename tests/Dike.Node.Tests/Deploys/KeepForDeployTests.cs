using Dike.Cli.Workflows;
using Dike.Testing.Tests.Deploys;
using Dike.Workflows;

namespace Dike.Node.Tests.Deploys;

#pragma warning disable xUnit1051 // These tests wait in virtual time.

[StateMachine("Receipt")]
internal sealed partial class LastingReceipt
{
    [Workflow]
    private static async WorkflowTask File(WorkflowContext flow) => await flow.Delay(TimeSpan.Zero);
}

[StateMachine("Receipt")]
internal sealed partial class BriefReceipt
{
    [Workflow(KeepFor = "30s")]
    private static async WorkflowTask File(WorkflowContext flow) => await flow.Delay(TimeSpan.Zero);
}

[StateMachine("Receipt")]
internal sealed partial class LongerReceipt
{
    [Workflow(KeepFor = "60s")]
    private static async WorkflowTask File(WorkflowContext flow) => await flow.Delay(TimeSpan.Zero);
}

/// <summary>The instance ends at about second 3, under the first build.</summary>
public sealed class KeepForDeployTests
{
    [Fact]
    public Task LongerPeriod_AppliesAtOnce() => DeployAsync<BriefReceipt, LongerReceipt>(async run =>
    {
        Assert.True(await IsKeptAfterAsync(run, 35));
        Assert.False(await IsKeptAfterAsync(run, 25));
    });

    [Fact]
    public Task RemovedPeriod_KeepsTheInstance() =>
        DeployAsync<BriefReceipt, LastingReceipt>(async run => Assert.True(await IsKeptAfterAsync(run, 35)));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(0, true)]
    [InlineData(35, false)]
    public Task AddedPeriod_AppliesByAnOrder(int wait, bool isKeptAtFirst) => DeployAsync<LastingReceipt, BriefReceipt>(async run =>
    {
        Assert.True(await IsKeptAfterAsync(run, wait));
        await (await WorkflowRing.FindAsync(run.Client, "Receipt", CancellationToken.None)).ApplyRetentionAsync("old");

        Assert.Equal(isKeptAtFirst, await IsKeptAfterAsync(run, 0));
        Assert.False(await IsKeptAfterAsync(run, 30));
    });

    private static Task DeployAsync<TOld, TNew>(Func<DeployScript, Task> script)
        where TOld : class, IStateMachine<TOld>
        where TNew : class, IStateMachine<TNew> => DeployScript.RunAsync(1, async run =>
        {
            await run.RollAsync(Build<TOld>, run.Nodes);
            await run.WaitAsync(3);
            await run.Client.LastingReceipt("old").StartFileAsync();
            await run.WaitAsync(1);
            await run.RollAsync(Build<TNew>, run.Nodes);
            await script(run);
        });

    private static void Build<T>(StateMachineCollection machines)
        where T : class, IStateMachine<T> => machines.Add<Wallet>().Add<T>(ring => ring.Partitions = 1);

    private static async Task<bool> IsKeptAfterAsync(DeployScript run, int seconds)
    {
        await run.WaitAsync(seconds);
        return (await run.Client.LastingReceipt("old").StatusAsync()).Phase == WorkflowPhase.Completed;
    }
}
