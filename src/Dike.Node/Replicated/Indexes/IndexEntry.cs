using Dike.Node.Packed;

namespace Dike.Node.Replicated;

/// <summary>An entry that was read from an index. Valid until the entries change.</summary>
internal readonly struct IndexEntry
{
    private readonly PackedRecord _record;
    private readonly KeyEntries _owner;
    private readonly int _place;

    public IndexEntry(PackedRecord record) => _record = record;

    public IndexEntry(KeyEntries owner, int place)
    {
        _owner = owner;
        _place = place;
    }

    private IndexEntry(KeyEntries owner, int place, byte[] bytes)
        : this(owner, place) => _record = new PackedRecord(bytes, default);

    /// <summary>The entry of an item in memory is assembled on each use, unless it is <see cref="Assembled"/>.</summary>
    public ReadOnlyMemory<byte> Bytes => _record.Key.IsEmpty ? _owner.EntryAt(_place) : _record.Key;

    /// <summary>Only in the index of a collection.</summary>
    public ItemDetails Details => _owner.Count > 0 ? _owner.DetailsAt(_place) : ItemDetails.Read(_record.Key.Span, _record.Value.Span);

    public IndexEntry Assembled() => _record.Key.IsEmpty ? new(_owner, _place, _owner.EntryAt(_place)) : this;
}
