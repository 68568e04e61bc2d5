using Dike.Node.Replicated;
using Dike.Workflows;

namespace Dike.Testing.Tests.Workflows;

#pragma warning disable xUnit1051 // These tests wait in virtual time.

/// <summary>Three nodes with default settings, except that the first has no memory for suspended runs. Each test ends by comparing them.</summary>
public sealed class RunCacheTests : IAsyncLifetime
{
    private const int LongEnough = 30;
    private const int ResidentBytes = 8 << 20;

    private DikeTestCluster _cluster = null!;

    private RunCache[] Caches => [.. _cluster.Cluster.Nodes.Select(node => node.ReplicaOf(1)!.AppliedRing.States.Live.Runs!)];

    public async ValueTask InitializeAsync()
    {
        DikeTestClusterOptions options = new DikeTestClusterOptions().AddStateMachine<Tally>(ring => ring.Partitions = 1);
        options.ConfigureNode = (node, settings) =>
            settings.StateMachines.OptionsOf(nameof(Tally)).MaxResidentBytes = node.Name == "node-1" ? 1 : ResidentBytes;
        _cluster = await DikeTestCluster.StartAsync(options);
    }

    public async ValueTask DisposeAsync()
    {
        await using DikeTestCluster cluster = _cluster;
        await cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task LongInstance_IsKeptUntilItEnds_AndAShortOneIsNot()
    {
        await StartAsync("short", ticks: 3);
        ITally tally = await StartAsync("long", LongEnough);
        await AssertRunsAsync([0, 1, 1]);

        await TickAsync(tally, LongEnough);

        Assert.Equal(2 * LongEnough, await tally.WaitForCountAsync());
        await AssertRunsAsync([0, 0, 0]);
    }

    [Fact]
    public async Task NextStep_ContinuesTheSameRun()
    {
        ITally tally = await StartAsync("key", LongEnough);
        await _cluster.VerifyReplicasAsync();
        SuspendedRun run = Caches[1].Remove("key")!;
        Caches[1].Offer("key", run, logTime: 0);

        await TickAsync(tally, 2);
        await _cluster.VerifyReplicasAsync();

        Assert.Same(run, Caches[1].Remove("key"));
    }

    [Fact]
    public async Task Erasure_LeavesNoRun()
    {
        ITally tally = await StartAsync("key", LongEnough);

        await tally.EraseAsync();

        await AssertRunsAsync([0, 0, 0]);
    }

    [Fact]
    public async Task TransactionThatErases_LeavesNoRun()
    {
        await StartAsync("key", LongEnough);

        await _cluster.Client.TransactAsync(transaction =>
        {
            transaction.Tally("key").Erase();
            transaction.Tally("other").Note("erased");
        });

        await AssertRunsAsync([0, 0, 0]);
    }

    [Fact]
    public async Task RollbackOwnCommandAndRestore_ChangeNoResult()
    {
        ITally tally = await StartAsync("key", LongEnough);
        await Assert.ThrowsAsync<CommandFailedException>(() => tally.NoteAsync(""));
        await TickAsync(tally, 10);
        await tally.NoteAsync("halfway");
        await AssertRunsAsync([0, 0, 0]);
        await TickAsync(tally, 10);
        await _cluster.SnapshotAndRestoreAsync();
        await TickAsync(tally, 10);

        Assert.Equal(2 * LongEnough, await tally.WaitForCountAsync());
    }

    [SlowFact]
    public async Task LargeLocals_StayWithinTheLimit_AndOnlyIdleRunsMakeRoom()
    {
        const int LocalBytes = ResidentBytes / 5;
        await StartAsync("first", LongEnough, LocalBytes);
        await StartAsync("second", LongEnough, LocalBytes);
        ITally third = await StartAsync("third", LongEnough, LocalBytes);
        await AssertRunsAsync([0, 2, 2]);
        Assert.InRange(Caches[1].Bytes, 2 * LocalBytes, ResidentBytes / 2);
        Assert.Null(Caches[1].Remove("third"));

        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(11));
        await TickAsync(third, 1);

        await AssertRunsAsync([0, 2, 2]);
        Assert.Null(Caches[1].Remove("first"));
        Assert.NotNull(Caches[1].Remove("third"));
    }

    private static async Task TickAsync(ITally tally, int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            await tally.SignalAsync(new Tick());
        }
    }

    private async Task<ITally> StartAsync(string key, int ticks, int localBytes = 1)
    {
        ITally tally = _cluster.Client.Tally(key);
        await tally.StartCountAsync(2 * LongEnough, localBytes);
        await TickAsync(tally, ticks);
        return tally;
    }

    private async Task AssertRunsAsync(int[] byNode)
    {
        await _cluster.VerifyReplicasAsync();
        Assert.Equal(byNode, Caches.Select(cache => cache.Count));
    }
}
