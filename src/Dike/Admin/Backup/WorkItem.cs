using Dike.Wire;

namespace Dike.Backup;

/// <summary>What a restore reads of a <see cref="BackupItemKind.Outbox"/> item. The node's <c>OutboxItem</c> writes it.</summary>
/// <param name="Kind">The first byte of the item, with its flags.</param>
/// <param name="Key">The key whose partition holds it.</param>
/// <param name="PeerRing">The other end of a message, or empty.</param>
/// <param name="PeerKey">Likewise.</param>
/// <param name="IsDeadLetter">Whether it waits for an operator.</param>
internal readonly record struct WorkItem(byte Kind, string Key, string PeerRing, string PeerKey, bool IsDeadLetter)
{
    // The kind is below two flags.
    private const int AskBit = 0x40;
    private const int Message = 1;
    private const int Effect = 2;
    private const int Received = 3;
    private const int Result = 4;
    private const int Wait = 8;
    private const int Stopped = 11;
    private const int WithOrigin = 12;
    private const int Controlled = 20;

    /// <summary>The source, the effect's id, the signature's id, and whether it is an orphan.</summary>
    private const int IdBytes = 16 + 16 + 8 + 1;

    /// <summary>Whether it has yet to reach its target.</summary>
    public bool IsMessage => Kind % AskBit == Message;

    public bool IsEffect => Kind % AskBit == Effect;

    public bool IsWait => Kind % AskBit == Wait;

    /// <summary>Whether it is a request or a reply that is under way.</summary>
    public bool IsRequestOrReply => (Kind & AskBit) != 0 && Kind % AskBit is Message or Received;

    /// <summary>Whether it is a message or a result that its key has rejected. A failed timer has no ring at its other end.</summary>
    public bool IsRejected => IsDeadLetter && (Kind % AskBit == Result || (Kind % AskBit == Received && PeerRing.Length > 0));

    public static WorkItem Read(ref WireReader reader)
    {
        byte kind = reader.Byte();
        if (kind == WithOrigin)
        {
            _ = reader.UInt128();
            kind = reader.Byte();
        }

        if (kind == Controlled)
        {
            _ = reader.Span();
            kind = reader.Byte();
        }

        if (kind == Stopped)
        {
            _ = reader.Byte();
            kind = reader.Byte();
        }

        string key = reader.String(KeyRing.MaxKeyBytes);

        // The method, its arguments, the sequence and the time.
        reader.Skip(sizeof(uint));
        _ = reader.Span();
        reader.Skip(2 * sizeof(long));
        string peerRing = reader.String(KeyRing.MaxKeyBytes);
        string peerKey = reader.String(KeyRing.MaxKeyBytes);
        reader.Skip(IdBytes);
        return new WorkItem(kind, key, peerRing, peerKey, reader.Bool());
    }
}
