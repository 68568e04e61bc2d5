using Dike.Node.Groups;

namespace Dike.Node.Replies;

/// <summary>Notices when an attempt has sent no heartbeat for its <see cref="EffectAttribute.HeartbeatTimeout"/>.</summary>
internal sealed class HeartbeatMonitor : IDisposable
{
    private readonly CancellationTokenSource _ended = new();

    private HeartbeatMonitor(EffectPulse pulse, TimeSpan timeout, TimeProvider time)
    {
        pulse.Watch(time);
        Silence = WaitAsync(pulse, timeout, time, _ended.Token);
    }

    /// <summary>Completes at the timeout, or when the monitor is disposed.</summary>
    public Task Silence { get; }

    /// <returns>Null if the attempt has no such timeout.</returns>
    public static HeartbeatMonitor? Start(WorkAttempt attempt, TimeProvider time) =>
        attempt is EffectAttempt { Policy.HeartbeatTimeout: { } timeout } effect ? new(effect.Pulse, timeout, time) : null;

    public void Dispose()
    {
        _ended.Cancel();
        _ended.Dispose();
    }

    /// <summary>A heartbeat only notes its time, so a loop may send millions. The timer is set again when it is due.</summary>
    private static async Task WaitAsync(EffectPulse pulse, TimeSpan timeout, TimeProvider time, CancellationToken ended)
    {
        for (TimeSpan left = timeout; left > TimeSpan.Zero && !ended.IsCancellationRequested; left = timeout - pulse.Silence)
        {
            var wait = TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds));
            await Task.Delay(wait, time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
