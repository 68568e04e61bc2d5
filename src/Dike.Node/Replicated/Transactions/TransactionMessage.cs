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

    public bool WantsValues => Kind is TransactionMessageKind.BeginWithValues or TransactionMessageKind.PrepareWithValues;

    /// <exception cref="InvalidFrameException">The bytes are no such message.</exception>
    public static TransactionMessage Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        byte kind = reader.Byte();
        string layout = kind == (byte)TransactionMessageKind.Described ? reader.String(int.MaxValue) : "";
        kind = layout.Length > 0 ? reader.Byte() : kind;
        TransactionMessage message = (TransactionMessageKind)kind switch
        {
            TransactionMessageKind.Begin or TransactionMessageKind.BeginWithValues => TransactionPart.ReadAll(ref reader) is { Length: > 0 } parts
                ? new BeginTransaction(parts) { Kind = (TransactionMessageKind)kind, Layout = layout }
                : throw new InvalidFrameException("a transaction has no part"),
            TransactionMessageKind.Prepare or TransactionMessageKind.PrepareWithValues => new PreparePart(
                TransactionId.Read(ref reader), TransactionId.Read(ref reader), TransactionCodec.ReadCommandId(ref reader),
                    GroupAddress.Read(ref reader), TransactionStep.ReadAll(ref reader))
            {
                Kind = (TransactionMessageKind)kind,
            },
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
            _ => throw new InvalidFrameException($"the message about a transaction is of kind {kind}, which this build does not know"),
        };
        reader.End();
        return message;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        if (Layout.Length > 0)
        {
            writer.Byte((byte)TransactionMessageKind.Described);
            writer.String(Layout);
        }

        writer.Byte((byte)Kind);
        Write(writer);
        return output.WrittenMemory;
    }

    protected abstract void Write(WireWriter writer);
}

/// <summary>From the caller to the group of the first part, which coordinates.</summary>
internal sealed record BeginTransaction(ImmutableArray<TransactionPart> Parts) : TransactionMessage(TransactionMessageKind.Begin)
{
    public override ImmutableArray<TransactionStep> OwnSteps => Parts[0].Steps;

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

    protected override void Write(WireWriter writer)
    {
        Id.Write(writer);
        DecidedBelow.Write(writer);
        TransactionCodec.Write(writer, CommandId);
        Coordinator.Write(writer);
        TransactionStep.WriteAll(writer, Steps);
    }
}

/// <summary>The decision, from the coordinator; or from the participant's own leader, which was told that the coordinator does not know the transaction.</summary>
internal sealed record FinishPart(TransactionId Id, TransactionId DecidedBelow, bool IsCommitted) : TransactionMessage(TransactionMessageKind.Finish)
{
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

/// <summary>The command that waits since a slot runs at this one, if it still waits and its keys are free.</summary>
internal sealed record ResumeWaiter(long Slot) : TransactionMessage(TransactionMessageKind.Resume)
{
    protected override void Write(WireWriter writer) => writer.Int64(Slot);
}
