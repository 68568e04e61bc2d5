using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Sessions and idempotency keys expire only when a batch moves log time. This logs one where none comes: the group may be idle, or its
/// commands may be refused because of the very memory that they take.
/// </summary>
internal sealed class SessionExpiryJob(Replica replica, AppliedRing applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    /// <summary>Less is not worth waking a group.</summary>
    public const int LeastBytes = 16 << 10;

    /// <summary>The job waits this fraction of the expiry longer, a minute by default, so that many sessions share an entry.</summary>
    private const int DelayDivisor = 60;

    private Slot _proposed;

    /// <summary>Whether it is going to be due unless commands come.</summary>
    public override bool IsWaiting => (applier.Sessions.Bytes >= LeastBytes || KeysTakeSharedRoom) && replica.IsLeader;

    /// <summary>Other groups need the room that expired keys take.</summary>
    private bool KeysTakeSharedRoom => options.IdempotencyRoom is { IsOnDisk: false } && applier.Sessions.Idempotency.Bytes >= LeastBytes;

    public override bool IsDue(in Moment now)
    {
        if (!IsWaiting)
        {
            return false;
        }

        long expiry = options.SessionExpiry.Ticks;
        long time = proposer.LogTimeAt(now) - (expiry / DelayDivisor);
        IdempotencyTable keys = applier.Sessions.Idempotency;
        return (applier.Sessions.Bytes >= LeastBytes && time - applier.Sessions.OldestUse > expiry)
            || (KeysTakeSharedRoom && time > applier.LogTime && time > keys.HasRoomFrom(keys.Bytes));
    }

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (IsDue(now) && !proposer.IsUnderWay(_proposed))
        {
            _proposed = proposer.AddDue(LogEntry.NoOp(), now, outputs);
        }
    }
}
