using Dike.Node.Directory;
using Dike.Node.Groups.Transactions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Shards.Scaling;

/// <summary>Lets transactions end that involve a ring which is deleted, so that they leave no locks in other rings.</summary>
internal static class DeletedRings
{
    /// <summary>A ring that is being deleted takes only the messages that end its open transactions.</summary>
    public static bool Refuses(ClusterMap? map, Call call) =>
        map?.IsDeleting(call.Group) == true && call.Purpose is not (CallPurpose.GroupDecision or CallPurpose.GroupQuestion);

    /// <summary>Answers for a group that is gone. It had no open transaction, so it knows of none and has finished all.</summary>
    public static GroupCallEnded Settle(ClusterMap? map, GroupCallEnded ended)
    {
        bool isGone = map is not null && ended.Result.Status != CallStatus.Done && ended.Call is TransactionCall call && call.Message switch
        {
            AskCoordinator => map.IsDeleted(call.Id.Group),
            FinishPart => map.Layout.FindRing(call.To.Ring)?.Machine != call.To.Machine
                && map.Layout.Deleted.Any(ring => ring.Name == call.To.Ring && ring.UtcTicks >= call.Id.Time),
            _ => false,
        };
        return isGone ? ended with { Result = StoredResult.Done(Slot.None, new byte[1]) } : ended;
    }
}
