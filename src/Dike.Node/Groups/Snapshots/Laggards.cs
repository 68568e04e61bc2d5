using Dike.Paxos;

namespace Dike.Node.Groups.Snapshots;

/// <summary>
/// The other replicas that are being brought up to date from here: with blocks of a snapshot, or with more of the log behind it than one message holds. What they need next
/// is the log behind that snapshot, so a newer one, which cuts it, makes them begin anew; under load they would never end. Owned by <see cref="GroupSnapshots"/>.
/// </summary>
/// <param name="patience">After how many ticks without a request one counts as done, or as given up. All who need something ask again sooner than that.</param>
internal sealed class Laggards(int patience)
{
    private readonly SortedDictionary<ReplicaId, int> _sinceAsked = [];

    public bool Any => _sinceAsked.Count > 0;

    /// <summary>A replica has asked for blocks of a snapshot.</summary>
    public void Asked(ReplicaId replica) => _sinceAsked[replica] = 0;

    /// <summary>A replica's message was taken in: if it asks for a part of the log, the answer is among what is to be sent, and says whether that replica lacks more.</summary>
    public void Answered(ReplicaId replica, PeerMessage message, IEnumerable<Send> sends)
    {
        if (message is Promise or PullLog or Learn or AskRepair && LacksMore(replica, sends))
        {
            Asked(replica);
        }
    }

    /// <summary>Its node is gone, and with it what it had fetched.</summary>
    public void Remove(ReplicaId replica) => _sinceAsked.Remove(replica);

    public void Tick()
    {
        foreach ((ReplicaId replica, int ticks) in _sinceAsked.ToArray())
        {
            if (ticks + 1 < patience)
            {
                _sinceAsked[replica] = ticks + 1;
            }
            else
            {
                _sinceAsked.Remove(replica);
            }
        }
    }

    /// <summary>Their ids.</summary>
    public override string ToString() => string.Join(", ", _sinceAsked.Keys);

    private static bool LacksMore(PeerMessage answer) => answer switch
    {
        OfferSnapshot or LogChunk => true,
        LearnChunk chunk => !chunk.Batches.IsEmpty && chunk.Batches[^1].Last < chunk.Decided,
        _ => false,
    };

    // A separate method, or every message would allocate the closure.
    private static bool LacksMore(ReplicaId replica, IEnumerable<Send> sends) => sends.Any(send => send.To == replica && LacksMore(send.Message));
}
