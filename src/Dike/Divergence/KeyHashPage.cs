using System.Collections.Immutable;
using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Divergence;

/// <summary>The hash of the state that a key had on one replica at all slots in [<paramref name="From"/>, <paramref name="To"/>].</summary>
internal readonly record struct KeyHash(string Key, ulong Hash, long From, long To)
{
    public const ulong Absent = 0;

    public static ulong Of(ReadOnlySpan<byte> state) => XxHash3.HashToUInt64(state) | 1;

    public static KeyHash Read(ref WireReader reader) => new(reader.String(int.MaxValue), reader.UInt64(), reader.Int64(), reader.Int64());

    public bool SharesSlotWith(KeyHash other) => From <= other.To && other.From <= To;

    public void Write(WireWriter writer)
    {
        writer.String(Key);
        writer.UInt64(Hash);
        writer.Int64(From);
        writer.Int64(To);
    }
}

/// <summary>An answer to <see cref="ReadEvidence"/>.</summary>
/// <param name="Keys">In ordinal order.</param>
/// <param name="Rest">The key that the next page begins with, or an empty one; and the slots at which unlisted keys were absent.</param>
internal sealed record KeyHashPage(ImmutableArray<KeyHash> Keys, KeyHash Rest)
{
    public static KeyHashPage Read(ref WireReader reader) => new(reader.List(KeyHash.Read), KeyHash.Read(ref reader));

    public void Write(WireWriter writer)
    {
        writer.List(Keys, key => key.Write(writer));
        Rest.Write(writer);
    }
}
