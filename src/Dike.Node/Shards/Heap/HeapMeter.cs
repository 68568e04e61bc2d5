namespace Dike.Node.Shards;

/// <summary>
/// Measures a node's <see cref="MemoryPressure"/>. Only a full collection tells live data from garbage, so only that raises the pressure.
/// The meter requests one when the pressure may have changed, and leaves a heap below the first threshold to its <see cref="GarbageWatch"/>.
/// </summary>
/// <param name="heap">The heap.</param>
/// <param name="fullPercent">See <see cref="LimitOptions.MaxMemoryPercent"/>.</param>
internal sealed class HeapMeter(IHeap heap, int fullPercent)
{
    private const int WarningPercent = 10;

    /// <summary>A pressure ends this far below its threshold. The heap must also grow so much before it is measured again.</summary>
    private const int StepPercent = 5;

    /// <summary>The rest after a collection, in multiples of its duration, while the heap grows.</summary>
    private const int RestWhileGrowing = 3;

    /// <summary>The same while only deletes could change the pressure.</summary>
    private const int RestWhileFull = 20;

    private const int RestWhileHigh = 100;

    // A generous estimate of a collection's duration.
    private const int LeastMs = 50;
    private const int BytesPerMs = 1 << 20;

    /// <summary>A request that has led to no collection for so long is repeated.</summary>
    private const int PatienceMs = 60_000;

    /// <summary>How often the limit is read again. A derived one moves with what other processes use.</summary>
    private const int LimitMs = 1_000;

    private readonly GarbageWatch _garbage = new(heap);
    private long _limitMs;
    private long _number;
    private long? _askedMs;
    private long _measuredMs;
    private long _durationMs = LeastMs;

    public long Limit { get; private set; } = heap.Limit;

    /// <inheritdoc cref="IHeap.IsDerived"/>
    public bool IsDerived => heap.IsDerived;

    /// <inheritdoc cref="IHeap.Used"/>
    public long Used => heap.Used;

    /// <summary>The live and reserved bytes, while there is pressure.</summary>
    public long Live { get; private set; }

    public MemoryPressure Pressure { get; private set; }

    public long FullBytes => Percent(fullPercent);

    /// <summary>
    /// What the heap can take until it is halfway from full to its limit. It counts garbage, so it needs no collection. Safe from any thread.
    /// </summary>
    public long Headroom() => FullBytes + ((Limit - FullBytes) / 2) - heap.Allocated;

    /// <param name="nowMs">The monotonic clock.</param>
    /// <param name="reserved">Bytes that count as live although the heap does not hold them now.</param>
    public void Tick(long nowMs, long reserved = 0)
    {
        _garbage.Tick(nowMs);
        if (nowMs - _limitMs >= LimitMs)
        {
            _limitMs = nowMs;
            Limit = heap.Limit;
        }

        long allocated = heap.Allocated + reserved;
        if (Pressure == MemoryPressure.None && _askedMs is null && PressureOf(allocated) == MemoryPressure.None)
        {
            return;
        }

        (long number, long live) = heap.LastFull;
        if (number != _number)
        {
            // A stalled node takes the stall for the collection, and must not stop looking for that long.
            _durationMs = Math.Min(nowMs - _askedMs ?? _durationMs, LeastMs + (live / BytesPerMs));
            (_number, Live, _measuredMs, _askedMs) = (number, live + reserved, nowMs, null);
            MemoryPressure eased = PressureOf(Live + Percent(StepPercent));
            Pressure = PressureOf(Live) > Pressure ? PressureOf(Live) : eased < Pressure ? eased : Pressure;
        }

        if (_askedMs is null ? IsDue(allocated, nowMs - _measuredMs) : nowMs - _askedMs > PatienceMs)
        {
            _askedMs = nowMs;
            heap.Collect();
        }
    }

    /// <summary>
    /// Whether the heap can take so many more live bytes, for work that allocates faster than ticks come. Safe from any thread but the shard's.
    /// It waits for a collection if the heap, with its garbage, would be full. It says no a step earlier, so that the node refuses no call.
    /// </summary>
    public bool HasRoom(long bytes) => heap.Allocated + bytes < FullBytes || heap.MeasureLive() + bytes < FullBytes - Percent(StepPercent);

    private bool IsDue(long allocated, long restedMs) => PressureOf(allocated) > Pressure && allocated - Live >= Percent(StepPercent)
        ? restedMs >= RestWhileGrowing * _durationMs
        : Pressure != MemoryPressure.None && restedMs >= (Pressure == MemoryPressure.High ? RestWhileHigh : RestWhileFull) * _durationMs;

    private MemoryPressure PressureOf(long bytes) => bytes switch
    {
        _ when bytes >= FullBytes + ((Limit - FullBytes) / 3) => MemoryPressure.Critical,
        _ when bytes >= FullBytes => MemoryPressure.Full,
        _ when bytes >= Percent(fullPercent - WarningPercent) => MemoryPressure.High,
        _ => MemoryPressure.None,
    };

    private long Percent(int percent) => Limit / 100 * percent;
}
