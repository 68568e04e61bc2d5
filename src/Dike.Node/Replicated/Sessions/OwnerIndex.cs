using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Dike.Node.Packed;

namespace Dike.Node.Replicated;

/// <summary>The ids of idempotency records by the tags of their keys. Derived, and only kept while a group erases keys.</summary>
/// <remarks>
/// An entry takes four times the bytes of its tag, and a procedure's result has the tag of each key that it has read. So a result with many tags
/// gets a Bloom filter instead, and each search looks at all such filters.
/// </remarks>
internal sealed class OwnerIndex
{
    private const int MostEnteredTags = 8;

    /// <summary>With four probes, about one filter in 400 matches by chance.</summary>
    private const int FilterBytesPerTag = 2;

    private const int Probes = 4;

    private readonly PackedMap _entries = new();
    private readonly PackedMap _filters = new();

    public OwnerIndex(IEnumerable<IdempotencyRecord> records)
    {
        foreach (IdempotencyRecord record in records)
        {
            Note(record, isAdded: true);
        }
    }

    public long Bytes => _entries.Bytes + _filters.Bytes;

    /// <summary>The records with a tag, and a few others. Valid until the index changes.</summary>
    public IEnumerable<UInt128> Find(ulong tag) => _entries.From(BitConverter.GetBytes(tag))
        .TakeWhile(entry => MemoryMarshal.Read<ulong>(entry.Key.Span) == tag)
        .Select(entry => MemoryMarshal.Read<UInt128>(entry.Key.Span[sizeof(ulong)..]))
        .Concat(_filters.From([]).Where(filter => MayHave(filter.Value.Span, tag)).Select(filter => MemoryMarshal.Read<UInt128>(filter.Key.Span)));

    public void Note(IdempotencyRecord record, bool isAdded)
    {
        Span<byte> key = stackalloc byte[3 * sizeof(ulong)];
        MemoryMarshal.Write(key[sizeof(ulong)..], record.Id);
        ImmutableArray<ulong> tags = record.Result.Owners;
        if (tags.Length > MostEnteredTags)
        {
            NoteFilter(key[sizeof(ulong)..], tags, isAdded);
            return;
        }

        foreach (ulong tag in tags)
        {
            MemoryMarshal.Write(key, tag);
            if (isAdded)
            {
                _entries.Put(key, 0);
            }
            else
            {
                _entries.Remove(key);
            }
        }
    }

    /// <summary>A tag is a hash already, so its halves give the probes.</summary>
    private static int BitOf(ulong tag, int probe, int bytes) => (int)(((uint)tag + ((ulong)probe * (tag >> 32))) % (8 * (ulong)bytes));

    private static bool MayHave(ReadOnlySpan<byte> filter, ulong tag)
    {
        for (int probe = 0; probe < Probes; probe++)
        {
            int bit = BitOf(tag, probe, filter.Length);
            if ((filter[bit / 8] & (1 << (bit % 8))) == 0)
            {
                return false;
            }
        }

        return true;
    }

    private void NoteFilter(ReadOnlySpan<byte> id, ImmutableArray<ulong> tags, bool isAdded)
    {
        if (!isAdded)
        {
            _filters.Remove(id);
            return;
        }

        Span<byte> filter = _filters.Put(id, tags.Length * FilterBytesPerTag);
        filter.Clear();
        foreach (ulong tag in tags)
        {
            for (int probe = 0; probe < Probes; probe++)
            {
                int bit = BitOf(tag, probe, filter.Length);
                filter[bit / 8] |= (byte)(1 << (bit % 8));
            }
        }
    }
}
