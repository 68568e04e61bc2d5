namespace Dike.Testing.Simulation;

/// <summary>
/// A node's two clocks: a monotonic one that may run fast or slow, and a wall clock that may also jump. Both are functions of virtual time. While the machine is suspended the monotonic one
/// stands still, as it does on machines that have no better one, and the wall clock goes on.
/// </summary>
internal sealed class NodeClock(VirtualTime time)
{
    private static readonly long Epoch = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks;

    private long _sinceUs;
    private double _monotonicUs;
    private double _rate = 1;
    private bool _isStanding;
    private FaultKind? _jumpedBy;
    private FaultKind? _driftsBy;

    /// <summary>Told of each fault of a clock when its node has read a time that is wrong by it.</summary>
    public Action<FaultKind> Hit { get; set; } = static _ => { };

    /// <summary>How far the wall clock is off, in ticks.</summary>
    public long OffsetTicks { get; set; }

    /// <summary>How many of its own microseconds pass per virtual one.</summary>
    public double Rate
    {
        get => _rate;
        set
        {
            Settle();
            _rate = value;
            _driftsBy = null;
        }
    }

    /// <summary>Whether it runs as it should and its wall clock is right to half a second: half of what a node may be off and lead.</summary>
    public bool IsRight => _rate == 1 && Math.Abs(UtcTicks - Epoch - (time.Now * 10)) < TimeSpan.TicksPerSecond / 2;

    public long MonotonicMs => (long)(MonotonicUs / 1_000);

    public long UtcTicks => Epoch + OffsetTicks + (long)(MonotonicUs * 10) + (MissedUs * 10);

    /// <summary>Whether its machine is suspended, and no process has read a clock since.</summary>
    public bool IsStanding
    {
        get => _isStanding;
        set
        {
            if (value != _isStanding)
            {
                Settle();
                _isStanding = value;
                StoodAtMs = MonotonicMs;
            }
        }
    }

    /// <summary>What the monotonic clock showed during the last suspension.</summary>
    public long? StoodAtMs { get; private set; }

    /// <summary>The wall clock jumps.</summary>
    public void Jump(double seconds)
    {
        OffsetTicks += (long)(seconds * TimeSpan.TicksPerSecond);
        _jumpedBy = FaultKind.ClockJump;
    }

    /// <summary>Both clocks run at another rate until <see cref="Rate"/> is set again.</summary>
    public void Drift(double rate, FaultKind fault)
    {
        Rate = rate;
        _driftsBy = fault;
    }

    /// <summary>The node reads both clocks: whoever can do that is not suspended any more.</summary>
    public void NoteRead()
    {
        IsStanding = false;
        if (_jumpedBy is { } jump)
        {
            _jumpedBy = null;
            Hit(jump);
        }

        if (_driftsBy is { } drift && Math.Abs((time.Now - _sinceUs) * (_rate - 1)) >= 1_000)
        {
            _driftsBy = null;
            Hit(drift);
        }
    }

    /// <summary>
    /// Both clocks run as they should from now on, and the wall clock shows the right time again, as an operator would set it: what drift has summed up does not go away by
    /// itself, and nodes whose clocks are further apart than a second may not lead, for good.
    /// </summary>
    public void SetRight()
    {
        IsStanding = false;
        Rate = 1;
        _jumpedBy = null;
        OffsetTicks = (long)((time.Now - MonotonicUs) * 10);
    }

    /// <summary>How many virtual microseconds pass while the clock shows so many milliseconds.</summary>
    public long ToVirtualUs(long ms) => (long)(ms * 1_000 / _rate);

    private double MonotonicUs => _isStanding ? _monotonicUs : _monotonicUs + ((time.Now - _sinceUs) * _rate);

    /// <summary>What the monotonic clock has missed of the present suspension.</summary>
    private long MissedUs => _isStanding ? time.Now - _sinceUs : 0;

    /// <summary>Begins to count anew, from what the clocks show now.</summary>
    private void Settle()
    {
        OffsetTicks += MissedUs * 10;
        _monotonicUs = MonotonicUs;
        _sinceUs = time.Now;
    }
}
