using System.Collections.Immutable;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Snapshots;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// Makes the groups that this node runs: the directory first, then what the directory's applied state gives it. Every group starts from what the journal
/// recovered for it; one that starts empty although it had a log would forget its votes.
/// </summary>
internal sealed class GroupOpener
{
    private readonly ShardSetup _setup;
    private readonly Holder _holder;
    private readonly Action<GroupHost, Exception> _onHalted;
    private readonly DirectoryAgent _agent;
    private readonly SortedSet<int> _notOpened = [];
    private Slot _seen;

    public GroupOpener(ShardSetup setup, Action<GroupHost, Exception> onHalted)
    {
        _setup = setup;
        _holder = new Holder(setup.Identity.Incarnation, setup.Identity.Boot);
        InFlight = new InFlightBudget(setup.MaxInFlightBytes);
        _onHalted = onHalted;
        _agent = new DirectoryAgent(setup.Membership, setup.Identity);
    }

    /// <summary>What the commands of all groups hold together.</summary>
    public InFlightBudget InFlight { get; }

    /// <summary>
    /// The groups that this process should run and cannot. They stay closed until its next start; the other members must hear of them as of halted ones, or
    /// they would count a replica that never answers. Only ever grows.
    /// </summary>
    public IReadOnlyCollection<int> NotOpened => _notOpened;

    /// <summary>The directory's group if this node founded it or was admitted to it; null for one that came back empty: it waits to be invited.</summary>
    public GroupHost? OpenDirectory()
    {
        GroupDescription founded = _agent.DescribeDirectory();
        return TryDescribe(GroupId.Directory, founded.Ring, 0, founded) is { } description ? Make(description, new MachineType<DirectoryMachine>()) : null;
    }

    /// <summary>A group that this node is invited to as a learner; null if the directory here does not know it (yet) or it cannot be opened.</summary>
    public GroupHost? OpenInvited(GroupId group, Member here, ImmutableArray<Member> members, GroupHost? directory)
    {
        if (_notOpened.Contains(group.Value))
        {
            return null;
        }

        ImmutableArray<GroupMember> known = [.. members.Select(GroupMember.Of)];
        if (group == GroupId.Directory)
        {
            return Make(new GroupDescription(group, DirectoryMachine.WireName, 0, known, here.Id) { Here = here }, new MachineType<DirectoryMachine>());
        }

        if (directory?.Core.Peek("") is not DirectoryMachine machine || DirectoryAgent.Find(machine, group) is not { } place)
        {
            return null;
        }

        if (_setup.Machines.Find(place.Ring.Machine) is not { } type)
        {
            NoteUnknownMachine(place.Ring, [group]);
            return null;
        }

        return Make(new GroupDescription(group, place.Ring.Name, place.Partition, known, here.Id) { Here = here }, type);
    }

    /// <summary>The groups of this node in rings that the directory has learned of since the last call.</summary>
    public IReadOnlyList<GroupHost> OpenNew(GroupHost directory, GroupTable open)
    {
        if (directory.IsHalted || directory.Core.Applied == _seen)
        {
            return [];
        }

        _seen = directory.Core.Applied;
        if (directory.Core.Peek("") is not DirectoryMachine machine)
        {
            return [];
        }

        var opened = new List<GroupHost>();
        foreach (DirectoryRing ring in _agent.TakeNewRings(machine))
        {
            GroupDescription[] here = [.. DescribeHere(ring).Where(description => open.Find(description.Group.Value) is null)];
            MachineType? type = _setup.Machines.Find(ring.Machine);
            if (type is null && here.Length > 0)
            {
                NoteUnknownMachine(ring, [.. here.Select(description => description.Group)]);
            }
            else if (type is not null)
            {
                GroupHost[] made = [.. here.Select(description => Make(description, type)).OfType<GroupHost>()];
                opened.AddRange(made);
                NodeLog.GroupsOpened(_setup.Logger, _setup.Identity.Name, made.Length, ring.Name, ring.Machine, _setup.Machines.DurabilityOf(ring.Machine));
            }
        }

        return opened;
    }

    /// <summary>The groups of a ring that this node founded, and those that its journal says it was admitted to.</summary>
    private IEnumerable<GroupDescription> DescribeHere(DirectoryRing ring)
    {
        Dictionary<GroupId, GroupDescription> founded = _agent.FoundedHere(ring).ToDictionary(description => description.Group);
        for (int partition = 0; partition < ring.Groups.Count; partition++)
        {
            var group = new GroupId(ring.Groups[partition].Number);
            if (TryDescribe(group, ring.Name, partition, founded.GetValueOrDefault(group)) is { } description)
            {
                yield return description;
            }
        }
    }

    /// <summary>What the journal says about this node's replica wins over the founding: it may have been admitted later, under another id.</summary>
    private GroupDescription? TryDescribe(GroupId group, string ring, int partition, GroupDescription? founded)
    {
        if (_setup.Recovered.TryGetValue(group, out RecoveredState? recovered) && recovered.Self != ReplicaId.None)
        {
            ImmutableArray<GroupMember> members = [.. recovered.Members.Select(GroupMember.Of)];
            var here = new Member(recovered.Self, 0, _setup.Identity.Name, _setup.Identity.Incarnation);
            return new GroupDescription(group, ring, partition, members, recovered.Self) { Here = here };
        }

        return founded is not null && founded.Self != ReplicaId.None ? founded : null;
    }

    private void NoteUnknownMachine(DirectoryRing ring, GroupId[] groups)
    {
        _notOpened.UnionWith(groups.Select(group => group.Value));
        NodeLog.UnknownMachine(_setup.Logger, _setup.Identity.Name, ring.Name, ring.Machine, string.Join(", ", _setup.Machines.Names), groups.Length);
    }

    /// <summary>Makes the group, or says why it cannot be: then it is not here, and the others go on without this replica.</summary>
    private GroupHost? Make(GroupDescription known, MachineType machine)
    {
        GroupDescription description = _setup.AddressOf(_setup.Identity.Name) is { Length: > 0 } address ? known with { Address = address } : known;
        RecoveredState recovered = _setup.Recovered.GetValueOrDefault(description.Group) ?? RecoveredState.Empty;
        try
        {
            RestoredState? state = _setup.Snapshots.Load(description.Group, recovered.Snapshot, machine);
            var core = new GroupCore(
                description, machine, _holder, recovered, _setup.GroupOptions, _setup.Marks.Read(description.Group), state, _setup.Running, InFlight, (first, last) => _setup.Store.Read(description.Group, first, last));

            // Or the log that it started with would stay in memory for as long as the process lives.
            _setup.Recovered.Remove(description.Group);
            Durability durability = description.Group == GroupId.Directory ? Durability.Synced : _setup.Machines.DurabilityOf(machine.Contract.Name);
            return new GroupHost(core, new GroupRecords(core, durability, recovered), _setup.Membership.IndexOf, _onHalted)
            {
                // Its journal must say that there is nobody else, before there is anything to lose: a start that finds entries damaged goes on only if others can give them back.
                OwesCheckpoint = description.Members.Length == 1 && recovered.Members.IsEmpty && _setup.Membership.Members.Length > 1,
            };
        }
        catch (Exception error) when (error is GroupHaltedException or LogDamagedException or InvalidFrameException)
        {
            _notOpened.Add(description.Group.Value);
            NodeLog.GroupNotOpened(_setup.Logger, _setup.Identity.Name, description.Group.Value, error.Message);
            return null;
        }
    }
}
