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
    /// <summary>What a node answers to bytes that are no range. Clients of release 0.6 compare it, so it must not change.</summary>
    public const string Refusal = "The call reads events, and names no range.";

    private const int Bytes = 1 + sizeof(uint) + sizeof(long);

    /// <summary>Whether the page of a key also has its deletions. The field is written only if true.</summary>
    public bool WithDeletions { get; init; }

    public static EventRange From(FeedPosition position) => new(FeedOrigin.Position, position);

    public static bool IsValid(ReadOnlySpan<byte> bytes) =>
        bytes is { Length: Bytes } or ({ Length: Bytes + 1 } and [.., 1]) && bytes[0] <= (byte)FeedOrigin.End;

    public static EventRange Read(ref WireReader reader) =>
        new((FeedOrigin)reader.Byte(), FeedPosition.Read(ref reader)) { WithDeletions = reader.Remaining > 0 && reader.Bool() };

    public void Write(WireWriter writer)
    {
        writer.Byte((byte)Origin);
        After.Write(writer);
        if (WithDeletions)
        {
            writer.Bool(true);
        }
    }
}
