using System.Collections.Concurrent;
using Dike.Benchmarks.Deploys;
using Dike.Cli;

namespace Dike.EndToEnd.Tests;

/// <summary>Three processes with heaps of 192 MiB are filled with keys of 20 KB.</summary>
public sealed class FullHeapTests : WalletDeploy
{
    private const int Callers = 64;
    private const int MaxKeys = 20_000;

    private readonly byte[] _receipt = new byte[20_000];
    private readonly ConcurrentQueue<int> _stored = new();
    private int _lastKey;

    [Fact]
    public async Task FullNodes_RefuseNewKeys_Restart_CatchUp_AndRecoverAfterDeletes()
    {
        Tier.FullOnly();
        new Random(1).NextBytes(_receipt);
        (Cluster.FirstBuild, Cluster.HeapLimit) = (nameof(ClosingWallet), 192 << 20);
        await StartAsync(nodes: 3, partitions: 16);
        await FillAsync();
        await Cluster.UntilStatusAsync(ExitCode.Failed, "Its memory is");
        await ReadAllAsync();

        // A restart empties the cache, so more keys take its place.
        await RestartAsync(0);
        await RestartAsync(1);
        await RestartAsync(2);
        await FillAsync();

        // A full node misses a snapshot of every partition.
        Cluster.Nodes[1].Dispose();
        await DeleteAsync(200);
        await StopAndStartAsync(0);
        await StopAndStartAsync(2);
        await RestartAsync(1);
        await ReadAllAsync();

        await DeleteAsync(_stored.Count * 2 / 3);
        await Cluster.UntilStatusAsync(ExitCode.Done);
        Assert.Equal(_receipt.Length, await Key(0).AttachAsync(_receipt, Token));
        Assert.Equal(ExitCode.Done, (await Cluster.ToolAsync("check")).Code);
        Assert.All(Cluster.Nodes, node => Assert.DoesNotMatch("crit: |OutOfMemory", node.Log));
    }

    private IClosingWallet Key(int number) => Cluster.Client.ClosingWallet($"key-{number}");

    private Task ForEachAsync(IEnumerable<int> numbers, Func<int, Task> call) => Parallel.ForEachAsync(
        numbers, new ParallelOptions { MaxDegreeOfParallelism = Callers, CancellationToken = Token }, async (number, _) => await call(number));

    private Task ReadAllAsync() => ForEachAsync(_stored, async key => Assert.Equal(_receipt.Length, await Key(key).SizeAsync(Token)));

    private Task DeleteAsync(int count) =>
        ForEachAsync(Enumerable.Range(0, count), _ => _stored.TryDequeue(out int key) ? Key(key).CloseAsync(Token) : Task.CompletedTask);

    /// <summary>Callers keep trying, because refusals end for a while when buffers have drained.</summary>
    private async Task FillAsync()
    {
        await ForEachAsync(Enumerable.Range(0, Callers), async _ =>
        {
            using var pause = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
            for (int refusals = 0; refusals < 16 && _stored.Count < MaxKeys;)
            {
                refusals = !await TryAddAsync() && await pause.WaitForNextTickAsync(Token) ? refusals + 1 : 0;
            }
        });
        TestContext.Current.TestOutputHelper?.WriteLine($"Full at {_stored.Count} keys.");
        Assert.InRange(_stored.Count, 2_500, MaxKeys / 2);
    }

    private async Task<bool> TryAddAsync()
    {
        int key = Interlocked.Increment(ref _lastKey);
        try
        {
            await Key(key).AttachAsync(_receipt, Token);
            _stored.Enqueue(key);
            return true;
        }
        catch (DikeException error) when (error.Message.Contains("The memory of node", StringComparison.Ordinal))
        {
            return false;
        }
    }

    /// <summary>A clean stop saves snapshots and cuts the logs.</summary>
    private async Task StopAndStartAsync(int index)
    {
        await Cluster.Nodes[index].StopAsync();
        Cluster.Nodes[index].Start(nameof(ClosingWallet));
    }

    /// <summary>Kills a node, and waits until it has applied as much as the others.</summary>
    private async Task RestartAsync(int index)
    {
        Cluster.Nodes[index].Start(nameof(ClosingWallet));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while ((await Cluster.Client.Admin.GetStatusAsync(Token)).DistinctBy(node => node.Groups.Sum(group => group.Applied)).Count() > 1)
        {
            Assert.DoesNotContain(Cluster.Nodes, node => node.HasExited || node.Log.Contains("crit: ", StringComparison.Ordinal));
            await poll.WaitForNextTickAsync(Token);
        }
    }
}
