using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The indexes that this build declares, and then those that only its peers' builds declare, over a group's packed states. Not replicated.
/// A command costs them nothing until its key is packed: by an eviction, a snapshot, the next look-up, or because it has gained many items.
/// </summary>
internal sealed class IndexTable(MachineType type, StateTable states, PackedStates packed)
{
    // Null until it is built or resumed, so a table that only tries a snapshot pays nothing.
    private LocalIndex?[] _indexes = new LocalIndex?[type.Contract.Indexes.Length];
    private IndexReader[] _ofPeers = [];

    // The live keys whose packed state is out of date. Null until the first look-up.
    private HashSet<string>? _changed;
    private bool _isReleased;

    /// <summary>Null while the states are in memory.</summary>
    public GroupLayers? Layers { get; set; }

    /// <summary>Whether snapshots keep the indexes. Release 0.3 could not open such a store, and may return below that feature level.</summary>
    public bool MaySave { get; set; }

    public FollowedKeys Followed => field ??= new(type, states, this);

    public IEnumerable<LocalIndex> Open => _indexes.OfType<LocalIndex>();

    public bool IsAnyOpen => Array.Exists(_indexes, static index => index is not null);

    public bool IsBuilding => states.KeepsBytes && !_isReleased
        && (_ofPeers != type.PeerIndexes || Array.Exists(_indexes, static index => index is not { IsBuilt: true }));

    /// <summary>Whether an index on disk is in no snapshot, so that a start would build it again.</summary>
    public bool NeedsSnapshot => MaySave && Layers is not null && !IsBuilding
        && Array.Exists(_indexes, static index => index is { Entries.IsSaved: false, Reader.IsOfPeer: false });

    /// <summary>Whether builds pause, because the heap has no room for more entries.</summary>
    public bool LacksMemory => Layers is null && states.Count > 0 && type.Headroom?.Invoke() <= 0;

    public long MemoryBytes
    {
        get
        {
            long bytes = 0;
            foreach (LocalIndex? index in _indexes)
            {
                bytes += index?.Entries.MemoryBytes ?? 0;
            }

            return bytes;
        }
    }

    /// <summary>How far the builds are, from 0 to 99; 100 when none is left.</summary>
    public int Percent => !IsBuilding ? 100 : (int)Math.Min(99, _indexes.Select(PercentOf).DefaultIfEmpty().Average());

    /// <summary>The index at a place of <see cref="MachineContract.Indexes"/>, or null.</summary>
    public LocalIndex? this[int position] { get => _indexes[position]; set => _indexes[position] = value; }

    /// <summary>Builds a slice of the first index that needs it.</summary>
    /// <returns>Whether another slice can follow at once.</returns>
    public bool BuildSlice()
    {
        FollowPeers();
        int position = Array.FindIndex(_indexes, index => index is not { IsBuilt: true });
        return IsBuilding && position >= 0 && BuildSlice(position) && IsBuilding;
    }

    /// <summary>Drops the indexes that no peer declares any more, and makes room for new ones. Positions stay valid until the next call.</summary>
    public void FollowPeers()
    {
        IndexReader[] wanted = type.PeerIndexes;
        if (wanted == _ofPeers)
        {
            return;
        }

        LocalIndex[] former = [.. Open.Where(index => index.Reader.IsOfPeer)];
        _indexes = [.. _indexes.Take(type.Contract.Indexes.Length), .. wanted.Select(reader => Array.Find(former, index => index.Reader == reader))];
        _ofPeers = wanted;
        foreach (LocalIndex gone in former.Where(index => !wanted.Contains(index.Reader)))
        {
            gone.Entries.Release();
        }

        if (!IsAnyOpen)
        {
            _changed = null;
        }
    }

    /// <summary>The position of the index for which a caller has encoded a range, or null.</summary>
    public int? Find(IndexRange range)
    {
        for (int position = 0; position < _indexes.Length; position++)
        {
            if (DefinitionAt(position) is var index && index.Name == range.Name && index.Agrees(range.Definition))
            {
                return position;
            }
        }

        return null;
    }

    public IndexDefinition DefinitionAt(int position) =>
        position < type.Contract.Indexes.Length ? type.Contract.Indexes[position] : ReaderAt(position).Definition;

    /// <summary>The index of a look-up that has no delay. A group below the feature level for indexes then has no keys.</summary>
    public LocalIndex Built(IndexRange range)
    {
        int position = Find(range)!.Value;
        return _indexes[position] ?? new LocalIndex(ReaderAt(position), new IndexEntries(null));
    }

    /// <summary>A key's packed state, or no bytes. Valid until the next change.</summary>
    public ReadOnlySpan<byte> StateOf(string key)
    {
        packed.TryGet(key, out ReadOnlyMemory<byte> state, out _);
        return state.Span;
    }

    /// <summary>Why an index cannot answer yet, or null. It first builds a slice, which is all that a small group needs.</summary>
    public string? FindDelay(int position)
    {
        string name = DefinitionAt(position).Name;
        if (!states.KeepsBytes)
        {
            return states.Count == 0 ? null
                : $"the index {name} waits until the partition has converted the data of an old release";
        }

        if (_indexes[position] is not { IsBuilt: true } && !BuildSlice(position))
        {
            return Layers is null
                ? $"it needs memory to build the index {name}, so raise its heap limit, delete keys, or remove the index"
                : $"it needs disk space to build the index {name}";
        }

        return _indexes[position]!.IsBuilt ? null : $"it is building the index {name}, and has done {Math.Min(99, PercentOf(_indexes[position]))} %";
    }

    /// <summary>For a procedure, which can neither wait nor fail for want of an index.</summary>
    public void BuildAtOnce(int position)
    {
        while (_indexes[position] is not { IsBuilt: true })
        {
            BuildNeededSlice(position);
        }
    }

    /// <summary>Whether an entry would have to wait for more than one slice of an index.</summary>
    public bool IsFarFromBuilt(int position) =>
        states.KeepsBytes && states.Count > type.IndexSliceKeys && _indexes[position] is not { IsBuilt: true };

    /// <summary>Apply waits for this index, so nothing puts it off.</summary>
    public void BuildNeededSlice(int position) => OpenAt(position).BuildSlice(packed, type.IndexSliceKeys);

    /// <summary>
    /// Brings the indexes up to the live machines, except for the <see cref="Followed"/> keys. Call it only between entries, or between steps
    /// that run in place.
    /// </summary>
    /// <returns>The key that cannot be exported, or null.</returns>
    public (string Key, Exception Error)? PackChanged()
    {
        if (!IsAnyOpen)
        {
            return null;
        }

        _changed ??= new(states.Live.Keys(onlyDirty: true), StringComparer.Ordinal);
        foreach (string key in _changed.Order(StringComparer.Ordinal))
        {
            if (!Followed.Contains(key) && !states.TryCapture(key, out _, out Exception? error))
            {
                return (key, error);
            }
        }

        // An emptied set would keep its size, and each look-up would walk it.
        _changed = new(StringComparer.Ordinal);
        return null;
    }

    /// <summary>A key's live machine may differ from its packed state from now on.</summary>
    public void NoteChanged(string key) => _changed?.Add(key);

    /// <inheritdoc cref="LocalIndex.Update"/>
    public void Update(string key, ReadOnlySpan<byte> state, IOrderedMap? frozen)
    {
        _changed?.Remove(key);
        if (IsAnyOpen)
        {
            packed.TryGet(key, out ReadOnlyMemory<byte> former, out _);
            foreach (LocalIndex? index in _indexes)
            {
                index?.Update(key, former.Span, state, frozen);
            }
        }
    }

    /// <summary>Drops all entries, which are then built again.</summary>
    public void Discard()
    {
        _changed = null;
        Followed.Lose();
        foreach (ref LocalIndex? index in _indexes.AsSpan())
        {
            IndexEntries? entries = index?.Entries;
            index = null;
            entries?.Release();
        }
    }

    public void Release()
    {
        _isReleased = true;
        Discard();
    }

    private IndexReader ReaderAt(int position) => position < type.Indexes.Length ? type.Indexes[position] : _ofPeers[position - type.Indexes.Length];

    private LocalIndex OpenAt(int position) =>
        _indexes[position] ??= new LocalIndex(ReaderAt(position), new IndexEntries(Layers?.Begin(null, Slot.None)));

    private long PercentOf(LocalIndex? index) => index is { IsBuilt: true } ? 100 : 100L * (index?.KeysRead ?? 0) / Math.Max(1, states.Count);

    private bool BuildSlice(int position)
    {
        if (LacksMemory || Layers?.Disk.Store.Shortage is not null)
        {
            return false;
        }

        LocalIndex index = OpenAt(position);
        try
        {
            index.BuildSlice(packed, type.IndexSliceKeys);
            return true;
        }
        catch (OutOfMemoryException) when (Layers is null)
        {
            // An index is not replicated, so it must not end the process.
            _indexes[position] = null;
            return false;
        }
    }
}
