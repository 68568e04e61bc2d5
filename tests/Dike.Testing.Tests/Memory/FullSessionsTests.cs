using Dike.Wire;

namespace Dike.Testing.Tests.Memory;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Sessions on nodes with heaps of 100 MiB. Calls under ids of their own stand for abandoned ones: nothing acknowledges them.</summary>
public sealed class FullSessionsTests : IAsyncDisposable
{
    private DikeTestCluster _cluster = null!;
    private ulong _nonce;

    private IDikeClient Client => _cluster.Client;

    private long SessionBytes => _cluster.Cluster.Replicas.Max(replica => replica.AppliedRing.Sessions.Bytes);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(true, 7)]
    [InlineData(false, 8)]
    public async Task FullSessions_RefuseWithoutApplying_AndExpireWithoutACommand(bool isComputed, int level)
    {
        await StartAsync(level);
        int kept = await FillAsync(isComputed);

        Assert.InRange(SessionBytes >> 20, 16, 18);
        var refusal = await Assert.ThrowsAsync<DikeOverloadedException>(() => Client.Archive("a").FetchAsync());
        Assert.Equal(Outcome.NotApplied, refusal.Outcome);
        Assert.Equal(kept, await Client.Archive("a").FetchesAsync());
        Assert.Contains(await FindingsAsync(), finding => finding.Contains("The sessions on node", StringComparison.Ordinal));

        await _cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(62));

        Assert.InRange(SessionBytes, 0, 16 << 10);
        Assert.Empty(await FindingsAsync());
        await Client.Archive("a").FetchAsync();
        await _cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task FullSessions_StillTakeACommandThatFreesAResult()
    {
        // At this level the idle client cannot release its result, so only its next command frees it.
        await StartAsync(FeatureLevels.Background);
        await Client.Archive("a").FetchAsync();
        int kept = await FillAsync(isComputed: false);

        await Client.Archive("a").FetchAsync();
        await Client.Archive("a").FetchAsync();

        Assert.Equal(kept + 3, await Client.Archive("a").FetchesAsync());
    }

    [Fact]
    public async Task CommandsThatAnswerAbandonedWaits_AreRefusedInTheEnd()
    {
        await StartAsync(FeatureLevels.Newest);
        using var abandon = new CancellationTokenSource();
        Task orders = Task.WhenAll(Enumerable.Range(0, 40).Select(_ => Client.Archive("a").OrderAsync(abandon.Token)));
        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        await abandon.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => orders);

        await Assert.ThrowsAsync<DikeOverloadedException>(async () =>
        {
            for (int call = 0; call < 40; call++)
            {
                await Client.Archive("a").DeliverAsync();
                await _cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(20));
            }
        });
        Assert.InRange(SessionBytes >> 20, 20, 22);
    }

    [Fact]
    public async Task WaitingCommand_KeepsNoOtherResults()
    {
        await StartAsync(FeatureLevels.Floor);
        Task wait = Client.Archive("a").WaitAsync();
        for (int call = 0; call < 10; call++)
        {
            await Client.Archive("a").FetchAsync();
        }

        await _cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(2));

        Assert.False(wait.IsCompleted);
        Assert.Equal(0, SessionBytes / Archive.ResultBytes);
    }

    private async Task<int> FillAsync(bool isComputed)
    {
        for (int kept = 0; ; kept++)
        {
            Assert.InRange(kept, 0, 100);
            IArchive archive = Client.Archive("a", new DikeCallOptions { CommandId = new CommandId(_cluster.Now.UtcTicks, ++_nonce, 1) });
            try
            {
                await (isComputed ? archive.ComputeAsync() : archive.FetchAsync());
            }
            catch (DikeOverloadedException)
            {
                return kept;
            }

            await _cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(20));
        }
    }

    private async Task StartAsync(int level) => _cluster = await DikeTestCluster.StartAsync(
        new DikeTestClusterOptions { ConfigureNode = (node, _) => node.Heap = new FakeHeap() }
            .AddStateMachine<Archive>(ring => ring.Partitions = 1)
            .Configure(node => node.LogAt(level)));

    private async Task<IEnumerable<string>> FindingsAsync() => (await Client.Admin.GetStatusAsync()).SelectMany(node => node.Findings);
}
