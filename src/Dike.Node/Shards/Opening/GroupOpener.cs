using System.Collections.Immutable;
using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Identity;
using Dike.Node.Replicated;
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
    private readonly SortedDictionary<int, string> _notOpened = [];
    private readonly NodePlaces _places;

    // The states of a split's children, which their copy has loaded off the loop.
    private readonly Dictionary<GroupId, RestoredState> _preloaded = [];

    public GroupOpener(ShardSetup setup, NodePlaces places, Action<GroupHost, Exception> onHalted)
    {
        _setup = setup;
        _places = places;
        _holder = new Holder(setup.Identity.Incarnation, setup.Identity.Boot);
        InFlight = new InFlightBudget(setup.MaxInFlightBytes);
        _onHalted = onHalted;
        _agent = new DirectoryAgent(setup.Membership, setup.Identity);
    }

    /// <summary>What the commands of all groups hold together.</summary>
    public InFlightBudget InFlight { get; }

    /// <summary>
    /// The groups that this process should run and cannot. They stay closed until its next start; the other members must hear of them as of halted ones, or
    /// they would count a replica that never answers.
    /// </summary>
    public IReadOnlyCollection<int> NotOpened => _notOpened.Keys;

    /// <summary>The children of a split while this node is copying into them. They stay closed until then, even after the switch.</summary>
    public RingLayout HeldGroups { get; set; }

    public void Preload(GroupId group, RestoredState state) => _preloaded.Add(group, state);

    public string WhyNotOpened(int group) => _notOpened[group];

    /// <summary>The directory's group if this node founded it or was admitted to it; null for one that came back empty: it waits to be invited.</summary>
    public GroupHost? OpenDirectory()
    {
        GroupDescription founded = _agent.DescribeDirectory();
        return TryDescribe(GroupId.Directory, founded.Ring, 0, founded) is { } description
            ? Make(description, new MachineType<DirectoryMachine>(), ring: null, directory: null)
            : null;
    }

    /// <summary>The replica was deleted, so a new one may be opened.</summary>
    public void Forget(int group)
    {
        _notOpened.Remove(group);
        if (_preloaded.Remove(new GroupId(group), out RestoredState? state))
        {
            state.Tables.Release();
        }
    }

    /// <summary>A group that this node is invited to as a learner; null if the directory here does not know it (yet) or it cannot be opened.</summary>
    /// <param name="group">The group.</param>
    /// <param name="invite">The invitation.</param>
    /// <param name="directory">The directory as this node knows it.</param>
    /// <param name="journal">Takes the learner's first record; null without a cluster map, where no replica is ever deleted.</param>
    public GroupHost? OpenInvited(GroupId group, Invite invite, DirectoryMachine? directory, List<LogRecord>? journal)
    {
        (DirectoryRing Ring, int Partition)? place = directory is null ? null : DirectoryAgent.Find(directory, group);
        RecoveredState? recovered = _setup.Recovered.GetValueOrDefault(group);
        if (_notOpened.ContainsKey(group.Value) || (place is null && group != GroupId.Directory) || (journal is null && recovered?.IsTombstone == true))
        {
            return null;
        }

        if (place?.Ring.Groups[0].Number == HeldGroups.FirstGroup)
        {
            return null;
        }

        if ((place is null ? new MachineType<DirectoryMachine>() : _setup.Machines.FindStored(place.Value.Ring.Machine)) is not { } type)
        {
            NoteUnknownMachine(place!.Value.Ring.Name, place.Value.Ring.Machine, [group], isEmpty: false);
            return null;
        }

        if (journal is not null && recovered is null or { IsTombstone: true })
        {
            // It starts in the inviting configuration. Learning through earlier ones, it would vote where a deleted replica of this node has.
            recovered = RecoveredState.Empty with
            {
                Configuration = invite.Configuration,
                Self = invite.Here.Id,
                Members = invite.Members,
                IsVoter = false,
            };
            _setup.Recovered[group] = recovered;
            journal.Add(new LogRecord(group, new CheckpointWrite(0, recovered, Slot.None)));
        }

        ImmutableArray<GroupMember> known = [.. invite.Members.Select(GroupMember.Of)];
        string ring = place?.Ring.Name ?? DirectoryMachine.WireName;
        var description = new GroupDescription(group, ring, place?.Partition ?? 0, known, invite.Here.Id) { Here = invite.Here };
        return Make(description, type, place?.Ring, directory);
    }

    /// <summary>The groups of this node in rings that the directory has learned of since the last call.</summary>
    public IReadOnlyList<GroupHost> OpenNew(DirectoryMachine? machine, GroupTable open) =>
        machine is not null && _agent.TakeNewRings(machine, HeldGroups.FirstGroup) is { Count: > 0 } rings
            ? OpenRings(rings, machine, open)
            : Array.Empty<GroupHost>();

    public void NoteUnknownMachine(string ring, string machine, GroupId[] groups, bool isEmpty)
    {
        string reason = DroppedMachine.Problem(ring, machine, isEmpty);
        Array.ForEach(groups, group => _notOpened[group.Value] = reason);
        string known = string.Join(", ", _setup.Machines.Names);
        string advice = $"{LostRing.HowToKeep(machine)} {LostRing.HowToDelete(ring)}";
        NodeLog.UnknownMachine(_setup.Logger, _setup.Identity.Name, ring, machine, known, groups.Length, advice);
    }

    /// <summary>Replaces what <see cref="NoteUnknownMachine"/> has said of a group.</summary>
    public void NoteDropped(int group, string reason) => _notOpened[group] = reason;

    private List<GroupHost> OpenRings(IEnumerable<DirectoryRing> rings, DirectoryMachine directory, GroupTable open)
    {
        var opened = new List<GroupHost>();
        foreach (DirectoryRing ring in rings)
        {
            GroupDescription[] here = [.. DescribeHere(ring).Where(description => open.Find(description.Group.Value) is null)];
            MachineType? type = _setup.Machines.FindStored(ring.Machine);
            if (type is null && here.Length > 0)
            {
                GroupId[] groups = [.. here.Select(description => description.Group)];
                NoteUnknownMachine(ring.Name, ring.Machine, groups, groups.All(group => DroppedMachine.IsEmpty(_setup, group)));
            }
            else if (type is not null)
            {
                IEnumerable<GroupId> unloaded = here.Select(one => one.Group).Except(_preloaded.Keys);
                _setup.Snapshots.LoadAhead(unloaded.Select(group => (group, _setup.Recovered.GetValueOrDefault(group)?.Snapshot)), type);
                GroupHost[] made = [.. here.Select(description => Make(description, type, ring, directory)).OfType<GroupHost>()];
                opened.AddRange(made);
                if (type is not SharedLogType)
                {
                    Durability durability = _setup.Machines.DurabilityOf(ring.Machine);
                    NodeLog.GroupsOpened(_setup.Logger, _setup.Identity.Name, made.Length, ring.Name, ring.Machine, durability);
                }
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

        return founded is not null && founded.Self != ReplicaId.None && recovered is not { IsTombstone: true } ? founded : null;
    }

    private GroupStart StartOf(GroupId group, MachineType machine) => _setup.Marks.Read(group) with
    {
        Stop = _setup.Stops.Remove(group, out CleanStop stop) ? stop : null,
        AcceptsReplay = _setup.Machines.AcceptsReplay(machine),
        FinishedThrough = _setup.Finished.Of(group),
    };

    /// <summary>Makes the group, or says why it cannot be: then it is not here, and the others go on without this replica.</summary>
    private GroupHost? Make(GroupDescription known, MachineType machine, DirectoryRing? ring, DirectoryMachine? directory)
    {
        int partitions = ring?.Groups.Count ?? 1;
        known = known with { Partitions = partitions };
        GroupDescription description = _setup.AddressOf(_setup.Identity.Name) is { Length: > 0 } address ? known with { Address = address } : known;
        RecoveredState recovered = _setup.Recovered.GetValueOrDefault(description.Group) ?? RecoveredState.Empty;

        // The limit on commands is the application's. Updates of the layout are cut to fit a batch.
        GroupOptions options = description.Group == GroupId.Directory
            ? _setup.GroupOptions with { MaxCommandBytes = 2 * _setup.TargetFrameBytes }
            : _setup.RingLimits?.Apply(_setup.GroupOptions, machine.Contract.Name, partitions) ?? _setup.GroupOptions;

        // The directory has no user code, and admin calls must not wait for any.
        ApplyShard? shard = description.Group == GroupId.Directory || _setup.Shards.IsEmpty
            ? null
            : _setup.Shards[description.Group.Value % _setup.Shards.Length];
        RunningHandler running = shard?.Running ?? _setup.Running;
        try
        {
            if (!_preloaded.Remove(description.Group, out RestoredState? state))
            {
                state = _setup.Snapshots.Load(description.Group, recovered.Snapshot, machine);
            }

            RingCore core = new LogCore(
                description, machine, _holder, recovered, options, StartOf(description.Group, machine), state, running, InFlight,
                (first, last) => _setup.Store.Read(description.Group, first, last)).Own;

            // Or the log that it started with would stay in memory for as long as the process lives.
            _setup.Recovered.Remove(description.Group);
            Durability durability = description.Group == GroupId.Directory ? Durability.Synced : _setup.Machines.DurabilityOf(machine.Contract.Name);
            return new GroupHost(core, new GroupRecords(core, durability, recovered), _places.IndexOf, _onHalted, shard)
            {
                // Its journal must say that there is nobody else, before there is anything to lose: a start that finds entries damaged goes on only if others can give them back.
                OwesCheckpoint = description.Members.Length == 1 && recovered.Members.IsEmpty && _places.Count > 1,
            };
        }
        catch (Exception error) when (error is GroupHaltedException or LogDamagedException or InvalidFrameException or DiskFullException)
        {
            _notOpened[description.Group.Value] = error.Message;
            NodeLog.GroupNotOpened(_setup.Logger, _setup.Identity.Name, description.Group.Value, error.Message);
            return null;
        }
    }
}
