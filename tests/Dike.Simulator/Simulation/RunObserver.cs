using System.Globalization;
using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;
using Dike.Testing.Checkers;

namespace Dike.Testing.Simulation;

/// <summary>
/// Looks at every node between its turns and at every disk when it syncs, and tells the checkers what it sees. It changes nothing. The first thing that must not be ends the run.
/// </summary>
/// <remarks>
/// Where the invariants of docs/internals/simulation.md are checked, each from outside:
/// 1, 2, 13 (promise, accepted, decided and configuration of a disk never go back, nothing is accepted below the promise): every durable record, through <see cref="DiskView"/>
/// and <see cref="VoteRules"/>, and again at every start, where recovery must say what the disk says;
/// 3, 4, 5, 8 (one entry per slot, synced by a quorum in one ballot, for ever, none behind a stop-sign): every decided batch of every replica, by <see cref="DecisionRules"/>;
/// 6 (one leader per configuration and ballot): every replica that comes to lead, by <see cref="VoteRules"/>;
/// 7 (applied once, in order, without gaps): how far each replica has applied after each turn, restart and snapshot, by <see cref="DecisionRules"/>; a slot that was executed twice or
/// not at all shows in the chain of outcomes and in the replies, which <see cref="WitnessChecker"/> holds against the log;
/// 9, 10 (at most one effect per command, linear histories): at the end, by <see cref="WitnessChecker"/> and <see cref="LinearizabilityChecker"/>; delegates by <see cref="ReplyRules"/>;
/// 11 (equal slots, equal outcomes and state): the chain of outcomes after every turn, the bytes of every snapshot, the state hashes of the comparison at the end, by <see cref="DecisionRules"/>;
/// 12 (one lease at an instant): who could serve a read under a lease after each turn, by <see cref="LeaseRules"/>;
/// 14 (progress after healing): <see cref="HealingWatch"/>, by <see cref="ConvergenceChecker"/>. That a healthy leader keeps its group is <see cref="LeadershipWatch"/>'s, that memory is
/// bounded <see cref="MemoryWatch"/>'s.
/// </remarks>
internal sealed class RunObserver
{
    private readonly SimulatedWorld _world;
    private readonly AgreementChecker _agreement;
    private readonly SortedDictionary<(int Group, int Node), ReplicaWatch> _seen = [];
    private readonly SortedDictionary<(int Group, int Node), DiskView> _disks = [];
    private readonly DecidedLog _log;
    private readonly HashSet<(int Group, uint Configuration)> _configured = [];
    private readonly KnownLeaders _leaders = new();
    private readonly ReplyRules _replies = new();
    private readonly LeadershipWatch _leadership;
    private readonly MemoryWatch _memory;

    public RunObserver(SimulatedWorld world)
    {
        _world = world;
        _log = new DecidedLog(() => world.Probes.Fired(FaultKind.MixedVersions));
        _leadership = new LeadershipWatch(world);
        _memory = new MemoryWatch(world);
        _agreement = new AgreementChecker(!world.Plan.Faults.Any(fault => fault.Kind == FaultKind.ClockDriftBeyondBound), world.Plan.Durability == Durability.Synced);
    }

    // A greater number at each start is all that the rules want of a boot; a wiped node counts its own from 1 again.
    private long _starts;

    public string? Failure { get; private set; }

    /// <summary>Who is told what is seen. A test tells it lies, which what is seen must contradict.</summary>
    public AgreementChecker Agreement => _agreement;

    /// <summary>Likewise, of what is in memory.</summary>
    public MemoryChecker Memory => _memory.Checker;

    /// <summary>The decided commands of all groups, in the order in which they became known.</summary>
    public IReadOnlyList<WitnessEntry> Log => _log.Commands;

    public int LeaderChanges => _leaders.Changes;

    /// <summary>The rare branches of the core that any replica has passed, whatever has become of it since. What a process did in the turn that killed it is left out.</summary>
    public RareBranches RareBranches { get; private set; }

    /// <summary>The node that leads a group, or -1.</summary>
    public int LeaderOf(int group) => LastLeaderOf(group) is >= 0 and int node && _world.Nodes[node].IsAlive ? node : -1;

    /// <summary>The node that led a group last, whether it still runs or not, or -1.</summary>
    public int LastLeaderOf(int group) => _leaders.Of(_world.Rings.LogOf(group));

    /// <summary>Told of a node that has ended and lost what it had not synced.</summary>
    public event Action<SimulatedNode>? NodeLost;

    /// <summary>Whether nothing is kept of what is seen but who leads: for runs so long that the record would be larger than the cluster. Set before anything happens.</summary>
    public bool OnlyFollowsLeaders { get; set; }

    public void Fail(string failure) => Failure ??= failure;

    /// <summary>A node starts from its disk.</summary>
    public void Starting(SimulatedNode node, Dictionary<GroupId, RecoveredState> recovered)
    {
        node.Store.Durable = record => OnDurable(node, record);
        node.Store.Salvaged = (record, unsynced) => OnSalvaged(node, record, unsynced);
        foreach (KeyValuePair<GroupId, RecoveredState> pair in recovered.Where(_ => !node.RunsOldCopy).OrderBy(pair => pair.Key.Value))
        {
            int group = pair.Key.Value;
            if (DiskOf(group, node).Difference(pair.Value) is { } difference)
            {
                Fail(string.Create(CultureInfo.InvariantCulture, $"group {group}, {node.Name}: {difference}."));
            }
        }

        foreach ((int Group, int Node) key in _seen.Keys.Where(key => key.Node == node.Index).ToArray())
        {
            _seen.Remove(key);
        }

        if (recovered.Count == 0)
        {
            foreach ((int Group, int Node) key in _disks.Keys.Where(key => key.Node == node.Index).ToArray())
            {
                _disks.Remove(key);
            }
        }
    }

    /// <summary>A node ended and lost so many records that were not synced.</summary>
    /// <param name="node">The node.</param>
    /// <param name="records">How many.</param>
    /// <param name="spoiledBy">The fault that made it so, or null.</param>
    public void Lost(SimulatedNode node, int records, FaultKind? spoiledBy)
    {
        _world.Trace.Note(node.Index, TraceEvent.Forgot, records);
        NodeLost?.Invoke(node);
        if (records > 0 && spoiledBy is { } kind)
        {
            _world.Probes.Fired(kind);
        }

        if (records > 0 && spoiledBy != FaultKind.LostWrites)
        {
            // However the crash came about: writes that were appended and not synced are gone.
            _world.Probes.Fired(FaultKind.LostWrites);
        }
    }

    /// <summary>A reply delegate starts.</summary>
    public void ReplyStarted(int group, CommandId command)
    {
        if (!OnlyFollowsLeaders && _replies.OnStarted(group, command) is { } failure)
        {
            Fail(failure);
        }
    }

    /// <summary>The faults of the plan begin now.</summary>
    public void FaultsBegin() => _leadership.FaultsBegin();

    /// <summary>A fault has begun.</summary>
    public void FaultBegan(PlannedFault fault) => _leadership.FaultBegan(fault);

    /// <inheritdoc cref="LeadershipWatch.TransferBegan"/>
    public void TransferBegan(int group) => _leadership.TransferBegan(group);

    /// <summary>A node's turn has ended: looks at all its groups.</summary>
    public void AfterTurn(SimulatedNode node)
    {
        if (OnlyFollowsLeaders)
        {
            FollowLeaders(node);
            return;
        }

        _leadership.Look();
        foreach (GroupHost host in node.Shard.Groups.All)
        {
            if (host.IsHalted)
            {
                Fail($"{node.Name} has halted group {host.Description.Group}: {host.HaltedBy?.Message}");
                return;
            }

            Look(node, host.Description.Group.Value, host.Core, host.IsBusy);
        }

        _memory.Look(node);
        Failure ??= _agreement.Failure ?? _memory.Failure;
    }

    /// <summary>A node dies within a turn. If it has answered a call in that turn, its decisions as a leader count, and are checked.</summary>
    public void TurnBroke(SimulatedNode node)
    {
        if (OnlyFollowsLeaders || !node.HasAnswered || node.RunsOldCopy)
        {
            return;
        }

        foreach (GroupHost host in node.Shard.Groups.All)
        {
            if (_seen.TryGetValue((host.Description.Group.Value, node.Index), out ReplicaWatch? seen) && seen.LeadsIn is not null
                && !host.IsBusy && seen.Replica.Id == host.Core.Log.Members.Here.Id)
            {
                seen.FollowLog(host.Core);
            }
        }

        Failure ??= _agreement.Failure;
    }

    /// <summary>A snapshot is durable on a node: taken there, or fetched to be installed.</summary>
    public void SnapshotKept(SimulatedNode node, int group, Slot slot, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        if (!_seen.TryGetValue((group, node.Index), out ReplicaWatch? seen))
        {
            return; // Nothing is kept, or the group was opened in the turn that is not over yet: there is nothing of it in any log.
        }

        seen.Keep(slot, blocks);
    }

    /// <summary>The replicas of a group were compared at one slot.</summary>
    public void Compared(int group, IEnumerable<ReplicaCheck> checks)
    {
        int log = _world.Rings.LogOf(group);
        foreach (ReplicaCheck check in checks)
        {
            SimulatedNode node = _world.Nodes.First(candidate => candidate.Name == check.Node);
            if (check is { Slot: { } slot, StateHash: { } hash } && _seen.TryGetValue((log, node.Index), out ReplicaWatch? seen))
            {
                _agreement.StateHashed(seen.Replica, new Slot(slot), hash);
            }
        }

        Failure ??= _agreement.Failure;
    }

    /// <summary>The run is over: what can be said only of a whole run.</summary>
    public string? End() => _memory.End();

    /// <summary>What is known of a replica; one that is met for the first time since it started, or under another id, is told to the checkers as one that starts.</summary>
    private ReplicaWatch Meet(SimulatedNode node, int group, RingCore core)
    {
        ReplicaId id = core.Log.Members.Here.Id;
        if (!_seen.TryGetValue((group, node.Index), out ReplicaWatch? seen) || seen.Replica.Id != id)
        {
            var replica = new ObservedReplica(group, node.Index, id);
            _seen[(group, node.Index)] = seen = new ReplicaWatch(_agreement, replica, seen, core)
            {
                Fail = Fail,
                NowUs = () => _world.Now,
                OnPlaceChanged = (role, configuration) => _world.Trace.Note(
                    replica.Node, TraceEvent.Became, RunTrace.Pack(replica.Group, (long)role), RunTrace.Pack(configuration.Value, replica.Id.Value)),
                OnSteppedDown = () => _world.Trace.Note(replica.Node, TraceEvent.Followed, replica.Group),
                OnDecided = (batch, hash) => RecordDecision(replica, batch, hash),
            };
            if (DiskOf(group, node).TakeLoss())
            {
                _agreement.LostVote(replica);
            }

            _agreement.Started(replica, ++_starts, DiskOf(group, node).ToVote(), seen.Applied);
        }

        return seen;
    }

    private void RecordDecision(ObservedReplica replica, EntryBatch batch, ulong hash)
    {
        _world.Trace.Note(replica.Node, TraceEvent.Decided, RunTrace.Pack(replica.Group, batch.First.Value), (long)hash, batch);
        if (_log.Take(replica.Group, batch, hash, _world.Now) is { } difference)
        {
            Fail($"{replica}: {difference}.");
        }
    }

    private void Look(SimulatedNode node, int group, RingCore core, bool isOnShard)
    {
        RareBranches = RareBranches.Union(core.View.RareBranches);
        if (node.RunsOldCopy)
        {
            // Its votes are told to nobody: whoever counts one leads or decides without a quorum, as the checkers see it.
            if (core.IsLeader)
            {
                Fail($"{node.Name} leads group {group} with an old copy of its directory.");
            }

            return;
        }

        ReplicaWatch seen = Meet(node, group, core);
        seen.FollowPlace(core);
        if (core.Log.Replica.Decided != seen.Decided || core.Log.LeadsIn != seen.LeadsIn)
        {
            Configure(node, group, core);
            if (core.Log.LeadsIn is { } ballot && seen.LeadsIn != ballot)
            {
                Led(seen.Replica, core.Log.Members.Configuration, ballot);
            }

            seen.FollowLog(core);
        }

        seen.FollowState(core);

        // A group that was on its shard throughout a suspension only seems to have stepped now. It drops its lease before it takes a new read.
        if (!isOnShard || node.Clock.StoodAtMs != node.Clock.MonotonicMs)
        {
            seen.FollowLease(core, node.Clock.MonotonicMs);
        }
    }

    private void Configure(SimulatedNode node, int group, RingCore core)
    {
        if (_configured.Add((group, core.Log.Members.Configuration.Value)))
        {
            _world.NoteEpoch(node);
            _agreement.Configured(group, core.Log.Members.Configuration, [.. core.Log.Members.Current.Select(member => member.Id)]);
        }
    }

    private void Led(ObservedReplica replica, ConfigurationId configuration, Ballot ballot)
    {
        var epoch = new Epoch(configuration, ballot);
        _agreement.Led(replica, epoch);
        if (_leadership.Judge(replica, epoch) is { } unrest)
        {
            Fail(unrest);
        }

        _leaders.Led(replica.Group, replica.Node, epoch);
        _world.Trace.Note(replica.Node, TraceEvent.Led, RunTrace.Pack(replica.Group, configuration.Value), ballot.Number, _world.Trace.IsRead ? ballot : null);
        _world.NoteEpoch(_world.Nodes[replica.Node]);
        _world.Workload.OnLed(replica.Group, _world.Nodes[replica.Node]);
    }

    private void FollowLeaders(SimulatedNode node)
    {
        foreach (GroupHost host in node.Shard.Groups.All)
        {
            if (host.Core.Log.LeadsIn is { } ballot)
            {
                _leaders.Led(host.Description.Group.Value, node.Index, new Epoch(host.Core.Log.Members.Configuration, ballot));
            }
        }
    }

    private void OnDurable(SimulatedNode node, LogRecord record)
    {
        if (OnlyFollowsLeaders || node.RunsOldCopy)
        {
            return;
        }

        DiskView disk = DiskOf(record.Group.Value, node);
        disk.Apply(record.Write);
        if (disk.VotesTwice)
        {
            Fail($"group {record.Group}, {node.Name}: it votes in a configuration in which it has lost its vote: {disk}.");
        }

        if (_seen.TryGetValue((record.Group.Value, node.Index), out ReplicaWatch? seen))
        {
            _agreement.Synced(seen.Replica, disk.ToVote());
        }
    }

    /// <summary>The last batch of a process may have reached the disk although nobody was told. Then it is durable now, all of it.</summary>
    private void OnSalvaged(SimulatedNode node, LogRecord record, IEnumerable<LogRecord> unsynced)
    {
        (DiskView disk, RecoveredState state) = (DiskOf(record.Group.Value, node), ((CheckpointWrite)record.Write).State);
        if (state.IsVoter ? disk.Difference(state) is not null || state.Decided > disk.Decided : state.Configuration != disk.Configuration)
        {
            unsynced.ToList().ForEach(late => OnDurable(node, late));
        }

        disk.Salvage(state);
    }

    private DiskView DiskOf(int group, SimulatedNode node)
    {
        if (!_disks.TryGetValue((group, node.Index), out DiskView? disk))
        {
            _disks[(group, node.Index)] = disk = new DiskView();
        }

        return disk;
    }
}
