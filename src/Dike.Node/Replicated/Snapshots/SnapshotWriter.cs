using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the replicated state of one slot as a snapshot's content, a bounded number of bytes per turn, while later commands continue.
/// A shared log captures all its rings at once, and writes one after the other. Owned by <c>GroupSnapshots</c>.
/// </summary>
internal sealed class SnapshotWriter
{
    private readonly Slot _slot;
    private readonly LogConfiguration _configuration;
    private readonly BlockCutter _cutter;
    private readonly UInt128 _chain;
    private readonly TableWriter[] _tables;

    /// <summary>For a hosted ring's applier, it writes that ring alone, as if it had a log of its own.</summary>
    public SnapshotWriter(AppliedRing applier, int group, string machine, long bytesSinceDue, int blockBytes)
    {
        _slot = applier.Applied;
        _configuration = applier.Configuration;
        _chain = applier.Chain.Value;
        Invariant.Require(_configuration.IsKnown && _slot >= Slot.First, $"slot {_slot}");
        _cutter = new BlockCutter(blockBytes);
        bool isShared = applier.Type is SharedLogType;
        _tables =
        [
            new TableWriter(applier, StartOf(applier, group, machine), _cutter),
            .. (isShared ? applier.Rings.Hosted : [])
                .Select(ring => new TableWriter(ring, StartOf(ring, ring.Ring!.Group, ring.Ring.Machine), _cutter)),
        ];
        Frozen = FrozenLog.Of(_tables.Select(table => (isShared ? table.Ring?.Group ?? 0 : 0, table.Frozen)));
        if (isShared)
        {
            _cutter.Append(SharedContent.Start(Frozen is null ? ContentFormat.Whole : ContentFormat.Head));
            SavedRing[] rings = [.. applier.Tables.Rings.Select(table => new SavedRing(table.Ring!, HasHead: table.Disk is not null))];
            SharedContent.WriteRings(new ContentWriter(_cutter), rings);
        }

        _tables[0].WriteRecords(budget: blockBytes);

        ContentStart StartOf(AppliedRing ring, int itsGroup, string itsMachine) =>
            new(ring.Log, ring.Version.Number, ring.Tables.Level, itsGroup, itsMachine, bytesSinceDue);
    }

    /// <summary>The records on disk, if it writes a head. Its owner releases them.</summary>
    public FrozenLog? Frozen { get; }

    /// <summary>The slot whose state it writes.</summary>
    public Slot Slot => _slot;

    /// <summary>
    /// What this replica came to at the slot, for the other members; complete once all is written. The hash of the content would not do: when the next snapshot is due is in it
    /// too, and that depends on options.
    /// </summary>
    public Checkpoint Checkpoint =>
        new(_slot, _chain, _tables.Skip(1).Aggregate(_tables[0].Hash, (sum, table) => unchecked(sum + StateHash.OfRing(table.Ring!, table.Hash))));

    /// <summary>For <see cref="SlotTrail.States"/>. Complete once all is written.</summary>
    public ImmutableArray<(int Group, uint Hash)> RingHashes =>
        _tables.Length == 1 ? [(0, (uint)_tables[0].Hash)] : [.. _tables.Skip(1).Select(static table => (table.Ring!.Group, (uint)table.Hash))];

    /// <summary>Why no snapshot can come of it, or null: a key's state cannot be exported. Alike on every replica.</summary>
    public string? Failure => Array.Find(_tables, static table => table.Failure is not null) is { Failure: var (key, error) } failed
        ? $"The state of key '{PlainText.Escape(key)}'{(failed.Ring is { } ring ? $" of ring '{ring.Name}'" : "")} cannot be exported: "
            + $"{error.GetType()}: {error.Message.TrimEnd('.')}. There is no snapshot of slot {_slot}, and the log is not cut."
        : null;

    public bool IsDone => Array.TrueForAll(_tables, static table => table.IsDone);

    /// <summary>Whether only keys' states are left to write.</summary>
    public bool IsAtStates => _tables[^1].IsAtStates;

    /// <summary>How many bytes have been written.</summary>
    public long Bytes => _cutter.Bytes;

    /// <inheritdoc cref="TableWriter.BytesAside"/>
    public long BytesAside => _tables.Sum(static table => table.BytesAside);

    /// <inheritdoc cref="ContentWriter.ImageWork"/>
    public long ImageWork => _tables.Sum(static table => table.ImageWork);

    /// <inheritdoc cref="SnapshotKeys.LargestExport"/>
    public int LargestExport => _tables.Max(static table => table.LargestExport);

    /// <summary>The machine with one state for its partition that has the largest export, and the bytes of that.</summary>
    public (string Machine, int Bytes) LargestPiece => _tables.Select(static table => table.Piece).MaxBy(static piece => piece.Bytes);

    /// <summary>Writes records until it has done so many bytes of work, or none is left; one at least.</summary>
    public void Continue(int budget)
    {
        long until = _cutter.Bytes + ImageWork + budget;
        foreach (TableWriter table in _tables.Where(static table => !table.IsDone))
        {
            table.Continue(budget);
            if (!table.IsDone || _cutter.Bytes + ImageWork >= until)
            {
                break;
            }
        }

        if (Failure is not null)
        {
            Detach();
        }
    }

    /// <summary>Lets go of the state: nothing more is set aside.</summary>
    public void Detach() => Array.ForEach(_tables, static table => table.Detach());

    /// <summary>Hands out the blocks that were finished since the last call.</summary>
    public IReadOnlyList<DraftBlock> TakeBlocks() => _cutter.Take();

    /// <summary>All is written: ends the last block.</summary>
    /// <returns>What the snapshot is.</returns>
    public SnapshotInfo End()
    {
        Invariant.Require(IsDone, $"the snapshot of {_slot} ends after {Bytes} bytes");
        Detach();
        UInt128 hash = _cutter.End();
        return new SnapshotInfo(_slot, _configuration.Id, _configuration.Members, _cutter.Bytes, hash);
    }
}
