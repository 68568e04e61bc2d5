namespace Dike.Testing.Virtual;

/// <summary>How the clocks of a virtual host differ from the loop's. It outlives the host's processes.</summary>
internal sealed class HostClock(EventLoop loop)
{
    private (TimeSpan At, TimeSpan Shown) _since;
    private double _drift;

    /// <summary>How far the wall clock is off.</summary>
    public TimeSpan Offset { get; set; }

    public TimeSpan Monotonic
    {
        get
        {
            TimeSpan passed = loop.Elapsed - _since.At;
            return _since.Shown + passed + (passed * _drift);
        }
    }

    /// <summary>From now on the monotonic clock gains this share of the time, or loses it.</summary>
    public void Drift(double share) => (_since, _drift) = ((loop.Elapsed, Monotonic), share);
}
