using System.Collections.Immutable;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Recovery;

/// <summary>
/// What becomes of each group when one node goes on alone: what it has of a group becomes a configuration of its replica alone; a group of which it has nothing stays closed, or begins anew with
/// nothing if that is wanted. Pure: decides, writes nothing.
/// </summary>
internal sealed class RecoveryPlan
{
    private readonly SurvivingNode _node;
    private readonly ImmutableArray<LogRecord>.Builder _records = ImmutableArray.CreateBuilder<LogRecord>();
    private readonly ImmutableArray<SurvivingGroup>.Builder _groups = ImmutableArray.CreateBuilder<SurvivingGroup>();
    private readonly ImmutableArray<LostGroup>.Builder _lost = ImmutableArray.CreateBuilder<LostGroup>();

    private RecoveryPlan(SurvivingNode node) => _node = node;

    /// <summary>What the journal is to hold besides what it holds.</summary>
    public ImmutableArray<LogRecord> Records => _records.ToImmutable();

    public ImmutableArray<SurvivingGroup> Groups => _groups.ToImmutable();

    public ImmutableArray<LostGroup> Lost => _lost.ToImmutable();

    /// <summary>The configuration in which this node has the directory's group alone.</summary>
    public ConfigurationId DirectoryConfiguration { get; private set; }

    /// <param name="node">What is left.</param>
    /// <param name="beginsLostAnew">Whether groups of which nothing is left begin anew.</param>
    /// <exception cref="DikeConfigurationException">The node was never admitted to its cluster.</exception>
    public static RecoveryPlan Make(SurvivingNode node, bool beginsLostAnew)
    {
        var plan = new RecoveryPlan(node);
        var agent = new DirectoryAgent(node.Membership, node.Identity);
        GroupDescription founded = agent.DescribeDirectory();
        (Member Self, RecoveredState After) directory = plan.Survive(founded)
            ?? throw Refusal.Configuration(
                $"Node '{node.Identity.Name}' has no replica of the directory of {node.Membership}: it was never admitted as a voter, "
                + "has handed its replica over, or lost it to damage. Use the data directory of another node.");
        plan.DirectoryConfiguration = directory.After.Configuration;
        var alone = new GroupDescription(GroupId.Directory, founded.Ring, 0, [GroupMember.Of(directory.Self)], directory.Self.Id);
        DirectoryMachine machine = node.ReadDirectory(alone, directory.After) ?? new();
        foreach (DirectoryRing ring in agent.TakeNewRings(machine))
        {
            Dictionary<GroupId, GroupDescription> foundedHere = agent.FoundedHere(ring).ToDictionary(description => description.Group);
            for (int partition = 0; partition < ring.Groups.Count; partition++)
            {
                DirectoryGroup group = ring.Groups[partition];
                var id = new GroupId(group.Number);
                if (plan.Survive(foundedHere.GetValueOrDefault(id) ?? new GroupDescription(id, ring.Name, partition, [], ReplicaId.None)) is null)
                {
                    GroupPlacement? placed = machine.Layout?.Groups.First(one => one.Group == group.Number);
                    plan.Lose(id, ring.Name, partition, placed is null ? group : group with { Members = [.. placed.Nodes()] }, beginsLostAnew);
                }
            }
        }

        return plan;
    }

    /// <summary>Has a group go on with what this node has of it.</summary>
    /// <param name="founded">The group as its founders know it; without members if this node is none of them.</param>
    /// <returns>This node's replica and what its log is then, or null: it has nothing.</returns>
    private (Member Self, RecoveredState After)? Survive(GroupDescription founded)
    {
        RecoveredState log = _node.Logs.GetValueOrDefault(founded.Group) ?? RecoveredState.Empty;
        ReplicaId id = log.Self == ReplicaId.None ? founded.Self : log.Self;
        if (id == ReplicaId.None)
        {
            return null;
        }

        StopSign latest = SoleMember.LatestOf(log, founded.CoreMembers);
        bool hasVoted = log.IsVoter || log.HasLeft || latest.Members.Any(member => member.Id == id);
        if ((!log.IsVoter && log.Last == Slot.None) || (!hasVoted && founded.Group == GroupId.Directory))
        {
            return null;
        }

        _groups.Add(Describe(founded, log, id, latest));
        var self = new Member(id, 1, _node.Identity.Name, _node.Identity.Incarnation);
        bool isAlone = log.IsVoter && latest.Next == log.Configuration && latest.Members is [var only] && only.Id == id;
        return (self, isAlone ? log : Write(founded.Group, log, latest, self));
    }

    private void Lose(GroupId id, string ring, int partition, DirectoryGroup group, bool beginsAnew)
    {
        _lost.Add(new LostGroup(id.Value, ring, partition, [.. group.Members], beginsAnew));
        if (beginsAnew)
        {
            RecoveredState log = _node.Logs.GetValueOrDefault(id) ?? RecoveredState.Empty;
            FoundingMember? founder = _node.Membership.Members.FirstOrDefault(member => member.Node == _node.Identity.Name);
            ReplicaId replica = log.Self == ReplicaId.None ? founder?.Replica ?? new ReplicaId(1) : log.Self;
            Write(id, log, new StopSign(log.Configuration, []), new Member(replica, 1, _node.Identity.Name, _node.Identity.Incarnation));
        }
    }

    private RecoveredState Write(GroupId group, RecoveredState log, StopSign latest, Member self)
    {
        (ImmutableArray<LogWrite> writes, RecoveredState after) = SoleMember.Write(log, latest.Next, self);
        _records.AddRange(writes.Select(write => new LogRecord(group, write)));
        return after;
    }

    private SurvivingGroup Describe(GroupDescription group, RecoveredState log, ReplicaId self, StopSign latest) => new(
        group.Group.Value,
        group.Ring,
        group.Partition,
        log.Configuration.Value,
        log.Accepted == Ballot.None ? null : log.Accepted.ToString(),
        log.Last.Value,
        log.Decided.Value,
        WrittenAt(log),
        [.. latest.Members.Where(member => member.Node != _node.Identity.Name).Select(member => member.Node)],
        LossText.Of(log, self, latest.Members, _node.IsRefuted(group.Group)));

    private static DateTime? WrittenAt(RecoveredState log)
    {
        EntryBatch? last = log.Log.FindLast(batch => batch.Kind == EntryKind.Commands);
        return last is null ? null : new DateTime(BatchCodec.Decode(last.Payload).Header.LogTime, DateTimeKind.Utc);
    }
}
