using Dike.Divergence;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Answers <see cref="ReadEvidence"/>. A diverged replica halts while the others continue, so from a state check or a known difference on,
/// each key's state is saved before its next change. Nothing replicated depends on it, and no failed export leaves it.
/// </summary>
internal sealed class StateEvidence(MachineType type, StateTable states, LogProgress log)
{
    /// <summary>No more keys are saved beyond this.</summary>
    public const int MaxSavedBytes = 4 << 20;

    private const int BytesPerKey = 200;
    private const int PageKeys = 1_024;
    private const int PageExportBytes = 1 << 20;

    /// <summary>How long a state check waits for a member that is down.</summary>
    private const int CheckSlots = 16_384;

    // Null unless a slot is pinned.
    private SortedDictionary<string, (KeyHash Hash, ReadOnlyMemory<byte> State)>? _saved;
    private long _savedBytes;
    private (string Key, ReadOnlyMemory<byte> Bytes) _sending;

    /// <summary>The slot whose states are saved, or <see cref="Slot.None"/>.</summary>
    public Slot Pinned { get; private set; }

    /// <summary>Whether members are known to differ.</summary>
    public bool IsHeld { get; private set; }

    private bool IsSaving => _saved is not null && _savedBytes < MaxSavedBytes;

    /// <summary>Keeps the current state, which is that of <paramref name="slot"/>, unless an earlier one is held.</summary>
    public void Pin(Slot slot)
    {
        if (!IsHeld)
        {
            Release();
            (Pinned, _saved) = (slot, new(StringComparer.Ordinal));
            states.Changing += Save;
        }
    }

    /// <summary>Members differ at a slot. Keeps the nearest state since then until <see cref="Release"/>.</summary>
    public void Hold(Slot slot)
    {
        if (Pinned < slot)
        {
            Pin(log.Applied);
        }

        IsHeld = true;
    }

    public void Release()
    {
        if (_saved is not null)
        {
            states.Changing -= Save;
        }

        (Pinned, IsHeld, _saved, _savedBytes, _sending) = (Slot.None, false, null, 0, default);
    }

    /// <summary>The value of the answer, in about <paramref name="maxBytes"/>.</summary>
    public ReadOnlyMemory<byte> Read(string key, int offset, int maxBytes)
    {
        if (offset == ReadEvidence.Hashes)
        {
            return Payloads.Encode(ReadPage(key, maxBytes).Write);
        }

        if (offset == 0)
        {
            _sending = (key, Payloads.Encode(writer =>
            {
                writer.String(type.Schema.Text);
                writer.Bytes(Bounded(Find(key).State).Span);
            }));
        }

        if (_sending.Key != key || offset >= _sending.Bytes.Length)
        {
            _sending = default;
            return default;
        }

        return _sending.Bytes.Slice(offset, Math.Min(maxBytes, _sending.Bytes.Length - offset));
    }

    private static ReadOnlyMemory<byte> Bounded(ReadOnlyMemory<byte> state) => state.Length <= ReadEvidence.MaxStateBytes ? state : default;

    private KeyHashPage ReadPage(string first, int maxBytes)
    {
        IEnumerable<string> saved = _saved?.Keys.SkipWhile(key => string.CompareOrdinal(key, first) < 0) ?? [];
        string[] keys = [.. states.KeysFrom(first).Take(PageKeys + 1).Union(saved.Take(PageKeys + 1)).Order(StringComparer.Ordinal)];
        List<KeyHash> page = [];
        for (long exported = 0; page.Count < Math.Min(keys.Length, PageKeys) && maxBytes > 0 && exported < PageExportBytes;)
        {
            (KeyHash hash, ReadOnlyMemory<byte> state) = Find(keys[page.Count]);
            page.Add(hash);
            exported += state.Length;
            maxBytes -= BytesPerKey + (3 * hash.Key.Length);
        }

        return new KeyHashPage([.. page], Absent(keys.ElementAtOrDefault(page.Count) ?? ""));
    }

    private void Save(string key)
    {
        if (!IsHeld && log.Applied.Value - Pinned.Value > CheckSlots)
        {
            Release();
        }
        else if (IsSaving && !_saved!.ContainsKey(key))
        {
            (KeyHash hash, ReadOnlyMemory<byte> state) = Export(key);
            _saved.Add(key, (hash, Bounded(state).ToArray()));
            _savedBytes += BytesPerKey + state.Length;
        }
    }

    /// <summary>The state is valid until the next export.</summary>
    private (KeyHash Hash, ReadOnlyMemory<byte> State) Find(string key) => _saved?.ContainsKey(key) == true ? _saved[key] : Export(key);

    private KeyHash Absent(string key) => new(key, KeyHash.Absent, (IsSaving ? Pinned : log.Applied).Value, log.Applied.Value);

    private (KeyHash Hash, ReadOnlyMemory<byte> State) Export(string key)
    {
        KeyHash hash = Absent(key);
        try
        {
            if (!states.Contains(key))
            {
                return (hash, default);
            }

            ReadOnlyMemory<byte> state = states.TryExportRecord(key, out KeyRecord record, out _) ? record.Bytes : default;
            return (hash with { Hash = KeyHash.Of(state.Span), From = states.KeepsRecords ? record.Changed : hash.From }, state);
        }
        catch (Exception failure) when (HandlerFailure.IsOfTheProcess(failure))
        {
            // Valid at no slot, so it proves nothing.
            return (hash with { Hash = KeyHash.Of([]), From = long.MaxValue }, default);
        }
    }
}
