using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Knows the families of <see cref="SystemCommand"/>s, which the features define.</summary>
internal static class SystemCommands
{
    private static readonly Decoder[] Families =
    [
        TransactionMessage.TryRead, OutboxCommand.TryRead, FeedCommand.TryRead, PlanSchedule.TryRead, PurgeStep.TryRead, ReleaseResults.TryRead,
        MarkClaimed.TryRead, AttemptCommand.TryRead, SealCommand.TryRead, LapseTicket.TryRead,
    ];

    /// <summary>Reads a command from its first byte on. Returns null if the kind is another family's.</summary>
    private delegate SystemCommand? Decoder(ref WireReader reader);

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

    /// <summary>None if the message needs a session.</summary>
    public static CommandId SessionlessIdOf(SystemCommand message) => message switch
    {
        PreparePart { Id.IsAttempt: true } part => Sessionless.IdOfPrepare(part.Id),
        FinishPart finish => Sessionless.IdOfFinish(finish.Id),
        Delivery { Letters: [var first, ..] } delivery => new CommandId(0, delivery.Outbox, unchecked((ulong)first.Sequence << 2)),
        _ => CommandId.None,
    };
}
