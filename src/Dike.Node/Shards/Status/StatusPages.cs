using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>What a node says of itself and its replicas when it is asked, a page at a time: thousands of groups must neither hold up a turn nor fill a frame. Only reads. Called by the shard.</summary>
internal static class StatusPages
{
    /// <param name="question">From which group on.</param>
    /// <param name="setup">The node.</param>
    /// <param name="groups">Its groups.</param>
    /// <param name="opener">Knows those that it should run and cannot.</param>
    /// <param name="shortage">Why it takes no entries, or null.</param>
    /// <param name="map">Knows the rings of a shared log, which show in its place.</param>
    public static StatusPage Make(GetStatus question, ShardSetup setup, GroupTable groups, GroupOpener opener, string? shortage, ClusterMap? map)
    {
        IEnumerable<int> closed =
            opener.NotOpened.SelectMany(group => map?.RingsOf(group).Select(ring => ring.Group).DefaultIfEmpty(group) ?? [group]);
        IEnumerable<int> numbers = groups.Rings.Select(static host => host.Description.Group.Value).Union(closed)
            .Where(number => number >= question.FirstGroup);
        List<GroupStatus> page = [];
        FeatureLevelStatus level = setup.Features.Status;
        int bytes = 0;
        foreach (int number in numbers.Order().Take(StatusPage.MaxGroups + 1))
        {
            if (page.Count == StatusPage.MaxGroups || bytes >= setup.TargetFrameBytes)
            {
                return new StatusPage(question.Correlation, setup.Identity.Boot, shortage, [.. page], HasMore: true) { FeatureLevel = level };
            }

            int cause = opener.NotOpened.Contains(number) ? number : map?.LogOf(number) ?? number;
            page.Add(groups.Find(number) is { } host ? Of(host) : OfClosed(number, setup, groups, opener.WhyNotOpened(cause)));
            bytes += StatusPage.BytesOf(page[^1]);
        }

        return new StatusPage(question.Correlation, setup.Identity.Boot, shortage, [.. page], HasMore: false) { FeatureLevel = level };
    }

    private static GroupStatus Of(GroupHost host)
    {
        GroupSummary core = host.Summary;
        return new GroupStatus(
            host.Description.Group.Value,
            host.Description.Ring,
            host.Description.Partition,
            host.Records.Durability.ToString(),
            RoleOf(host),
            host.IsHalted || host.IsBlocked ? null : core.LeaderNode,
            core.Decided.Value,
            core.Applied.Value,
            core.Snapshot.Value,
            host.HaltedBy?.Message ?? core.Problem ?? (host.IsBlocked ? host.Loan!.Shard.BlockedReason : null))
        {
            Version = core.Version,
            OldestVersion = core.OldestVersion,
            Revision = core.Revision?.ToString(),
            BuildRevision = core.BuildRevision?.ToString(),
            Deploy = host.IsHalted || host.IsBlocked || core.Fault is not null ? DeployState.None : StateOf(core.Deploy),
        };
    }

    private static DeployState StateOf(DeployStatus? deploy) => deploy?.Stage switch
    {
        null => DeployState.None,
        DeployStage.Standby => DeployState.Standby,
        DeployStage.Refused => DeployState.Refused,
        _ => DeployState.Switching,
    };

    private static GroupRole RoleOf(GroupHost host) => host switch
    {
        { IsHalted: true } => GroupRole.Halted,
        { Summary.IsLeader: true, IsBlocked: false } => GroupRole.Leader,
        { Summary.Role: ReplicaRole.Learner } => GroupRole.Learner,
        { Summary.Role: ReplicaRole.Retired } => GroupRole.Retired,
        _ => GroupRole.Follower,
    };

    /// <summary>Of a group that is not open only the directory knows anything.</summary>
    private static GroupStatus OfClosed(int number, ShardSetup setup, GroupTable groups, string reason)
    {
        (DirectoryRing Ring, int Partition)? place =
            (setup.Scaling?.Maps.Current?.Directory ?? groups.Directory?.Core.AppliedRing.States.Find("")) is DirectoryMachine directory
                ? DirectoryAgent.Find(directory, new GroupId(number))
                : null;
        string ring = place?.Ring.Name ?? (number == GroupId.Directory.Value ? DirectoryMachine.WireName : "unknown");
        Durability durability = place is { Ring.Machine: var machine } ? setup.Machines.DurabilityOf(machine) : Durability.Synced;
        return new GroupStatus(
            number, ring, place?.Partition ?? 0, durability.ToString(), GroupRole.Halted, null, 0, 0, 0, $"It could not be opened. {reason}");
    }
}
