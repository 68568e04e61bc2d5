using System.Diagnostics;
using Dike.Benchmarks.Deploys;

namespace Dike.EndToEnd.Tests;

/// <summary>Real processes on RocksDB, with incompressible state of five times their heap limit.</summary>
[Collection(nameof(WholeMachine))]
public sealed class LargerThanMemoryTests() : WalletDeploy(TimeSpan.FromMinutes(20))
{
    private const int HeapLimit = 128 << 20;
    private const int ReceiptBytes = 20_000;
    private const int Keys = (5 * HeapLimit / ReceiptBytes) + 1;
    private const int Partitions = 4;
    private const int Callers = 32;

    private readonly (int Writes, int Fees)[] _acknowledged = new (int, int)[Keys];
    private readonly Random _random = new(1);
    private int[] _fees = [1];

    private static DikeClientOptions Patient => new() { Timeout = TimeSpan.FromMinutes(2) };

    [Fact]
    public async Task Cluster_ThroughKillsADeployAJoinAndARestore_KeepsEveryAcknowledgedWrite()
    {
        Tier.FullOnly();
        using var directory = new TemporaryDirectory();
        string backup = Path.Combine(directory.Path, "backup");
        (Cluster.FirstBuild, Cluster.HeapLimit, Cluster.Patience) = (nameof(DiskWallet), HeapLimit, Patient.Timeout);
        await Cluster.StartAsync([FreeAddress(), FreeAddress(), FreeAddress()], Partitions, Patient);

        await StepAsync("fill", () => ForKeysAsync(Enumerable.Range(0, Keys), WriteAsync));
        await StepAsync("kills", KillAsync);
        _fees = [1, 1000];
        await StepAsync("deploy", () => UnderLoadAsync(() => Cluster.RollAsync(nameof(FeeDiskWallet), 0, 1, 2)));
        _fees = [1000];
        await StepAsync("join", () => UnderLoadAsync(JoinAsync));
        await StepAsync("check", () => CheckAsync(Cluster));
        await StepAsync("backup", () => ToolAsync(Cluster, "backup", "create", backup));
        await Task.WhenAll(Cluster.Nodes.Select(node => node.StopAsync()));
        await StepAsync("restore and check", () => RestoreAsync(backup));
    }

    private static byte[] Receipt(int key, int writes)
    {
        byte[] receipt = new byte[ReceiptBytes];
        new Random((writes * Keys) + key).NextBytes(receipt);
        return receipt;
    }

    private static async Task StepAsync(string name, Func<Task> step)
    {
        long start = Stopwatch.GetTimestamp();
        await step();
        TestContext.Current.TestOutputHelper?.WriteLine($"Step '{name}' took {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s.");
    }

    private static async Task<string> ToolAsync(WalletCluster cluster, params string[] arguments)
    {
        (int code, string output) = await cluster.ToolAsync(arguments);
        Assert.True(code == 0, output);
        return output;
    }

    private async Task KillAsync()
    {
        // This node misses snapshots, so it catches up by records.
        Cluster.Nodes[0].Dispose();
        await ForKeysAsync(RandomKeys(Keys / 8), WriteAsync);
        foreach (int[] nodes in (int[][])[[0], [1], [0, 1, 2]])
        {
            int writes = 0;
            await ForKeysAsync(RandomKeys(1000), async key =>
            {
                await WriteAsync(key);
                Array.ForEach(Interlocked.Increment(ref writes) == 500 ? nodes : [], node => Cluster.Nodes[node].Start(nameof(DiskWallet)));
            });
            await Cluster.UntilStatusAsync(0);
        }
    }

    private async Task JoinAsync()
    {
        Cluster.Add(FreeAddress()).Start(nameof(FeeDiskWallet));
        await Cluster.UntilStatusAsync(0, "n3");
        await ToolAsync(Cluster, "rebalance", "wait");
        Assert.Contains(await Cluster.Client.Admin.Cluster.CheckAsync(cancellationToken: Token), all => all.Replicas.Any(one => one.Node == "n3"));
    }

    private async Task RestoreAsync(string backup)
    {
        await using var restored = new WalletCluster(Token) { FirstBuild = nameof(FeeDiskWallet), HeapLimit = HeapLimit };
        try
        {
            await restored.StartAsync([FreeAddress(), FreeAddress(), FreeAddress()], Partitions, Patient);
            await ToolAsync(restored, "backup", "restore", backup);
            Array.ForEach(restored.Nodes, node => node.Start(nameof(FeeDiskWallet)));
            await CheckAsync(restored);
        }
        finally
        {
            Array.ForEach(restored.Nodes, node => TestContext.Current.TestOutputHelper?.WriteLine(node.Log));
        }
    }

    private async Task CheckAsync(WalletCluster cluster)
    {
        await cluster.UntilStatusAsync(0);
        await ForKeysAsync(Enumerable.Range(0, Keys), async key =>
        {
            (int fees, byte[] receipt) = await cluster.Client.DiskWallet($"{key}").ReadAsync(Token);
            Assert.Equal(_acknowledged[key].Fees, fees);
            Assert.True(receipt.SequenceEqual(Receipt(key, _acknowledged[key].Writes)), $"Key {key} has another receipt.");
        });
        Assert.Matches($"All replicas agree in {Partitions} of {Partitions}", await ToolAsync(cluster, "check"));

        // A node that had died by itself, or had lost its data, could have been restarted and repaired unnoticed.
        Assert.All(cluster.Nodes, node => Assert.DoesNotMatch("crit:|OutOfMemory|Out of memory|Unhandled|damaged", node.Log));
    }

    private async Task UnderLoadAsync(Func<Task> work)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        Task running = work();
        while (!running.IsCompleted && await pace.WaitForNextTickAsync(Token))
        {
            await ForKeysAsync(RandomKeys(8), WriteAsync);
        }

        await running;
    }

    private async Task WriteAsync(int key)
    {
        (int writes, int before) = _acknowledged[key];
        int fees = await Cluster.Client.DiskWallet($"{key}").AttachAsync(Receipt(key, writes + 1), Token);
        Assert.Contains(fees - before, _fees);
        _acknowledged[key] = (writes + 1, fees);
    }

    private int[] RandomKeys(int count) => [.. Enumerable.Range(0, count).Select(_ => _random.Next(Keys)).Distinct()];

    private Task ForKeysAsync(IEnumerable<int> keys, Func<int, Task> call) => Parallel.ForEachAsync(
        keys, new ParallelOptions { MaxDegreeOfParallelism = Callers, CancellationToken = Token }, (key, _) => new ValueTask(call(key)));
}
