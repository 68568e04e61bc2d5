using Dike.Node.Packed;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>The first snapshot of one child of a split, and its records on disk, on their way into the stores.</summary>
internal sealed class ChildCopy(GroupId group, ISnapshotStore store, MachineType machine, int blockBytes)
{
    private readonly BlockCutter _content = new(blockBytes);
    private readonly DraftHandle _draft = new(blockBytes);
    private DiskRecords? _records;

    public GroupId Group => group;

    /// <summary>If not, it takes everything and stores nothing.</summary>
    public required bool IsWanted { get; init; }

    /// <summary>The size of its snapshot so far, which its state takes at least once it is loaded.</summary>
    public long Bytes => _content.Bytes;

    private GroupLayers? Layers => machine.Disk?.Of(group.Value);

    /// <summary>Drops what an earlier attempt has saved, which the journal does not name.</summary>
    public void DropEarlier()
    {
        if (IsWanted)
        {
            store.DropBehind(group, Slot.None);
            Layers?.Keep([]);
        }
    }

    public void BeginRecords()
    {
        if (IsWanted)
        {
            _records = new DiskRecords(Layers!.Begin(null, Slot.None)) { IsLoading = true };
        }
    }

    /// <exception cref="DiskFullException">There is no space for it.</exception>
    public void Add(PackedRecord record)
    {
        // Each key comes once, so the write needs no read.
        _records?.Remember(record with { Value = default });
        _records?.Put(record.Key.Span, record.Value.Span);
    }

    public SplitChild ToChild() => new(group.Value, _content, _records?.Totals ?? default);

    /// <exception cref="DiskFullException">There is no space for the finished blocks.</exception>
    public void Flush()
    {
        if (!IsWanted)
        {
            _draft.Drop();
        }

        if (_draft.Write(group, store, _content.Take()).Failure is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Loads the snapshot, and makes it durable.</summary>
    /// <exception cref="DiskFullException">There is no space for it.</exception>
    /// <exception cref="InvalidFrameException">It cannot be loaded.</exception>
    public SavedSnapshot Save(Slot slot, LogConfiguration founding)
    {
        UInt128 hash = _content.End();
        var info = new SnapshotInfo(slot, founding.Id, founding.Members, _content.Bytes, hash);
        Flush();
        if (_records is not null)
        {
            _records.Top.Seal();
            Layers!.Disk.Flush(Layers.Save(info, _records.Top));
            ReleaseRecords();
        }

        var saved = (SavedSnapshot)new SaveSnapshot(_draft, info, [], machine).Run(group, store)!;
        if (saved.Failure is { } failure)
        {
            throw failure as DiskFullException ?? (Exception)new InvalidFrameException($"its copy cannot be loaded: {failure.Message}");
        }

        Layers?.Keep([slot]);
        return saved;
    }

    /// <summary>Frees the space of a copy that has failed.</summary>
    public void Discard()
    {
        _draft.Drop();
        ReleaseRecords();
        DropEarlier();
    }

    private void ReleaseRecords()
    {
        _records?.Lease.Dispose();
        _records = null;
    }
}
