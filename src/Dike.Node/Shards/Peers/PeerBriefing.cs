using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Versions;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// Tells the groups what this node sees of the others: liveness is between nodes, once, and each group hears of it as of its own members. Which incarnation of a
/// node is linked decides for whom it speaks: a member of another incarnation is not there, whoever answers under its node's name. Owned by the shard.
/// </summary>
internal sealed class PeerBriefing(NodePlaces places, int self, NodeCore node, FeatureGate features)
{
    private readonly ulong[] _linked = new ulong[ClusterLayout.MaxNodes];

    // Kept while a member is away: it most likely comes back with the same build.
    private readonly BuildContracts?[] _contracts = new BuildContracts?[ClusterLayout.MaxNodes];
    private readonly BuildReport?[] _builds = new BuildReport?[ClusterLayout.MaxNodes];

    /// <summary>The incarnation that was last linked at a place, or 0.</summary>
    public ulong LastLinked(int place) => _linked[place];

    public void Vacate(int place) => (_linked[place], _contracts[place], _builds[place]) = (0, null, null);

    /// <summary>A member has named its contracts; null if they are those of this node.</summary>
    public void HasContracts(int place, BuildContracts? contracts) => _contracts[place] = contracts;

    public bool HasSameBuild(int place) => _contracts[place] is null;

    /// <summary>A link with this incarnation of a member has opened.</summary>
    /// <returns>Whether it is another one than before: the old one is gone for good.</returns>
    public bool Linked(int place, ulong incarnation)
    {
        Invariant.Require(place != self, $"place {place} is this node");
        bool isOther = _linked[place] != 0 && _linked[place] != incarnation;
        _linked[place] = incarnation;
        return isOther;
    }

    /// <summary>The incarnation of a member that is up, or <see cref="ClusterMembership.Nobody"/>.</summary>
    public ulong IncarnationOf(int place) => place != self && place >= 0 && node.IsUp(place) ? _linked[place] : ClusterMembership.Nobody;

    /// <summary>Tells one group about one node as it is now.</summary>
    public void Tell(GroupHost host, int place, in Moment now) => Tell(host, place, node.IsUp(place), now);

    /// <summary>Tells one group that a node came or went. One that went and came back within a turn is told as both: what was under way is lost.</summary>
    public void Tell(GroupHost host, int place, bool isNodeUp, in Moment now)
    {
        string name = places[place];
        ulong linked = _linked[place];
        bool isUp = isNodeUp && !node.ReportOf(place).Halted.Contains(host.Description.Group.Value);

        // By the time a busy group hears it, another node may have the place.
        host.WhenFree(later => Tell(host, place, name, linked, isUp, later), now);
    }

    private void Tell(GroupHost host, int place, string name, ulong linked, bool isUp, in Moment now)
    {
        if (linked != 0)
        {
            host.Step(static (core, at, _, _) => core.Log.Members.Keeper.NodeIs(at.name, at.linked), (name, linked), now);
        }

        foreach (Member member in host.Core.Log.Members.Current)
        {
            if (member.Node == name && member.Id != host.Core.Log.Members.Here.Id)
            {
                bool isThere = isUp && (member.Incarnation == linked || member.Incarnation == 0);
                bool isQuorumConnected = isThere && node.ViewOf(place).ReachesQuorumOf(MaskOf(host));
                host.Step(
                    static (core, peer, moment, outputs) => core.Log.PeerChanged(peer.Id, peer.isThere, peer.isQuorumConnected, moment, outputs),
                    (member.Id, isThere, isQuorumConnected),
                    now);
            }
        }

        foreach (ReplicaId other in host.OthersAt(place))
        {
            host.Step(
                static (core, peer, moment, outputs) => core.Log.PeerChanged(peer.other, peer.isUp, false, moment, outputs), (other, isUp), now);
        }
    }

    /// <summary>Tells one group about all nodes: it is new, or its members have changed.</summary>
    public void TellAll(GroupHost host, in Moment now)
    {
        for (int place = 0; place < places.Count; place++)
        {
            if (place != self)
            {
                Tell(host, place, now);
                TellLed(host, place, now);
            }
        }
    }

    /// <summary>
    /// Tells one group which of its members will never come back, because other incarnations have taken their places for good: whoever waited for what one of them knows would wait for ever.
    /// </summary>
    /// <param name="host">The group.</param>
    /// <param name="superseded">The incarnations that never count again.</param>
    /// <param name="now">The clocks.</param>
    public static void TellSuperseded(GroupHost host, ImmutableSortedSet<ulong> superseded, in Moment now)
    {
        if (host.IsBusy)
        {
            host.WhenFree(later => TellSuperseded(host, superseded, later), now);
            return;
        }

        foreach (Member member in host.Core.Log.Members.Current)
        {
            if (member.Incarnation != ClusterMembership.Nobody && member.Id != host.Core.Log.Members.Here.Id
                && superseded.Contains(member.Incarnation))
            {
                host.Step(
                    static (core, gone, moment, outputs) =>
                        core.Log.Obey(static (orders, id, does) => orders.GiveUp(id, does), gone, moment, outputs), member.Id, now);
            }
        }
    }

    /// <summary>
    /// Tells one group that a node leads it in a later configuration. A replica that was away while all others left, or lost their directories, knows nobody who could say so:
    /// to the ids that it has nobody answers, and nobody has a reason to speak to it. Whoever has left for good is left alone.
    /// </summary>
    public void TellLed(GroupHost host, int place, in Moment now)
    {
        if (host.IsBusy)
        {
            host.WhenFree(later => TellLed(host, place, later), now);
            return;
        }

        GroupMembers members = host.Core.Log.Members;
        if (node.ReportOf(place).FindLed(host.Description.Group.Value) is { } led
            && members.Role != ReplicaRole.Retired
            && led.Configuration.CompareTo(members.Configuration) > 0
            && host.Accepts(led.Leader, place, out _))
        {
            Tell(host, place, now);
            host.Step(
                static (core, over, moment, outputs) =>
                    core.Log.Receive(over.Leader, new Superseded(over.Configuration, core.Log.Members.Configuration), moment, outputs), led, now);
        }
    }

    /// <summary>Tells one group what the builds of its members can apply, as they were last heard of, and whether all of them are there to say so.</summary>
    public void TellVersions(GroupHost host, in Moment now)
    {
        if (host.IsBusy)
        {
            host.WhenFree(later => TellVersions(host, later), now);
            return;
        }

        foreach (GroupHost ring in host.Hosted)
        {
            TellVersions(ring, now);
        }

        int highestMin = 0;
        int lowest = int.MaxValue;
        bool isKnown = true;
        foreach (Member member in host.Core.Log.Members.Current)
        {
            int place = places.IndexOf(member.Node);
            isKnown &= place >= 0 && node.BuildOf(place)?.Find(host.Core.Machine) is not null;
            if (place >= 0 && (_builds[place] = node.BuildOf(place) ?? _builds[place])?.Find(host.Core.Machine) is { } build)
            {
                highestMin = Math.Max(highestMin, build.MinVersion);
                lowest = Math.Min(lowest, build.Version);
            }
        }

        var support = new MemberVersions(highestMin, lowest, isKnown);
        if (host.Description.Group == GroupId.Directory)
        {
            features.SetBuilds(places.Names.Select(name => (name, node.BuildOf(places.IndexOf(name)))));
            support = features.Support;
        }

        BuildContracts[] others =
            [.. host.Core.Log.Members.Current.Select(member => _contracts.ElementAtOrDefault(places.IndexOf(member.Node))).OfType<BuildContracts>()];
        host.Step(static (core, builds, _, _) => core.MembersSupport(builds.support, builds.others), (support, others), now);
    }

    /// <summary>The places of a group's members, a bit each.</summary>
    private uint MaskOf(GroupHost host)
    {
        uint mask = 0;
        foreach (Member member in host.Core.Log.Members.Current)
        {
            int at = places.IndexOf(member.Node);
            mask |= at >= 0 ? 1u << at : 0;
        }

        return mask;
    }
}
