using System.Collections.Immutable;

namespace Dike.Paxos;

/// <summary>
/// A replica's log in memory: consecutive batches behind <see cref="Base"/>, which is slot 0 or the slot of a snapshot that stands for everything through it. A batch is never
/// split: every cut and every read starts at the end of a batch. What lies before the base is unknown. A batch whose payload is lost keeps its place, but nothing reads past it. Owned by
/// <see cref="HardState"/>, which alone changes what it says.
/// </summary>
internal sealed class LogWindow : ILogMemory
{
    private readonly List<EntryBatch> _batches = [];
    private int _faultyBatches;

    // Of so many at the front the commands are released.
    private int _released;

    /// <summary>The slot behind which the log starts.</summary>
    public Slot Base { get; private set; }

    /// <summary>The last slot; the base if there is none behind it.</summary>
    public Slot Last { get; private set; }

    /// <summary>The last batch, or null.</summary>
    public EntryBatch? LastBatch => _batches.Count == 0 ? null : _batches[^1];

    /// <summary>How many bytes the payloads have that are not lost.</summary>
    public long Bytes { get; private set; }

    /// <inheritdoc/>
    public long BytesInMemory { get; private set; }

    /// <summary>Whether every batch has its payload.</summary>
    public bool IsWhole => _faultyBatches == 0;

    /// <summary>The first slot whose payload is lost, or <see cref="Slot.None"/>.</summary>
    public Slot Faulty => IsWhole ? Slot.None : _batches.Find(static batch => batch.Lost is not null)!.First;

    /// <summary>The last slot before the first faulty one; the last of all if none is.</summary>
    public Slot Readable => IsWhole ? Last : new Slot(Faulty.Value - 1);

    public void Append(EntryBatch batch)
    {
        Invariant.Require(batch.Count >= 1, $"{batch}");
        Invariant.Require(batch.First == Last + 1, $"{batch} behind slot {Last}");
        Invariant.Require(batch.Lost is null || batch.Kind == EntryKind.Commands, $"{batch}, which the log cannot do without");
        Invariant.Require(batch.Released is null, $"{batch} comes without its payload");
        _batches.Add(batch);
        Last = batch.Last;
        Bytes += batch.Payload.Length;
        BytesInMemory += batch.Payload.Length;
        _faultyBatches += batch.Lost is null ? 0 : 1;
    }

    /// <summary>Drops everything behind <paramref name="slot"/>.</summary>
    public void CutBehind(Slot slot)
    {
        Invariant.Require(EndsAt(slot), $"slot {slot} of a log behind {Base} through {Last}");
        int index = IndexBehind(slot);
        Invariant.Require(index >= _released, $"cut behind slot {slot}, batch {index}, although {_released} are released and so decided");
        Remove(index, _batches.Count - index);
        Last = LastBatch?.Last ?? Base;
        Invariant.Require(Last == slot, $"cut behind {slot}, the log ends at {Last}");
    }

    /// <summary>Starts the log behind <paramref name="slot"/>: keeps what follows it if a batch ends there, otherwise nothing.</summary>
    public void StartBehind(Slot slot)
    {
        Invariant.Require(slot > Base, $"to start behind {slot}, starts behind {Base}");
        Remove(0, EndsAt(slot) ? IndexBehind(slot) : _batches.Count);
        Base = slot;
        Last = LastBatch?.Last ?? Base;
        Invariant.Require(_batches.Count == 0 || _batches[0].First == Base + 1, $"{LastBatch} in a log behind {Base}");
    }

    /// <summary>Whether a slot through <paramref name="slot"/> is faulty.</summary>
    public bool IsFaultyThrough(Slot slot) => !IsWhole && Faulty <= slot;

    /// <summary>Puts a batch in the place of the same one without its payload.</summary>
    /// <returns>Whether there was one; otherwise nothing was changed.</returns>
    public bool TryRepair(EntryBatch batch)
    {
        if (batch.Lost is not null || StartingAt(batch.First) is not { Lost: not null } own || !own.IsSameAs(batch))
        {
            return false;
        }

        _batches[IndexBehind(new Slot(batch.First.Value - 1))] = batch;
        Bytes += batch.Payload.Length;
        BytesInMemory += batch.Payload.Length;
        _faultyBatches--;
        Invariant.Require(StartingAt(batch.First) == batch && _faultyBatches >= 0, $"{batch} repaired, {_faultyBatches} are left");
        return true;
    }

    /// <inheritdoc/>
    public void Release(Slot through, long keptBytes)
    {
        int end = IndexBehind(through);
        long bytes = BytesInMemory;
        for (int index = Math.Max(end, _released); index < _batches.Count; index++)
        {
            bytes -= _batches[index].Bytes;
        }

        for (; _released < end && bytes - _batches[_released].Bytes >= keptBytes; _released++)
        {
            EntryBatch batch = _batches[_released];
            Invariant.Require(batch.Lost is null, $"{batch} is released through slot {through}");
            bytes -= batch.Bytes;
            BytesInMemory -= batch.Bytes;

            // The core reads what the other kinds say, and they are short.
            _batches[_released] = batch.Kind == EntryKind.Commands ? batch with { Payload = default, Released = batch.Print } : batch;
        }

        Invariant.Require(BytesInMemory >= 0 && BytesInMemory <= Bytes, $"{BytesInMemory} of {Bytes} bytes are in memory");
    }

    /// <summary>Whether a batch ends at <paramref name="slot"/>, or the log starts behind it.</summary>
    public bool EndsAt(Slot slot) => slot >= Base && EndAtOrBefore(slot) == slot;

    /// <summary>The last slot at or before <paramref name="slot"/> at which a batch ends; the base if that is not known.</summary>
    public Slot EndAtOrBefore(Slot slot)
    {
        if (slot >= Last)
        {
            return Last;
        }

        int index = IndexBehind(slot);
        return index == 0 ? Base : _batches[index - 1].Last;
    }

    /// <summary>The batch that starts at <paramref name="first"/>, or null.</summary>
    public EntryBatch? StartingAt(Slot first)
    {
        if (first <= Base || first > Last)
        {
            return null;
        }

        EntryBatch candidate = _batches[IndexBehind(new Slot(first.Value - 1))];
        return candidate.First == first ? candidate : null;
    }

    /// <summary>
    /// The batches behind <paramref name="slot"/>, as many as fit into <paramref name="maxBytes"/> of payload, at least one if there is any; none from a faulty slot on, because whoever
    /// gets them writes them down.
    /// </summary>
    public ImmutableArray<EntryBatch> Behind(Slot slot, int maxBytes) => Between(slot, Last, maxBytes);

    /// <summary>The batches of (<paramref name="behind"/>, <paramref name="through"/>], limited in the same way.</summary>
    public ImmutableArray<EntryBatch> Between(Slot behind, Slot through, int maxBytes)
    {
        Invariant.Require(EndsAt(behind), $"slot {behind} of a log behind {Base} through {Last}");
        int start = IndexBehind(behind);
        int end = start;
        long bytes = 0;
        while (end < _batches.Count && _batches[end].Last <= through && _batches[end].Lost is null && (end == start || bytes + _batches[end].Bytes <= maxBytes))
        {
            bytes += _batches[end].Bytes;
            end++;
        }

        return ImmutableArray.CreateRange(_batches.GetRange(start, end - start));
    }

    /// <summary>Adds the batches of (<paramref name="behind"/>, <paramref name="through"/>] to <paramref name="target"/>.</summary>
    public void CopyRange(Slot behind, Slot through, List<EntryBatch> target)
    {
        Invariant.Require(EndsAt(behind), $"slot {behind} of a log behind {Base} through {Last}");
        Invariant.Require(EndsAt(through), $"slot {through} of a log behind {Base} through {Last}");
        for (int index = IndexBehind(behind); index < _batches.Count && _batches[index].Last <= through; index++)
        {
            target.Add(_batches[index]);
        }
    }

    /// <summary>The last stop-sign in (<paramref name="behind"/>, <paramref name="through"/>], or null.</summary>
    public EntryBatch? LastStopSign(Slot behind, Slot through)
    {
        Invariant.Require(Base <= behind && behind <= through, $"({behind}, {through}] of a log behind {Base}");
        EntryBatch? found = null;
        for (int index = IndexBehind(behind); index < _batches.Count && _batches[index].Last <= through; index++)
        {
            found = _batches[index].Kind == EntryKind.StopSign ? _batches[index] : found;
        }

        return found;
    }

    public ImmutableList<EntryBatch> ToImmutable() => [.. _batches];

    /// <summary>Whether no payload is lost and all together have at most so many bytes.</summary>
    public bool HasAtMost(long bytes) => IsWhole && Bytes <= bytes;

    private void Remove(int index, int count)
    {
        for (int at = index; at < index + count; at++)
        {
            EntryBatch batch = _batches[at];
            Bytes -= batch.Bytes;
            BytesInMemory -= at < _released ? 0 : batch.Bytes;
            _faultyBatches -= batch.Lost is null ? 0 : 1;
        }

        _batches.RemoveRange(index, count);
        _released -= Math.Clamp(_released - index, 0, count);
        Invariant.Require(_batches.Count > 0 ? Bytes >= 0 && _faultyBatches >= 0 : Bytes == 0 && _faultyBatches == 0, $"{_batches.Count} batches have {Bytes} bytes, {_faultyBatches} are faulty");
    }

    /// <summary>The index of the first batch that ends behind <paramref name="slot"/>. Nearly all calls fall at the end of the log; a binary search finds the rest.</summary>
    private int IndexBehind(Slot slot)
    {
        if (slot >= Last)
        {
            return _batches.Count;
        }

        // Nearly every search ends among the last few batches, and each older one that it looks at is a cache miss.
        int high = _batches.Count - 1;
        int low = Math.Max(0, high);
        for (int step = 1; low > 0 && _batches[low].First > slot + 1; step *= 2)
        {
            (high, low) = (low - 1, Math.Max(0, low - step));
        }

        while (low < high)
        {
            int middle = low + ((high - low) / 2);
            if (_batches[middle].Last > slot)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;
    }
}
