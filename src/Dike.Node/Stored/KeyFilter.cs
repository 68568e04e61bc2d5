using System.IO.Hashing;
using Dike.Node.Packed;

namespace Dike.Node.Stored;

/// <summary>
/// A Bloom filter of the keys that this process has written to a layer. Most lookups miss the upper layers, and the store takes
/// microseconds to say so. It only gains keys, so a reader of an earlier version misses none.
/// </summary>
/// <param name="parts">Each has room for twice the keys of those before it, so a lookup reads few.</param>
/// <param name="room">How many more keys the last part takes.</param>
internal sealed class KeyFilter(ulong[][] parts, int room)
{
    private const int KeysPerWord = 4;

    /// <summary>A filter may take the memory of so many write buffers.</summary>
    private const int MostBatches = 4;

    public static KeyFilter Empty { get; } = new([], 0);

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
    public KeyFilter? With(PackedMap batch, int batchBytes)
    {
        if (batch.Count > room)
        {
            int words = parts.Sum(part => part.Length);
            int added = Math.Min(Math.Max(2 * words, 1 + (batch.Count / KeysPerWord)), (MostBatches * batchBytes / sizeof(ulong)) - words);
            int addedRoom = added * KeysPerWord;
            return addedRoom < batch.Count ? null : new KeyFilter([.. parts, new ulong[added]], addedRoom).With(batch, batchBytes);
        }

        foreach (PackedRecord record in batch.From([]))
        {
            (uint word, ulong bits) = Probe(record.Key.Span);
            parts[^1][word % (uint)parts[^1].Length] |= bits;
        }

        return new KeyFilter(parts, room - batch.Count);
    }

    /// <summary>Five bits of one word. A shift uses the low six bits of its count.</summary>
    private static (uint Word, ulong Bits) Probe(ReadOnlySpan<byte> key)
    {
        ulong hash = XxHash3.HashToUInt64(key);
        int low = (int)(hash & int.MaxValue);
        return ((uint)(hash >> 32), (1UL << low) | (1UL << (low >> 6)) | (1UL << (low >> 12)) | (1UL << (low >> 18)) | (1UL << (low >> 24)));
    }
}
