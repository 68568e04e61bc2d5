using System.Buffers;
using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// A command to Dike itself: the arguments of a call with <see cref="TransactionPart.Tag"/>, or of a <see cref="LogEntryKind.Leader"/> entry.
/// Each feature derives a family with its own decoder and handler. The bytes are part of the log format: the kind, then the fields.
/// </summary>
internal abstract record SystemCommand(SystemCommandKind Kind)
{
    private static readonly Decoder[] Families =
    [
        TransactionMessage.TryRead, OutboxCommand.TryRead, FeedCommand.TryRead, PlanSchedule.TryRead, PurgeStep.TryRead, ReleaseResults.TryRead,
        MarkClaimed.TryRead, AttemptCommand.TryRead, SealCommand.TryRead, LapseTicket.TryRead,
    ];

    /// <summary>Reads a command from its first byte on. Returns null if the kind is another family's.</summary>
    private delegate SystemCommand? Decoder(ref WireReader reader);

    /// <summary>The machine's commands that the receiving group is to run.</summary>
    public virtual ImmutableArray<TransactionStep> OwnSteps => [];

    /// <summary>Whether it may arrive as a call. Otherwise only the group's leader logs it.</summary>
    public virtual bool IsCallable => false;

    /// <summary>The feature level below which a leader refuses the call.</summary>
    public virtual int Level => 0;

    /// <summary>The buffer that <see cref="Encode"/> starts with.</summary>
    protected virtual int UsualBytes => 160;

    /// <exception cref="InvalidFrameException">The bytes are no system command.</exception>
    public static SystemCommand Decode(ReadOnlySpan<byte> bytes)
    {
        foreach (Decoder family in Families)
        {
            var reader = new WireReader(bytes);
            if (family(ref reader) is { } command)
            {
                reader.End();
                return command;
            }
        }

        throw new InvalidFrameException($"the system command is of kind {bytes[0]}, which this build does not know");
    }

    /// <exception cref="GroupHaltedException">Another build has written the entry.</exception>
    public static SystemCommand DecodeDecided(in LogEntry entry, Slot slot)
    {
        try
        {
            return Decode(entry.Arguments.Span);
        }
        catch (InvalidFrameException error)
        {
            const string Remedy = "It was decided, so another build wrote it: start this node with the build that the other members run.";
            throw new GroupHaltedException(slot, $"{error.Message}. {Remedy}", error);
        }
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes);
        var writer = new WireWriter(output);
        WritePrefix(writer);
        writer.Byte((byte)Kind);
        Write(writer);
        return output.WrittenMemory;
    }

    /// <summary>The entries that the leader logs right after this call, so that they take no round of their own.</summary>
    public virtual IEnumerable<LogEntry> FollowUps(Holder leader) => [];

    /// <summary>Applies a call, and returns what its caller gets.</summary>
    public abstract StoredResult Execute(in LogEntry entry, in SystemContext context);

    /// <summary>Applies a leader's entry. It may be decided twice or late, and must then change nothing.</summary>
    /// <returns>Whether it has changed anything.</returns>
    public abstract bool Apply(in SystemContext context);

    /// <summary>The value of an operator's order: how many things it has changed.</summary>
    protected static ReadOnlyMemory<byte> EncodeCount(int count) => Payloads.Encode(writer => writer.Int32(count));

    protected virtual void WritePrefix(WireWriter writer)
    {
    }

    protected abstract void Write(WireWriter writer);
}

/// <summary>What the handler of a <see cref="SystemCommand"/> works with.</summary>
/// <param name="AppliedRing">The replicated state.</param>
/// <param name="At">The place in the log.</param>
/// <param name="Waiter">The command's place in the lock queue, if it comes from there.</param>
/// <param name="Applied">Takes the results of other commands that this one ends.</param>
/// <param name="Outputs">Takes the work for this process.</param>
internal readonly record struct SystemContext(AppliedRing AppliedRing, Occasion At, Waiter? Waiter, List<AppliedCommand> Applied, ApplyOutputs Outputs)
{
    /// <summary>For a leader's entry: whether this process has proposed it, and so logs what comes of it.</summary>
    public bool IsHolder { get; init; }
}
