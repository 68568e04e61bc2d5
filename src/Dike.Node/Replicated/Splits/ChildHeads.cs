using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The sections of a parent's snapshot or change set that each child gets in a form of its own. Under the split's seal they depend on that
/// seal alone, so all replicas end with the same children, at whichever slots they have copied.
/// </summary>
internal sealed class ChildHeads(SplitPlan plan)
{
    private ContentHeader _header;
    private Lineage? _lineage;
    private byte[]? _restore;
    private byte[]? _outbox;
    private long _lastEvent;

    /// <summary>Null unless the parent is sealed for this split. It may still have the seal of a cancelled one.</summary>
    public Seal? Seal { get; private set; }

    /// <summary>The slot that the children have reached.</summary>
    public Slot Slot => new(Seal?.Slot ?? _header.Slot);

    /// <inheritdoc cref="SealRules.MayHaveLostEvents"/>
    public bool MayHaveLostEvents => Seal?.MayHaveLostEvents ?? SealRules.MayHaveLostEvents(_header.Configuration, _lineage);

    public static bool Rewrites(SnapshotSection section) =>
        section is SnapshotSection.Header or SnapshotSection.Chain or SnapshotSection.Skipped
            or SnapshotSection.Seal or SnapshotSection.Lineage or SnapshotSection.Restore or SnapshotSection.OutboxHead;

    /// <summary>Takes an item of the parent, of any section. Call it for all of them before <see cref="ItemOf"/>.</summary>
    /// <exception cref="InvalidFrameException">The item is damaged, or is a spoiled seal.</exception>
    public void Note(SnapshotSection section, ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item);
        switch (section)
        {
            case SnapshotSection.Header:
                _header = ContentHeader.Read(item);
                break;
            case SnapshotSection.Seal when Seal.Read(ref reader) is { } seal && seal.Split == plan.Split:
                Seal = seal.IsSpoiled ? throw new InvalidFrameException("a deploy or a skipped slot has changed it since it was sealed") : seal;
                break;
            case SnapshotSection.Lineage:
                _lineage = Lineage.Read(ref reader);
                break;
            case SnapshotSection.Restore:
                _restore = item.ToArray();
                break;
            case SnapshotSection.OutboxHead:
                _outbox = item.ToArray();
                break;
            case SnapshotSection.FeedHead:
                _lastEvent = FeedHead.Read(ref reader).Last;
                break;
        }
    }

    /// <summary>A child's one item of a section that it <see cref="Rewrites"/>. Empty if the child has none.</summary>
    public ReadOnlyMemory<byte> ItemOf(SnapshotSection section, int child) => section switch
    {
        SnapshotSection.Header => Payloads.Encode(item => ContentHeader.Write(
            item, plan.FirstChild + child, Slot, plan.Founding, _header.Machine, Seal?.LogTime ?? _header.LogTime, bytesSinceDue: 0)),

        // The parent's chain has gone on since the seal, and no replica of the child compares an earlier slot.
        SnapshotSection.Chain => Payloads.Encode(item => item.UInt128((UInt128)(plan.FirstChild + child))),
        SnapshotSection.Lineage => Payloads.Encode(LineageOf(child).Write),
        SnapshotSection.Restore => Payloads.Encode(WriteRestore),
        SnapshotSection.OutboxHead when _outbox is not null => Payloads.Encode(WriteOutboxHead),
        _ => default,
    };

    private Lineage LineageOf(int child)
    {
        SplitPlace place = plan.Place;
        Invariant.Require(
            _lineage is null || (_lineage.Partition * place.Children, _lineage.Partitions * place.Children) == (place.First, place.Partitions),
            $"{place} does not divide {_lineage}");
        long sureThrough = MayHaveLostEvents ? _lineage?.SureThrough ?? 0 : _lastEvent;
        return new Lineage(place.First + child, place.Partitions, _lineage?.Origin ?? plan.Parent, MayHaveLostEvents, sureThrough);
    }

    /// <summary>The record that has the offset of <see cref="CommandContext.Index"/>, which only the seal knows.</summary>
    private void WriteRestore(WireWriter item)
    {
        item.Int64(Seal is null ? 0 : Seal.Index - Seal.Slot);
        if (_restore is null)
        {
            new RestoreTable().Write(item);
        }
        else
        {
            item.Raw(_restore.AsSpan(sizeof(long)));
        }
    }

    /// <summary>Each child draws an id of its own for its first message, because a receiver keeps one mark for each id.</summary>
    private void WriteOutboxHead(WireWriter item)
    {
        OutboxHead head = Payloads.Decode(_outbox, OutboxHead.Read);
        head.Id = 0;
        head.Write(item);
    }
}
