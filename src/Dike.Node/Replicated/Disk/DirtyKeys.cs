using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>
/// Freezes the records on disk at a slot, while commands continue. The live machines that have changed since their last export are owed to
/// the frozen layer. Each is written there in its turn, or before it changes again or is evicted.
/// </summary>
internal sealed class DirtyKeys(StateTable states, DiskRecords records)
{
    /// <summary>What a key's read from the store counts for.</summary>
    private const int BytesPerKey = 256;

    private readonly Dictionary<string, DiskMap> _owed = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = new();
    private readonly List<FrozenRecords> _waiting = [];

    /// <summary>Runs no user code.</summary>
    public FrozenRecords Freeze(Slot slot)
    {
        var frozen = new FrozenRecords(this, records.Lease.Group.Freeze(records.Lease, slot), records.Lease.Share());
        var layer = new DiskMap(records, RecordSpace.States, frozen.Layer);
        frozen.Indexes = new FrozenIndexes(states.Indexes, layer, _waiting.Count);
        foreach (string key in states.Live.Keys(onlyDirty: true).Where(key => _owed.TryAdd(key, layer)))
        {
            _order.Enqueue(key);
        }

        states.Changing += _waiting.Count == 0 ? BeforeChange : null;
        _waiting.Add(frozen);
        return frozen;
    }

    /// <summary>The frozen layer that gets the key's next export, or null.</summary>
    public DiskMap? LayerOf(string key) => _owed.Count == 0 ? null : _owed.GetValueOrDefault(key);

    public void Written(string key) => _owed.Remove(key);

    /// <summary>Writes keys of about so many bytes.</summary>
    public void Continue(long budget)
    {
        for (; budget > 0 && _order.TryPeek(out string? key); _order.TryDequeue(out _))
        {
            budget -= Write(key);
        }

        if (_order.Count == 0)
        {
            Invariant.Require(_owed.Count == 0, $"{_owed.Count} changed keys are not in the frozen records");
            End(failure: null);
        }
    }

    private void BeforeChange(string key) => Write(key);

    private long Write(string key)
    {
        if (!_owed.ContainsKey(key))
        {
            return 0;
        }

        if (!states.TryCapture(key, out KeyRecord record, out Exception? error))
        {
            // The keys stay dirty, so a later layer gets them.
            End((key, error));
        }

        return BytesPerKey + (long)record.Bytes.Length;
    }

    private void End((string Key, Exception Error)? failure)
    {
        states.Changing -= BeforeChange;
        _owed.Clear();
        _order.Clear();
        DiskFullException? shortage = Seal();
        _waiting.ForEach(frozen => frozen.End(failure, shortage));
        _waiting.Clear();
    }

    private DiskFullException? Seal()
    {
        Layer[] tops = [records.Top, .. states.Indexes?.Open.Select(index => index.Entries.EndFreeze()) ?? []];
        try
        {
            foreach ((Layer layer, _) in tops.SelectMany(top => top.Chain.Skip(1).Reverse()))
            {
                layer.Seal();
            }

            return null;
        }
        catch (DiskFullException shortage)
        {
            return shortage;
        }
    }
}
