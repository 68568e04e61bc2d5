using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The entries of one key in one index, while they follow the writes of its live machine and not its packed state. A write to a state collection
/// then costs only the entries of its items, and those of their neighbours. Owned by the <see cref="FollowedKeys"/>.
/// </summary>
internal sealed class FollowedEntries
{
    /// <summary>The entries of an index on a collection take several times the bytes of its items.</summary>
    public const int WorkPerIndexedByte = 8;

    /// <summary>About the memory that an item takes here.</summary>
    private const int WorkPerItem = 256;

    private static readonly byte[] Beyond = [byte.MaxValue];

    private readonly LocalIndex _index;
    private readonly string _key;
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private readonly List<byte[]> _added = [];
    private readonly List<byte[]> _removed = [];

    // The same entries without those of other keys.
    private readonly LocalIndex _own;

    // How often each encoded item occurs. Null unless the items are those of a state collection.
    private readonly Dictionary<string, int>? _counts;

    // The entries of the outline. They have the values before and after the item.
    private KeyEntries _shape;
    private bool _isEmpty;

    /// <param name="index">It has the entries of the packed state.</param>
    /// <param name="key">The key.</param>
    /// <param name="packed">The export of its live machine.</param>
    /// <param name="outline">Of the same machine.</param>
    public FollowedEntries(LocalIndex index, string key, ReadOnlySpan<byte> packed, KeyOutline outline)
    {
        (_index, _key) = (index, key);
        _own = new LocalIndex(index.Reader, new IndexEntries(null)) { IsBuilt = true };
        _own.Update(key, [], packed);
        index.Followed.Add(key, _own.Entries);
        if (Reader.ItemPath is not { } path)
        {
            Invariant.Require(Reader.EntryOf(key, outline.Bytes, _scratch, outline.Sizes).SequenceEqual(Entry), $"the outline of key '{key}'");
            return;
        }

        _shape = Reader.EntriesOf(key, outline.Bytes, outline.Sizes);
        if (outline.Sizes.TryGetValue(path.Root, out int size))
        {
            _counts = new(StringComparer.Ordinal);
            _isEmpty = size == 0;
            path.Visit(packed[1..], this, static (stored, self) => self.Count(stored, 1));
        }

        KeyEntries entries = Reader.EntriesOf(key, packed);
        Invariant.Require(_counts is null ? _shape.IsSame(entries) : _shape.SharesRestWith(entries), $"the outline of key '{key}'");
    }

    private IndexReader Reader => _index.Reader;

    private IndexMember Item => Reader.Definition.Members[Reader.Definition.Collection];

    /// <summary>The only entry in an index without a collection.</summary>
    private byte[] Entry => _own.Entries.Scan([], Beyond).Single().Bytes.ToArray();

    /// <summary>Notes the items of a write for <see cref="CatchUp"/>. It throws what the value's export throws.</summary>
    public void Note(WrittenValue value)
    {
        if (_counts is not null)
        {
            Reader.ItemPath!.VisitWritten(value, value.IsAdded ? _added : _removed, static (stored, items) => items.Add(stored.ToArray()));
        }
    }

    /// <returns>The work, which is the same on every replica.</returns>
    public long CatchUp(KeyOutline outline)
    {
        if (Reader.ItemPath is not { } path)
        {
            byte[] entry = Entry;
            ReadOnlySpan<byte> current = Reader.EntryOf(_key, outline.Bytes, _scratch, outline.Sizes);
            _index.UpdateEntry(entry, current);
            _own.UpdateEntry(entry, current);
            return 0;
        }

        long work = _counts is null ? 0 : ChangeItems(isEmpty: outline.Sizes[path.Root] == 0);
        KeyEntries former = _shape;
        _shape = Reader.EntriesOf(_key, outline.Bytes, outline.Sizes);
        if (_counts is null)
        {
            return Rewrite(former, _shape);
        }

        return _shape.SharesRestWith(former) ? work : work + Rewrite(AllLike(former), AllLike(_shape));
    }

    /// <summary>Gives the key the entries of its packed state again.</summary>
    public void End(ReadOnlySpan<byte> packed)
    {
        _index.Followed.Remove(_key);
        if (Reader.ItemPath is null)
        {
            _index.UpdateEntry(Entry, Reader.EntryOf(_key, packed, _scratch));
        }
        else
        {
            _index.UpdateItems(AllLike(_shape), Reader.EntriesOf(_key, packed));
        }
    }

    private long ChangeItems(bool isEmpty)
    {
        if (isEmpty != _isEmpty)
        {
            // An empty collection has one null item.
            (isEmpty ? _added : _removed).Add([]);
            _isEmpty = isEmpty;
        }

        // Additions come first, because an item may have come and gone.
        _added.ForEach(item => Change(item, 1));
        _removed.ForEach(item => Change(item, -1));
        Invariant.Require(_counts!.Count > 0 && _counts.Count == _own.Entries.CountBetween([], Beyond), $"{_counts.Count} items of key '{_key}'");
        long work = _added.Concat(_removed).Sum(item => (long)item.Length + WorkPerItem);
        _added.Clear();
        _removed.Clear();
        return work;
    }

    private long Rewrite(KeyEntries former, KeyEntries current)
    {
        _index.UpdateItems(former, current);
        _own.UpdateItems(former, current);
        return (long)current.MemoryBytes * WorkPerIndexedByte;
    }

    /// <returns>How often the item occurs now.</returns>
    private int Count(ReadOnlySpan<byte> stored, int change)
    {
        _scratch.ResetWrittenCount();
        IndexEncoding.WriteValue(_scratch, Item, stored);
        string item = Encoding.Latin1.GetString(_scratch.WrittenSpan);
        int count = CollectionsMarshal.GetValueRefOrAddDefault(_counts!, item, out _) += change;
        Invariant.Require(count >= 0, $"key '{_key}' loses an item that it has never had in the index {Reader.Definition.Name}");
        if (count == 0)
        {
            _counts!.Remove(item);
        }

        return count;
    }

    private void Change(byte[] item, int change)
    {
        int count = Count(item, change);
        if (count > 0 && count != change)
        {
            return;
        }

        byte[] entry = Build(_shape, [item]).EntryAt(0);
        if (count == 0)
        {
            _index.Remove(entry);
            _own.Remove(entry);
        }
        else
        {
            Put(item);
        }

        // An entry names the key's next items.
        byte[][] neighbours = [.. Below(entry), .. Above(entry)];
        Array.ForEach(neighbours, Put);
    }

    private void Put(byte[] item)
    {
        byte[] entry = Build(_shape, [item]).EntryAt(0);
        byte[][] below = [.. Below(entry)];
        KeyEntries window = Build(_shape, [.. below, item, .. Above(entry)]);
        _index.Entries.PutItem(entry, window, below.Length, frozen: null, _scratch);
        _own.Entries.PutItem(entry, window, below.Length, frozen: null, _scratch);
    }

    private IEnumerable<byte[]> Below(byte[] entry) => ItemsBetween([], entry, isDescending: true).Take(1);

    private IEnumerable<byte[]> Above(byte[] entry) => ItemsBetween([.. entry, 0], Beyond).Take(1);

    private KeyEntries AllLike(KeyEntries shape) => Build(shape, ItemsBetween([], Beyond));

    private IEnumerable<byte[]> ItemsBetween(byte[] first, byte[] end, bool isDescending = false) =>
        _own.Entries.Scan(first, end, isDescending).Select(static entry => entry.Details.ToStored());

    private KeyEntries Build(KeyEntries shape, IEnumerable<byte[]> items)
    {
        var builder = new KeyEntries.Builder();
        foreach (byte[] item in items)
        {
            builder.Add(Item, item);
        }

        return builder.Build(shape, _key);
    }
}
