using System.Runtime.InteropServices;
using Dike.Node.Packed;

namespace Dike.Node.Replicated;

/// <summary>The ids of idempotency records by the tags of their keys. Derived, and only kept while a group erases keys.</summary>
internal sealed class OwnerIndex
{
    private readonly PackedMap _entries = new();

    public OwnerIndex(IEnumerable<IdempotencyRecord> records)
    {
        foreach (IdempotencyRecord record in records)
        {
            Note(record, isAdded: true);
        }
    }

    /// <summary>Valid until the index changes.</summary>
    public IEnumerable<UInt128> Find(ulong tag) => _entries.From(BitConverter.GetBytes(tag))
        .TakeWhile(entry => MemoryMarshal.Read<ulong>(entry.Key.Span) == tag)
        .Select(entry => MemoryMarshal.Read<UInt128>(entry.Key.Span[sizeof(ulong)..]));

    public void Note(IdempotencyRecord record, bool isAdded)
    {
        Span<byte> key = stackalloc byte[3 * sizeof(ulong)];
        MemoryMarshal.Write(key[sizeof(ulong)..], record.Id);
        foreach (ulong tag in record.Result.Owners)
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
}
