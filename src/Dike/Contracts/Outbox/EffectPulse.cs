namespace Dike;

/// <summary>The heartbeats of one attempt. The effect writes them, and the node reads them when it needs them. Thread-safe.</summary>
internal sealed class EffectPulse(DikeHeartbeat first)
{
    private readonly Lock _gate = new();
    private DikeHeartbeat _last = first;
    private long _lastAt;

    /// <summary>Null unless the attempt has a heartbeat timeout.</summary>
    private TimeProvider? _time;

    public DikeHeartbeat Last
    {
        get
        {
            lock (_gate)
            {
                return _last;
            }
        }
    }

    /// <summary>The time since the last heartbeat, or since <see cref="Watch"/>.</summary>
    public TimeSpan Silence
    {
        get
        {
            lock (_gate)
            {
                return _time!.GetElapsedTime(_lastAt);
            }
        }
    }

    public void Watch(TimeProvider time)
    {
        lock (_gate)
        {
            _time = time;
            _lastAt = time.GetTimestamp();
        }
    }

    /// <param name="progress">Null keeps the last one.</param>
    public void Beat(DikeHeartbeat? progress)
    {
        lock (_gate)
        {
            _last = progress ?? _last;
            _lastAt = _time?.GetTimestamp() ?? 0;
        }
    }
}
