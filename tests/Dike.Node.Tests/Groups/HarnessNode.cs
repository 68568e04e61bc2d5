using Dike.Node.Groups;
using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Groups.Transactions;
using Dike.Node.Groups.Versions;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Groups;

/// <summary>
/// One node of the harness: a core, a log whose writes are synced when the test says so, and what waits for them. Does what a shard does, one input a turn.
/// </summary>
internal sealed class HarnessNode(GroupHarness harness, GroupDescription description, MachineType machine, GroupOptions options, int index)
{
    private readonly List<LogWrite> _synced = [];
    private readonly List<LogWrite> _unsynced = [];
    private readonly List<SendAfterSync> _waiting = [];
    private readonly GroupOutputs _outputs = new();
    private readonly List<SnapshotRequest> _unsaved = [];
    private readonly List<SnapshotRequest> _unread = [];
    private readonly HashSet<ReplicaId> _seen = [];
    private RingCore? _core;

    public int Index { get; } = index;

    public ReplicaId Id => description.Self;

    public string Name => description.Members[Index].Node;

    public ulong Boot { get; set; }

    public bool IsUp => _core is not null;

    public RingCore Core => _core ?? throw new InvalidOperationException($"{Name} is down");

    /// <summary>What the next start uses.</summary>
    public GroupOptions Options { get; set; } = options;

    /// <summary>The build that the next start runs.</summary>
    public MachineType Machine { get; set; } = machine;

    /// <summary>What lies on disk of the marks of apply.</summary>
    public ApplyMark Mark { get; private set; }

    /// <summary>What lies on disk of how this replica was found to differ.</summary>
    public string? Refutation { get; set; }

    /// <summary>All marks that were made durable, in order.</summary>
    public List<ApplyMark> Marks { get; } = [];

    /// <summary>The slot at which the process dies while it applies it.</summary>
    public Slot DiesAt { get; set; }

    /// <summary>Whether the process before this one was killed; it is, unless a test says that it stopped.</summary>
    public bool IsUnclean { get; set; }

    /// <summary>What the core found out about other members.</summary>
    public List<Difference> Differences { get; } = [];

    /// <summary>Changes what this node tells the others at a checkpoint: a replica that lies, or differs.</summary>
    public Func<Checkpoint, Checkpoint> Report { get; set; } = checkpoint => checkpoint;

    /// <summary>While false, what the others tell at a checkpoint is lost on its way here.</summary>
    public bool HearsReports { get; set; } = true;

    /// <summary>While false, its group is told that the disks are full.</summary>
    public bool HasSpace { get; set; } = true;

    /// <summary>While true, <see cref="Sync"/> does nothing.</summary>
    public bool HoldsSync { get; set; }

    /// <summary>While true, the store completes no snapshot; blocks of one that is being made are written all the same.</summary>
    public bool HoldsSnapshotSaves { get; set; }

    /// <summary>While true, the store writes no blocks of a snapshot that is being made.</summary>
    public bool HoldsSnapshotWrites { get; set; }

    /// <summary>How many snapshots the store has still to save.</summary>
    public int UnsavedSnapshots => _unsaved.OfType<SaveSnapshot>().Count();

    public bool HasUnsynced => _unsynced.Count > 0;

    public int SyncedWrites => _synced.Count;

    /// <summary>The node's snapshots.</summary>
    public MemorySnapshotStore Snapshots { get; set; } = new();

    /// <summary>What the core told operators of its snapshots.</summary>
    public List<string> SnapshotNotices { get; } = [];

    /// <summary>What a start would find in the journal.</summary>
    public RecoveredState Recovered => LogReplay.Replay(RecoveredState.Empty, _synced);

    /// <summary>What this node's wall clock says more than virtual time.</summary>
    public TimeSpan ClockSkew { get; set; }

    /// <summary>What the last start found in its snapshot, or null.</summary>
    public (int Prepared, int Waiters)? Restored { get; private set; }

    public void Start()
    {
        Boot++;
        RecoveredState recovered = Recovered;
        RestoredState? state = SnapshotRecovery.Load(Snapshots, description.Group, recovered.Snapshot, Machine);
        Restored = state is null ? null : (state.Tables.Transactions.Prepared.Count, state.Tables.Transactions.Waiters.Count);
        _core = new LogCore(description, Machine, new Holder((ulong)Index + 100, Boot), recovered, Options,
            new GroupStart(IsUnclean, Mark) { Refutation = Refutation }, state).Own;
        IsUnclean = true;
        Act((core, now) => core.Log.Start(now, _outputs));
    }

    /// <summary>The process is gone, and with it everything that was not synced.</summary>
    public void Crash()
    {
        _core = null;
        _unsynced.Clear();
        _unsaved.Clear();
        _unread.Clear();
        _seen.Clear();
        _waiting.Clear();
        _outputs.Clear();
    }

    public void Receive(ReplicaId from, PeerMessage message) => Act((core, now) => core.Log.Receive(from, message, now, _outputs));

    public void Receive(ReplicaId from, GroupMessage message) => Act((core, now) => core.Log.ReceiveGroup(from, message, now, _outputs));

    public void PeerChanged(ReplicaId peer, bool isUp)
    {
        _ = isUp ? _seen.Add(peer) : _seen.Remove(peer);
        Act((core, now) => core.Log.PeerChanged(peer, isUp, isQuorumConnected: isUp, now, _outputs));
    }

    /// <summary>Whether this node believes that it has a link to another one.</summary>
    public bool Sees(ReplicaId peer) => _seen.Contains(peer);

    public void Tick() => Act((core, now) => core.Log.Tick(now, _outputs));

    public void Abandon(object owner) => Act((core, _) => core.Log.Abandon(owner));

    public void RequestStateCheck(ulong checkId) => Act((core, _) => core.Log.RequestStateCheck(checkId));

    public void HashReported(ReplicaId from, Checkpoint report, bool isQuestion = false) =>
        Act((core, now) => core.Log.ReceiveGroup(from, new HashReport(report, isQuestion), now, _outputs));

    public void MembersSupport(int highestMinVersion, int lowestVersion, bool areAllKnown = true) =>
        Act((core, _) => core.MembersSupport(new MemberVersions(highestMinVersion, lowestVersion, areAllKnown)));

    public string? Skip(Slot slot)
    {
        string? refusal = null;
        Act((core, now) => refusal = core.Log.Obey(static (orders, at, outputs) => orders.Skip(at, outputs), slot, now, _outputs));
        return refusal;
    }

    public void GiveUp(ReplicaId member) =>
        Act((core, now) => core.Log.Obey(static (orders, id, outputs) => orders.GiveUp(id, outputs), member, now, _outputs));

    public string? Retry(Slot slot)
    {
        string? refusal = null;
        Act((core, now) => refusal = core.Log.Obey(static (orders, at, outputs) => orders.Retry(at, outputs), slot, now, _outputs));
        return refusal;
    }

    public string? TakeSnapshot(bool isForced = true)
    {
        string? obstacle = null;
        Act((core, now) => obstacle = core.TakeSnapshot(isForced, now, _outputs));
        return obstacle;
    }

    public void ReplyComputed(CommandId id, byte[]? value, string? failure) =>
        Act((core, _) => core.ReplyComputed(id, value is null ? default(ReadOnlyMemory<byte>?) : value, failure, _outputs));

    public void CallEnded(TransactionCall call, StoredResult result) => Act((core, now) => core.CallEnded(call, result, now.MonotonicMs, _outputs));

    public void Submit(params Attempt[] attempts) => Act((core, now) =>
    {
        foreach (Attempt attempt in attempts)
        {
            core.Submit(new CallTicket(attempt, attempt.Call.Correlation), attempt.Call, now, _outputs);
        }
    });

    /// <summary>Submits in one turn and ends the turn only after <paramref name="delayMs"/>.</summary>
    public void SubmitSlowly(Attempt attempt, long delayMs) => Act((core, now) =>
    {
        core.Submit(new CallTicket(attempt, 0), attempt.Call, now, _outputs);
        harness.NowMs += delayMs;
    });

    /// <summary>Makes everything that was written durable, and lets go what waited for it.</summary>
    public bool Sync()
    {
        if (HoldsSync)
        {
            return false;
        }

        if (_unsaved.Find(request => !(request is SaveSnapshot ? HoldsSnapshotSaves : HoldsSnapshotWrites)) is { } next)
        {
            _unsaved.Remove(next);
            Do(next);
            return true;
        }

        if (_unsynced.Count == 0)
        {
            return false;
        }

        long number = _unsynced[^1].Number;
        _synced.AddRange(_unsynced);
        _unsynced.Clear();
        foreach (SendAfterSync send in _waiting.Where(send => send.After <= number))
        {
            harness.Network.Send(Id, send.To, send.Message);
        }

        _waiting.RemoveAll(send => send.After <= number);
        Act((core, now) => core.Log.Synced(number, now, _outputs));
        return true;
    }

    /// <summary>What a shard does after an exception.</summary>
    public void Halt()
    {
        Core.Log.Halt(_outputs);
        Assert.Empty(_outputs.Paxos.Writes);
        Assert.Empty(_outputs.Paxos.SendsNow);
        Assert.Empty(_outputs.Paxos.SendsAfterSync);
        harness.Collect(this, _outputs);
        _outputs.Clear();
    }

    private void Act(Action<RingCore, Moment> input)
    {
        RingCore core = Core;
        input(core, harness.Now(this));
        core.Log.EndTurn(harness.Now(this), _outputs, runsTimers: HasSpace);
        _unsynced.AddRange(_outputs.Paxos.Writes);
        _waiting.AddRange(_outputs.Paxos.SendsAfterSync);
        foreach (Send send in _outputs.Paxos.SendsNow)
        {
            harness.Network.Send(Id, send.To, send.Message);
        }

        Differences.AddRange(_outputs.Differences);
        ApplyMark[] marks = [.. _outputs.Marks];
        (ReplicaId To, HashReport Report)[] reports = [.. _outputs.GroupSends.Where(send => send.Message is HashReport).Select(send => (send.To, (HashReport)send.Message))];
        foreach ((ReplicaId to, GroupMessage message) in _outputs.GroupSends.Where(send => send.Message is not HashReport))
        {
            harness.Network.Send(Id, to, message);
        }

        SnapshotNotices.AddRange(_outputs.SnapshotNotices);
        _unsaved.AddRange(_outputs.SnapshotRequests.Where(request => request.Unreadable is null));
        SnapshotRequest[] reads = [.. _outputs.SnapshotRequests.Where(request => request.Unreadable is not null)];
        harness.Collect(this, _outputs);
        _outputs.Clear();
        foreach (IGrouping<HashReport, ReplicaId> report in reports.GroupBy(report => report.Report, report => report.To))
        {
            HashReport told = report.Key with { Checkpoint = Report(report.Key.Checkpoint) };
            foreach (ReplicaId to in report)
            {
                harness.Tell(this, to, told);
            }
        }

        foreach (ApplyMark mark in marks)
        {
            MakeDurable(mark);
        }

        _unread.AddRange(reads);
        ReadSnapshots();
    }

    private void ReadSnapshots()
    {
        while (_unread.Count > 0)
        {
            SnapshotRequest read = _unread[0];
            _unread.RemoveAt(0);
            Do(read);
        }
    }

    private void Do(SnapshotRequest request)
    {
        if (request.Run(description.Group, Snapshots) is { } answer)
        {
            Act((core, now) => core.Log.SnapshotAnswered(answer, now, _outputs));
        }
    }

    private void MakeDurable(ApplyMark mark)
    {
        Mark = mark;
        Marks.Add(mark);
        if (DiesAt != Slot.None && mark.Contains(DiesAt) && Core.Log.Loop.QuarantineReason is null)
        {
            harness.Crash(this);
        }
        else if (mark != ApplyMark.None)
        {
            Act((core, now) => core.Log.MarkDurable(mark, now, _outputs));
        }
    }
}
