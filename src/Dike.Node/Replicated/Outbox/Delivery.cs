using System.Collections.Immutable;
using System.Diagnostics;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>One message or result of a <see cref="Delivery"/>.</summary>
/// <param name="Sequence">That of the message in its outbox, or of the effect.</param>
/// <param name="Sender">The key that sent the message, or the id of the effect.</param>
/// <param name="Step">The command that it runs.</param>
/// <param name="Chain">Null unless another message has caused it. With one, the sequence is written inverted.</param>
internal readonly record struct Letter(long Sequence, string Sender, TransactionStep Step, MessageChain? Chain = null)
{
    /// <summary>Null unless it is a request or a reply. With one, the method is written as 0, and again before the note.</summary>
    public AskNote? Ask { get; init; }

    /// <summary>The <see cref="HeldCommand.IdOrigin"/> of a message. A result takes that of its effect.</summary>
    public IdSecret? Origin { get; init; }

    public bool HasCommand => Step.Method != AskNote.NoMethod;

    /// <summary>A request or reply whose command cannot run. It is still logged, so that the asker hears of it.</summary>
    public Letter WithoutCommand() => this with { Step = Step with { Method = AskNote.NoMethod, Arguments = default } };
}

/// <summary>
/// The oldest messages that one outbox has for one group, or results of a group's own effects. Because no earlier message is left out, one mark
/// for each outbox tells new from repeated.
/// </summary>
/// <param name="Kind">Messages or Results, or the local form of either.</param>
/// <param name="Group">The only group that may take it. The sender's routes may be those of a deleted ring.</param>
/// <param name="Outbox">The <see cref="OutboxHead.Id"/> that they started under.</param>
/// <param name="Ring">The sender's ring.</param>
/// <param name="Letters">In their order.</param>
internal sealed record Delivery(SystemCommandKind Kind, int Group, ulong Outbox, string Ring, ImmutableArray<Letter> Letters)
    : OutboxCommand(Kind)
{
    /// <summary>One for each method. The receiving leader converts the arguments, and logs none of these.</summary>
    public ImmutableArray<Signature> Signatures { get; init; } = [];

    /// <summary>The traces of letters, by their sequences. Not logged either.</summary>
    public ImmutableArray<(long Sequence, ActivityContext Trace)> Traces { get; init; } = [];

    /// <summary>The sender's log time, before which no letter may run. Needs <see cref="FeatureLevels.CarriedTimes"/>, and is not logged.</summary>
    public long? SentAt { get; init; }

    public override ImmutableArray<TransactionStep> OwnSteps => [.. Letters.Where(letter => letter.HasCommand).Select(letter => letter.Step)];

    /// <summary>Whether <see cref="LocalDeliveries"/> apply to it.</summary>
    public bool IsLocal => Kind is SystemCommandKind.LocalMessages or SystemCommandKind.LocalResults;

    /// <summary>Otherwise it has results.</summary>
    public bool HasMessages => Kind is SystemCommandKind.Messages or SystemCommandKind.LocalMessages;

    private bool HasOrigins => Letters.Any(static letter => letter.Origin is not null);

    /// <summary>The arguments of the call from which a leader has made a local delivery.</summary>
    public static byte[] AsSent(ReadOnlySpan<byte> logged) =>
        [(byte)(logged[0] == (byte)SystemCommandKind.LocalMessages ? SystemCommandKind.Messages : SystemCommandKind.Results), .. logged[1..]];

    public static bool IsLocalIn(in LogEntry entry) =>
        entry is { Method: TransactionPart.Tag, Arguments.Span: [(byte)SystemCommandKind.LocalMessages or (byte)SystemCommandKind.LocalResults, ..] };

    public static Delivery Read(SystemCommandKind kind, ref WireReader reader)
    {
        var delivery = new Delivery(kind, reader.Int32(), reader.UInt64(), reader.String(FrameLimits.MaxNameBytes), reader.List(ReadLetter))
        {
            Signatures = reader.List(Signature.Read),
            Traces = reader.List(static (ref item) => (item.Int64(), CallExtras.ReadTrace(ref item))),
            SentAt = reader.Remaining > 0 && reader.Int64() is > 0 and long sentAt ? sentAt : null,
        };
        if (delivery.HasMessages && delivery.Ring.Length == 0)
        {
            throw new InvalidFrameException("a delivery of messages does not name its sender's ring");
        }

        if (reader.Remaining == 0)
        {
            return delivery;
        }

        ImmutableArray<IdSecret?> origins = reader.List(OriginCodec.ReadOptional);
        return origins.Length == delivery.Letters.Length
            ? delivery with { Letters = [.. delivery.Letters.Zip(origins, static (letter, origin) => letter with { Origin = origin })] }
            : throw new InvalidFrameException($"{delivery.Letters.Length} letters have {origins.Length} origins");
    }

    /// <summary>Each message runs at a slot of its own.</summary>
    public override IEnumerable<LogEntry> FollowUps(Holder leader) =>
        Letters.Skip(IsLocal ? 1 : 0).Select(letter => LogEntry.Receive(leader, letter.Step.Key));

    protected override void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.UInt64(Outbox);
        writer.String(Ring);
        writer.List(Letters, letter =>
        {
            writer.Int64(letter.Chain is null ? letter.Sequence : ~letter.Sequence);
            writer.String(letter.Sender);
            writer.UInt32(letter.Ask is null ? letter.Step.Method : AskNote.NoMethod);
            writer.String(letter.Step.Key);
            writer.Bytes(letter.Step.Arguments.Span);
            letter.Chain?.Write(writer);
            if (letter.Ask is { } ask)
            {
                writer.UInt32(letter.Step.Method);
                ask.Write(writer);
            }
        });
        writer.List(Signatures, signature => signature.Write(writer));
        writer.List(Traces, traced =>
        {
            writer.Int64(traced.Sequence);
            new CallExtras { Trace = traced.Trace }.WriteTrace(writer);
        });
        if (HasOrigins)
        {
            writer.Int64(SentAt ?? 0);
            writer.List(Letters, letter => OriginCodec.WriteOptional(writer, letter.Origin));
        }
        else if (SentAt is { } sentAt)
        {
            writer.Int64(sentAt);
        }
    }

    private static Letter ReadLetter(ref WireReader reader)
    {
        (long sequence, string sender) = (reader.Int64(), reader.String(KeyRing.MaxKeyBytes));
        var step = new TransactionStep(reader.UInt32(), reader.String(KeyRing.MaxKeyBytes), reader.Bytes(int.MaxValue));
        Letter letter = sequence >= 0 ? new(sequence, sender, step) : new(~sequence, sender, step, MessageChain.Read(ref reader));
        return letter.HasCommand ? letter : letter with { Step = step with { Method = reader.UInt32() }, Ask = AskNote.Read(ref reader) };
    }
}
