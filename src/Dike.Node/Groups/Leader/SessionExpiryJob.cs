using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Sessions expire only when a batch moves log time. This logs one where none comes: the group may be idle, or its commands may be refused
/// because of the very memory that its sessions take.
/// </summary>
internal sealed class SessionExpiryJob(Replica replica, Applier applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    /// <summary>Less is not worth waking a group.</summary>
    public const int LeastBytes = 16 << 10;

    /// <summary>The job waits this fraction of the expiry longer, a minute by default, so that many sessions share an entry.</summary>
    private const int DelayDivisor = 60;

    private Slot _proposed;

    /// <summary>Whether it is going to be due unless commands come.</summary>
    public override bool IsWaiting => applier.Sessions.Bytes >= LeastBytes && replica.IsLeader;

    public override bool IsDue(in Moment now)
    {
        long expiry = options.SessionExpiry.Ticks;
        return IsWaiting && proposer.LogTimeAt(now) - applier.Sessions.OldestUse > expiry + (expiry / DelayDivisor);
    }

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (IsDue(now) && !proposer.IsUnderWay(_proposed))
        {
            _proposed = proposer.AddDue(LogEntry.NoOp(), now, outputs);
        }
    }
}
