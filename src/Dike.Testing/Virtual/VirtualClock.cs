namespace Dike.Testing.Virtual;

/// <summary>The loop's time as a <see cref="TimeProvider"/>.</summary>
/// <param name="loop">The loop.</param>
/// <param name="isWork">Whether its timers keep the clock running.</param>
internal sealed class VirtualClock(EventLoop loop, bool isWork = false) : TimeProvider
{
    /// <summary>Whether its process was killed: no timer fires any more.</summary>
    public bool IsStopped { get; set; }

    /// <summary>No timer fires before this time of the loop.</summary>
    public TimeSpan PausedUntil { get; set; }

    public TimeSpan PauseLeft => PausedUntil - loop.Elapsed;

    public HostClock? Host { get; init; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => loop.Elapsed.Ticks;

    public override DateTimeOffset GetUtcNow() => loop.Now + (Host?.Offset ?? TimeSpan.Zero);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private void Add(TimeSpan delay, Action run) => loop.Add(delay, run, isWork);

    private sealed class VirtualTimer(VirtualClock clock, TimerCallback callback, object? state) : ITimer
    {
        private long _setting;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            long setting = Interlocked.Increment(ref _setting);
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                clock.Add(dueTime, () => Fire(setting, period));
            }

            return true;
        }

        public void Dispose() => Interlocked.Increment(ref _setting);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Fire(long setting, TimeSpan period)
        {
            if (setting != Volatile.Read(ref _setting) || clock.IsStopped)
            {
                return;
            }

            if (clock.PauseLeft > TimeSpan.Zero)
            {
                Change(clock.PauseLeft, period);
                return;
            }

            if (period > TimeSpan.Zero)
            {
                Change(period, period);
            }

            callback(state);
        }
    }
}
