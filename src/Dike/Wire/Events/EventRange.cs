namespace Dike.Wire;

/// <summary>Ordinals of the wire.</summary>
internal enum FeedOrigin : byte
{
    Oldest = 0,
    Position = 1,
    End = 2,
}

/// <summary>Which events a reader wants.</summary>
/// <param name="Origin">Where they start.</param>
/// <param name="After">Counts only for <see cref="FeedOrigin.Position"/>.</param>
internal readonly record struct EventRange(FeedOrigin Origin, FeedPosition After = default)
{
    public static EventRange From(FeedPosition position) => new(FeedOrigin.Position, position);

    public static bool IsValid(ReadOnlySpan<byte> bytes) => bytes.Length == 1 + sizeof(uint) + sizeof(long) && bytes[0] <= (byte)FeedOrigin.End;

    public static EventRange Read(ref WireReader reader) => new((FeedOrigin)reader.Byte(), FeedPosition.Read(ref reader));

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Origin);
        After.Write(writer);
    }
}
