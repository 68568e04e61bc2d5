using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>The system commands of two-phase commit and the lock queue. The <see cref="TransactionRunner"/> applies them.</summary>
internal abstract record TransactionMessage(SystemCommandKind Kind) : SystemCommand(Kind)
{
    public override bool IsCallable => this is BeginTransaction { Plan: null } or PreparePart or FinishPart or AbandonTransaction;

    /// <summary>See <see cref="DescribedParts"/>. Empty unless it begins a transaction of several machines.</summary>
    public string Layout { get; init; } = "";

    public bool WantsValues =>
        Kind is SystemCommandKind.BeginWithValues or SystemCommandKind.PrepareWithValues or SystemCommandKind.CommitWithValues;

    /// <summary>Whether its commands are the last of their transaction to run. They commit in their own entry, and lock nothing.</summary>
    public bool RunsLast =>
        Kind is SystemCommandKind.Commit or SystemCommandKind.CommitWithValues || this is BeginTransaction { Plan: GatheredVotes or SingleEntry };

    public static TransactionMessage? TryRead(ref WireReader reader)
    {
        WireReader ahead = reader;
        CommitPlan? plan = CommitPlan.IsKind(ahead.Byte()) ? CommitPlan.Read(ref reader) : null;
        byte kind = reader.Byte();
        string layout = kind == (byte)SystemCommandKind.Described ? reader.String(int.MaxValue) : "";
        kind = layout.Length > 0 ? reader.Byte() : kind;
        TransactionMessage? message = (SystemCommandKind)kind switch
        {
            SystemCommandKind.Begin or SystemCommandKind.BeginWithValues => TransactionPart.ReadAll(ref reader) is { Length: > 0 } parts
                ? new BeginTransaction(parts) { Kind = (SystemCommandKind)kind, Layout = layout, Plan = plan }
                : throw new InvalidFrameException("a transaction has no part"),
            SystemCommandKind.Prepare or SystemCommandKind.PrepareWithValues
                or SystemCommandKind.Commit or SystemCommandKind.CommitWithValues =>
                PreparePart.Read((SystemCommandKind)kind, ref reader),
            SystemCommandKind.Finish => new FinishPart(TransactionId.Read(ref reader), TransactionId.Read(ref reader), reader.Bool()),
            SystemCommandKind.Ask => new AskCoordinator(TransactionId.Read(ref reader)),
            SystemCommandKind.Decide => new DecideTransaction(TransactionId.Read(ref reader), ResultCodec.ReadAnswer(ref reader)),
            SystemCommandKind.Forget => new ForgetTransaction(TransactionId.Read(ref reader)),
            SystemCommandKind.Resume => new ResumeWaiter(reader.Int64()),
            SystemCommandKind.Abandon => new AbandonTransaction(TransactionId.Read(ref reader)),
            SystemCommandKind.Restart => new RestartTransaction(TransactionId.Read(ref reader)),
            SystemCommandKind.ForgetAll => new ForgetAll(reader.List(TransactionId.Read)),
            _ => null,
        };
        return plan is null || message is BeginTransaction { FitsPlan: true }
            ? message
            : throw new InvalidFrameException("a plan does not fit its transaction");
    }

    protected override void WritePrefix(WireWriter writer)
    {
        if (this is BeginTransaction { Plan: { } plan })
        {
            writer.Raw(plan.Before([]).Span);
        }

        if (Layout.Length > 0)
        {
            writer.Byte((byte)SystemCommandKind.Described);
            writer.String(Layout);
        }
    }
}

/// <summary>From the caller to the group of the first part, which coordinates.</summary>
internal sealed record BeginTransaction(ImmutableArray<TransactionPart> Parts) : TransactionMessage(SystemCommandKind.Begin)
{
    public override ImmutableArray<TransactionStep> OwnSteps => Parts[0].Steps;

    public CommitPlan? Plan { get; init; }

    public bool FitsPlan => Plan is Delegation { Part: >= 0 } agent
        ? agent.Part < Parts.Length - 1
        : Plan is GatheredVotes { Attempt.IsAttempt: true } or SingleEntry && Parts.Length > 1;

    protected override void Write(WireWriter writer) => TransactionPart.WriteAll(writer, Parts);
}

/// <summary>From the coordinator: lock the keys, run the commands on copies, and vote. Done is yes.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="DecidedBelow">All transactions of the coordinator in front of this id are decided.</param>
/// <param name="CommandId">The id under which its caller has sent it.</param>
/// <param name="Coordinator">Whom to ask if nothing more is heard.</param>
/// <param name="Steps">The commands.</param>
internal sealed record PreparePart(TransactionId Id, TransactionId DecidedBelow, CommandId CommandId, GroupAddress Coordinator, ImmutableArray<TransactionStep> Steps)
    : TransactionMessage(SystemCommandKind.Prepare)
{
    public override ImmutableArray<TransactionStep> OwnSteps => Steps;

    /// <summary>The bytes that its values may take. A last agent gets what the other parts have left, because its commit is final.</summary>
    public int ValueRoom { get; init; } = TransactionValues.MostBytes;

    public static PreparePart Read(SystemCommandKind kind, ref WireReader reader) => new(
        TransactionId.Read(ref reader),
        TransactionId.Read(ref reader),
        ResultCodec.ReadCommandId(ref reader),
        GroupAddress.Read(ref reader),
        TransactionStep.ReadAll(ref reader))
    {
        Kind = kind,
        ValueRoom = Math.Min(TransactionValues.MostBytes, kind == SystemCommandKind.CommitWithValues ? reader.Int32() : int.MaxValue),
    };

    protected override void Write(WireWriter writer)
    {
        Id.Write(writer);
        DecidedBelow.Write(writer);
        ResultCodec.WriteCommandId(writer, CommandId);
        Coordinator.Write(writer);
        TransactionStep.WriteAll(writer, Steps);
        if (Kind == SystemCommandKind.CommitWithValues)
        {
            writer.Int32(ValueRoom);
        }
    }
}

/// <summary>The decision, from the coordinator; or from the participant's own leader, which was told that the coordinator does not know the transaction.</summary>
internal sealed record FinishPart(TransactionId Id, TransactionId DecidedBelow, bool IsCommitted) : TransactionMessage(SystemCommandKind.Finish)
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
internal sealed record AskCoordinator(TransactionId Id) : TransactionMessage(SystemCommandKind.Ask)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The coordinator's leader has all votes, or one that is no. The first of these that is decided counts.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Result">What the caller gets: Done commits.</param>
internal sealed record DecideTransaction(TransactionId Id, StoredResult Result) : TransactionMessage(SystemCommandKind.Decide)
{
    protected override void Write(WireWriter writer)
    {
        Id.Write(writer);
        ResultCodec.WriteAnswer(writer, Result);
    }
}

/// <summary>All participants have committed.</summary>
internal sealed record ForgetTransaction(TransactionId Id) : TransactionMessage(SystemCommandKind.Forget)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The same for many transactions.</summary>
internal sealed record ForgetAll(ImmutableArray<TransactionId> Ids) : TransactionMessage(SystemCommandKind.ForgetAll)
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
internal sealed record AbandonTransaction(TransactionId Id) : TransactionMessage(SystemCommandKind.Abandon)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The last agent has abandoned the transaction. It keeps the coordinator's part, and asks the others in order under a new id.</summary>
internal sealed record RestartTransaction(TransactionId Id) : TransactionMessage(SystemCommandKind.Restart)
{
    protected override void Write(WireWriter writer) => Id.Write(writer);
}

/// <summary>The command that waits since a slot runs at this one, if it still waits and its keys are free.</summary>
internal sealed record ResumeWaiter(long Slot) : TransactionMessage(SystemCommandKind.Resume)
{
    protected override void Write(WireWriter writer) => writer.Int64(Slot);
}
