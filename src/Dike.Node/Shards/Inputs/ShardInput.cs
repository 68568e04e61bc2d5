using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Node.Groups.Snapshots;
using Dike.Node.Liveness;
using Dike.Node.Replicated;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>What can happen to a shard. Anything that may touch a group comes through here, so that a group is only ever touched by one thread.</summary>
internal abstract record ShardInput;

/// <summary>A connection to or from a member is there; <paramref name="Sender"/> is given for the one this node sends on.</summary>
internal sealed record LinkOpened(int Member, ulong Incarnation, LinkDirection Direction, long Link, IPeerLink? Sender) : ShardInput
{
    /// <summary>Who reads an incoming link, if that is a thread that may have other things to do.</summary>
    public LinkReader? Reader { get; init; }

    /// <summary>The contracts that were named on an incoming link, if they are others than this node's.</summary>
    public BuildContracts? Contracts { get; init; }
}

internal sealed record LinkClosed(int Member, LinkDirection Direction, long Link, string Reason) : ShardInput;

internal sealed record HeartbeatReceived(int Member, long Link, Heartbeat Heartbeat) : ShardInput;

internal sealed record PeerMessagesReceived(int Member, long Link, PeerEnvelope[] Envelopes) : ShardInput;

internal sealed record CallReceived(CallTicket Ticket, Call Call) : ShardInput;

internal sealed record PollCanceled(int Group, CallTicket Ticket) : ShardInput;

internal sealed record CallCanceled(int Group, CallTicket Ticket) : ShardInput;

internal sealed record ComparisonAsked(IAnswerSink Sink, CompareReplicas Request) : ShardInput;

/// <summary>An operator wants something of a slot.</summary>
internal sealed record SlotOrderAsked(IAnswerSink Sink, OrderSlot Order) : ShardInput;

/// <summary>Somebody wants to know how the node and its groups are.</summary>
internal sealed record StatusAsked(IAnswerSink Sink, GetStatus Question, NodeNotices? Notices = null) : ShardInput;

/// <summary>Whoever waited for answers is gone.</summary>
internal sealed record OwnerGone(object Owner) : ShardInput;

internal sealed record PositionSynced(LogPosition Position) : ShardInput;

/// <summary>The store was asked for the entries of a message.</summary>
/// <param name="Outbox">Where it was to leave.</param>
/// <param name="Link">The link that it was meant for.</param>
/// <param name="Envelope">The message, with what the store gave back.</param>
/// <param name="Fault">Why that is not all, or null.</param>
internal sealed record EntriesRead(PeerOutbox Outbox, IPeerLink Link, PeerEnvelope Envelope, string? Fault) : ShardInput;

/// <summary>The block that was written to see whether the disk works is synced.</summary>
internal sealed record ProbeSynced : ShardInput;

/// <summary>What concerns one group alone; nothing happens if the group is not here.</summary>
internal abstract record GroupInput(GroupId Group) : ShardInput
{
    /// <summary>Gives it to the group.</summary>
    public abstract void GiveTo(RingCore core, Moment now, GroupOutputs outputs);
}

/// <summary>An operator's order.</summary>
internal sealed record GroupOrder(GroupId Group, Action<RingCore, Moment, GroupOutputs> Do) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => Do(core, now, outputs);
}

/// <summary>The last mark of a group is durable.</summary>
internal sealed record MarkSaved(GroupId Group, ApplyMark Mark) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => core.Log.MarkDurable(Mark, now, outputs);
}

/// <summary>What a group wanted of the snapshot store is done.</summary>
internal sealed record SnapshotAnswered(GroupId Group, SnapshotAnswer Answer) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => core.Log.SnapshotAnswered(Answer, now, outputs);
}

/// <summary>What a group had to say to another one was answered, or is not going to be.</summary>
internal sealed record GroupCallEnded(GroupId Group, GroupCall Call, StoredResult Result) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => core.CallEnded(Call, Result, now.MonotonicMs, outputs);
}

/// <summary>The node will stop as planned: it hands over all that it leads, and calls <paramref name="Done"/> on the shard's thread when nothing is being handed over any more.</summary>
/// <remarks>Its groups first wait for running effects and consumers, for at most <paramref name="DrainMs"/>.</remarks>
internal sealed record HandOverAsked(Action Done, long DrainMs = 0) : ShardInput;

/// <summary>The delegate that computes a reply has ended.</summary>
internal sealed record ReplyEnded(GroupId Group, CommandId CommandId, ReadOnlyMemory<byte>? Value, string? Failure) : GroupInput(Group)
{
    public override void GiveTo(RingCore core, Moment now, GroupOutputs outputs) => core.ReplyComputed(CommandId, Value, Failure, outputs);
}
