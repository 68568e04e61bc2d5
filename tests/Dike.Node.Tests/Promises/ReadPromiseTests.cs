using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Promises.Evidence;
using static Dike.Node.Tests.Promises.PromiseCluster;

namespace Dike.Node.Tests.Promises;

/// <summary>Queries, scans, look-ups and watches see what was acknowledged before them, through any node.</summary>
[Collection(nameof(PromiseCluster))]
public sealed class ReadPromiseTests(PromiseCluster cluster)
{
    [Fact]
    public async Task Queries_AreLinearizable()
    {
        var reads = await cluster.CallAsync(Calls, async (_, call) =>
        {
            string key = KeyOf("read", call);
            int written = await cluster.ClientOf(call).Wallet(key).NoteAsync(call);
            int first = await cluster.ClientOf(call + 1).Wallet(key).NotedAsync();
            return (Written: written, First: first, Second: await cluster.ClientOf(call + 2).Wallet(key).NotedAsync());
        });

        RequireAll("a query sees earlier commands", reads, read => read.First >= read.Written);
        RequireAll("a query sees what an earlier one saw", reads, read => read.Second >= read.First);
    }

    [Fact]
    public async Task Scans_SeeEveryAcknowledgedKey_Once()
    {
        await cluster.CallAsync(FewCalls, async (_, call) =>
        {
            await cluster.ClientOf(call).Wallet($"scan/{call}").NoteAsync(call);
            List<string> keys = await cluster.ClientOf(call + 1).WalletPartitions().KeysAsync("scan/").ToListAsync();
            Assert.Contains($"scan/{call}", keys);
            RequireUnique("keys", keys);
        });
    }

    [Fact]
    public async Task IndexLookUps_SeeEveryAcknowledgedChange()
    {
        await cluster.CallAsync(Calls / 2, async (_, call) =>
        {
            string key = $"index/{call % Callers}";
            await cluster.ClientOf(call).Wallet(key).LabelAsync($"label {call}");
            Assert.Equal([key], await cluster.ClientOf(call + 1).WalletPartitions().ByLabel($"label {call}").KeysAsync().ToListAsync());
            Assert.Equal(0, await cluster.ClientOf(call + 2).WalletPartitions().ByLabel($"label {call - Callers}").CountAsync());
        });
    }

    [Fact]
    public async Task QueryContext_NamesTheKey_HoweverTheQueryIsRun()
    {
        RingRoute ring = await cluster.RouteAsync();
        string[] keys = KeysOf("glance");
        await Task.WhenAll(keys.Select(key => cluster.Client.Witness(key).JoinAsync("glance")));
        await Task.WhenAll(keys.Select(key => cluster.Client.Witness(key).LookAsync()));

        // The query's time must be the clock's, which has gone on since the last command.
        DateTimeOffset start = DateTimeOffset.UtcNow.AddMilliseconds(200);
        await Eventually.TrueAsync(() => DateTimeOffset.UtcNow > start.AddMilliseconds(200), "a pause");
        List<(string Key, Glance Result)> seen =
        [
            .. await cluster.Client.WitnessPartitions().GlanceAsync().Where(one => Outside.IsOf("glance", one.Key)).ToListAsync(),
            .. await cluster.Client.WitnessPartitions().ByTest("glance").GlanceAsync().ToListAsync(),
        ];
        foreach (string key in keys)
        {
            seen.Add((key, await cluster.Client.Witness(key).GlanceAsync()));
            seen.Add((key, await cluster.Client.Witness(key).WatchGlanceAsync().FirstAsync()));
            seen.Add((key, (await cluster.Client.WitnessEvents(key).StartFromAsync(witness => witness.GlanceAsync())).Value));
        }

        seen.AddRange((await cluster.Client.WitnessReplicas(keys[0]).GlanceAsync()).Select(replica => (keys[0], replica.Value)));

        Assert.Equal((5 * Keys) + 3, seen.Count);
        RequireAll("the key and partition are read", seen, one => one.Result.Key == one.Key && one.Result.Partition == ring.PartitionOf(one.Key));
        RequireAll("the time is the clock's in UTC", seen, one => one.Result.Time >= start && one.Result.Time.Offset == TimeSpan.Zero);
    }

    [Fact]
    public async Task Watches_ShowOnlyCommittedValues_InOrder_UpToTheLast()
    {
        int each = Calls / Callers;
        Task<List<long>>[] watches = [.. Enumerable.Range(0, Callers).Select(key => WatchAsync(key, until: 2 * each))];

        // A rejected transaction adds 1 for a moment, so no watch may show an odd balance.
        await cluster.CallAsync(Calls, async (dike, call) =>
        {
            if (call / Callers % 4 == 0)
            {
                await Assert.ThrowsAsync<CommandRejectedException>(() => dike.TransactAsync(tx =>
                {
                    tx.Wallet($"watch/{call % Callers}").Add(1);
                    tx.Wallet($"watch-refusal/{call}").Refuse();
                }));
            }

            await dike.Wallet($"watch/{call % Callers}").AddAsync(2);
        });

        List<long>[] seen = await Task.WhenAll(watches).WaitAsync(TestCluster.Bound);
        RequireAll("a value is committed", seen.SelectMany(values => values), value => value % 2 == 0);
        RequireAll("a value is newer than the last", seen.SelectMany(values => values.Neighbours()), pair => pair.Later > pair.Earlier);
    }

    private async Task<List<long>> WatchAsync(int key, long until) =>
        await cluster.ClientOf(key + 1).Wallet($"watch/{key}").WatchBalanceAsync().TakeWhile(value => value < until).ToListAsync();
}
