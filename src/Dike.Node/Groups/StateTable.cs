using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Dike.Node.Groups.Snapshots;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// The live machines of a group: one per key, or one for the whole partition. Replicated state, changed only while an entry is applied.
/// A key that was never written, or was forgotten, has no machine: it is in its initial state and takes no room.
/// </summary>
internal sealed class StateTable(MachineType type)
{
    private readonly Dictionary<string, object> _machines = new(StringComparer.Ordinal);

    // Kept in order all the time, because a snapshot that had to sort a million keys first would hold up the commands meanwhile.
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);

    // Used for one machine at a time; kept because both are needed around almost every command.
    private ArrayBufferWriter<byte> _export = new(1024);
    private ArrayBufferWriter<byte> _next = new(1024);

    // The machine whose present state the first of them holds, or null.
    private object? _exported;

    public int Count => _machines.Count;

    /// <summary>All keys with a machine, in ordinal order: the order of a dictionary depends on its history.</summary>
    public IEnumerable<string> Keys => _keys;

    /// <summary>The snapshot that is being written of an earlier state, or null.</summary>
    public SnapshotWriter? Capture { get; set; }

    /// <summary>The key's machine is about to run a command. <paramref name="state"/> is what it exports now.</summary>
    public void BeforeChange(string key, ReadOnlySpan<byte> state) => Capture?.BeforeChange(Place(key), state);

    /// <summary>The machine of a key, or null.</summary>
    public object? Find(string key) => _machines.TryGetValue(Place(key), out object? machine) ? machine : null;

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

    /// <summary>Makes <paramref name="machine"/> the machine of a key that has none.</summary>
    public void Put(string key, object machine)
    {
        ArgumentNullException.ThrowIfNull(machine);
        Add(Place(key), machine);
        Capture?.Created(Place(key));
    }

    public void Drop(string key)
    {
        bool isGone = _machines.Remove(Place(key)) & _keys.Remove(Place(key));
        Invariant.Require(isGone && _keys.Count == _machines.Count, $"key '{key}' of {_machines.Count}, {_keys.Count} in order");
    }

    /// <summary>The keys with a machine that follow <paramref name="last"/>, or all, in ordinal order. Valid until the table changes.</summary>
    public IEnumerable<string> KeysBehind(string? last)
    {
        if (last is null || _keys.Count == 0)
        {
            return _keys;
        }

        return string.CompareOrdinal(last, _keys.Max) < 0 ? _keys.GetViewBetween(last, _keys.Max).Where(key => key != last) : [];
    }

    /// <summary>Exports the machine's state before a command. It is there already if no other machine was exported since <see cref="TryExportAfter"/>.</summary>
    /// <param name="machine">The machine; it is about to change.</param>
    /// <param name="state">The state; valid until the next call.</param>
    /// <param name="failure">What the user's code threw, if it could not.</param>
    public bool TryExportBefore(object machine, out ReadOnlySpan<byte> state, [NotNullWhen(false)] out Exception? failure)
    {
        if (_exported != machine)
        {
            return TryExport(machine, out state, out failure);
        }

        _exported = null;
        state = _export.WrittenSpan;
        failure = null;
        return true;
    }

    /// <summary>Exports the machine's state after a command. If it cannot be, the state before the command is still there for <see cref="TryRestore"/>.</summary>
    public bool TryExportAfter(object machine, [NotNullWhen(false)] out Exception? failure)
    {
        _next.ResetWrittenCount();
        try
        {
            type.Export(machine, ref _next);
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            failure = exception;
            return false;
        }

        (_export, _next) = (_next, _export);
        _exported = machine;
        failure = null;
        return true;
    }

    /// <summary>Exports the machine's state.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="state">The state; valid until the next call.</param>
    /// <param name="failure">What the user's code threw, if it could not: alike on every replica, since their states are equal.</param>
    public bool TryExport(object machine, out ReadOnlySpan<byte> state, [NotNullWhen(false)] out Exception? failure)
    {
        _exported = null;
        _export.ResetWrittenCount();
        try
        {
            type.Export(machine, ref _export);
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            state = default;
            failure = exception;
            return false;
        }

        state = _export.WrittenSpan;
        failure = null;
        return true;
    }

    /// <summary>Replaces the key's machine by one with the state that the last <see cref="TryExportBefore"/> gave.</summary>
    public bool TryRestore(string key, [NotNullWhen(false)] out Exception? failure)
    {
        Invariant.Require(_machines.ContainsKey(Place(key)));
        try
        {
            _machines[Place(key)] = type.Import(_export.WrittenSpan);
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            failure = exception;
            return false;
        }

        failure = null;
        return true;
    }

    /// <summary>Makes a machine from what an export gave, and makes it the key's.</summary>
    public bool TryImport(string key, ReadOnlySpan<byte> state, [NotNullWhen(false)] out Exception? failure)
    {
        Invariant.Require(!_machines.ContainsKey(Place(key)), $"key {key}");
        try
        {
            Add(Place(key), type.Import(state));
        }
        catch (Exception exception) when (!HandlerFailure.IsOfTheProcess(exception))
        {
            failure = exception;
            return false;
        }

        failure = null;
        return true;
    }

    private void Add(string key, object machine)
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
