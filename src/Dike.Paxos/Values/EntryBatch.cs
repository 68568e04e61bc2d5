using System.Globalization;
using System.IO.Hashing;

namespace Dike.Paxos;

/// <summary>What a batch of the log is for.</summary>
public enum EntryKind : byte
{
    /// <summary>Commands of the application; the payload is opaque to the core.</summary>
    Commands = 1,

    /// <summary>The first entry of a leader's ballot: one slot, no payload. Its decision shows that everything before it is decided.</summary>
    EpochStart = 2,

    /// <summary>
    /// The last entry of a configuration: one slot; the payload names the next configuration's members. Nothing is proposed or accepted behind it in its own configuration.
    /// </summary>
    StopSign = 3,
}

/// <summary>What is known of a payload that cannot be read any more: enough to tell whether another copy is the same.</summary>
/// <param name="Bytes">Its length.</param>
/// <param name="Checksum">Its XxHash3-64.</param>
public sealed record LostPayload(int Bytes, ulong Checksum)
{
    internal static LostPayload Of(ReadOnlySpan<byte> payload) => new(payload.Length, XxHash3.HashToUInt64(payload));
}

/// <summary>
/// A run of slots proposed together: the unit of the log, never split. One command per slot; the core sees only bytes.
/// The payload must not change after construction.
/// </summary>
/// <param name="First">The slot of its first command.</param>
/// <param name="Count">How many slots it covers, 1 or more.</param>
/// <param name="Kind">What it is for.</param>
/// <param name="Payload">The bytes.</param>
public sealed record EntryBatch(Slot First, int Count, EntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The slot of its last command.</summary>
    public Slot Last => First + (Count - 1);

    /// <summary>Set if the disk has lost the payload, which is empty then: the slots of this batch are faulty until another replica gives it back. Only commands can be.</summary>
    public LostPayload? Lost { get; init; }

    /// <summary>Set if the payload has left the memory, and is empty here: the node's store has it. Such a batch is neither written nor sent before that was read.</summary>
    internal LostPayload? Released { get; init; }

    /// <summary>The length of the payload, here or released; 0 if it is lost.</summary>
    internal int Bytes => Released?.Bytes ?? Payload.Length;

    /// <summary>Length and checksum of the payload, wherever that is.</summary>
    internal LostPayload Print => Lost ?? Released ?? LostPayload.Of(Payload.Span);

    /// <inheritdoc/>
    public bool Equals(EntryBatch? other) =>
        other is not null && First == other.First && Count == other.Count && Kind == other.Kind && Lost == other.Lost && Released == other.Released && Payload.Span.SequenceEqual(other.Payload.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(First, Count, Kind, Payload.Length);

    /// <summary>The batch as <c>kind[first..last] length</c>.</summary>
    /// <returns>The text.</returns>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Kind}[{First}..{Last}] {(Lost is null ? "" : "lost ")}{Lost?.Bytes ?? Bytes}B");

    /// <summary>Whether both are one batch: equal if both have their payloads, otherwise as far as length and checksum tell.</summary>
    internal bool IsSameAs(EntryBatch? other) =>
        other is not null && ((Lost ?? Released ?? other.Lost ?? other.Released) is null
            ? this == other
            : (First, Count, Kind) == (other.First, other.Count, other.Kind) && Print == other.Print);
}
