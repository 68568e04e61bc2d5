using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// Has the items run that the entries right after their delivery did not: their key was locked, the leader changed, or an operator retried them.
/// </summary>
internal sealed class InboxPlan(Replica replica, Applier applier)
{
    private const int MostAtOnce = 1_024;

    private Ballot _epoch;
    private Slot _proposedThrough;

    /// <summary>Until what was proposed is applied, the table does not show what is left to do.</summary>
    public bool IsDue => applier.Outbox.Inbox.Count > 0 && !applier.IsClosed && (_proposedThrough <= applier.Applied || _epoch != replica.Promised)
        && Next.Any();

    /// <summary>A key for each item that can run.</summary>
    public IEnumerable<string> Next => applier.Outbox.Receivers.Where(receiver => !applier.Transactions.IsLocked(receiver.Key))
        .SelectMany(receiver => Enumerable.Repeat(receiver.Key, receiver.Count)).Take(MostAtOnce);

    public void Proposed() => (_epoch, _proposedThrough) = (replica.Promised, replica.Last);
}
