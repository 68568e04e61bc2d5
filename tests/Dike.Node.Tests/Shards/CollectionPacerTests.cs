using Dike.Node.Runtime;
using Dike.Node.Shards;

namespace Dike.Node.Tests.Shards;

/// <summary>Against a collector whose pauses grow with the slots since the last one, under virtual time. A slot takes 0.1 ms.</summary>
public sealed class CollectionPacerTests : ICollector
{
    private const int SlotsPerTurn = 10;
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(12);
    private readonly List<double> _pauses = [];
    private Func<long, double> _pauseMs = static slots => slots * 0.005;
    private double _nowMs;
    private long _slots;
    private int _asked;
    private int _ofWholeHeap;
    private double? _wholeHeapMs;
    private bool _isThorough = true;

    long ICollector.Collections => _pauses.Count + _ofWholeHeap;

    (long Number, TimeSpan Pause, bool IsThorough) ICollector.Last => (_pauses.Count, TimeSpan.FromMilliseconds(_pauses.LastOrDefault()), _isThorough);

    [Fact]
    public void Count_RuntimeLetsPausesGrowLong_AllButTheFirstAreShort()
    {
        Run(new CollectionPacer(Limit, this), 100_000);

        Assert.Equal(30, _pauses[0], precision: 3);
        Assert.All(_pauses.Skip(1), pause => Assert.InRange(pause, 5, 8));
    }

    [Theory]
    [InlineData(12, 0.0019)]
    [InlineData(0, 0.005)]
    public void Count_PausesAreShortOrItIsTurnedOff_AsksForNone(int limitMs, double msPerSlot)
    {
        _pauseMs = slots => slots * msPerSlot;

        Run(new CollectionPacer(TimeSpan.FromMilliseconds(limitMs), this), 100_000);

        Assert.Equal((0, 16), (_asked, _pauses.Count));
    }

    [Fact]
    public void Count_PausesDoNotGetShorter_TheyTakeAQuarterOfTheTimeAtMost()
    {
        _pauseMs = static _ => 50;

        Run(new CollectionPacer(Limit, this), 100_000);

        Assert.InRange(_pauses.Sum() / _nowMs, 0.2, 0.25);
    }

    [Fact]
    public void Count_RuntimeCollectsTheWholeHeapWhenAsked_ThatTakesAQuarterOfTheTimeAtMost()
    {
        _wholeHeapMs = 100;

        Run(new CollectionPacer(Limit, this), 100_000);

        Assert.InRange(_ofWholeHeap * 100 / _nowMs, 0.2, 0.25);
    }

    [Fact]
    public void Count_CommandsLeaveLessBehindAgain_CeasesToAsk()
    {
        var pacer = new CollectionPacer(Limit, this);
        Run(pacer, 50_000);
        _pauseMs = static slots => slots * 0.0001;
        Run(pacer, 200_000);
        int asked = _asked;

        Run(pacer, 100_000);

        Assert.Equal(asked, _asked);
    }

    [Fact]
    public void Count_LongPausesAreNotTheCommands_WaitsForEnoughSlots()
    {
        var pacer = new CollectionPacer(Limit, this);
        _pauses.Add(100);
        pacer.Count(1, nowMs: 0);

        for (int slot = 0; slot < CollectionPacer.LeastSlots; slot++)
        {
            Assert.Equal(0, _asked);
            pacer.Count(1, nowMs: (slot + 1) * 1000);
        }

        Assert.Equal(1, _asked);
    }

    [Fact]
    public void Count_HostCausesShortCollectionsAndOnesOfTheWholeHeap_AsksForNone()
    {
        _pauses.Add(100);
        var pacer = new CollectionPacer(Limit, this);
        _pauseMs = static _ => 11;

        for (int round = 0; round < 10; round++)
        {
            _ofWholeHeap++;
            Run(pacer, 1_000);
            Pause();
        }

        Assert.Equal(0, _asked);
    }

    /// <summary>What they have moved is still young, and the next thorough one pays for it.</summary>
    [Fact]
    public void Count_RuntimeCollectsGenerationZeroAlone_ThatPutsNothingOff()
    {
        var pacer = new CollectionPacer(Limit, this);
        Run(pacer, 6_010);
        _isThorough = false;

        for (int round = 0; round < 4; round++)
        {
            Run(pacer, 400);
            _pauses.Add(0);
        }

        Assert.Equal(1, _asked);
    }

    [Fact]
    public void Collect_ThisProcess_IsCountedAndHasAPause()
    {
        var collector = new ProcessCollector();
        long before = collector.Collections;

        TimeSpan paused = collector.Collect() + collector.Collect();

        Assert.InRange(collector.Collections - before, 2, long.MaxValue);
        Assert.True(collector.Last.Pause > TimeSpan.Zero && paused > TimeSpan.Zero);
    }

    [Fact]
    public void Collect_WhileTheWholeHeapIsCollectedInTheBackground_CollectsAllTheSame()
    {
        var collector = new ProcessCollector();
        object[][] ballast = [.. Enumerable.Range(0, 2_000_000).Select(_ => new object[1])];
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        long before = collector.Collections;

        collector.Collect();
        collector.Collect();

        Assert.InRange(collector.Collections - before, 2, long.MaxValue);
        GC.KeepAlive(ballast);
    }

    TimeSpan ICollector.Collect()
    {
        _asked++;
        if (_wholeHeapMs is { } whole)
        {
            (_ofWholeHeap, _slots, _nowMs) = (_ofWholeHeap + 1, 0, _nowMs + whole);
        }
        else
        {
            Pause();
        }

        return TimeSpan.FromMilliseconds(_wholeHeapMs ?? _pauses[^1]);
    }

    private void Run(CollectionPacer pacer, int slots)
    {
        for (int turn = 0; turn < slots / SlotsPerTurn; turn++)
        {
            (_slots, _nowMs) = (_slots + SlotsPerTurn, _nowMs + 1);
            pacer.Count(SlotsPerTurn, (long)_nowMs);
            if (_slots >= 6000)
            {
                Pause();
            }
        }
    }

    private void Pause()
    {
        _pauses.Add(_pauseMs(_slots));
        (_slots, _nowMs) = (0, _nowMs + _pauses[^1]);
    }
}
