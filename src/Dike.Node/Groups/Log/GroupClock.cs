using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// A leader's hybrid logical clock. It remembers the times that queries have seen and that messages were sent at, which the log does not
/// hold, so that no later command gets an earlier time. Nothing here is replicated.
/// </summary>
internal sealed class GroupClock(Replica replica, AppliedRing applier)
{
    /// <summary>A time that is farther ahead is ignored. It came from a wrong clock, and would expire sessions and fire timers here.</summary>
    private const long MaxLeadTicks = TimeSpan.TicksPerSecond;

    private long _floor;

    /// <summary>The time of the last batch of commands that a recovered log has in memory, or 0.</summary>
    public static long LastTimeOf(RecoveredState recovered)
    {
        EntryBatch? last = recovered.Log.FindLast(static batch => batch is { Kind: EntryKind.Commands, Payload.Length: >= BatchCodec.HeaderBytes });
        return last is null ? 0 : BatchCodec.LogTimeOf(last.Payload.Span);
    }

    /// <summary>The earliest log time that a new batch may have.</summary>
    public long TimeAt(in Moment now)
    {
        long time = OwnTimeAt(now);
        return _floor - time is > 0 and <= MaxLeadTicks ? _floor : time;
    }

    /// <summary>Commands that are proposed from now on get this time or a later one.</summary>
    public void Observe(long ticks, in Moment now)
    {
        if (ticks - OwnTimeAt(now) <= MaxLeadTicks)
        {
            _floor = Math.Max(TimeAt(now), ticks);
        }
    }

    /// <summary>The time of a query that runs now. At the leader it is not after that of any command that the query does not see yet.</summary>
    public long TimeOfQuery(in Moment now)
    {
        if (!replica.IsLeader)
        {
            return OwnTimeAt(now);
        }

        _floor = TimeAt(now);
        return Math.Min(_floor, TimeOfNextCommand() ?? _floor);
    }

    private long OwnTimeAt(in Moment now) => Math.Max(applier.LogTime, now.UtcTicks);

    /// <summary>The log time of the first command that is proposed and not applied, or null.</summary>
    private long? TimeOfNextCommand()
    {
        for (Slot next = applier.Applied + 1; next <= replica.Last; next += 1)
        {
            // A batch that is half applied has the applier's time. One that was released from memory has no earlier time.
            if (replica.AcceptedAt(next) is not { } batch)
            {
                return applier.LogTime;
            }

            if (batch.Kind == EntryKind.Commands)
            {
                return Math.Max(applier.LogTime, BatchCodec.LogTimeOf(batch.Payload.Span));
            }
        }

        return null;
    }
}
