using System.Runtime.CompilerServices;
using Dike.Node.Packed;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the records that the keys in memory had at a snapshot's slot, in order, while commands continue. It copies their packed bytes, and
/// asks the <see cref="StateTable"/> only where those may be outdated. Its owner passes on <see cref="StateTable.Changing"/>.
/// </summary>
internal sealed class SnapshotKeys(StateTable states, Slot slot, uint layout, StateHash hash, ContentWriter content)
{
    /// <summary>Enough for a long key and its share of a page.</summary>
    private const int BytesPerKey = 140;

    // If the keys move to the disk meanwhile, these pages still list them, and hold no state.
    private readonly PackedMap _pages = states.Pages!;

    // The unwritten keys that have changed since the slot, as they were then. The value is empty if the key had no state.
    private readonly PackedMap _aside = new();
    private readonly PackedKey _last = new();
    private readonly PackedKey _changing = new();
    private int _unwritten = states.Count;

    public bool IsDone => _unwritten == 0;

    /// <summary>About how much memory it holds.</summary>
    public long Bytes => IsDone ? 0 : _aside.ValueBytes + ((long)BytesPerKey * _aside.Count);

    /// <summary>The key that could not be exported, or null. Nothing is written after it.</summary>
    public (string Key, Exception Error)? Failure { get; private set; }

    /// <summary>Keeps the record of a key that is about to change, unless it is written or kept already.</summary>
    public void SetAside(string key)
    {
        ReadOnlySpan<byte> packed = _changing.Encode(key);
        if (IsDone || Failure is not null || !_last.IsBefore(packed) || _aside.TryGet(packed, out _))
        {
            return;
        }

        if (!states.Contains(key))
        {
            _aside.Put(packed, valueBytes: 0);
        }
        else if (TryCapture(key, out KeyRecord record))
        {
            _aside.Put(packed, PackedStates.WriteSlot(stackalloc byte[PackedStates.MaxSlotBytes], record.Changed), record.Bytes.Span);
        }
    }

    /// <summary>Writes records until the cutter has taken so many bytes, or none is left.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Continue(BlockCutter cutter, long until)
    {
        ReadOnlySpan<byte> firstAside = _aside.First.GetValueOrDefault().Key.Span;
        while (!IsDone && Failure is null && cutter.Bytes < until)
        {
            bool hasNext = _pages.TryNext(_last.IsSet ? _last.Bytes : [], _last.IsSet, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value);
            if (_aside.Count > 0 && (!hasNext || firstAside.SequenceCompareTo(key) <= 0))
            {
                WriteAside();
                firstAside = _aside.First.GetValueOrDefault().Key.Span;
                continue;
            }

            Invariant.Require(hasNext, $"{_unwritten} keys of slot {slot} have gone without being written");
            MoveTo(key);
            ReadOnlySpan<byte> state = value[PackedStates.ReadSlot(value, out long changed)..];
            if (changed != 0 && !state.IsEmpty)
            {
                Write(state, changed);
            }
            else if (TryCapture(PackedStates.Decode(key), out KeyRecord record))
            {
                Write(record.Bytes.Span, record.Changed);
            }
        }
    }

    private void WriteAside()
    {
        PackedRecord record = _aside.First!.Value;
        MoveTo(record.Key.Span);
        if (record.Value.Span is { IsEmpty: false } value)
        {
            Write(value[PackedStates.ReadSlot(value, out long changed)..], changed);
        }

        _aside.Remove(_last.Bytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MoveTo(ReadOnlySpan<byte> key)
    {
        Invariant.Require(_last.IsBefore(key), $"key '{PackedStates.Decode(key)}' is out of order");
        _last.Set(key);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Write(ReadOnlySpan<byte> state, long changed)
    {
        Invariant.Require(changed <= slot.Value, $"key '{PackedStates.Decode(_last.Bytes)}' of slot {changed} in the snapshot of {slot}");
        StateRecords.Write(PackedKey.Utf8Of(_last.Bytes), state, changed, layout, hash, content);
        _unwritten--;
    }

    private bool TryCapture(string key, out KeyRecord record)
    {
        if (!states.TryCapture(key, out record, out Exception? error))
        {
            Failure = (key, error);
        }

        return Failure is null;
    }
}
