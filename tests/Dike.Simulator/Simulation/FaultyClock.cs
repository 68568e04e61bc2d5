using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>
/// Does to a node's <see cref="HostClock"/> what a plan says, and tells when the node has noticed. Both clocks may drift, and the wall clock may
/// jump. While the machine is suspended, the monotonic clock stands still and the wall clock continues.
/// </summary>
internal sealed class FaultyClock(EventLoop time)
{
    private long _driftsSinceUs;
    private FaultKind? _jumpedBy;
    private FaultKind? _driftsBy;

    public HostClock Host { get; } = new(time);

    /// <summary>Told of each fault of a clock when its node has read a time that is wrong by it.</summary>
    public Action<FaultKind> Hit { get; set; } = static _ => { };

    /// <summary>How many of its own microseconds pass per virtual one.</summary>
    public double Rate
    {
        get;
        set
        {
            field = value;
            _driftsBy = null;
            SetDrift();
        }
    } = 1;

    /// <summary>Whether it runs as it should and its wall clock is right to half a second: half of what a node may be off and lead.</summary>
    public bool IsRight => Rate == 1 && Math.Abs(Host.Offset.Ticks) < TimeSpan.TicksPerSecond / 2;

    public long MonotonicMs => (long)Host.Monotonic.TotalMilliseconds;

    public long UtcTicks => time.Now.UtcTicks + Host.Offset.Ticks;

    /// <summary>Whether its machine is suspended, and no process has read a clock since.</summary>
    public bool IsStanding
    {
        get;
        set
        {
            if (value != field)
            {
                field = value;
                SetDrift();
                StoodAtMs = MonotonicMs;
            }
        }
    }

    /// <summary>What the monotonic clock showed during the last suspension.</summary>
    public long? StoodAtMs { get; private set; }

    /// <summary>The wall clock jumps.</summary>
    public void Jump(double seconds)
    {
        Host.Offset += TimeSpan.FromSeconds(seconds);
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

        if (_driftsBy is { } drift && Math.Abs((time.Microseconds - _driftsSinceUs) * (Rate - 1)) >= 1_000)
        {
            _driftsBy = null;
            Hit(drift);
        }
    }

    /// <summary>
    /// Both clocks run as they should, and an operator sets the wall clock. The error that drift has summed up would otherwise stay, and nodes
    /// whose clocks are more than a second apart may not lead.
    /// </summary>
    public void SetRight()
    {
        IsStanding = false;
        Rate = 1;
        _jumpedBy = null;
        Host.Offset = TimeSpan.Zero;
    }

    /// <summary>How many virtual microseconds pass while the clock shows so many milliseconds.</summary>
    public long ToVirtualUs(long ms) => (long)(ms * 1_000 / Rate);

    private void SetDrift()
    {
        Host.Drift(IsStanding ? -1 : Rate - 1, wallShare: IsStanding ? 0 : Rate - 1);
        _driftsSinceUs = time.Microseconds;
    }
}
