using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Divides a parent's snapshot among its children. It only sorts bytes, so it runs no user code and needs no memory for the states.
/// A snapshot under the seal gives the children's whole content. An earlier one gives its beginning, which change sets complete.
/// </summary>
internal sealed class SnapshotSplit
{
    private static readonly SnapshotSection[] Sections =
    [
        SnapshotSection.Header, SnapshotSection.Version, SnapshotSection.Chain, SnapshotSection.Skipped,
        .. RecordKinds.All.Select(kind => kind.Section),
    ];

    private readonly SnapshotContent _parent;
    private readonly int _group;
    private readonly SplitPlace _place;

    // How many items of each section each child gets. A section starts with its count, so this takes a pass of its own.
    private readonly Dictionary<SnapshotSection, int[]> _counts = [];

    /// <exception cref="InvalidFrameException">The snapshot is damaged, or cannot be divided.</exception>
    public SnapshotSplit(SnapshotContent parent, SplitPlan plan)
    {
        _parent = parent;
        _group = plan.Parent;
        _place = plan.Place;
        Heads = new ChildHeads(plan);
        var reader = new ContentReader(parent);
        byte format = BeginParent(reader);
        IsHead = format == ContentFormat.Head;
        foreach (SnapshotSection section in Sections.Where(reader.IsNext))
        {
            Survey(reader, section);
        }

        if ((reader.SharedKind ?? format) == ContentFormat.HeadWithRecords || reader.HasChanges || !reader.IsIntact())
        {
            throw new InvalidFrameException("its snapshot is damaged, or is not one that this replica took");
        }
    }

    /// <summary>The sections of a snapshot or of a change set's head, in their order.</summary>
    public static ReadOnlySpan<SnapshotSection> Order => Sections;

    public ChildHeads Heads { get; }

    /// <summary>Whether the states and idempotency records are on disk, where the caller divides them.</summary>
    public bool IsHead { get; }

    /// <summary>Writes the content of all children side by side.</summary>
    /// <param name="children">In their order.</param>
    /// <param name="flush">Called now and then, to take the finished blocks.</param>
    public void Write(SplitChild[] children, Action flush)
    {
        Invariant.Require(children.Length == _place.Children, $"{children.Length} children of {_place}");
        ContentWriter[] writers = [.. children.Select(child => new ContentWriter(child.Content))];
        var reader = new ContentReader(_parent);
        byte format = BeginParent(reader);
        Array.ForEach(children, child => child.Content.Append(SnapshotChanges.Start(format, hasChanges: Heads.Seal is null)));
        foreach (SnapshotSection section in Sections)
        {
            int count = reader.IsNext(section) ? reader.Section(section) : -1;
            if (ChildHeads.Rewrites(section) || HasOnlyCount(section))
            {
                Skip(reader, count);
                Rewrite(section, children, writers);
            }
            else if (count > 0 && section == SnapshotSection.Events && Heads.MayHaveLostEvents)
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

        if (reader.SharedKind is null)
        {
            reader.End();
        }

        if (!reader.IsIntact())
        {
            throw new InvalidFrameException("its snapshot is damaged");
        }
    }

    private static void Skip(ContentReader reader, int items)
    {
        for (; items > 0; items--)
        {
            reader.Item();
        }
    }

    private static void SkipContent(ContentReader reader)
    {
        foreach (SnapshotSection section in Sections.Where(reader.IsNext))
        {
            Skip(reader, reader.Section(section));
        }

        if (reader.HasHead)
        {
            reader.Single(SnapshotSection.Disk);
        }
    }

    /// <summary>In a shared log's snapshot, passes over the contents before the parent's.</summary>
    /// <returns>The format of the parent's content.</returns>
    private byte BeginParent(ContentReader reader)
    {
        byte format = reader.Begin();
        foreach (SavedRing saved in reader.Rings)
        {
            SkipContent(reader);
            format = reader.Begin();
            if (saved.Ring.Group == _group)
            {
                return format;
            }
        }

        return reader.SharedKind is null ? format : throw new InvalidFrameException("the snapshot of its shared log lacks it");
    }

    private bool HasOnlyCount(SnapshotSection section) => IsHead && section == SnapshotSection.States;

    private void Survey(ContentReader reader, SnapshotSection section)
    {
        bool isDivided = !ChildHeads.Rewrites(section) && !HasOnlyCount(section);
        int[] counts = new int[_place.Children];
        int shared = 0;
        for (int items = reader.Section(section); items > 0; items--)
        {
            ReadOnlySpan<byte> item = reader.Item();
            Heads.Note(section, item);
            int child = isDivided ? _place.ChildOf(section, item) : SplitPlace.All;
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
        for (int child = 0; child < children.Length; child++)
        {
            int keys = children[child].Records.States;
            ReadOnlyMemory<byte> item =
                section == SnapshotSection.States && keys > 0 ? Payloads.Encode(count => count.Int32(keys)) : Heads.ItemOf(section, child);
            if (!item.IsEmpty)
            {
                writers[child].Section(section, 1);
                writers[child].Copy(item.Span);
            }
            else if (section is SnapshotSection.Skipped or SnapshotSection.States)
            {
                writers[child].Section(section, 0);
            }
        }
    }
}
