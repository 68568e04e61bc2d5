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
    private long _sliceBytes;
    private bool _mayHaveUnreadable = true;

    public IndexReader Reader => reader;

    public IndexEntries Entries => entries;

    /// <summary>Whether it has the entry of every packed state.</summary>
    public bool IsBuilt { get; set; }

    /// <summary>The keys that the build has read.</summary>
    public int KeysRead { get; private set; }

    /// <summary>The keys whose entries are <see cref="FollowedEntries"/> for now, each with a copy of those entries alone.</summary>
    public Dictionary<string, IndexEntries> Followed => field ??= new(StringComparer.Ordinal);

    /// <summary>Follows a change of a key's packed state. Empty bytes stand for none.</summary>
    public void Update(string key, ReadOnlySpan<byte> former, ReadOnlySpan<byte> state, IOrderedMap? frozen = null)
    {
        if (Followed.ContainsKey(key))
        {
            Invariant.Require(frozen is null, $"a snapshot still needs the key '{key}', which a look-up has packed");
        }
        else if (reader.Definition.Collection >= 0)
        {
            UpdateItems(reader.EntriesOf(key, former), reader.EntriesOf(key, state), frozen);
        }
        else
        {
            UpdateEntry(reader.EntryOf(key, former, _former), reader.EntryOf(key, state, _current), frozen);
        }
    }

    /// <summary>For an index without a collection.</summary>
    public void UpdateEntry(ReadOnlySpan<byte> removed, ReadOnlySpan<byte> added, IOrderedMap? frozen = null)
    {
        if (!removed.SequenceEqual(added))
        {
            Remove(removed, frozen);
            Add(added, frozen);
        }
    }

    /// <summary>Indexes the next keys. Commands wait meanwhile.</summary>
    public void BuildSlice(PackedStates states, int keys)
    {
        Invariant.Require(!IsBuilt && keys > 0, $"a slice of {keys} keys, after {KeysRead}");
        _sliceBytes = 0;
        foreach ((int count, KeyRecord record) in states.RecordsFrom(_unread).Index())
        {
            if (count == keys || _sliceBytes >= BytesPerSlice)
            {
                _unread = record.Key;
                return;
            }

            Update(record.Key, [], record.Bytes.Span);
            _sliceBytes += record.Bytes.Length;
            KeysRead++;
        }

        IsBuilt = true;
    }

    /// <summary>A key whose members could not be found, or null.</summary>
    public string? FindUnreadable()
    {
        if (_mayHaveUnreadable)
        {
            foreach (IndexEntry entry in entries.Scan([IndexEncoding.Unreadable], [byte.MaxValue]))
            {
                return IndexEncoding.KeyOf(entry.Bytes.Span);
            }
        }

        _mayHaveUnreadable = false;
        return null;
    }

    /// <summary>It assembles one entry at a time, because all of them together can be far larger than the state.</summary>
    public void UpdateItems(KeyEntries former, KeyEntries current, IOrderedMap? frozen = null)
    {
        if (former.IsSame(current))
        {
            return;
        }

        bool sharesRest = former.SharesRestWith(current);
        for (int place = 0; place < former.Count; place++)
        {
            if (!sharesRest || current.Find(former.ItemAt(place)) < 0)
            {
                Remove(former.EntryAt(place, _former), frozen);
            }
        }

        for (int place = 0; place < current.Count; place++)
        {
            // In memory, an entry that stays would keep the former array alive.
            // On disk, a build may not have reached this key yet, and will then add the entries that stay.
            int earlier = sharesRest && !entries.IsInMemory ? former.Find(current.ItemAt(place)) : -1;
            if (earlier < 0 || !former.DetailsAt(earlier).IsSame(current.DetailsAt(place)))
            {
                ReadOnlySpan<byte> entry = current.EntryAt(place, _current);
                entries.PutItem(entry, current, place, frozen, _former);
                _sliceBytes += entry.Length;
                _mayHaveUnreadable |= entry.StartsWith(IndexEncoding.Unreadable);
            }
        }
    }

    public void Remove(ReadOnlySpan<byte> entry, IOrderedMap? frozen = null)
    {
        bool wasPresent = entries.Set(entry, isPresent: false, frozen);
        Invariant.Require(wasPresent || !IsBuilt, $"a built index lacks the entry of a key that changes");
    }

    private void Add(ReadOnlySpan<byte> entry, IOrderedMap? frozen)
    {
        entries.Set(entry, isPresent: true, frozen);
        _mayHaveUnreadable |= entry.StartsWith(IndexEncoding.Unreadable);
    }
}
