using System.Buffers;
using Dike.Node.Packed;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>One index of one replica. It follows every write of a packed state from its first moment, and a build adds the other keys.</summary>
internal sealed class LocalIndex(IndexReader reader, IndexEntries entries)
{
    private const int BytesPerSlice = 512 << 10;

    private readonly ArrayBufferWriter<byte> _former = new();
    private readonly ArrayBufferWriter<byte> _current = new();
    private string _unread = "";
    private bool _mayHaveUnreadable = true;

    public IndexReader Reader => reader;

    public IndexEntries Entries => entries;

    /// <summary>Whether it has the entry of every packed state.</summary>
    public bool IsBuilt { get; set; }

    /// <summary>The keys that the build has read.</summary>
    public int KeysRead { get; private set; }

    /// <summary>Follows a change of a key's packed state. Empty bytes stand for none.</summary>
    public void Update(string key, ReadOnlySpan<byte> former, ReadOnlySpan<byte> state, IOrderedMap? frozen = null)
    {
        ReadOnlySpan<byte> removed = reader.EntryOf(key, former, _former);
        ReadOnlySpan<byte> added = reader.EntryOf(key, state, _current);
        if (!removed.SequenceEqual(added))
        {
            bool wasPresent = entries.Set(removed, isPresent: false, frozen);
            Invariant.Require(wasPresent || !IsBuilt, $"a built index lacks the entry of a key that changes");
            entries.Set(added, isPresent: true, frozen);
            _mayHaveUnreadable |= added.StartsWith(IndexEncoding.Unreadable);
        }
    }

    /// <summary>Indexes the next keys. Commands wait meanwhile.</summary>
    public void BuildSlice(PackedStates states, int keys)
    {
        Invariant.Require(!IsBuilt && keys > 0, $"a slice of {keys} keys, after {KeysRead}");
        long bytes = 0;
        foreach ((int count, KeyRecord record) in states.RecordsFrom(_unread).Index())
        {
            if (count == keys || bytes >= BytesPerSlice)
            {
                _unread = record.Key;
                return;
            }

            Update(record.Key, [], record.Bytes.Span);
            bytes += record.Bytes.Length;
            KeysRead++;
        }

        IsBuilt = true;
    }

    /// <summary>A key whose members could not be found, or null.</summary>
    public string? FindUnreadable()
    {
        ReadOnlyMemory<byte> entry = _mayHaveUnreadable ? entries.Scan([IndexEncoding.Unreadable], [byte.MaxValue]).FirstOrDefault() : default;
        _mayHaveUnreadable = !entry.IsEmpty;
        return entry.IsEmpty ? null : IndexEncoding.KeyOf(entry.Span);
    }
}
