using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Recovery;

/// <summary>What is left of a cluster: one node's identity, membership and logs, and two questions to its other files.</summary>
/// <param name="Identity">The node.</param>
/// <param name="Membership">The cluster as the node knows it.</param>
/// <param name="Logs">What its journal holds of each group.</param>
/// <param name="ReadDirectory">Applies the log of the directory's group; null if nothing is in it.</param>
/// <param name="IsRefuted">Whether the replica of a group was found to differ from the majority.</param>
internal sealed record SurvivingNode(
    NodeIdentity Identity,
    ClusterMembership Membership,
    IReadOnlyDictionary<GroupId, RecoveredState> Logs,
    Func<GroupDescription, RecoveredState, DirectoryMachine?> ReadDirectory,
    Func<GroupId, bool> IsRefuted);
