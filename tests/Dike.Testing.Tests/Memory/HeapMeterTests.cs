using Dike.Node;
using Dike.Node.Shards;

namespace Dike.Testing.Tests.Memory;

public sealed class HeapMeterTests
{
    private readonly FakeHeap _heap = new();
    private readonly HeapMeter _meter;
    private long _nowMs;

    public HeapMeterTests() => _meter = new HeapMeter(_heap, 70);

    [Fact]
    public void Garbage_IsNoPressure_AndIsCollectedOnlyAboveTheFirstThreshold()
    {
        _heap.GarbageMiB = 39;
        Assert.Equal((MemoryPressure.None, 0), (Settle(20), _heap.LastFull.Number));
        _heap.GarbageMiB = 75;
        Assert.Equal((MemoryPressure.None, 1), (Settle(20), _heap.LastFull.Number));
    }

    [Fact]
    public void Pressure_RisesAtItsThreshold_AndEndsFivePointsBelow()
    {
        int[] live = [60, 69, 70, 80, 75, 74, 65, 64, 55, 54];
        Assert.Equal("High High Full Critical Critical Full Full High High None", string.Join(' ', live.Select(Settle)));
    }

    [Fact]
    public void FullHeap_IsMeasuredAboutEverySecond() => Assert.Equal((MemoryPressure.Full, 12), (Settle(72), _heap.LastFull.Number));

    [Fact]
    public void Stall_DoesNotPutOffTheNextMeasurement()
    {
        _heap.LiveMiB = 62;
        _meter.Tick(_nowMs += 1_000);
        _meter.Tick(_nowMs += 30_000);
        Assert.Equal(MemoryPressure.Full, Settle(72));
    }

    [Fact]
    public void ReservedBytes_CountAsLive()
    {
        _heap.LiveMiB = 40;
        _meter.Tick(1_000, reserved: 32 << 20);
        _meter.Tick(1_050, reserved: 32 << 20);
        Assert.Equal(MemoryPressure.Full, _meter.Pressure);
    }

    private MemoryPressure Settle(int live)
    {
        _heap.GarbageMiB += Math.Max(_heap.LiveMiB - live, 0);
        _heap.LiveMiB = live;
        for (int tick = 0; tick < 250; tick++)
        {
            _meter.Tick(_nowMs += 50);
        }

        return _meter.Pressure;
    }
}
