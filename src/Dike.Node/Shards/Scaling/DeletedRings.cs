using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>Lets the work of a ring that is deleted end, so that it leaves no locks in other rings and drops no message to them.</summary>
internal static class DeletedRings
{
    /// <summary>A ring that is being deleted takes only the calls that end its open transactions and empty its outbox.</summary>
    public static bool Refuses(ClusterMap? map, Call call, TransactionTable open) => map?.IsDeleting(call.Group) == true && !open.HasVoted(call)
        && call.Purpose is not (CallPurpose.GroupDecision or CallPurpose.GroupQuestion or CallPurpose.Results or CallPurpose.OutboxOrder);

    /// <summary>Whether a group may have work for the world outside its ring. Messages within the ring and dead letters go with its data.</summary>
    public static bool OwesWork(GroupHost host) => (host.Summary.UsesOutbox || host.Summary.UsesEvents)
        && (host.IsBusy || OwesEvents(host.Core) || (host.Core.AppliedRing.Outbox is var outbox
            && (outbox.Effects.Count + outbox.Inbox.Count > 0 || outbox.Messages.All.Any(message => message.PeerRing != host.Description.Ring))));

    /// <summary>Answers for a group that is gone. It had no open transaction, so it knows of none and has finished all.</summary>
    public static GroupCallEnded Settle(ClusterMap? map, GroupCallEnded ended)
    {
        bool isGone = map is not null && ended.Result.Status != CallStatus.Done && ended.Call is TransactionCall call && call.Message switch
        {
            AskCoordinator or AbandonTransaction { Id.IsAttempt: true } => map.IsDeleted(call.Id.Coordinator),
            AbandonTransaction => map.IsDeleted(call.LastAgent!.Group) && map.Layout.FindRing(call.To.Ring)?.Machine != call.To.Machine,
            FinishPart or PreparePart => map.Layout.FindRing(call.To.Ring)?.Machine != call.To.Machine
                && map.Layout.Deleted.Any(ring => ring.Name == call.To.Ring && ring.UtcTicks >= call.Id.Time),
            _ => false,
        };
        if (isGone && ended.Call is TransactionCall { Message: PreparePart })
        {
            return ended.Result.Slot == 0 ? ended with { Result = ended.Result with { Code = TransactionCall.GoneCode } } : ended;
        }

        return isGone ? ended with { Result = StoredResult.Done(Slot.None, new byte[1]) } : ended;
    }

    private static bool OwesEvents(RingCore core) =>
        FeedSample.PositionsOf(core).Any(one => one.State != DikeConsumerState.Removed && ConsumerRun.IsBehind(one, core.AppliedRing));
}
