using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the content of one group as of one slot, while later commands continue. The small tables are captured at once. Before a key changes
/// for the first time, its state of that slot is set aside. So equal slots give equal bytes.
/// </summary>
internal sealed class TableWriter
{
    private readonly MachineContract _machine;
    private readonly StateTable _states;
    private readonly BlockCutter _cutter;
    private readonly ContentWriter _content;
    private readonly StateHash _hash;
    private readonly byte _format;

    // Null if the keys are on disk.
    private readonly SnapshotKeys? _keys;

    // Each is null once it is written: the first sections, and the records before the keys' states.
    private ContentStart? _start;
    private IEnumerator<bool>? _records;

    // Of a head, until its last section is written.
    private ReadOnlyMemory<byte> _summary;

    /// <summary>Captures the state. Nothing goes to the cutter yet, because the content of other rings may come first.</summary>
    public TableWriter(AppliedRing applier, ContentStart start, BlockCutter cutter)
    {
        Slot slot = applier.Applied;
        _machine = applier.Contract;
        _states = applier.States;
        _start = start;
        _cutter = cutter;
        _content = new ContentWriter(cutter);
        _format = applier.Tables.Level == 0 ? ContentFormat.WithoutLevel : _states.Dirty is null ? ContentFormat.Whole : ContentFormat.Head;
        _hash = RecordKinds.Save(applier.Tables, applier.LogTime, _content, out _records);
        Ring = applier.Ring;

        // Only some builds know the layout of a dormant ring.
        uint layout = applier.IsDormant ? MachineType.OpaqueLayout : applier.Type.Layout;
        if (_states.Dirty is { } dirty)
        {
            _summary = SnapshotHead.Summarize(applier.Tables, isUsed: applier.Version.Number > 0 && !applier.IsDormant);
            Frozen = dirty.Freeze(slot);
            return;
        }

        _keys = new SnapshotKeys(_states, slot, layout, _hash, _content);
        _states.Changing += _keys.SetAside;
    }

    public HostedRing? Ring { get; }

    /// <summary>The records on disk, if it writes a head. Its owner releases them.</summary>
    public FrozenRecords? Frozen { get; }

    /// <summary>Complete once all is written.</summary>
    public UInt128 Hash => _hash.End();

    /// <summary>The key whose state cannot be exported, or null.</summary>
    public (string Key, Exception Error)? Failure => Frozen?.Failure ?? _keys?.Failure;

    public bool IsDone => _records is null && (_keys?.IsDone ?? _summary.IsEmpty);

    /// <summary>Whether only keys' states are left to write.</summary>
    public bool IsAtStates => _records is null && !IsDone;

    /// <summary>How many bytes the states and keys take that were set aside and are not written yet, about.</summary>
    public long BytesAside => _keys?.Bytes ?? 0;

    /// <inheritdoc cref="ContentWriter.ImageWork"/>
    public long ImageWork => _content.ImageWork;

    /// <inheritdoc cref="SnapshotKeys.LargestExport"/>
    public int LargestExport => _keys?.LargestExport ?? 0;

    /// <summary>Its machine, and the bytes of the export if that has one state for its partition.</summary>
    public (string Machine, int Bytes) Piece => (_machine.Name, _machine.Scope == StateScope.Partition ? LargestExport : 0);

    /// <summary>Writes what comes before the keys' states, until it has done so many bytes of work.</summary>
    public void WriteRecords(long budget)
    {
        long until = _content.Work + budget;
        if (_start is not null)
        {
            _cutter.Append([.. ContentFormat.Magic, _format]);
            _start.Write(_content);
            _start = null;
        }

        while (_records is not null && _content.Work < until)
        {
            _records = _records.MoveNext() ? _records : null;
        }
    }

    /// <summary>Writes until it has done so many bytes of work, or nothing is left.</summary>
    public void Continue(int budget)
    {
        long until = _content.Work + budget;
        WriteRecords(budget);
        Frozen?.Continue(budget);
        if (Frozen is { IsComplete: true } && IsAtStates)
        {
            SnapshotHead.End(_content, _hash, Frozen.Layer.Totals.Sum, _summary.Span);
            _summary = default;
        }

        _keys?.Continue(until);
        if (IsDone)
        {
            Detach();
        }
    }

    /// <summary>Lets go of the state: nothing more is set aside.</summary>
    public void Detach()
    {
        if (_keys is not null)
        {
            _states.Changing -= _keys.SetAside;
        }
    }
}
