using Dike.Node.Packed;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>One child of a split on its way: the draft of its first snapshot, its records on disk, and the state that those hold.</summary>
internal sealed class ChildCopy(GroupId group, ISnapshotStore store, MachineType machine, int blockBytes)
{
    private readonly BlockCutter _content = new(blockBytes);
    private readonly DraftHandle _draft = new(blockBytes);
    private DiskRecords? _records;
    private RestoredState? _state;
    private ChangeSetReader? _set;
    private FrozenRecords? _frozen;
    private SnapshotInfo? _info;

    public GroupId Group => group;

    /// <summary>If not, it takes a snapshot's content and stores nothing.</summary>
    public required bool IsWanted { get; init; }

    /// <summary>The size of its snapshot so far, which its state takes at least once it is loaded.</summary>
    public long Bytes => _content.Bytes;

    /// <summary>From <see cref="Load"/> on, and between sets.</summary>
    public RestoredState State => _state!;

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

    public SplitChild ToChild() => new(_content, _records?.Totals ?? default);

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

    /// <summary>Builds its state from what it has got of the parent's snapshot. The draft stays open.</summary>
    /// <exception cref="DiskFullException">There is no space for it.</exception>
    /// <exception cref="InvalidFrameException">It cannot be loaded.</exception>
    public void Load(Slot slot, LogConfiguration founding)
    {
        Flush();
        _records?.Top.Seal();
        (ReadOnlyMemory<byte> open, UInt128 hash) = _content.Peek();
        var info = new SnapshotInfo(slot, founding.Id, founding.Members, Bytes, hash);
        _state = SnapshotLoader.Load(new SnapshotContent(info, blockBytes, Read), group.Value, machine, _records?.Lease);
        ReleaseRecords();
        if (_state.Tables.Revision.IsForeign)
        {
            throw new InvalidFrameException("its data is that of another build. Finish the deploy, and split the ring then");
        }

        int Read(int index, Span<byte> into)
        {
            if (index < Bytes / blockBytes)
            {
                return _draft.Read(info).Read(index, into);
            }

            open.Span.CopyTo(into);
            return open.Length;
        }
    }

    /// <summary>Spares the look-ups a wait after the switch. What lacks memory or space now is built then.</summary>
    public void BuildIndexes(Action afterSlice)
    {
        while (State.Tables.States.Indexes?.BuildSlice() == true)
        {
            afterSlice();
        }
    }

    /// <exception cref="DiskFullException">There is no space for it.</exception>
    /// <exception cref="InvalidFrameException">It cannot be applied.</exception>
    public void Apply(ChildSet piece)
    {
        _set ??= new ChangeSetReader(State.Tables, group.Value, State.Slot);
        _set.Add(piece.Whole);
        SnapshotChanges.Append(new ContentWriter(_content), piece.Stored);
        Flush();
        if (_set.IsComplete)
        {
            _state = _set.End() with { Format = ContentFormat.WithChanges };
            _set = null;
        }
    }

    /// <summary>Its state is that of the seal: ends its content, and hands its records to the store.</summary>
    /// <exception cref="DiskFullException">There is no space for it.</exception>
    public void End()
    {
        RecordTable tables = State.Tables;
        Invariant.Require(_set is null && SealRules.IsDrained(tables), $"child {group} ends with a part of a set, a lock or a message");
        _frozen = tables.States.Dirty?.Freeze(State.Slot);
        _frozen?.Continue(long.MaxValue);
        if (_frozen?.Failure is var (key, error))
        {
            throw new InvalidFrameException($"the state of key '{PlainText.Escape(key)}' cannot be exported: {error.GetType()}");
        }

        if (_frozen is not null && State.Format == ContentFormat.WithChanges)
        {
            ReadOnlyMemory<byte> summary = SnapshotHead.Summarize(tables, isUsed: State.Version > 0);
            SnapshotHead.End(new ContentWriter(_content), new StateHash(), _frozen.Layer.Totals.Sum, summary.Span);
        }

        UInt128 hash = _content.End();
        _info = new SnapshotInfo(State.Slot, State.Configuration.Id, State.Configuration.Members, Bytes, hash);
        Flush();
        _frozen?.Save(_info);
    }

    /// <summary>Makes its snapshot durable.</summary>
    /// <exception cref="DiskFullException">There is no space for it.</exception>
    public SavedSnapshot Save()
    {
        _frozen?.Flush();
        _draft.Complete(_info!);
        _frozen?.Release();
        Layers?.Keep([State.Slot]);
        return new SavedSnapshot(_info!, State, null);
    }

    /// <summary>Frees the memory and the space of a copy that has failed, or is not wanted any more.</summary>
    public void Discard()
    {
        _draft.Drop();
        _frozen?.Release();
        _state?.Tables.Release();
        ReleaseRecords();
        DropEarlier();
    }

    private void ReleaseRecords()
    {
        _records?.Lease.Dispose();
        _records = null;
    }
}
