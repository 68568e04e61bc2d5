using Dike.Node.Shards;

namespace Dike.Node.Tests.Hosting;

/// <summary>The limit of a heap that no setting or container limits.</summary>
public sealed class ProcessHeapTests
{
    [Theory]
    [InlineData(0, 0, 6_000)]
    [InlineData(3_000, 3_000, 6_000)]
    [InlineData(5_000, 1_000, 3_000)]
    [InlineData(8_000, 40, 192)]
    public void Limit_IsThreeQuartersOfWhatOthersLeave(long inUse, long heap, long limit) =>
        Assert.Equal(limit << 20, ProcessHeap.Derive(8_000L << 20, inUse << 20, heap << 20));

    [Theory]
    [InlineData(5_000, 4_750)]
    [InlineData(100, 0)]
    public void ZfsCache_AboveItsMinimum_IsSpare(long size, long spare) => Assert.Equal(spare, ProcessHeap.SpareZfsCache(
    [
        "9 1 0x01 147 39984 4290318211 95412358121",
        "name                            type data",
        "c_min                           4    250",
        $"size                            4    {size}",
        "compressed_size                 4    77",
    ]));

    [Fact]
    public void Meter_RefusesGrowth_WhenOtherProcessesHaveTakenTheRoom()
    {
        var heap = new SharedMachine();
        var meter = new HeapMeter(heap, fullPercent: 70);
        meter.Tick(1_000);
        Assert.Equal(MemoryPressure.None, meter.Pressure);

        heap.Others = 6_000L << 20;
        meter.Tick(2_000);

        Assert.Equal((MemoryPressure.Full, 1_500L << 20), (meter.Pressure, meter.Limit));
    }

    private sealed class SharedMachine : IHeap
    {
        public long Others { get; set; }

        public long Limit => ProcessHeap.Derive(8_000L << 20, Others + Allocated, Allocated);

        public long Allocated => 1_100L << 20;

        public long Used => Allocated;

        public (long Number, long Live) LastFull => (1, Allocated);

        public void Collect()
        {
        }
    }
}
