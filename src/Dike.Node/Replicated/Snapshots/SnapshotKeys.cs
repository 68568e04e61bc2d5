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

    // The states of the large ones among them, whose values there have a slot of 0 and no state.
    private readonly Dictionary<string, StateImage> _images = new(StringComparer.Ordinal);
    private readonly PackedKey _last = new();
    private readonly PackedKey _changing = new();
    private int _unwritten = states.Count;
    private long _imageBytes;

    // The large key that is being written.
    private (string Key, StateImage Image, IEnumerator<bool> Steps)? _large;

    public bool IsDone => _unwritten == 0;

    /// <summary>About how much memory it holds.</summary>
    public long Bytes => IsDone ? 0 : _aside.ValueBytes + _imageBytes + ((long)BytesPerKey * _aside.Count);

    /// <summary>The bytes of the largest state that had to be exported at once.</summary>
    public int LargestExport { get; private set; }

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
        else if (TryCapture(key, out KeyRecord record, out StateImage? image))
        {
            _aside.Put(packed, RecordSlot.Write(stackalloc byte[RecordSlot.MaxBytes], record.Changed), record.Bytes.Span);
            if (image is not null)
            {
                _images.Add(key, image);
                _imageBytes += image.HeldBytes;
            }
        }
    }

    /// <summary>Writes records until the <see cref="ContentWriter.Work"/> has reached a bound, or none is left.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Continue(long until)
    {
        ReadOnlySpan<byte> firstAside = _aside.First.GetValueOrDefault().Key.Span;
        while (!IsDone && Failure is null && content.Work < until)
        {
            if (_large is not null)
            {
                ContinueLarge();
                continue;
            }

            bool hasNext = _pages.TryNext(_last.IsSet ? _last.Bytes : [], _last.IsSet, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value);
            if (_aside.Count > 0 && (!hasNext || firstAside.SequenceCompareTo(key) <= 0))
            {
                WriteAside();
                firstAside = _aside.First.GetValueOrDefault().Key.Span;
                continue;
            }

            Invariant.Require(hasNext, $"{_unwritten} keys of slot {slot} have gone without being written");
            MoveTo(key);
            ReadOnlySpan<byte> state = value[RecordSlot.Read(value, out long changed)..];
            if (changed != 0 && !state.IsEmpty && state.Length <= states.LargeBytes)
            {
                Write(state, changed);
            }
            else
            {
                WriteCurrent(PackedStates.Decode(key));
            }
        }
    }

    private void WriteCurrent(string key)
    {
        if (!TryCapture(key, out KeyRecord record, out StateImage? image))
        {
            return;
        }

        if (image is null)
        {
            Write(record.Bytes.Span, record.Changed);
        }
        else
        {
            BeginLarge(key, image);
        }
    }

    private void WriteAside()
    {
        PackedRecord record = _aside.First!.Value;
        MoveTo(record.Key.Span);
        ReadOnlySpan<byte> value = record.Value.Span;
        if (!value.IsEmpty && RecordSlot.Read(value, out _) == value.Length && PackedStates.Decode(_last.Bytes) is var key
            && _images.Remove(key, out StateImage? image))
        {
            _imageBytes -= image.HeldBytes;
            BeginLarge(key, image);
        }
        else if (!value.IsEmpty)
        {
            Write(value[RecordSlot.Read(value, out long changed)..], changed);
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

    private void BeginLarge(string key, StateImage image)
    {
        Invariant.Require(image.Changed <= slot.Value, $"large key '{key}' of slot {image.Changed} in the snapshot of {slot}");
        _large = (key, image, StateRecords.Write(PackedKey.Utf8Of(_last.Bytes), image, layout, hash, content).GetEnumerator());
    }

    private void ContinueLarge()
    {
        (string key, StateImage image, IEnumerator<bool> steps) = _large!.Value;
        try
        {
            if (!steps.MoveNext())
            {
                states.NoteRead(key, image, isPacked: false);
                _large = null;
                _unwritten--;
            }
        }
        catch (Exception error) when (error == image.Failure)
        {
            Failure = (key, error);
        }
    }

    /// <summary>A large state comes as an image, and its record has no bytes.</summary>
    private bool TryCapture(string key, out KeyRecord record, out StateImage? image)
    {
        record = default;
        image = states.TakeImage(key);
        if (image is not null)
        {
            return true;
        }

        if (!states.TryCapture(key, out record, out Exception? error))
        {
            Failure = (key, error);
            return false;
        }

        LargestExport = Math.Max(LargestExport, record.Bytes.Length);
        if (record.Bytes.Length > states.LargeBytes)
        {
            image = states.ImageOf(record);
            record = default;
        }

        return true;
    }
}
