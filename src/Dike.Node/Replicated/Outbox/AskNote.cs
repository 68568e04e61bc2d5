using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What makes an item or a letter a request, the wait for its reply, or that reply. Needs <see cref="FeatureLevels.Background"/>.</summary>
/// <param name="Id">The request's id.</param>
/// <param name="Machine">The machine that has asked; in a reply, the one that replies.</param>
/// <param name="Command">The wire name of the command that was asked.</param>
/// <param name="ReplyMethod">The asker's command that gets the reply.</param>
internal sealed record AskNote(Guid Id, string Machine, string Command, uint ReplyMethod)
{
    /// <summary>The method of a request whose command was removed, and of a reply without a value.</summary>
    public const uint NoMethod = TransactionPart.Tag;

    public const string ReplyPrefix = "reply to ";

    /// <summary>The log time at which the wait ends, or 0.</summary>
    public long Due { get; init; }

    /// <summary>Null unless it is a reply.</summary>
    public AskOutcome? Outcome { get; init; }

    public string Code { get; init; } = "";

    /// <summary>Of a success, why it has no value.</summary>
    public string Error { get; init; } = "";

    public bool IsReply => Outcome is not null;

    /// <summary>The <see cref="Signature.Method"/> of a reply, which no command can have.</summary>
    public string ReplyName => ReplyPrefix + Command;

    public static AskNote Read(ref WireReader reader) => new(reader.Guid(), reader.String(int.MaxValue), reader.String(int.MaxValue), reader.UInt32())
    {
        Due = reader.Int64(),
        Outcome = reader.Byte() switch
        {
            0 => null,
            var known and <= (byte)AskOutcome.TimedOut + 1 => (AskOutcome)(known - 1),
            _ => throw new InvalidFrameException("a reply has an unknown outcome"),
        },
        Code = reader.String(int.MaxValue),
        Error = reader.String(int.MaxValue),
    };

    /// <summary>Unless it is whole, it leaves out its texts, as <see cref="OutboxCodec.Write"/> does for the hash.</summary>
    public void Write(WireWriter writer, bool isWhole = true)
    {
        writer.Guid(Id);
        writer.String(Machine);
        writer.String(isWhole ? Command : "");
        writer.UInt32(ReplyMethod);
        writer.Int64(Due);
        writer.Byte((byte)((int?)Outcome + 1 ?? 0));
        writer.String(Code);
        writer.String(isWhole ? Error : "");
    }
}
