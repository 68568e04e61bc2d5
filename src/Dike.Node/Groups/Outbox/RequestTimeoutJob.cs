using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Logs that requests have timed out. The <see cref="InboxJob"/> then runs their reply commands.</summary>
internal sealed class RequestTimeoutJob(Replica replica, AppliedRing applier, Proposer proposer, GroupOptions options) : LeaderJob
{
    private Slot _proposed;

    public override bool IsDue(in Moment now) => applier.Outbox.Waits.Index?.Next is { } next && replica.IsLeader
        && next.Due <= proposer.LogTimeAt(now) && !applier.IsClosed && !options.IsDeleting(applier.Description.Group.Value);

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (IsDue(now) && !proposer.IsUnderWay(_proposed))
        {
            _proposed = proposer.AddDue(LogEntry.OfLeader(new TimeOutRequests(), proposer.Self), now, outputs);
        }
    }
}
