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

    /// <summary>The snapshot that is being written of an earlier state, or null.</summary>
    public SnapshotWriter? Capture { get; set; }

    /// <summary>The running backups: told before a key's state changes, goes or is created.</summary>
    public event Action<string>? Changing;

    /// <summary>Added to a slot to give <see cref="CommandContext.Index"/>, which so keeps growing after a backup is restored.</summary>
    public long IndexOffset { get; set; }

    /// <summary>The undo points of these machines, once commands run on them.</summary>
    public UndoPoints? Points { get; set; }

    /// <summary>The key's machine is about to run a command.</summary>
    public void BeforeChange(string key)
    {
        Capture?.BeforeChange(Place(key));
        Changing?.Invoke(Place(key));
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
            BeforeChange(key);
        }

        if (hasOne && machine is not null)
        {
            At(key) = new KeptMachine(machine);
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
        Add(Place(key), machine);
        Capture?.Created(Place(key));
    }

    public void Drop(string key)
    {
        bool isGone = _machines.Remove(Place(key)) & _keys.Remove(Place(key));
        Capture?.Dropped(Place(key));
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

    /// <summary>
    /// The same for a snapshot of a key that has a machine. None is taken of a state that a wrong proof has spoiled: the last one is where a build without proofs begins anew.
    /// The next command would take another export, unless its undo point gets this one.
    /// </summary>
    public bool TryCapture(string key, out ReadOnlySpan<byte> state, [NotNullWhen(false)] out Exception? failure)
    {
        ref KeptMachine kept = ref At(key);
        if (!TryExport(kept.Machine, out state, out failure))
        {
            return false;
        }

        if (Points?.IsSound(kept) == false)
        {
            failure = Points.Failure!;
            return false;
        }

        Points?.Adopt(ref kept, state);
        return true;
    }

    /// <summary>Makes a machine from what an export gave, and makes it the key's.</summary>
    public bool TryImport(string key, ReadOnlySpan<byte> state, [NotNullWhen(false)] out Exception? failure)
    {
        Invariant.Require(!_machines.ContainsKey(Place(key)), $"key {key}");
        if (!type.TryImport(state, out object? machine, out failure))
        {
            return false;
        }

        Add(Place(key), new KeptMachine(machine));
        return true;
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
