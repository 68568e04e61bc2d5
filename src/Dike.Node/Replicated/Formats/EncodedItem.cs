namespace Dike.Node.Replicated;

/// <summary>The bytes of one record for a snapshot, and those for the state hash, which lack its messages.</summary>
internal readonly record struct EncodedItem(ReadOnlyMemory<byte> Stored, ReadOnlyMemory<byte> Hashed)
{
    public EncodedItem Copy()
    {
        byte[] stored = Stored.ToArray();
        return new(stored, Hashed.Span.SequenceEqual(stored) ? stored : Hashed.ToArray());
    }
}
