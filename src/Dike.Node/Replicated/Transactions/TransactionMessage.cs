using System.Buffers;
using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// What is said about a transaction: the arguments of a call with <see cref="TransactionPart.Tag"/>, or of an entry that a leader proposes by itself. Its bytes are part of the log format:
/// a <see cref="TransactionMessageKind"/>, then the fields in their order.
/// </summary>
internal abstract record TransactionMessage(TransactionMessageKind Kind)
{
    /// <summary>The commands that the group which gets it is to run.</summary>
    public virtual ImmutableArray<TransactionStep> OwnSteps => [];

    /// <summary>See <see cref="DescribedParts"/>. Empty unless it begins a transaction of several machines.</summary>
    public string Layout { get; init; } = "";

    public bool WantsValues =>
        Kind is TransactionMessageKind.BeginWithValues or TransactionMessageKind.PrepareWithValues or TransactionMessageKind.CommitWithValues;

    /// <summary>Whether its commands are the last of their transaction to run. They commit in their own entry, and lock nothing.</summary>
    public bool RunsLast =>
        Kind is TransactionMessageKind.Commit or TransactionMessageKind.CommitWithValues || this is BeginTransaction { Plan: GatheredVotes };

    /// <summary>The buffer that <see cref="Encode"/> starts with.</summary>
    protected virtual int UsualBytes => 160;

    /// <exception cref="InvalidFrameException">The bytes are no such message.</exception>
    public static TransactionMessage Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        CommitPlan? plan = !bytes.IsEmpty && CommitPlan.IsKind(bytes[0]) ? CommitPlan.Read(ref reader) : null;
        byte kind = reader.Byte();
        string layout = kind == (byte)TransactionMessageKind.Described ? reader.String(int.MaxValue) : "";
        kind = layout.Length > 0 ? reader.Byte() : kind;
        TransactionMessage message = (TransactionMessageKind)kind switch
        {
            TransactionMessageKind.Begin or TransactionMessageKind.BeginWithValues => TransactionPart.ReadAll(ref reader) is { Length: > 0 } parts
                ? new BeginTransaction(parts) { Kind = (TransactionMessageKind)kind, Layout = layout, Plan = plan }
                : throw new InvalidFrameException("a transaction has no part"),
            TransactionMessageKind.Prepare or TransactionMessageKind.PrepareWithValues
                or TransactionMessageKind.Commit or TransactionMessageKind.CommitWithValues =>
                PreparePart.Read((TransactionMessageKind)kind, ref reader),
            TransactionMessageKind.Finish => new FinishPart(TransactionId.Read(ref reader), TransactionId.Read(ref reader), reader.Bool()),
            TransactionMessageKind.Ask => new AskCoordinator(TransactionId.Read(ref reader)),
            TransactionMessageKind.Decide => new DecideTransaction(TransactionId.Read(ref reader), TransactionCodec.ReadResult(ref reader)),
            TransactionMessageKind.Forget => new ForgetTransaction(TransactionId.Read(ref reader)),
            TransactionMessageKind.Resume => new ResumeWaiter(reader.Int64()),
            TransactionMessageKind.Messages or TransactionMessageKind.Results => Delivery.Read((TransactionMessageKind)kind, ref reader),
            TransactionMessageKind.Acknowledge => new Acknowledge(reader.List(static (ref item) => item.Int64())),
            TransactionMessageKind.GiveUp => new GiveUp(reader.Int64(), reader.String(int.MaxValue)),
            TransactionMessageKind.OutboxOrder => new OrderMessage(OutboxOrder.Read(ref reader)),
            TransactionMessageKind.ConfigureFeed => new ConfigureFeed(Retention.Read(ref reader), reader.Strings()),
            TransactionMessageKind.Consumed => new Consumed(reader.String(ConsumerOrder.MaxNameLength), reader.Int64()),
            TransactionMessageKind.ConsumerOrder => new ConsumerOrderMessage(ConsumerOrder.Read(ref reader)),
            TransactionMessageKind.Abandon => new AbandonTransaction(TransactionId.Read(ref reader)),
            TransactionMessageKind.Restart => new RestartTransaction(TransactionId.Read(ref reader)),
            TransactionMessageKind.ForgetAll => new ForgetAll(reader.List(TransactionId.Read)),
            _ => throw new InvalidFrameException($"the message about a transaction is of kind {kind}, which this build does not know"),
        };
        reader.End();
        return plan is null || message is BeginTransaction { FitsPlan: true }
            ? message
            : throw new InvalidFrameException("a plan does not fit its transaction");
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes);
        var writer = new WireWriter(output);
        if (Layout.Length > 0)
        {
            writer.Byte((byte)TransactionMessageKind.Described);
            writer.String(Layout);
        }

        writer.Byte((byte)Kind);
        Write(writer);
        return this is BeginTransaction { Plan: { } plan } ? plan.Before(output.WrittenSpan) : output.WrittenMemory;
    }

    protected abstract void Write(WireWriter writer);
}

/// <summary>From the caller to the group of the first part, which coordinates.</summary>
internal sealed record BeginTransaction(ImmutableArray<TransactionPart> Parts) : TransactionMessage(TransactionMessageKind.Begin)
{
    public override ImmutableArray<TransactionStep> OwnSteps => Parts[0].Steps;

    public CommitPlan? Plan { get; init; }

    public bool FitsPlan => Plan is Delegation { Part: >= 0 } agent
        ? agent.Part < Parts.Length - 1
        : Plan is GatheredVotes { Attempt.IsAttempt: true } && Parts.Length > 1;

    protected override void Write(WireWriter writer) => TransactionPart.WriteAll(writer, Parts);
}

/// <summary>From the coordinator: lock the keys, run the commands on copies, and vote. Done is yes.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="DecidedBelow">All transactions of the coordinator in front of this id are decided.</param>
/// <param name="CommandId">The id under which its caller has sent it.</param>
/// <param name="Coordinator">Whom to ask if nothing more is heard.</param>
/// <param name="Steps">The commands.</param>
internal sealed record PreparePart(TransactionId Id, TransactionId DecidedBelow, CommandId CommandId, GroupAddress Coordinator, ImmutableArray<TransactionStep> Steps)
    : TransactionMessage(TransactionMessageKind.Prepare)
{
    public override ImmutableArray<TransactionStep> OwnSteps => Steps;

    /// <summary>The bytes that its values may take. A last agent gets what the other parts have left, because its commit is final.</summary>
    public int ValueRoom { get; init; } = TransactionValues.MostBytes;

    public static PreparePart Read(TransactionMessageKind kind, ref WireReader reader) => new(
        TransactionId.Read(ref reader),
        TransactionId.Read(ref reader),
        TransactionCodec.ReadCommandId(ref reader),
        GroupAddress.Read(ref reader),
        TransactionStep.ReadAll(ref reader))
    {
        Kind = kind,
        ValueRoom = Math.Min(TransactionValues.MostBytes, kind == TransactionMessageKind.CommitWithValues ? reader.Int32() : int.MaxValue),
    };

    protected override void Write(WireWriter writer)
    {
        Id.Write(writer);
        DecidedBelow.Write(writer);
        TransactionCodec.Write(writer, CommandId);
        Coordinator.Write(writer);
        TransactionStep.WriteAll(writer, Steps);
        if (Kind == TransactionMessageKind.CommitWithValues)
        {
            writer.Int32(ValueRoom);
        }
    }
}

/// <summary>The decision, from the coordinator; or from the participant's own leader, which was told that the coordinator does not know the transaction.</summary>
internal sealed record FinishPart(TransactionId Id, TransactionId DecidedBelow, bool IsCommitted) : TransactionMessage(TransactionMessageKind.Finish)
{
    protected override int UsualBytes => 2 + (2 * TransactionId.Bytes);

    protected override void Write(WireWriter writer)
    {
        Id.Write(writer);
        DecidedBelow.Write(writer);
        writer.Bool(IsCommitted);
    }
}

/// <summary>A linearizable query of a participant. Its value is one byte: 1 if the coordinator still has the transaction.</summary>
internal sealed record AskCoordinator(TransactionId Id) : TransactionMessage(TransactionMessageKind.Ask)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The coordinator's leader has all votes, or one that is no. The first of these that is decided counts.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Result">What the caller gets: Done commits.</param>
internal sealed record DecideTransaction(TransactionId Id, StoredResult Result) : TransactionMessage(TransactionMessageKind.Decide)
{
    protected override void Write(WireWriter writer)
    {
        Id.Write(writer);
        TransactionCodec.Write(writer, Result);
    }
}

/// <summary>All participants have committed.</summary>
internal sealed record ForgetTransaction(TransactionId Id) : TransactionMessage(TransactionMessageKind.Forget)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The same for many transactions.</summary>
internal sealed record ForgetAll(ImmutableArray<TransactionId> Ids) : TransactionMessage(TransactionMessageKind.ForgetAll)
{
    protected override int UsualBytes => 1 + sizeof(int) + (Ids.Length * TransactionId.Bytes);

    protected override void Write(WireWriter writer) => writer.List(Ids, id => id.Write(writer));
}

/// <summary>The value of an <see cref="AbandonTransaction"/>.</summary>
internal enum Fate : byte
{
    Aborted = 0,
    Committed = 1,

    /// <summary>Aborted before a last agent ran its part, so it may restart: no rejection has run its delegates.</summary>
    NeverRan = 2,
}

/// <summary>To the group that runs last: unless it has committed the transaction, it never will.</summary>
internal sealed record AbandonTransaction(TransactionId Id) : TransactionMessage(TransactionMessageKind.Abandon)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The last agent has abandoned the transaction. It keeps the coordinator's part, and asks the others in order under a new id.</summary>
internal sealed record RestartTransaction(TransactionId Id) : TransactionMessage(TransactionMessageKind.Restart)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The command that waits since a slot runs at this one, if it still waits and its keys are free.</summary>
internal sealed record ResumeWaiter(long Slot) : TransactionMessage(TransactionMessageKind.Resume)
{
    protected override void Write(WireWriter writer) => writer.Int64(Slot);
}
