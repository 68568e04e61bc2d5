namespace Dike.Wire;

/// <summary>A place in the events of one partition.</summary>
/// <param name="Epoch">Tells this history from those before a restore, and from other groups' and clusters'.</param>
/// <param name="Sequence">The events up to it have been read.</param>
internal readonly record struct FeedPosition(uint Epoch, long Sequence)
{
    public static FeedPosition Read(ref WireReader reader) => new(reader.UInt32(), reader.Int64());

    public void Write(WireWriter writer)
    {
        writer.UInt32(Epoch);
        writer.Int64(Sequence);
    }
}
