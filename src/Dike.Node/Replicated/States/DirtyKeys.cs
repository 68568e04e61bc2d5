using System.Buffers;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>
/// Freezes the records on disk at a slot, while commands continue. The live machines that have changed since their last export are owed to
/// the frozen layer. Each is written there in its turn, or before it changes again or is evicted.
/// Of a key with large state collections it then takes only an image, whose record it makes over many turns.
/// </summary>
internal sealed class DirtyKeys(StateTable states, DiskRecords records)
{
    /// <summary>What a key's read from the store counts for.</summary>
    private const int BytesPerKey = 256;

    private readonly Dictionary<string, DiskMap> _owed = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = new();
    private readonly List<FrozenRecords> _waiting = [];

    // In the order of their layers, because a record must not be written below a later one of its key.
    private readonly Queue<LargeRecord> _large = new();
    private readonly ArrayBufferWriter<byte> _piece = new();

    /// <summary>The bytes of the large keys that it has written since the last freeze.</summary>
    public long LargeBytes { get; private set; }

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
        LargeBytes = 0;
        return frozen;
    }

    /// <summary>The frozen layer that gets the key's next export, or null.</summary>
    public DiskMap? LayerOf(string key) => _owed.Count == 0 ? null : _owed.GetValueOrDefault(key);

    public void Written(string key) => _owed.Remove(key);

    /// <summary>Writes keys of about so many bytes.</summary>
    public void Continue(long budget)
    {
        while (budget > 0 && _order.Count + _large.Count > 0)
        {
            if (_large.Count > 0)
            {
                budget -= Step(isBetweenEntries: true);
                continue;
            }

            budget -= Write(_order.Peek());
            _order.TryDequeue(out _);
        }

        if (_order.Count + _large.Count == 0)
        {
            Invariant.Require(_owed.Count == 0, $"{_owed.Count} changed keys are not in the frozen records");
            End(failure: null);
        }
    }

    /// <summary>A key's record is about to be written or removed, so its earlier images are written first.</summary>
    public void Finish(string key)
    {
        while (_large.Count > 0 && HasImageOf(key))
        {
            Step(isBetweenEntries: false);
        }
    }

    private bool HasImageOf(string key) => _large.Any(record => record.Key == key);

    private void BeforeChange(string key) => Write(key);

    private long Write(string key)
    {
        if (!_owed.TryGetValue(key, out DiskMap? layer))
        {
            return 0;
        }

        if (states.TakeImage(key) is { } image)
        {
            _large.Enqueue(new LargeRecord(states, key, image, layer, _piece));
            Written(key);
            return image.HeldBytes;
        }

        if (!states.TryCapture(key, out KeyRecord record, out Exception? error))
        {
            // The keys stay dirty, so a later layer gets them.
            End((key, error));
        }

        LargeBytes += record.Bytes.Length > states.LargeBytes ? record.Bytes.Length : 0;
        return BytesPerKey + (long)record.Bytes.Length;
    }

    private long Step(bool isBetweenEntries)
    {
        LargeRecord record = _large.Peek();
        try
        {
            int work = record.Step();
            if (!record.IsComplete)
            {
                return work;
            }

            states.Put(record);
        }
        catch (Exception error)
        {
            // The steps cannot be resumed, and the caller may survive a lack of memory.
            End((record.Key, error));
            if (error != record.Image.Failure)
            {
                throw;
            }

            return 0;
        }

        _large.Dequeue();
        states.NoteRead(record.Key, record.Image, isPacked: isBetweenEntries);
        LargeBytes += record.Image.Length;
        return record.Image.Length;
    }

    private void End((string Key, Exception Error)? failure)
    {
        states.Changing -= BeforeChange;
        _owed.Clear();
        _order.Clear();
        while (_large.TryDequeue(out LargeRecord? unfinished))
        {
            unfinished.Cutter?.Abort();
        }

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
