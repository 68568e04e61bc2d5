using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Writes the snapshots of a sealed group's children. It only sorts bytes, so it runs no user code and needs no memory for the states.
/// The result depends on the seal, and not on the slot at which the parent's snapshot was taken.
/// </summary>
internal sealed class SnapshotSplit
{
    /// <summary>The sections that every child gets in a form of its own.</summary>
    private static readonly SnapshotSection[] Rewritten =
        [SnapshotSection.Seal, SnapshotSection.Lineage, SnapshotSection.Restore, SnapshotSection.OutboxHead];

    private readonly SnapshotContent _parent;
    private readonly SplitPlace _place;
    private readonly int _parentGroup;
    private readonly string _machine;
    private readonly Dictionary<SnapshotSection, byte[]> _singles = [];

    // How many items of each section each child gets. A section starts with its count, so this takes a pass of its own.
    private readonly Dictionary<SnapshotSection, int[]> _counts = [];
    private long _lastEvent;

    /// <exception cref="InvalidFrameException">The snapshot is damaged, or cannot be divided.</exception>
    public SnapshotSplit(SnapshotContent parent, int parentGroup, SplitPlace place)
    {
        _parent = parent;
        _parentGroup = parentGroup;
        _place = place;
        _machine = SnapshotLoader.MachineOf(parent);
        ContentReader reader = Open(out byte format, out _);
        IsHead = format == SnapshotHead.Format;
        foreach (SnapshotSection section in Sections(reader))
        {
            Survey(reader, section);
        }

        if (format == SnapshotHead.FormatWithRecords || !reader.IsIntact() || !_singles.TryGetValue(SnapshotSection.Seal, out byte[]? seal))
        {
            throw new InvalidFrameException("its snapshot is damaged, or is not one that this replica took under the seal");
        }

        Seal = Payloads.Decode(seal, Seal.Read);
    }

    public Seal Seal { get; }

    /// <summary>Whether the states and idempotency records are on disk, where the caller divides them.</summary>
    public bool IsHead { get; }

    /// <summary>Writes the content of all children side by side.</summary>
    /// <param name="children">In their order.</param>
    /// <param name="founding">The configuration in which they start.</param>
    /// <param name="flush">Called now and then, to take the finished blocks.</param>
    public void Write(SplitChild[] children, LogConfiguration founding, Action flush)
    {
        Invariant.Require(children.Length == _place.Children && !Seal.IsSpoiled, $"{children.Length} children of {_place} under {Seal}");
        ContentWriter[] writers = [.. children.Select(child => new ContentWriter(child.Content))];
        ContentReader reader = Open(out byte format, out byte[] version);
        foreach ((SplitChild child, ContentWriter writer) in children.Zip(writers))
        {
            child.Content.Append([.. SnapshotWriter.Magic, format]);
            WriteStart(writer, child.Group, founding, version);
        }

        foreach (SnapshotSection section in RecordTable.Kinds.Select(kind => kind.Section))
        {
            int count = reader.IsNext(section) ? reader.Section(section) : -1;
            if (Rewritten.Contains(section) || HasOnlyCount(section))
            {
                Skip(reader, count);
                Rewrite(section, children, writers);
            }
            else if (count > 0 && section == SnapshotSection.Events && Seal.MayHaveLostEvents)
            {
                DivideEvents(reader, count, writers, flush);
            }
            else if (count >= 0)
            {
                Divide(reader, section, count, writers, flush);
            }
        }

        if (IsHead)
        {
            ReadOnlySpan<byte> summary = reader.Single(SnapshotSection.Disk)[(2 * sizeof(ulong))..];
            foreach ((SplitChild child, ContentWriter writer) in children.Zip(writers))
            {
                SnapshotHead.End(writer, new StateHash(), child.Records.Sum, summary);
            }
        }

        reader.End();
        if (!reader.IsIntact())
        {
            throw new InvalidFrameException("its snapshot is damaged");
        }
    }

    private static IEnumerable<SnapshotSection> Sections(ContentReader reader) => RecordTable.Kinds.Select(kind => kind.Section).Where(reader.IsNext);

    private static void Skip(ContentReader reader, int items)
    {
        for (; items > 0; items--)
        {
            reader.Item();
        }
    }

    private static void WriteSingle(ContentWriter writer, SnapshotSection section, Action<WireWriter> write)
    {
        writer.Section(section, 1);
        write(writer.Item);
        writer.EndItem();
    }

    private bool HasOnlyCount(SnapshotSection section) => IsHead && section == SnapshotSection.States;

    /// <summary>A reader at the first of the <see cref="RecordTable.Kinds"/>.</summary>
    private ContentReader Open(out byte format, out byte[] version)
    {
        var reader = new ContentReader(_parent);
        format = reader.Begin();
        reader.Single(SnapshotSection.Header);
        version = reader.Single(SnapshotSection.Version).ToArray();
        reader.Single(SnapshotSection.Chain);
        Skip(reader, reader.Section(SnapshotSection.Skipped));
        return reader;
    }

    private void Survey(ContentReader reader, SnapshotSection section)
    {
        if (Rewritten.Contains(section))
        {
            _singles[section] = reader.Single(section).ToArray();
            return;
        }

        int items = reader.Section(section);
        if (HasOnlyCount(section))
        {
            Skip(reader, items);
            return;
        }

        int[] counts = new int[_place.Children];
        int shared = 0;
        for (; items > 0; items--)
        {
            ReadOnlySpan<byte> item = reader.Item();
            if (section == SnapshotSection.FeedHead)
            {
                var head = new WireReader(item);
                _lastEvent = FeedHead.Read(ref head).Last;
            }

            int child = _place.ChildOf(section, item);
            if (child == SplitPlace.All)
            {
                shared++;
            }
            else
            {
                counts[child]++;
            }
        }

        _counts[section] = Array.ConvertAll(counts, own => own + shared);
    }

    private void WriteStart(ContentWriter writer, int group, LogConfiguration founding, byte[] version)
    {
        var slot = new Slot(Seal.Slot);
        WriteSingle(writer, SnapshotSection.Header, item => SnapshotWriter.WriteHeader(item, group, slot, founding, _machine, Seal.LogTime, 0));
        WriteSingle(writer, SnapshotSection.Version, item => item.Raw(version));

        // The parent's chain has gone on since the seal, and no replica of the child compares an earlier slot.
        WriteSingle(writer, SnapshotSection.Chain, item => item.UInt128((UInt128)group));
        writer.Section(SnapshotSection.Skipped, 0);
    }

    private void Divide(ContentReader reader, SnapshotSection section, int items, ContentWriter[] writers, Action flush)
    {
        const int FlushBytes = 1 << 20;
        int[] counts = _counts[section];
        Invariant.Require(counts.Sum() >= items, $"the children get {counts.Sum()} of {items} items of {section}");
        for (int child = 0; child < writers.Length; child++)
        {
            // A replica that writes the same state leaves an empty section out, unless the format always has it.
            if (counts[child] > 0 || items == 0 || section is SnapshotSection.Timers or SnapshotSection.States)
            {
                writers[child].Section(section, counts[child]);
            }
        }

        for (long unflushed = 0; items > 0; items--)
        {
            ReadOnlySpan<byte> item = reader.Item();
            int child = _place.ChildOf(section, item);
            foreach (ContentWriter writer in child == SplitPlace.All ? writers : writers.AsSpan(child, 1))
            {
                writer.Copy(item);
                unflushed += item.Length;
            }

            if (unflushed >= FlushBytes)
            {
                flush();
                unflushed = 0;
            }
        }
    }

    /// <summary>After a forced recovery a cursor counts only if its event is there, so each child keeps the places of its siblings' events.</summary>
    private void DivideEvents(ContentReader reader, int items, ContentWriter[] writers, Action flush)
    {
        const int FlushItems = 256;
        Array.ForEach(writers, writer => writer.Section(SnapshotSection.Events, items));
        for (; items > 0; items--)
        {
            ReadOnlySpan<byte> item = reader.Item();
            int home = _place.ChildOf(SnapshotSection.Events, item);
            StoredEvent whole = Payloads.Decode(item.ToArray(), StoredEvent.Read);
            foreach ((int child, ContentWriter writer) in writers.Index())
            {
                (child == home ? whole : whole.ToPlace()).Write(writer.Item);
                writer.EndItem();
            }

            if (items % FlushItems == 0)
            {
                flush();
            }
        }
    }

    private void Rewrite(SnapshotSection section, SplitChild[] children, ContentWriter[] writers)
    {
        byte[]? own = _singles.GetValueOrDefault(section);
        for (int child = 0; child < children.Length; child++)
        {
            switch (section)
            {
                case SnapshotSection.Lineage:
                    WriteSingle(writers[child], section, LineageOf(child, own is null ? null : Payloads.Decode(own, Lineage.Read)).Write);
                    break;
                case SnapshotSection.Restore:
                    WriteSingle(writers[child], section, item => WriteRestore(item, own));
                    break;
                case SnapshotSection.OutboxHead when own is not null:
                    WriteSingle(writers[child], section, item => WriteOutboxHead(item, own));
                    break;
                case SnapshotSection.States when children[child].Records.States is > 0 and int keys:
                    WriteSingle(writers[child], section, item => item.Int32(keys));
                    break;
                case SnapshotSection.States:
                    writers[child].Section(section, 0);
                    break;
            }
        }
    }

    private Lineage LineageOf(int child, Lineage? parent)
    {
        Invariant.Require(
            parent is null || (parent.Partition * _place.Children, parent.Partitions * _place.Children) == (_place.First, _place.Partitions),
            $"{_place} does not divide {parent}");
        long sureThrough = Seal.MayHaveLostEvents ? parent?.SureThrough ?? 0 : _lastEvent;
        return new Lineage(_place.First + child, _place.Partitions, parent?.Origin ?? _parentGroup, Seal.MayHaveLostEvents, sureThrough);
    }

    /// <summary>The record that has the offset of <see cref="CommandContext.Index"/>.</summary>
    private void WriteRestore(WireWriter item, byte[]? own)
    {
        item.Int64(Seal.Index - Seal.Slot);
        if (own is null)
        {
            new RestoreTable().Write(item);
        }
        else
        {
            item.Raw(own.AsSpan(sizeof(long)));
        }
    }

    /// <summary>Each child draws an id of its own for its first message, because a receiver keeps one mark for each id.</summary>
    private static void WriteOutboxHead(WireWriter item, byte[] own)
    {
        OutboxHead head = Payloads.Decode(own, OutboxHead.Read);
        head.Id = 0;
        head.Write(item);
    }
}
