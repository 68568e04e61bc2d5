using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Runs the messages and results that did not run right after their delivery: their key was locked, the leader changed, or an operator retried them.
/// </summary>
internal sealed class InboxJob(Replica replica, AppliedRing applier, Proposer proposer) : LeaderJob
{
    private const int MostAtOnce = 1_024;

    private Slot _proposedThrough;

    public override bool IsBusy => applier.Outbox.Inbox.Count > 0 && replica.IsLeader;

    private bool CanPropose => IsBusy && !applier.IsClosed && !proposer.HoldsWork && !proposer.IsUnderWay(_proposedThrough);

    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (CanPropose)
        {
            foreach (string key in FindNext(proposer.LogTimeAt(now)))
            {
                _proposedThrough = proposer.AddDue(LogEntry.Receive(proposer.Self, key), now, outputs);
            }
        }
    }

    /// <summary>A key that this turn has unlocked need not wait for the next turn.</summary>
    public override bool Advance(in Moment now, GroupOutputs outputs)
    {
        if (!CanPropose || !FindNext(proposer.LogTimeAt(now)).Any())
        {
            return false;
        }

        proposer.ProposeOwn([], now, outputs);
        return true;
    }

    /// <summary>A key for each item that can run.</summary>
    private IEnumerable<string> FindNext(long logTime) => applier.Outbox.Receivers
        .Where(receiver => !applier.Transactions.IsLocked(receiver.Key))
        .Where(receiver => !applier.Commands.Waits.IsBlocked(WaitId.OfInbox(receiver.Key), logTime))
        .SelectMany(receiver => Enumerable.Repeat(receiver.Key, receiver.Count)).Take(MostAtOnce);
}
