using System.Diagnostics.Metrics;
using Dike.Node.Replicated;

namespace Dike.Node.Tests.Running;

/// <summary>The generated clients for calls that have no answer or several, against real nodes.</summary>
public sealed class BroadcastTests
{
    private static readonly DikeCallOptions Impatient = new() { Timeout = TimeSpan.FromSeconds(4) };

    [SlowFact]
    public async Task Partitions_MoreKeysThanAPage_EachComesOnceWithItsValue()
    {
        await using TestCluster cluster = await StartAsync(1, "Tally", partitions: 2, replicas: 1);
        (string Key, long Value)[] all = [.. Enumerable.Range(0, (2 * Scans.PageKeys) + 200).Select(number => ($"k{number}", (long)number))];
        await Task.WhenAll(all.Select(one => cluster.Client.Tally(one.Key).AddAsync(one.Value)));
        await cluster.Client.Tally("only read").ReadAsync();

        foreach (Consistency consistency in Enum.GetValues<Consistency>())
        {
            ITallyPartitions ring = cluster.Client.TallyPartitions(new DikeCallOptions { Consistency = consistency });
            Assert.Equal(all.Length, await ring.CountAsync());
            Assert.Equal(all, (await ring.ReadAsync().ToListAsync()).OrderBy(one => one.Result));
            Assert.Equal(all.Length, await ring.KeysAsync().CountAsync());
            Assert.Equivalent(all.Select(one => one.Key).Where(key => key.StartsWith("k21", StringComparison.Ordinal)), await ring.KeysAsync("k21").ToListAsync(), strict: true);
            Assert.Empty(await ring.KeysAsync("z").ToListAsync());
        }

        await Assert.ThrowsAsync<DikeNotFoundException>(() => cluster.Client.TallyPartitions(new DikeCallOptions { Ring = "other" }).CountAsync());
        await Assert.ThrowsAsync<DikeCanceledException>(() => cluster.Client.TallyPartitions().CountAsync(new CancellationToken(canceled: true)));
    }

    [SlowFact]
    public async Task Partitions_OneIsDown_GivesTheOthersThenNamesIt()
    {
        await using TestCluster cluster = await StartAsync(3, "Tally", partitions: 3, replicas: 1);
        string[] keys = [.. Enumerable.Range(0, 30).Select(number => $"k{number}")];
        await Task.WhenAll(keys.Select(key => cluster.Client.Tally(key).AddAsync(1)));
        RingRoute ring = (await cluster.Client.Admin.GetRoutingTableAsync()).Rings.Single();
        await cluster.StopNodeAsync(await cluster.LeaderOfAsync("Tally", 1));
        var listed = new List<string>();

        PartitionsFailedException failed = await Assert.ThrowsAsync<PartitionsFailedException>(async () =>
        {
            await foreach (string key in cluster.Client.TallyPartitions(Impatient).KeysAsync())
            {
                listed.Add(key);
            }
        });

        Assert.Equal([1], failed.Errors.Keys);
        Assert.Equivalent(keys.Where(key => ring.PartitionOf(key) != 1), listed, strict: true);
    }

    [Fact]
    public async Task Partitions_OneStateEach_OneResultOrFailureEach()
    {
        await using TestCluster cluster = await StartAsync(1, "SharedPurse", partitions: 70, replicas: 1);
        await cluster.Client.SharedPurse("k").AddAsync(4);

        IReadOnlyList<PartitionResult<long>> results = await cluster.Client.SharedPursePartitions().DivideAsync(12);

        Assert.Equal(Enumerable.Range(0, 70), results.Select(result => result.Partition));
        Assert.Equal(3, Assert.Single(results, result => result.Error is null).Value);
        Assert.Throws<CommandFailedException>(() => results.First(result => result.Error is not null).Value);
    }

    [SlowFact]
    public async Task Replicas_RightBehindACommand_AllHaveItAndWhoIsDownIsNotCompared()
    {
        await using TestCluster cluster = await StartAsync(3, "Tally", partitions: 1, replicas: 3);
        var hashes = new HashSet<string?>();
        for (int sum = 1; sum <= 20; sum++)
        {
            await cluster.Client.Tally("k").AddAsync(1);
            IReadOnlyList<ReplicaResult<long>> replicas = await cluster.Client.TallyReplicas("k").ReadAsync();
            Assert.Equal([sum, sum, sum], replicas.Select(replica => replica.Value));
            hashes.UnionWith(replicas.Select(replica => replica.StateHash));
            Assert.Equal(sum, hashes.Count);
        }

        int away = (await cluster.LeaderOfAsync("Tally", 0) + 1) % 3;
        await cluster.StopNodeAsync(away);

        Assert.Equal(TestCluster.NameOf(away), Assert.Single(await cluster.Client.TallyReplicas("k", Impatient).ReadAsync(), replica => !replica.IsCompared).Node);
    }

    [SlowFact]
    public async Task OneWay_AppliedOnceOrCountedAsLost()
    {
        await using TestCluster cluster = await StartAsync(1, "Tally", partitions: 1, replicas: 1);
        long lost = 0;
        using var listener = new MeterListener { InstrumentPublished = (instrument, self) => self.EnableMeasurementEvents(instrument) };

        // The counter belongs to the process, in which other tests lose calls, too.
        AsyncLocal<bool> isOurs = new() { Value = true };
        listener.SetMeasurementEventCallback<long>((instrument, count, _, _) => Interlocked.Add(ref lost, isOurs.Value && instrument.Name == "dike.calls.oneway.lost" ? count : 0));
        listener.Start();

        cluster.Client.TallyOneWay("k").Reject();
        cluster.Client.TallyOneWay("k").Add(5);
        await Eventually.GetAsync(() => cluster.Client.Tally("k").ReadAsync(), sum => sum == 5, "the command");
        cluster.Client.TallyOneWay("k", new DikeCallOptions { Ring = "other" }).Add(5);

        await Eventually.TrueAsync(() => Interlocked.Read(ref lost) > 0, "the loss");
        Assert.Equal((5, 1), (await cluster.Client.Tally("k").ReadAsync(), Interlocked.Read(ref lost)));
    }

    private static async Task<TestCluster> StartAsync(int nodes, string machine, int partitions, int replicas)
    {
        TestCluster cluster = await TestCluster.StartAsync(nodes, (_, options) =>
        {
            options.StateMachines.Add<SharedPurse>();
        });
        await cluster.Client.Admin.CreateRingAsync(machine, partitions, replicas);
        return cluster;
    }
}
