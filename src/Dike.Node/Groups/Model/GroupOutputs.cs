using System.Runtime.InteropServices;
using Dike.Node.Groups.Divergence;
using Dike.Node.Groups.Messages;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>What a group wants done after a turn. The shard owns it, carries it out and clears it.</summary>
/// <remarks>Each ring of a shared log has its own, for what the node does under the ring's name. They share the rest with the log's.</remarks>
internal sealed class GroupOutputs : ApplyOutputs
{
    private readonly GroupOutputs _log;
    private Dictionary<int, GroupOutputs>? _rings;
    private List<GroupOutputs>? _used;
    private bool _appliesLater;
    private bool _defersUserCode;
    private bool _needsShard;
    private bool _isSuspended;

    public GroupOutputs()
    {
        _log = this;
        Paxos = new Effects();
        Answers = [];
        GroupSends = [];
        SnapshotRequests = [];
        SnapshotNotices = [];
    }

    private GroupOutputs(GroupOutputs log)
        : base(log)
    {
        _log = log;
        Paxos = log.Paxos;
        Answers = log.Answers;
        GroupSends = log.GroupSends;
        SnapshotRequests = log.SnapshotRequests;
        SnapshotNotices = log.SnapshotNotices;
    }

    /// <summary>Those of the hosted rings, by their groups.</summary>
    public IEnumerable<KeyValuePair<int, GroupOutputs>> Rings => _rings ?? Enumerable.Empty<KeyValuePair<int, GroupOutputs>>();

    /// <summary>
    /// Whether what is decided may wait until a later step of the turn before it is applied: the disk and the other members need not wait for handlers. Set by whoever gives the steps, who then gives
    /// one without it.
    /// </summary>
    public bool AppliesLater { get => _log._appliesLater; set => _log._appliesLater = value; }

    /// <summary>Whether this step runs on the node's loop, and must leave handlers and exports to the group's apply shard.</summary>
    public bool DefersUserCode { get => _log._defersUserCode; set => _log._defersUserCode = value; }

    /// <summary>Whether a step has left such work. It outlasts <see cref="Clear"/>.</summary>
    public bool NeedsShard { get => _log._needsShard; set => _log._needsShard = value; }

    /// <summary>Whether a step cannot end without that work. Nothing may happen to the group before <see cref="LogCore.Resume"/>.</summary>
    public bool IsSuspended { get => _log._isSuspended; set => _log._isSuspended = value; }

    /// <summary>Whether these are a hosted ring's, and were handed out since the last <see cref="Clear"/>. Otherwise they are empty.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>Records, messages.</summary>
    public Effects Paxos { get; }

    /// <summary>Answers that may leave at once: what they depend on is decided.</summary>
    public List<(CallTicket Ticket, CallResult Result)> Answers { get; }

    /// <summary>Messages between replicas besides those of consensus.</summary>
    public List<(ReplicaId To, GroupMessage Message)> GroupSends { get; }

    /// <summary>
    /// Marks to make durable, in this order, each replacing the one before; <see cref="ApplyMark.None"/> removes it.
    /// <see cref="LogCore.MarkDurable"/> is told of every other. A stop of the node, clean or not, leaves the last one where it is.
    /// </summary>
    public List<ApplyMark> Marks { get; } = [];

    /// <summary>What the replica's log came to at checkpoints that were passed in this turn, for all other members.</summary>
    public List<Checkpoint> Checkpoints { get; } = [];

    /// <summary>Members that were found to differ from this replica, with the evidence, for the node's log.</summary>
    public List<Difference> Differences { get; } = [];

    /// <summary>What the node's snapshot store is to do.</summary>
    public List<SnapshotRequest> SnapshotRequests { get; }

    /// <summary>What an operator should know of this group's snapshots, for the node's log.</summary>
    public List<string> SnapshotNotices { get; }

    /// <summary>What is to be said to other groups. <see cref="RingCore.CallEnded"/> is told of each.</summary>
    public List<GroupCall> Calls { get; } = [];

    public List<WorkAttempt> Attempts { get; } = [];

    public List<WorkAttempt> CancelledAttempts { get; } = [];

    /// <summary>Transactions that wait for a group which does not answer, for the node's log.</summary>
    public List<string> StuckTransactions { get; } = [];

    /// <summary>Why a slot was put in quarantine in this turn, for the node's log, or null.</summary>
    public string? Quarantined { get; set; }

    /// <summary>The command in quarantine that the members have rejected in this turn, for the node's log and status, or null.</summary>
    public string? Unfinished { get; set; }

    /// <summary>The round of a deploy's copy that this leader has begun in this turn, for the node's log, or null.</summary>
    public CopyRound? CopyRound { get; set; }

    /// <summary>The switch that this leader has proposed in this turn, for the node's log, or null.</summary>
    public RevisionChange? Switch { get; set; }

    /// <summary>Whether that switch, if it is a replay, may change acknowledged results.</summary>
    public bool RisksResults { get; set; }

    /// <summary>Asked before user code runs. True if it must wait for the shard.</summary>
    public bool Defer()
    {
        NeedsShard |= DefersUserCode;
        return DefersUserCode;
    }

    public override GroupOutputs Of(int group)
    {
        _log._rings ??= [];
        GroupOutputs ring = CollectionsMarshal.GetValueRefOrAddDefault(_log._rings, group, out _) ??= new GroupOutputs(_log);
        if (!ring.IsUsed)
        {
            ring.IsUsed = true;
            (_log._used ??= []).Add(ring);
        }

        return ring;
    }

    public void Clear()
    {
        ClearWork();
        _used?.ForEach(static ring => ring.ClearWork());
        _used?.Clear();
        Quarantined = null;
        Unfinished = null;
        Switch = null;
        CopyRound = null;
        SnapshotRequests.Clear();
        SnapshotNotices.Clear();
        GroupSends.Clear();
        Paxos.Clear();
        Answers.Clear();
        StateChecks.Clear();
        Marks.Clear();
        Checkpoints.Clear();
        Differences.Clear();
    }

    private void ClearWork()
    {
        FailedTimers.Clear();
        FailedHandlers.Clear();
        Logs.Clear();
        Calls.Clear();
        UnusedVotes.Clear();
        FailedWork.Clear();
        ErasureWarnings.Clear();
        Attempts.Clear();
        CancelledAttempts.Clear();
        StuckTransactions.Clear();
        Replies.Clear();
        DroppedCalls = 0;
        IsUsed = false;
    }
}
