namespace Dike.Testing.Virtual;

/// <summary>How the clocks of a virtual host differ from the loop's. It outlives the host's processes.</summary>
internal sealed class HostClock(EventLoop loop)
{
    private (TimeSpan At, TimeSpan Shown) _since;
    private TimeSpan _offset;
    private double _drift;
    private double _wallDrift;

    /// <summary>How far the wall clock is off.</summary>
    public TimeSpan Offset
    {
        get => _offset + (Passed * _wallDrift);
        set => _offset = value - (Passed * _wallDrift);
    }

    public TimeSpan Monotonic => _since.Shown + Passed + (Passed * _drift);

    private TimeSpan Passed => loop.Elapsed - _since.At;

    /// <summary>From now on the monotonic clock gains this share of the time, or loses it. The wall clock has a share of its own.</summary>
    public void Drift(double share, double wallShare = 0) =>
        (_since, _offset, _drift, _wallDrift) = ((loop.Elapsed, Monotonic), Offset, share, wallShare);
}
