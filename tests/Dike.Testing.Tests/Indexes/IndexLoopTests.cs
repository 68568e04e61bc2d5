using Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Indexes;

/// <summary>Loops that change the index which they read. Every ware costs 100 at first.</summary>
public sealed class IndexLoopTests : SplitCluster
{
    private string[] _wares = [];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(100, 1, false, false)]
    [InlineData(100, 4, true, true)]
    [InlineData(1_200, 3, false, true)]
    [InlineData(1_200, 1, true, false)]
    public async Task Loop_ThatMovesEachKeyAhead_MeetsItOnce(int wares, int partitions, bool descends, bool readsStates)
    {
        await FillAsync(wares, partitions, nodes: 1, isOnDisk: readsStates);
        IWarePartitions.IMatches matches = descends ? Client.WarePartitions().ByPrice().Descending() : Client.WarePartitions().ByPrice();
        IAsyncEnumerable<string> loop = readsStates ? matches.PriceAsync().Select(one => one.Key) : matches.KeysAsync();

        List<string> met = await MeetAsync(loop, (key, turn) => Client.Ware(key).SetAsync(descends ? -turn : 100 + turn));

        Assert.Equal(descends ? Enumerable.Reverse(_wares) : _wares, met);
    }

    [SlowTheory]
    [InlineData(100, 100)]
    [InlineData(1_100, 1_100 + 1_024)]
    public async Task Loop_ThatCreatesKeys_Ends(int wares, int turns)
    {
        await FillAsync(wares, partitions: 2, nodes: 1);

        List<string> met = await MeetAsync(Client.WarePartitions().ByPrice().KeysAsync(), (key, _) => Client.Ware($"{key}+").SetAsync(200));

        Assert.Equal(_wares, met[..wares]);
        Assert.Equal(turns, met.Count);
        Assert.Distinct(met);
    }

    [Fact]
    public async Task Loop_MeetsAKeyThatHasMovedBack_AndNoneThatHasLeft()
    {
        await FillAsync(100, partitions: 2, nodes: 1);
        await Client.Ware(_wares[50]).SetAsync(0);
        IWarePartitions all = Client.WarePartitions(new() { SkipRejectedKeys = true });

        List<string> met = await MeetAsync(all.ByPrice().Before(500).PriceAsync().Select(one => one.Key), (_, turn) =>
            turn == 1 ? Task.WhenAll(Client.Ware(_wares[70]).SetAsync(1), Client.Ware(_wares[80]).SetAsync(900)) : Task.CompletedTask);

        Assert.Equal([.. _wares.Except([_wares[50], _wares[70], _wares[80]]), _wares[70]], met);
    }

    [Fact]
    public async Task Rejection_FailsALoop_OnlyForAKeyThatItHasNotMet()
    {
        await FillAsync(100, partitions: 2, nodes: 1);
        IAsyncEnumerable<string> loop = Client.WarePartitions().ByPrice().Descending().PriceAsync().Select(one => one.Key);

        Assert.Equal(Enumerable.Reverse(_wares), await MeetAsync(loop, (key, _) => Client.Ware(key).SetAsync(0)));

        await Task.WhenAll(_wares[1..].Select(key => Client.Ware(key).SetAsync(100)));
        var failed = await Assert.ThrowsAsync<PartitionsFailedException>(() => MeetAsync(loop, (_, _) => Task.CompletedTask));
        Assert.Contains($"key '{_wares[0]}'", failed.Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Loop_OutlastsASplitAndAChangeOfLeader()
    {
        await FillAsync(200, partitions: 1, nodes: 3);

        List<string> met = await MeetAsync(Client.WarePartitions().ByPrice().PriceAsync().Select(one => one.Key), async (key, turn) =>
        {
            await Client.Ware(key).SetAsync(110);
            await (turn switch
            {
                10 => SplitAsync(4, nameof(Ware)),
                100 => Cluster.LeaderOf<Ware>(key).KillAsync(),
                _ => Task.CompletedTask,
            });
        });

        Assert.Equal(_wares, met);
    }

    private async Task<List<string>> MeetAsync(IAsyncEnumerable<string> loop, Func<string, int, Task> change)
    {
        List<string> met = [];
        await foreach (string key in loop.Take(3 * _wares.Length))
        {
            met.Add(key);
            await change(key, met.Count);
        }

        return met;
    }

    private async Task FillAsync(int wares, int partitions, int nodes, bool isOnDisk = false)
    {
        await StartAsync(new DikeTestClusterOptions { Nodes = nodes, ConfigureNode = isOnDisk ? KeepRecordsOnDisk : null }
            .AddStateMachine<Ware>(ring => ring.Partitions = partitions));
        _wares = [.. Enumerable.Range(0, wares).Select(number => $"{number:0000}")];
        foreach (string[] batch in _wares.Chunk(100))
        {
            await Task.WhenAll(batch.Select(key => Client.Ware(key).SetAsync(100)));
        }
    }
}
