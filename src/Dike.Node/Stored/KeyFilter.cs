using System.IO.Hashing;
using Dike.Node.Packed;

namespace Dike.Node.Stored;

/// <summary>
/// A Bloom filter of the keys that this process has written to a layer, with a part for each batch. Most lookups miss the upper layers, and
/// the store takes microseconds to say so. Immutable.
/// </summary>
internal sealed class KeyFilter(ulong[][] parts)
{
    private const int KeysPerWord = 4;
    private const int MostParts = 32;

    public static KeyFilter Empty { get; } = new([]);

    public bool MayHave(ReadOnlySpan<byte> key)
    {
        (uint word, ulong bits) = Probe(key);
        foreach (ulong[] part in parts)
        {
            if ((part[word % (uint)part.Length] & bits) == bits)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Null once the layer is too large for a filter in memory.</summary>
    public KeyFilter? With(PackedMap batch)
    {
        ulong[] part = new ulong[1 + (batch.Count / KeysPerWord)];
        foreach (PackedRecord record in batch.From([]))
        {
            (uint word, ulong bits) = Probe(record.Key.Span);
            part[word % (uint)part.Length] |= bits;
        }

        return parts.Length < MostParts ? new KeyFilter([.. parts, part]) : null;
    }

    /// <summary>Five bits of one word. A shift uses the low six bits of its count.</summary>
    private static (uint Word, ulong Bits) Probe(ReadOnlySpan<byte> key)
    {
        ulong hash = XxHash3.HashToUInt64(key);
        int low = (int)(hash & int.MaxValue);
        return ((uint)(hash >> 32), (1UL << low) | (1UL << (low >> 6)) | (1UL << (low >> 12)) | (1UL << (low >> 18)) | (1UL << (low >> 24)));
    }
}
