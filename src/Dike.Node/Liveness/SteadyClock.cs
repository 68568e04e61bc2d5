using Dike.Node.Groups;
using Dike.Paxos;

namespace Dike.Node.Liveness;

/// <summary>
/// Keeps a node's cluster time from stepping back. The estimate of the <see cref="ClusterClock"/> falls with every late heartbeat, and when the
/// node with the median clock leaves. This clock then runs slow until they meet. So it lags by the delay of the fastest recent heartbeat,
/// which is less than a change of leader takes.
/// </summary>
internal sealed class SteadyClock
{
    /// <summary>A lead up to this is put down to late heartbeats.</summary>
    public const long JitterTicks = 50 * TimeSpan.TicksPerMillisecond;

    /// <summary>Such a lead shrinks by this part of the time that passes, which is more than healthy clocks drift.</summary>
    private const int JitterSlewPart = 1_000;

    /// <summary>A greater lead shrinks by twice the drift that leases allow for, so that a fast clock here cannot add to it.</summary>
    private const int SlewPart = 5;

    private (long Ticks, Moment At)? _last;

    /// <summary>The cluster time of a turn. A step back of more than a second corrects a wrong clock, and is followed at once.</summary>
    /// <param name="now">The own clocks.</param>
    /// <param name="estimate">What the readings say now.</param>
    public long Advance(in Moment now, long estimate)
    {
        long ticks = estimate;
        if (_last is { } last)
        {
            long passed = Math.Max(0, now.TicksSince(last.At.UtcTicks, last.At.MonotonicMs));
            long lead = last.Ticks + passed - estimate;
            if (lead is > 0 and <= ClusterClock.MaxOffTicks)
            {
                int part = lead > JitterTicks ? SlewPart : JitterSlewPart;
                ticks += Math.Max(0, lead - ((passed + part - 1) / part));
                Invariant.Require(ticks >= last.Ticks, $"the cluster time went from {last.Ticks} to {ticks}");
            }
        }

        _last = (ticks, now);
        return ticks;
    }
}
