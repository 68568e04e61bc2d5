using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The change sets in the decided log after the applied slot. They bring the migrated state of another build past commands that this build may not
/// run. The journal holds them like any entry, so after a crash the snapshot and the log give that state again.
/// </summary>
internal sealed class LoggedSets(AppliedLog log)
{
    /// <summary>Small, because a migration is user code, and the replica's votes wait while it runs.</summary>
    private const int SliceBytes = 2 << 10;

    private readonly List<List<SetPiece>> _complete = [];
    private List<SetPiece> _open = [];
    private (LogSetReader Reader, Queue<ReadOnlyMemory<byte>> Slices)? _reading;

    /// <summary>Whether a set is half applied, so that the tables are of no slot.</summary>
    public bool IsReading => _reading is not null;

    public bool HasWork => IsReading || (_complete.Count > 0 && FindNext(new Slot(long.MaxValue)) is not null);

    private ActiveRevision Active => log.Own.Tables.Revision;

    /// <summary>Notes a decided batch, with its change of revision, if it has one.</summary>
    public void Take(EntryBatch batch, RevisionChange? change)
    {
        if (change is { Kind: not RevisionChangeKind.Extend })
        {
            // A set that leads past the base holds results of the old code, which a replay replaces.
            _complete.RemoveAll(set => set[0].To > change.Base);
        }
        else if (SetPiece.In(batch) is { } piece)
        {
            Invariant.Require(piece.To < batch.First, $"the changes through slot {piece.To} are in slot {batch.First}");
            Add(piece);
        }
    }

    /// <summary>Forgets the sets that the applied slot has reached.</summary>
    /// <param name="isRestored">Whether the state was replaced, or a set has ended.</param>
    public void Follow(bool isRestored)
    {
        Invariant.Require(isRestored || !IsReading, $"slot {log.Applied} was applied in the middle of a change set");
        _reading = null;
        while (_complete is [var first, ..] && first[0].To <= log.Applied)
        {
            _complete.RemoveAt(0);
        }

        if (_open is [var open, ..] && open.To <= log.Applied)
        {
            _open.Clear();
        }
    }

    /// <summary>Applies the next slice of a set. Call it only while it <see cref="HasWork"/>.</summary>
    /// <returns>The state that the set gives, once it has ended. Otherwise null.</returns>
    public RestoredState? ReadSlice() => ReadSlice(new Slot(long.MaxValue));

    /// <summary>For a state that is made anew from a snapshot: applies whole sets where they fit, and yields the batches that are left.</summary>
    /// <param name="batches">Batches that it has taken. The caller applies each before it asks for the next.</param>
    /// <param name="through">No set may lead past this slot.</param>
    public IEnumerable<EntryBatch> Shorten(IEnumerable<EntryBatch> batches, Slot through)
    {
        foreach (EntryBatch batch in batches)
        {
            while (IsReading || FindNext(through) is not null)
            {
                if (ReadSlice(through) is { } state)
                {
                    log.Restore(state);
                    Follow(isRestored: true);
                }
            }

            if (batch.Last > log.Applied)
            {
                yield return batch;
            }
        }
    }

    /// <summary>A set stays without its end if its leader has failed, and without its start if a snapshot has cut the log.</summary>
    private void Add(SetPiece piece)
    {
        bool continues = _open is [var first, ..] && (first.From, first.To, _open.Count) == (piece.From, piece.To, piece.Index);
        if (!continues)
        {
            _open.Clear();
        }

        if (continues || piece.Index == 0)
        {
            _open.Add(piece);
        }

        if (piece.IsLast && _open.Count > 0)
        {
            _complete.Add(_open);
            _open = [];
        }
    }

    private List<SetPiece>? FindNext(Slot through) => Active is { IsForeign: true, Refusal: null }
        ? _complete.Find(set => set[0].From <= log.Applied && log.Applied < set[0].To && set[0].To <= through)
        : null;

    private RestoredState? ReadSlice(Slot through)
    {
        (LogSetReader reader, Queue<ReadOnlyMemory<byte>> slices) = _reading ??= Begin(FindNext(through)!);
        try
        {
            reader.Add(slices.Dequeue().Span);
            if (Active.Refusal is null)
            {
                return slices.Count == 0 ? reader.End() : null;
            }
        }
        catch (InvalidFrameException fault)
        {
            Active.Refusal = $"A change set does not fit the state of slot {log.Applied}: {fault.Message}.";
        }
        catch (DiskFullException shortage)
        {
            Active.Refusal = shortage.Message;
        }

        // The tables are incomplete, as after a snapshot that is refused. The replica tries a later snapshot.
        _reading = null;
        return null;
    }

    private (LogSetReader, Queue<ReadOnlyMemory<byte>>) Begin(List<SetPiece> set)
    {
        Invariant.Require(log.IsBetweenBatches, $"a change set begins inside the batch of slot {log.Applied}");
        var slices = new Queue<ReadOnlyMemory<byte>>();
        foreach (ReadOnlyMemory<byte> bytes in set.Select(piece => piece.Bytes))
        {
            for (int start = 0; start < bytes.Length; start += SliceBytes)
            {
                slices.Enqueue(bytes.Slice(start, Math.Min(SliceBytes, bytes.Length - start)));
            }
        }

        return (new LogSetReader(log.Own.Tables, log.Applied), slices);
    }
}
