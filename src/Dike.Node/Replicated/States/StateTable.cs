using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// The live machines of a group: one per key, or one for the whole partition. Replicated state, changed only while an entry is applied.
/// A key that was never written, or was forgotten, has no machine: it is in its initial state and takes no room.
/// </summary>
internal sealed class StateTable(MachineType type)
{
    private readonly Dictionary<string, KeptMachine> _machines = new(StringComparer.Ordinal);

    // Kept in order all the time, because a snapshot that had to sort a million keys first would hold up the commands meanwhile.
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);

    private readonly ArrayBufferWriter<byte> _export = new();

    public int Count => _machines.Count;

    /// <summary>All keys with a machine, in ordinal order: the order of a dictionary depends on its history.</summary>
    public IEnumerable<string> Keys => _keys;

    /// <summary>Whether keys have their last changed slot, and keep their bytes from one export to their next command.</summary>
    public bool KeepsRecords { get; set; }

    /// <summary>The slot that is being applied.</summary>
    public Slot Applying { get; set; }

    /// <summary>Whether a snapshot or a backup is reading an earlier slot.</summary>
    public bool IsCaptured => Changing is not null;

    /// <summary>Told before a key's state changes, goes or is created. See <see cref="StateCursor"/>.</summary>
    public event Action<string>? Changing;

    /// <summary>Added to a slot to give <see cref="CommandContext.Index"/>, which so keeps growing after a backup is restored.</summary>
    public long IndexOffset { get; set; }

    /// <summary>The undo points of these machines, once commands run on them.</summary>
    public UndoPoints? Points { get; set; }

    /// <summary>The one state of a partition changes between any two snapshots, so its bytes would only take memory.</summary>
    private bool KeepsBytes => KeepsRecords && type.Contract.Scope == StateScope.Key;

    /// <summary>The key's machine is about to run a command.</summary>
    public void BeforeChange(string key, ref KeptMachine kept)
    {
        Changing?.Invoke(Place(key));
        kept.Bytes = null;
    }

    /// <summary>A command has succeeded on a machine. One that fails must leave no trace, however a build rolls it back.</summary>
    public void NoteChange(ref KeptMachine kept)
    {
        Invariant.Require(kept.Bytes is null, $"a key has changed at slot {Applying}, and kept its former bytes");
        kept.Changed = KeepsRecords ? Applying.Value : 0;
    }

    /// <summary>The machine of a key, or null.</summary>
    public object? Find(string key) => _machines.TryGetValue(Place(key), out KeptMachine kept) ? kept.Machine : null;

    /// <summary>The same for who may replace it; a null reference if there is none. Valid until a key comes or goes.</summary>
    public ref KeptMachine At(string key) => ref CollectionsMarshal.GetValueRefOrNullRef(_machines, Place(key));

    /// <summary>Makes a machine in its initial state.</summary>
    public bool TryCreate([NotNullWhen(true)] out object? machine, [NotNullWhen(false)] out Exception? failure)
    {
        try
        {
            machine = type.Create();
            failure = null;
            return true;
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            machine = null;
            failure = exception;
            return false;
        }
    }

    /// <summary>Makes a machine with the state of another one, or in its initial state.</summary>
    public bool TryCopy(object? original, [NotNullWhen(true)] out object? copy, [NotNullWhen(false)] out Exception? failure)
    {
        copy = null;
        return original is null ? TryCreate(out copy, out failure) : TryExport(original, out ReadOnlySpan<byte> state, out failure) && type.TryImport(state, out copy, out failure);
    }

    /// <summary>Gives a key another machine, or none, whether it has one or not.</summary>
    public void Replace(string key, object? machine)
    {
        bool hasOne = Find(key) is not null;
        if (hasOne)
        {
            BeforeChange(key, ref At(key));
        }

        if (hasOne && machine is not null)
        {
            At(key) = new KeptMachine(machine);
            NoteChange(ref At(key));
        }
        else if (hasOne)
        {
            Drop(key);
        }
        else if (machine is not null)
        {
            Put(key, new KeptMachine(machine));
        }

        Invariant.Require(Find(key) == machine, $"key '{key}'");
    }

    /// <summary>Makes <paramref name="machine"/> the machine of a key that has none.</summary>
    public void Put(string key, KeptMachine machine)
    {
        Changing?.Invoke(Place(key));
        NoteChange(ref machine);
        Add(Place(key), machine);
    }

    public void Drop(string key)
    {
        bool isGone = _machines.Remove(Place(key)) & _keys.Remove(Place(key));
        Invariant.Require(isGone && _keys.Count == _machines.Count, $"key '{key}' of {_machines.Count}, {_keys.Count} in order");
    }

    /// <summary>The keys with a machine that follow <paramref name="last"/>, or all, in ordinal order. Valid until the table changes.</summary>
    public IEnumerable<string> KeysBehind(string? last) => last is null ? _keys : KeysFrom(last).Where(key => key != last);

    /// <summary>Those from <paramref name="first"/> on, likewise.</summary>
    public IEnumerable<string> KeysFrom(string first) => _keys.Count > 0 && string.CompareOrdinal(first, _keys.Max) <= 0 ? _keys.GetViewBetween(first, _keys.Max) : [];

    /// <summary>Exports the machine's state.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="state">The state; valid until the next call.</param>
    /// <param name="failure">What the user's code threw, if it could not.</param>
    public bool TryExport(object machine, out ReadOnlySpan<byte> state, [NotNullWhen(false)] out Exception? failure)
    {
        bool isExported = type.TryExport(machine, _export, out failure);
        state = isExported ? _export.WrittenSpan : default;
        return isExported;
    }

    /// <summary>The record of a key, from a new export of its machine. It is valid until the next export.</summary>
    public bool TryExportRecord(string key, out KeyRecord record, [NotNullWhen(false)] out Exception? failure) =>
        TryExport(key, At(key), out record, out failure);

    /// <summary>
    /// The same for a snapshot or backup, which exports only a key that has had a command since its last export. None is taken of a state that a
    /// wrong proof has spoiled: the last snapshot is where a build without proofs begins anew.
    /// </summary>
    public bool TryCapture(string key, out KeyRecord record, [NotNullWhen(false)] out Exception? failure)
    {
        ref KeptMachine kept = ref At(key);
        if (kept.Bytes is not null)
        {
            (record, failure) = (new KeyRecord(key, kept.Bytes, type.Layout, kept.Changed), null);
            return true;
        }

        if (!TryExport(key, kept, out record, out failure))
        {
            return false;
        }

        if (Points?.IsSound(kept) == false)
        {
            failure = Points.Failure!;
            return false;
        }

        // The next command would take another export, unless its undo point gets this one.
        Points?.Adopt(ref kept, record.Bytes.Span);
        if (KeepsBytes)
        {
            kept.Bytes = record.Bytes.ToArray();
            record = record with { Bytes = kept.Bytes };
        }

        return true;
    }

    /// <summary>Makes a machine from a stored record, and makes it the key's.</summary>
    public bool TryImport(string key, byte[] state, uint layout, long changed, [NotNullWhen(false)] out Exception? failure)
    {
        Invariant.Require(!_machines.ContainsKey(Place(key)), $"key {key}");
        if (!type.TryImport(state, out object? machine, out failure))
        {
            return false;
        }

        // A replica that replays the key's commands exports it with this build. Other bytes for the same state would look like a divergence.
        bool isOwn = KeepsBytes && layout == type.Layout && layout != MachineType.OpaqueLayout;
        Add(Place(key), new KeptMachine(machine) { Bytes = isOwn ? state : null, Changed = changed });
        return true;
    }

    private bool TryExport(string key, in KeptMachine kept, out KeyRecord record, [NotNullWhen(false)] out Exception? failure)
    {
        bool isExported = type.TryExport(kept.Machine, _export, out failure);
        record = new KeyRecord(key, _export.WrittenMemory, type.Layout, kept.Changed);
        return isExported;
    }

    private void Add(string key, KeptMachine machine)
    {
        _machines.Add(key, machine);
        _keys.Add(key);
        Invariant.Require(_keys.Count == _machines.Count, $"key '{key}' of {_machines.Count}, {_keys.Count} in order");
    }

    // For a partition-scoped machine the key of a call only routes it.
    private string Place(string key) => type.Contract.Scope switch
    {
        StateScope.Key => key,
        StateScope.Partition => "",
    };
}
