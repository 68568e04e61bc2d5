using Dike.Node;
using Dike.Node.Replicated;
using Dike.Testing.Tests.Memory;
using Dike.Wire;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>One node with a heap of 100 MiB, of which its data may take 70.</summary>
public sealed class SplitMemoryTests : SplitCluster
{
    private static readonly ulong[] Tags = [.. Enumerable.Range(0, 50_000).Select(number => KeyTag.Of(nameof(Stall), $"gone {number}"))];

    /// <summary>The records are put there directly, because commands would take seconds to make so many.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("erased keys")]
    [InlineData("notes")]
    [InlineData("places")]
    [InlineData("marks")]
    public async Task Forecast_CountsWhatEveryChildGets(string kind)
    {
        await StartAsync(new FakeHeap());
        AppliedRing applier = Cluster.Cluster.Replicas.Single(replica => replica.AppliedRing.Description.Ring == nameof(Stall)).AppliedRing;
        RecordTable table = applier.Tables;
        foreach ((int number, ulong tag) in Tags.Index())
        {
            switch (kind)
            {
                case "erased keys":
                    table.ErasedKeys.Add(tag, applier.LogTime);
                    break;
                case "notes":
                    table.Erasures.Set(tag, 1);
                    break;
                case "places":
                    table.Events.Retained.Add(new StoredEvent(table.Events.Last + number + 1, 0, applier.LogTime, "", 0, default));
                    break;
                default:
                    table.Outbox.Head.Marks[tag] = 1;
                    break;
            }
        }

        CommandRejectedException refusal = await RejectionAsync(Admin.Cluster.SplitRingAsync(nameof(Stall), 64));

        Assert.Equal("split-cancelled", refusal.RejectionCode);
        Assert.Contains("Most of that is what every new partition gets", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Copy_StopsBeforeTheHeapIsFull_AndGarbageDoesNotStopIt(bool isOnDisk)
    {
        var heap = new SuddenHeap { LiveMiB = 75 };
        await StartAsync(heap, isOnDisk);

        CommandRejectedException refusal = await RejectionAsync(Admin.Cluster.SplitRingAsync(nameof(Stall), 4));
        await AddToAllAsync(1);
        heap.LiveMiB = 10;
        await SplitAsync();

        Assert.Contains("the copies would fill its memory", refusal.Message, StringComparison.Ordinal);
        await AssertStocksAsync(2);
    }

    private async Task StartAsync(IHeap heap, bool isOnDisk = false)
    {
        var options = new DikeTestClusterOptions { Nodes = 1, ConfigureNode = (node, _) => node.Heap = heap };
        if (isOnDisk)
        {
            options.ConfigureNode += KeepRecordsOnDisk;
        }

        await StartAsync(options.AddStateMachine<Stall>(ring => ring.Partitions = 1));
        await AddToAllAsync(1);
        await BalanceAsync();
    }

    /// <summary>It fills faster than the node's meter can see, so only a collection that is waited for finds its live data.</summary>
    private sealed class SuddenHeap : IHeap
    {
        public long LiveMiB { get; set; }

        public long Limit => 100 << 20;

        public long Allocated => 90 << 20;

        public long Used => Allocated;

        public (long Number, long Live) LastFull => default;

        public void Collect()
        {
        }

        public long MeasureLive() => LiveMiB << 20;
    }
}
