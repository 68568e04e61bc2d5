using System.Globalization;
using Dike.Node;
using Dike.Paxos;
using Dike.Tests;

namespace Dike.Storage.Lmdb.Tests;

/// <summary>Whole nodes that keep their logs in LMDB, chosen by the one option.</summary>
public sealed class NodeTests : IDisposable
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);
    private readonly string _root = Directory.CreateTempSubdirectory("dike-lmdb-node-").FullName;
    private LmdbStorageOptions? _storage;
    private bool _isChanged;
    private int? _maxLevel;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task StartAsync_AfterACrashAndAfterAStop_HasItsData(int nodes)
    {
        (string[] seeds, DikeNode[] running) = await FoundAsync(nodes, partitions: 4);
        for (int i = 1; i <= 20; i++)
        {
            await running[0].Client.Sum($"key {i % 5}").AddAsync(i).WaitAsync(Bound);
        }

        await Task.WhenAll(running.Select(node => node.AbortAsync())).WaitAsync(Bound);
        running = await StartAsync(seeds);
        Assert.Equal(1 + 6 + 11 + 16, await running[0].Client.Sum("key 1").ReadAsync().WaitAsync(Bound));
        Assert.Equal(100, await running[0].Client.Sum("key 1").AddAsync(66).WaitAsync(Bound));

        await StopAsync(running);
        running = await StartAsync(seeds);
        Assert.Equal(100, await running[^1].Client.Sum("key 1").ReadAsync().WaitAsync(Bound));
        Assert.Equal(5 + 10 + 15 + 20, await running[^1].Client.Sum("key 0").ReadAsync().WaitAsync(Bound));
        await StopAsync(running);
        string[] logs = Directory.GetFiles(_root, "log.lmdb", SearchOption.AllDirectories);
        Assert.Equal(nodes, logs.Length);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(logs[0]) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Empty(Directory.GetFiles(_root, "*.segment", SearchOption.AllDirectories));
    }

    [SlowFact]
    public async Task PurgeAsync_IsRefused()
    {
        (_, DikeNode[] running) = await FoundAsync(1, partitions: 1);

        var refusal = await Assert.ThrowsAsync<DikeConfigurationException>(() => running[0].Client.Admin.PurgeAsync(Bound));

        Assert.Contains("LmdbLogStore cannot purge", refusal.Message, StringComparison.Ordinal);
        await StopAsync(running);
    }

    [Fact]
    public async Task StartAsync_BuildWithAChangedCommand_KeepsTheEarlierResults()
    {
        (string[] seeds, DikeNode[] running) = await FoundAsync(1, partitions: 1);
        await running[0].Client.Sum("key").AddAsync(7).WaitAsync(Bound);
        await StopAsync(running);

        _isChanged = true;
        running = await StartAsync(seeds);
        Assert.Equal(9, await running[0].Client.Sum("key").AddAsync(1).WaitAsync(Bound));
        await StopAsync(running);
    }

    /// <summary>One of three has lost the payload of a command: it keeps all else, its vote above all, and gets back just that.</summary>
    [SlowFact]
    public async Task StartAsync_PayloadOfACommandLost_GetsItFromTheOthers()
    {
        // From level 5, a clean stop replaces the commands by a snapshot.
        _maxLevel = 4;
        (string[] seeds, DikeNode[] running) = await FoundAsync(nodes: 3, partitions: 1);

        // A node that joins late gets the commands in a record of another kind, and one that is behind may be stopped without them.
        await RequireEqualReplicasAsync(running[0]);
        await running[0].Client.Sum("key").AddAsync(3).WaitAsync(Bound);
        await running[0].Client.Sum("key").AddAsync(4).WaitAsync(Bound);
        await RequireEqualReplicasAsync(running[0]);
        await StopAsync(running);
        string file = Path.Combine(_root, "node-1", "log.lmdb");
        (byte[] position, byte[] record) = StoredRecords.Read(file).Last(
            one => LogRecordCodec.Read(one.Record) is { Group.Value: 1, Write: AcceptWrite { Batches: [{ Kind: EntryKind.Commands }, ..] } });
        record[StoredRecords.PayloadsAt(record)] ^= 1;
        StoredRecords.Put(file, position, record);

        running = await StartAsync(seeds);
        await RequireEqualReplicasAsync(running[0]);
        await StopAsync(running);
        Assert.Contains(StoredRecords.Read(file), one => one.Position.AsSpan().SequenceCompareTo(position) > 0 && LogRecordCodec.Read(one.Record).Write is RepairWrite);
        Assert.Empty(Directory.GetDirectories(Path.Combine(_root, "node-1"), "damaged-*"));
    }

    /// <summary>One of three has lost its votes: it comes back as another member, with what the others have.</summary>
    [SlowFact]
    public async Task StartAsync_LogIsGone_ComesBackFromTheOthers()
    {
        (string[] seeds, DikeNode[] running) = await FoundAsync(nodes: 3, partitions: 1);
        await running[0].Client.Sum("key").AddAsync(3).WaitAsync(Bound);
        await RequireEqualReplicasAsync(running[0]);
        await StopAsync(running);
        string file = Path.Combine(_root, "node-1", "log.lmdb");
        File.Delete(file);

        running = await StartAsync(seeds);

        Assert.Equal(7, await running[1].Client.Sum("key").AddAsync(4).WaitAsync(Bound));
        await StopAsync(running);
        Assert.True(File.Exists(file));
        Assert.Single(Directory.GetDirectories(Path.Combine(_root, "node-1"), "damaged-*"));
    }

    /// <summary>It comes near its limit three times, long before a snapshot is due.</summary>
    [SlowFact]
    public async Task Command_FileIsNearItsLimit_GoesOnOnceASnapshotHasMadeRoom()
    {
        _storage = new LmdbStorageOptions { MaxBytes = 8 << 20 };
        (string[] _, DikeNode[] running) = await FoundAsync(nodes: 1, partitions: 1);
        using var bound = new CancellationTokenSource(Bound);

        // The node looks at its store once per heartbeat: what comes in between must fit into the reserve.
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        long sum = 0;
        while (sum < 20 << 20 && await pace.WaitForNextTickAsync(bound.Token))
        {
            try
            {
                Assert.Equal(sum + (64 << 10), await running[0].Client.Sum("key").AddLengthAsync(new byte[64 << 10]));
                sum += 64 << 10;
            }
            catch (DikeOverloadedException refusal)
            {
                Assert.Equal(Outcome.NotApplied, refusal.Outcome);
            }
            catch (DikeTimeoutException) when (running[0].Completion.IsFaulted)
            {
                Assert.Fail($"The node has ended after {sum} bytes: {running[0].Completion.Exception}");
            }
        }

        await StopAsync(running);
    }

    private static async Task RequireEqualReplicasAsync(DikeNode node)
    {
        using var bound = new CancellationTokenSource(Bound);
        IReadOnlyList<ReplicaCheck> replicas;
        do
        {
            replicas = await node.Client.Admin.CompareReplicasAsync("Sum", 0, bound.Token);
        }
        while (replicas.Count(replica => replica.IsCompared) < 3);

        Assert.Single(replicas.Select(replica => replica.StateHash).Distinct());
    }

    private static Task StopAsync(DikeNode[] running) => Task.WhenAll(running.Select(node => node.DisposeAsync().AsTask())).WaitAsync(Bound);

    /// <summary>Starts the nodes of a new cluster, with a ring that has a replica on each.</summary>
    [SlowFact]
    public async Task Replicas_AreDeletedAndComeBack_AcrossCrashes()
    {
        (string[] seeds, DikeNode[] running) = await FoundAsync(3, partitions: 3);
        foreach ((int index, int replicas) in ((int[])[1, 3]).Index())
        {
            await running[0].Client.Sum("key").AddAsync(1).WaitAsync(Bound);
            await running[0].Client.Admin.Cluster.SetReplicasAsync("Sum", replicas);
            await running[0].Client.Admin.Cluster.WaitAsync().WaitAsync(Bound);
            await Task.WhenAll(running.Select(node => node.AbortAsync())).WaitAsync(Bound);
            running = await StartAsync(seeds);
            Assert.Equal(index + 1, await running[0].Client.Sum("key").ReadAsync().WaitAsync(Bound));
        }

        Assert.All(await running[0].Client.Admin.Cluster.CheckAsync(), check => Assert.True(check is { Agrees: true, Replicas.Length: 3 }));
        await StopAsync(running);
    }

    private async Task<(string[] Seeds, DikeNode[] Running)> FoundAsync(int nodes, int partitions)
    {
        LmdbLibrary.Require();
        DikeListener[] listeners = [.. Enumerable.Range(0, nodes).Select(_ => DikeListener.Bind(Loopback.OfItsOwn()))];
        string[] seeds = [.. listeners.Select(listener => listener.Address)];
        DikeNode[] running = await StartAsync(seeds, listeners);
        await running[0].Client.Admin.CreateRingAsync("Sum", partitions, replicas: nodes).WaitAsync(Bound);
        return (seeds, running);
    }

    private async Task<DikeNode[]> StartAsync(string[] seeds, DikeListener[]? listeners = null)
    {
        var nodes = new DikeNode[seeds.Length];
        for (int i = 0; i < seeds.Length; i++)
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"node-{i}");
            var options = new DikeNodeOptions { Node = { Name = name, Listen = seeds[i], Listener = listeners?[i], DataDirectory = Path.Combine(_root, name) } };
            foreach (string seed in seeds)
            {
                options.Cluster.Seeds.Add(seed);
            }

            // A comparison waits most of this for a replica that is not there yet, and must be repeated within the bound.
            options.Client.Timeout = Bound / 3;
            options.LogAt(_maxLevel);
            _ = _isChanged ? options.StateMachines.Add<DoubledSum>() : options.StateMachines.Add<Sum>();
            nodes[i] = await DikeNode.StartAsync(options.UseLmdbStorage(_storage));
        }

        await Task.WhenAll(nodes.Select(node => node.Ready)).WaitAsync(Bound);
        return nodes;
    }
}

/// <summary>A sum per key.</summary>
[StateMachine]
public sealed partial class Sum
{
    private long _sum;

    [Command]
    public Reply<long> Add(long n) => Reply.With(_sum += n);

    [Command]
    public Reply<long> AddLength(byte[] bytes) => Reply.With(_sum += bytes.Length);

    [Query]
    public long Read() => _sum;
}

/// <summary>A build of it whose command has changed without a new version.</summary>
[StateMachine("Sum")]
public sealed partial class DoubledSum
{
    private long _sum;

    [Command]
    public Reply<long> Add(long n) => Reply.With(_sum += 2 * n);
}
