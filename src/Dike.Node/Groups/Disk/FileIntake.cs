using Dike.Node.Packed;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>For a replica in memory: writes the head and its records as one snapshot file, which needs no store for records.</summary>
internal sealed class FileIntake : RecordIntake
{
    private readonly SnapshotContent _head;
    private readonly GroupId _group;
    private readonly ISnapshotStore _store;
    private readonly DraftHandle _draft;
    private readonly BlockCutter _cutter;
    private readonly ContentWriter _content;
    private readonly RecordScale _scale = new();
    private UInt128 _sum;

    public FileIntake(DraftHandle draft, SnapshotInfo head, GroupId group, ISnapshotStore store)
        : base(draft, head)
    {
        (_head, _group, _store) = (draft.Read(head), group, store);
        (_draft, _cutter) = (new DraftHandle(_head.BlockBytes), new BlockCutter(_head.BlockBytes));
        _content = new ContentWriter(_cutter);
    }

    protected override UInt128 Sum => _sum;

    public override (DraftHandle Draft, SnapshotInfo Info) Finish()
    {
        SnapshotInfo info = Head with { ContentHash = _cutter.End(), Bytes = _cutter.Bytes };
        WriteBlocks();
        return (_draft, info);
    }

    public override void Drop() => _draft.Drop();

    protected override Slot Start(int ring, bool mayReuse)
    {
        if (_cutter.Bytes == 0)
        {
            CopyHead();
        }

        _sum = 0;
        return Slot.None;
    }

    protected override void End(int ring)
    {
        if (ring != 0)
        {
            _content.EndItem();
        }
    }

    protected override void Add(PackedRecord record)
    {
        if (_scale.Weigh(record.Key.Span, record.Value.Span) is ({ States: > 0 } or { Results: > 0 }) and var weight)
        {
            _sum = unchecked(_sum + weight.Sum);
            SnapshotHead.Append(_content, record);
            WriteBlocks();
        }
    }

    private void CopyHead()
    {
        // The copy gets a hash of its own, which would hide the damage.
        var reader = new ContentReader(_head);
        reader.Begin();
        if (!reader.IsIntact())
        {
            throw new InvalidFrameException("the hash of its content does not fit");
        }

        // The first bytes of a group's own head give way to others. A shared log's stays whole.
        _cutter.Append(reader.SharedKind is null
            ? SnapshotChanges.Start(ContentFormat.HeadWithRecords, reader.HasChanges)
            : SharedContent.Prefix(Head.Bytes).Span);
        int skipped = reader.SharedKind is null ? (int)_cutter.Bytes : 0;
        byte[] block = new byte[_head.BlockBytes];
        for (int index = 0; (long)index * block.Length < Head.Bytes; index++)
        {
            _cutter.Append(block.AsSpan((index == 0 ? skipped : 0).._head.Read(index, block)));
            WriteBlocks();
        }
    }

    private void WriteBlocks()
    {
        if (_cutter.Take() is { Count: > 0 } blocks && _draft.Write(_group, _store, blocks).Failure is { } failure)
        {
            throw failure;
        }
    }
}
