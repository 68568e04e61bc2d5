using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Persistence;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>
/// One node of the simulated cluster: the production shard with everything in it, on the test kit's disk, network and clock.
/// Its processes live from a start to a stop or a crash. It gives them their turns itself, so that a plan can pause or kill them anywhere.
/// </summary>
internal sealed class SimulatedNode
{
    private readonly SimulatedWorld _world;
    private readonly DeterministicRandom _random;
    private bool _isInTurn;
    private bool _isTurnDue;
    private long _lastDue;
    private bool _isTickDue;
    private FaultKind? _pausedBy;

    public SimulatedNode(SimulatedWorld world, int index, DeterministicRandom random)
    {
        _world = world;
        Index = index;
        _random = random;
        Name = NameOf(index);
        Incarnation = IncarnationOf(index, 0);
        Clock = new FaultyClock(world.Time);
        Crash = new ImpendingCrash(world, this, random);
        // Nodes write and read with the production journal. Where entries may be lost, half of them lose record by record, which it does not, but another store may.
        bool keepsRecords = world.Plan.Durability != Durability.Synced && random.Next(2) == 0;
        Store = new SimulatedStore(world.Time, random, keepsRecords ? null : new SimulatedJournal(Name, random));
        Store.Disk.Hit = world.Probes.Fired;
        Clock.Hit = world.Probes.Fired;
        Peers = new KnownPeers(world, this);
        Store.KeepsSnapshot = (group, slot) => SnapshotFiles.Open(Store.Disk.OpenDirectory()).List(group).Contains(slot);
    }

    public int Index { get; }

    public string Name { get; }

    public ulong Incarnation { get; private set; }

    /// <summary>Counts the starts of its directory.</summary>
    public ulong Boot { get; private set; }

    /// <summary>Tells its process from all others that it ever had, as the random id of a real start does.</summary>
    public ulong StartId { get; private set; }

    /// <summary>Whom it lets in.</summary>
    public KnownPeers Peers { get; }

    public FaultyClock Clock { get; }

    public SimulatedStore Store { get; }

    /// <summary>Null while the node is down.</summary>
    public SimulatedProcess? Process { get; private set; }

    public bool IsAlive => Process is not null;

    /// <summary>Which build of the software its next start runs.</summary>
    public int Build { get; set; } = 1;

    /// <summary>Which build the process runs, or ran last: a node may get another and not be started anew for a while.</summary>
    public int RunningBuild { get; private set; }

    /// <summary>Snapshots that an operator asked for, by group and slot, and that are not saved yet.</summary>
    public HashSet<(int Group, long Slot)> AskedSnapshots { get; } = [];

    /// <summary>Where its process will be killed.</summary>
    public ImpendingCrash Crash { get; }

    /// <summary>Whether a crash waits for its point.</summary>
    public bool IsDoomed => Crash.Point is not null;

    /// <summary>Whether its directory is an old copy, which has forgotten votes.</summary>
    public bool RunsOldCopy { get; private set; }

    /// <summary>How often the directory was lost.</summary>
    public int Wipes { get; private set; }

    /// <summary>Until when it stands still, in virtual microseconds.</summary>
    public long PausedUntil { get; private set; }

    /// <summary>Until when a handler blocks the apply shard of the first log, while the rest of the node works.</summary>
    public long ShardPausedUntil { get; set; }

    /// <summary>The running shard.</summary>
    public Shard Shard => Process?.Shard ?? throw new InvalidOperationException($"{Name} does not run.");

    public static string NameOf(int index) => $"n{index}";

    /// <summary>The incarnation of a node's n-th directory; small and readable, which real ones are not.</summary>
    public static ulong IncarnationOf(int index, int wipes) => (ulong)(((index + 1) * 1000) + wipes);

    /// <summary>Starts from what the disk holds.</summary>
    public void Start()
    {
        Invariant.Require(!IsAlive, $"{Name} runs");
        Crash.Begin();
        CrashPoint? crash = Crash.TakeRecovery();
        if (!TryOpen(isKilled: crash == CrashPoint.DuringRecovery))
        {
            return;
        }

        RunningBuild = Build;
        if (crash is { } point)
        {
            Crash.At(point);
        }

        Step(() => Shard.Start(Now()));
        if (IsAlive)
        {
            ClientSession.Listen(_world, this);
            _world.Links.Join(this);
            _isTurnDue = false;
            Tick(StartId);
        }
    }

    /// <summary>Makes a process from what the disk holds. False if it is killed meanwhile, or its disk fails or has no space.</summary>
    private bool TryOpen(bool isKilled)
    {
        string reason = "killed while it recovers";
        try
        {
            Dictionary<GroupId, RecoveredState> recovered = Recover();
            DataDirectory directory = Store.Disk.OpenDirectory();
            bool isMember = Peers.TryRead(directory);
            if (isMember && !isKilled)
            {
                Store.Harden();
                Open(directory, recovered);
                return true;
            }

            reason = isMember ? reason : "nobody answers who knows the cluster";
        }
        catch (IOException error)
        {
            reason = error.Message;
        }

        End(reason, losesUnsynced: true);
        return false;
    }

    private void Open(DataDirectory directory, Dictionary<GroupId, RecoveredState> recovered)
    {
        Boot++;
        StartId++;
        Peers.Started(StartId);
        (PausedUntil, ShardPausedUntil) = (0, 0);
        _world.Trace.Note(Index, TraceEvent.Started, (long)Incarnation, (long)Boot);
        _world.Observer.Starting(this, recovered);
        ulong start = StartId;
        Store.Start(position => OnSynced(start, position), error => _world.Time.In(0, () => Die(start, error.Message)));
        Process = new SimulatedProcess(_world, this, directory, recovered);
        Process.Queue.OnWake = Wake;
    }

    /// <summary>What the disk holds. A damaged journal is refused, and the operator replaces the directory.</summary>
    private Dictionary<GroupId, RecoveredState> Recover()
    {
        try
        {
            return JournalReplay.Run(Store).Groups;
        }
        catch (LogDamagedException)
        {
            _world.Trace.Say(Index, "the journal is damaged: the start is refused, the directory is replaced");
            Wipe();
            return JournalReplay.Run(Store).Groups;
        }
    }

    /// <summary>An input for the next turn; lost if the node does not run.</summary>
    public void Post(ShardInput input) => Process?.Queue.Post(input);

    private void Wake()
    {
        ScheduleTurn();
        if (_pausedBy is { } fault && _world.Now < PausedUntil)
        {
            _world.Probes.Fired(fault);
            _pausedBy = null;
        }
    }

    /// <summary>The process stands still until then, in virtual microseconds; what comes meanwhile waits. The fault has hit when something does.</summary>
    /// <remarks>A pause within a longer one does not end that: the turn that waits is not brought forward, so the node would count as running while it stands.</remarks>
    public void Pause(long untilUs, FaultKind fault) => (PausedUntil, _pausedBy) = (Math.Max(PausedUntil, untilUs), fault);

    /// <summary>The process goes on at once, however long its pause was meant to be.</summary>
    public void Resume()
    {
        (PausedUntil, ShardPausedUntil) = (0, 0);
        if (_isTurnDue)
        {
            _isTurnDue = false;
            ScheduleTurn();
        }
    }

    /// <summary>Ends without a word.</summary>
    public void Die(string reason) => Die(StartId, reason);

    /// <summary>Ends as planned: what was appended is synced first.</summary>
    public void Stop()
    {
        if (IsAlive)
        {
            Step(() => Shard.End());
        }

        if (IsAlive)
        {
            End("stopped", losesUnsynced: false);
        }
    }

    /// <summary>What its directory holds; only while the node does not run.</summary>
    public DirectoryCopy Copy() => new(Incarnation, Boot, Peers.Starts, Store.Copy());

    /// <summary>The directory is lost; only while the node does not run.</summary>
    public void Wipe() => Replace(IncarnationOf(Index, ++Wipes), null);

    /// <summary>The directory is lost, and an old copy is in its place; only while the node does not run.</summary>
    public void Restore(DirectoryCopy copy) => Replace(copy.Incarnation, copy);

    private void Replace(ulong incarnation, DirectoryCopy? copy)
    {
        Invariant.Require(!IsAlive, $"{Name} runs");
        Store.Wipe(copy?.Store);
        Incarnation = incarnation;
        Boot = copy?.Boot ?? 0;
        Peers.Wipe(copy);
        RunsOldCopy = copy is not null;
    }

    /// <summary>Whether the result of a call has left in the current turn.</summary>
    public bool HasAnswered { get; set; }

    /// <summary>Where the process dies if a plan says so; outside its turns there is nothing half done, and it lives on to its next turn.</summary>
    public void Reach(CrashPoint point)
    {
        if (_isInTurn && Crash.IsAt(point))
        {
            throw new SimulatedCrash();
        }
    }

    /// <summary>The process looks at its clocks.</summary>
    public Moment Now()
    {
        Clock.NoteRead();
        return new Moment(Clock.UtcTicks, Clock.MonotonicMs, _random.NextUInt64());
    }

    private void OnSynced(ulong start, LogPosition position)
    {
        if (start == StartId && IsAlive)
        {
            if (Crash.IsAt(CrashPoint.AfterSync))
            {
                Die(start, "killed after a sync");
                return;
            }

            _world.Trace.Note(Index, TraceEvent.Synced, position.Value);
            Post(new PositionSynced(position));
        }
    }

    private void Tick(ulong start)
    {
        if (start != StartId || !IsAlive)
        {
            return;
        }

        _isTickDue = true;
        ScheduleTurn();
        _world.Time.In(Clock.ToVirtualUs((long)SimulatedWorld.HeartbeatInterval.TotalMilliseconds), () => Tick(start));
    }

    private void ScheduleTurn()
    {
        if (!_isTurnDue)
        {
            _isTurnDue = true;
            ulong start = StartId;
            long due = ++_lastDue;
            _world.Time.At(Math.Max(PausedUntil, _world.Now + 10 + _random.Next(30)), () => Turn(start, due));
        }
    }

    private void Turn(ulong start, long due)
    {
        if (start != StartId || !IsAlive || due != _lastDue)
        {
            return;
        }

        _isTurnDue = false;
        if (_world.Now < PausedUntil)
        {
            ScheduleTurn();
            return;
        }

        // A machine that wakes up runs its processes before anything comes in that others have sent meanwhile.
        IReadOnlyList<ShardInput> inputs = Clock.IsStanding ? [] : Process!.Queue.Take()!;
        bool isTick = _isTickDue;
        _isTickDue = false;
        _world.Trace.Note(Index, TraceEvent.Turn, inputs.Count, isTick ? 1 : 0);
        Step(() => Shard.Turn(inputs, isTick, Now()));
    }

    private void Step(Action step)
    {
        ulong start = StartId;
        (_isInTurn, HasAnswered) = (true, false);
        try
        {
            step();
        }
        catch (SimulatedCrash)
        {
            _world.Observer.TurnBroke(this);
            Die(start, "killed within a turn");
            return;
        }
        catch (IOException error)
        {
            // As in production: after a failed write nobody knows what is on disk, so the process ends.
            _world.Observer.TurnBroke(this);
            Die(start, error.Message);
            return;
        }
        finally
        {
            _isInTurn = false;
        }

        _world.Observer.AfterTurn(this);
    }

    private void Die(ulong start, string reason)
    {
        if (start == StartId && IsAlive)
        {
            _world.Trace.Note(Index, TraceEvent.Crashed, 0, 0, reason);
            End(reason, losesUnsynced: true);
        }
    }

    private void End(string reason, bool losesUnsynced)
    {
        (SimulatedProcess? process, Process) = (Process, null);
        process?.End();
        Crash.End();
        AskedSnapshots.Clear();
        if (losesUnsynced || !Store.TryFlush() || !process!.TryNoteStopped())
        {
            FaultKind? spoiledBy = Store.SpoiledBy;
            _world.Observer.Lost(this, Store.Crash(losesAll: _random.Next(4) == 0), spoiledBy);
        }

        if (_random.Next(2) == 0)
        {
            Store.Disk.Files.LosePower();
        }

        _world.Trace.Note(Index, TraceEvent.Stopped, 0, 0, reason);
        _world.NodeEnded(this, reason);
    }
}
