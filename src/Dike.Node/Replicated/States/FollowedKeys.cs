using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The large keys with state collections that the running procedure changes between its look-ups. Packing such a key for each look-up would make
/// a loop quadratic, so the indexes that the procedure uses follow its writes until the procedure ends. Which keys those are, and what they cost,
/// depends on the procedure alone, and not on evictions. Owned by the <see cref="IndexTable"/>.
/// </summary>
internal sealed class FollowedKeys(MachineType type, StateTable states, IndexTable table)
{
    /// <summary>A smaller key is as cheap to pack.</summary>
    private const int LeastBytes = 1_024;

    /// <summary>So is one that has had more writes than this and half of its items.</summary>
    private const int SpareWrites = 256;

    private readonly List<LocalIndex> _used = [];
    private readonly Dictionary<string, Followed> _keys = new(StringComparer.Ordinal);
    private readonly List<Followed> _behind = [];
    private long _work;
    private bool _isLost;

    public bool Contains(string key) => _keys.ContainsKey(key);

    /// <summary>A look-up has packed a key for the second time.</summary>
    public void Offer(string key)
    {
        if (!type.HasStateCollections || type.HasWorkflow || states.PackedBytesOf(key) < LeastBytes
            || _used.Exists(static index => index.FindUnreadable() is not null) || states.Find(key) is not { } machine)
        {
            return;
        }

        var followed = new Followed(key, KeyOutline.Of(type, machine));
        foreach (LocalIndex index in _used)
        {
            followed.Entries.Add(new FollowedEntries(index, key, table.StateOf(key), followed.Outline));
        }

        _keys.Add(key, followed);
    }

    /// <summary>A command is about to run on a key.</summary>
    /// <returns>The list for its <see cref="ChangeLog.Written"/>, or null.</returns>
    public List<WrittenValue>? BeforeCommand(string key)
    {
        if (!_keys.TryGetValue(key, out Followed? followed))
        {
            return null;
        }

        if (!followed.IsBehind)
        {
            followed.IsBehind = true;
            _behind.Add(followed);
        }

        return followed.Written;
    }

    /// <summary>That command has succeeded.</summary>
    public void AfterCommand(string key, bool isForgotten)
    {
        if (_keys.TryGetValue(key, out Followed? followed) && (isForgotten || followed.Written.Count > followed.MostWrites))
        {
            End(followed);
        }
    }

    /// <summary>Brings an index up to the followed keys, before a look-up packs the others.</summary>
    public void CatchUp(LocalIndex index)
    {
        if (_isLost)
        {
            throw new InsufficientMemoryException($"The indexes of {type.Contract.Name} were dropped while a procedure was using them.");
        }

        if (!_used.Contains(index))
        {
            // It has only the packed states. That happens once for each index, so the procedure stays linear.
            EndKeys();
            _used.Add(index);
        }

        foreach (Followed followed in _behind)
        {
            if (followed.IsBehind && !TryCatchUp(followed))
            {
                End(followed);
            }
        }

        _behind.Clear();
    }

    /// <summary>The work of <see cref="CatchUp"/> since the last call, in bytes.</summary>
    public long TakeWork()
    {
        long work = _work;
        _work = 0;
        return work;
    }

    /// <summary>The procedure has ended, and its changes are kept or undone.</summary>
    public void End()
    {
        EndKeys();
        Invariant.Require(_isLost || _used.TrueForAll(static index => index.Followed.Count == 0), $"a key is followed past its procedure");
        _used.Clear();
        _work = 0;
        _isLost = false;
    }

    /// <summary>This replica alone has dropped its indexes, so it could not count the procedure's further look-ups as the others do.</summary>
    public void Lose()
    {
        _isLost |= _used.Count > 0;
        _keys.Clear();
        _behind.Clear();
    }

    /// <returns>False if the key must be packed, which also reports a state that cannot be exported.</returns>
    private bool TryCatchUp(Followed followed)
    {
        object? machine = states.Find(followed.Key);
        Invariant.Require(machine is not null, $"the forgotten key '{followed.Key}' is followed");
        KeyOutline outline;
        try
        {
            outline = KeyOutline.Of(type, machine!);
            followed.Entries.ForEach(entries => followed.Written.ForEach(entries.Note));
        }
        catch (Exception error) when (!HandlerFailure.IsOfTheProcess(error))
        {
            return false;
        }

        if (outline.Sizes.Count != followed.Outline.Sizes.Count)
        {
            return false;
        }

        _work += outline.Bytes.Length + followed.Entries.Sum(entries => entries.CatchUp(outline));
        (followed.Outline, followed.IsBehind) = (outline, false);
        followed.Written.Clear();
        return true;
    }

    private void EndKeys()
    {
        if (_keys.Count > 0)
        {
            Array.ForEach([.. _keys.Values.OrderBy(followed => followed.Key, StringComparer.Ordinal)], End);
            _keys.TrimExcess();
        }

        _behind.Clear();
    }

    private void End(Followed followed)
    {
        followed.Entries.ForEach(entries => entries.End(table.StateOf(followed.Key)));
        followed.IsBehind = false;
        _keys.Remove(followed.Key);
        if (states.Contains(followed.Key))
        {
            table.NoteChanged(followed.Key);
        }
    }

    private sealed class Followed(string key, KeyOutline outline)
    {
        public string Key => key;

        /// <summary>As of the last look-up.</summary>
        public KeyOutline Outline { get; set; } = outline;

        /// <summary>For each index that the procedure has used.</summary>
        public List<FollowedEntries> Entries { get; } = [];

        /// <summary>Since the last look-up.</summary>
        public List<WrittenValue> Written { get; } = [];

        public bool IsBehind { get; set; }

        public long MostWrites => SpareWrites + (Outline.Sizes.Values.Sum(size => (long)size) / 2);
    }
}
