using Dike.Wire;

namespace Dike.Client;

/// <summary>Chooses the replica from which a partition is recovered. Pure.</summary>
internal static class RecoveryChoice
{
    /// <param name="partition">The partition as the directory has it.</param>
    /// <param name="replicas">Its replicas on the running nodes.</param>
    /// <exception cref="CommandRejectedException">It needs no recovery, or has nothing to recover from.</exception>
    public static PartitionRecovery Make(PartitionPlacement partition, IEnumerable<ReplicaPosition> replicas)
    {
        string what = $"Partition {partition.Partition} of ring '{partition.Ring}'";
        ReplicaPosition[] usable = [.. replicas.Where(one => one.IsSound && (one.IsVoter || one.Last > 0))];
        ReplicaPosition best = Best(usable) ?? throw Refuse(
            "no-replica",
            $"{what} has no usable replica on a running node. Start {string.Join(" or ", partition.Members)} on its data directory, "
            + "or remove the cause that 'dike status' names. If all its disks are lost, restore a backup.");
        ReplicaPosition[] voters = Array.FindAll(usable, one => one.IsVoter && one.Configuration == best.Configuration);
        if (2 * voters.Length > best.Members.Length)
        {
            throw Refuse("has-quorum", $"{what} has a majority of its members, and needs no recovery. If it does not serve, see 'dike status'.");
        }

        // Half of the members share a replica with every quorum, so the best of their logs has all that was decided.
        bool isComplete = 2 * voters.Length == best.Members.Length
            && best.Configuration >= partition.Configuration
            && !voters.Any(one => one.MayLackEntries);
        return new PartitionRecovery
        {
            Ring = partition.Ring,
            Partition = partition.Partition,
            Configuration = partition.Configuration,
            Node = best.Node,
            LastSlot = best.Last,
            Missing = [.. best.Members.Union(partition.Members).Except(usable.Select(one => one.Node))],
            MayLoseCommands = !isComplete,
        };
    }

    public static CommandRejectedException Refuse(string code, string reason) => new(code, reason, CommandId.None, "The recovery");

    /// <summary>Voters' logs compare as in an election. A learner has no ballot, and holds only what is decided.</summary>
    private static ReplicaPosition? Best(ReplicaPosition[] usable)
    {
        ReplicaPosition? voter = usable.Where(one => one.IsVoter).MaxBy(one => (one.Configuration, one.Ballot, one.BallotRank, one.Last));
        ReplicaPosition? furthest = usable.MaxBy(one => one.Decided);
        return voter is null || furthest!.Decided > voter.Last || (furthest.Decided > voter.Decided && furthest.Configuration > voter.Configuration)
            ? furthest
            : voter;
    }
}
