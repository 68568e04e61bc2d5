using Dike.Compatibility;
using Dike.Migration;
using Dike.Node.Identity;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>
/// Who may connect. Pure; each answer is the reason for a refusal, or null. Members are recognised by name, never by address; which names
/// and incarnations count, <see cref="Roster"/> knows.
/// </summary>
internal static class HandshakeRule
{
    /// <summary>The deploy of 'dike dev' looks for this text.</summary>
    public const string CallsWouldFail = "would fail between the builds";

    /// <summary>Why a node refuses whoever sent <paramref name="hello"/>, or null.</summary>
    public static string? Refuse(Hello hello, LocalNode local)
    {
        string self = local.Identity.Name;
        if (ProtocolRefusal.Of(hello, self) is { } refusal)
        {
            return refusal;
        }

        if (hello.Role == ConnectionRole.Founding)
        {
            return null; // It asks who is there; what it makes of the answer is FoundingRule's business, on its side.
        }

        return hello.ClusterName.Length > 0 && hello.ClusterName != local.ClusterName
            ? $"node '{self}' belongs to cluster '{local.ClusterName}', not to '{hello.ClusterName}'"
            : RefuseByMembership(hello, local, self) ?? RefuseContracts(hello, local)
                ?? (hello.Role == ConnectionRole.Peer && !IsOwn(hello, local) ? RefuseLevel(hello.NodeName, hello.Extensions, local) : null);
    }

    /// <summary>A peer below the active feature level would be sent frames and entries that it cannot read.</summary>
    public static string? RefuseLevel(string peer, HandshakeExtensions extensions, LocalNode local)
    {
        if (extensions.FeatureLevel < FeatureLevels.Floor)
        {
            return ProtocolRefusal.OfOldPeer(peer, extensions.FeatureLevel);
        }

        return extensions.FeatureLevel < local.Features.Active
            ? $"the cluster is at feature level {local.Features.Active}, and the build of node '{peer}' supports only level "
                + $"{extensions.FeatureLevel}. Start '{peer}' with the version of Dike that the other nodes run"
            : null;
    }

    /// <summary>
    /// Whether <paramref name="hello"/> names this very node as its sender: its dialer on the way to all seeds, or somebody who read the Welcome and
    /// repeats it. It is told who is here and nothing else: a node is no peer of itself.
    /// </summary>
    public static bool IsOwn(Hello hello, LocalNode local) =>
        hello.Role == ConnectionRole.Peer && hello.NodeName == local.Identity.Name && hello.Incarnation == local.Identity.Incarnation;

    /// <summary>Why the node that answered with <paramref name="welcome"/> cannot be linked to, or null.</summary>
    public static string? RefuseWelcome(Welcome welcome, ClusterMembership membership)
    {
        if (welcome.ClusterId != membership.ClusterId)
        {
            return welcome.ClusterId == Guid.Empty ? $"node '{welcome.NodeName}' there belongs to no cluster yet"
                : membership.Former.Contains(welcome.ClusterId) ? GivenUp(welcome.NodeName, welcome.ClusterId, membership)
                : $"node '{welcome.NodeName}' there belongs to cluster {welcome.ClusterId}, this one to {membership.ClusterId}";
        }

        return null;
    }

    private static string? RefuseByMembership(Hello hello, LocalNode local, string self)
    {
        if (local.Membership is not { } membership)
        {
            return $"node '{self}' belongs to no cluster yet{(local.WaitsFor is { } reason ? $" ({reason})" : "")}{Refused.AskLater}";
        }

        bool mayBeUnknown = hello.Role == ConnectionRole.Client && hello.ClusterId == Guid.Empty;
        if (hello.ClusterId != membership.ClusterId && !mayBeUnknown)
        {
            return !membership.Former.Contains(hello.ClusterId) ? $"node '{self}' belongs to cluster {membership.ClusterId}, not to {hello.ClusterId}"
                : hello.Role == ConnectionRole.Peer ? GivenUp(hello.NodeName, hello.ClusterId, membership)
                : $"cluster {hello.ClusterId} has lost a majority of its nodes, and what they alone had; it goes on as {membership.ClusterId}. Make a new client, or restart this process";
        }

        return null;
    }

    /// <summary>Two builds that read the same bytes differently would each apply the log in its own way, unless it names its revision.</summary>
    public static string? RefuseContracts(Hello hello, LocalNode local)
    {
        if (hello.Role != ConnectionRole.Peer || hello.Contracts == local.Contracts)
        {
            return null;
        }

        if (hello.Extensions.FeatureLevel >= FeatureLevels.Revisions && !local.Features.IsBelow(FeatureLevels.Revisions))
        {
            return RefuseCalls(hello, local);
        }

        var theirs = new ContractSet(hello.Contracts);
        foreach (ContractSheet own in new ContractSet(local.Contracts).Sheets)
        {
            if (theirs.Find(own.Machine) is { } other && ContractDiff.FindConflict(own, other) is { } conflict)
            {
                return $"the contracts of {own.Machine} are incompatible: from node '{local.Identity.Name}' to node '{hello.NodeName}', {conflict}. "
                    + "Start both with builds whose contracts fit; 'dike contract diff' compares two";
            }
        }

        return null;
    }

    /// <summary>
    /// Keeps a build out whose calls would fail while both builds run, so that a rollout stops at its first node. The verdict is mutual.
    /// Only the advice needs to know which build is new: a node that has no peer yet takes that to be its own.
    /// </summary>
    private static string? RefuseCalls(Hello hello, LocalNode local)
    {
        bool isNew = !local.HasPeer;
        IEnumerable<string> refusals =
            from machine in local.Machines.Names
            let own = MachineSchema.Parse(local.Contracts, machine)
            let other = MachineSchema.Parse(hello.Contracts, machine)
            where own.IsStrict && other.IsStrict && own.Text != other.Text
            let ofIndexes = IndexedBuild.Parse(local.Contracts, machine).ConflictsWith(IndexedBuild.Parse(hello.Contracts, machine))
            from conflict in new BuildComparison(isNew ? other : own, isNew ? own : other).Conflicts.Concat(ofIndexes)
            select $"calls of {machine} {CallsWouldFail} of nodes '{local.Identity.Name}' and '{hello.NodeName}'. Stop all nodes "
                + $"before you start the new build, or change the build of '{(isNew ? local.Identity.Name : hello.NodeName)}': "
                + conflict.TrimEnd('.');
        return refusals.FirstOrDefault();
    }

    /// <summary>What became of a member that was not there when another one had to go on alone: its log and that one's have parted for good.</summary>
    private static string GivenUp(string name, Guid clusterId, ClusterMembership membership) =>
        $"node '{name}' was given up: cluster {clusterId} had lost its majority, was recovered from another node ('dike recover'), and goes on as {membership.ClusterId}. "
        + $"Stop '{name}' and start it with an empty data directory: it comes back as a new member";
}
