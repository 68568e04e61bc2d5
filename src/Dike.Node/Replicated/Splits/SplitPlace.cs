using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Which partitions one parent becomes. Arcs are equal, so its children are consecutive.</summary>
/// <param name="First">The partition of its first child.</param>
/// <param name="Children">How many it has.</param>
/// <param name="Partitions">The ring's new count.</param>
internal readonly record struct SplitPlace(int First, int Children, int Partitions)
{
    /// <summary>In place of a child: each one gets the record.</summary>
    public const int All = -1;

    /// <summary>The memory of a mark of received messages, or of a transaction's tombstone.</summary>
    private const int MarkBytes = 64;

    /// <summary>An estimate of the memory that the records take which go to <see cref="All"/> children. Not replicated.</summary>
    public static long SharedBytes(RecordTable table, ConfigurationId configuration)
    {
        IdempotencyTable results = table.Sessions.Idempotency;
        EventQueue events = table.Events.Retained;
        long places = SealRules.MayHaveLostEvents(configuration, table.Lineage) ? events.Count : events.Places;
        long marks = table.Outbox.Head.Marks.Count + table.Transactions.Tombstones.Count;
        long ofCalls = table.Sessions.Bytes + (table.Disk is null ? results.Bytes : results.LocalBytes) + table.Layouts.Bytes;
        long ofErasures = table.ErasedKeys.MemoryBytes + table.Erasures.MemoryBytes;
        return ofCalls + ofErasures + (places * StoredEvent.PlaceBytes) + (marks * MarkBytes);
    }

    /// <summary>The child that gets a key, from 0.</summary>
    /// <exception cref="InvalidFrameException">The key is not the parent's.</exception>
    public int ChildOf(ReadOnlySpan<byte> utf8Key)
    {
        int child = KeyRing.PartitionOf(utf8Key, Partitions) - First;
        return child >= 0 && child < Children ? child : throw new InvalidFrameException("it has a key of another partition");
    }

    /// <summary>The child that gets an item of a snapshot or of a change set, or <see cref="All"/>.</summary>
    /// <exception cref="InvalidFrameException">The item cannot be given to a child.</exception>
    public int ChildOf(SnapshotSection section, ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item);
        return section switch
        {
            SnapshotSection.States => ChildOf(reader.Span()),
            SnapshotSection.Timers => ChildOf(TimerCodec.Read(ref reader).Key),
            SnapshotSection.Outbox => ChildOf(OutboxCodec.Read(ref reader).Key),

            // The place of an erased event has no key, and a cursor of any child may point to it.
            SnapshotSection.Events => StoredEvent.Read(ref reader) is { IsErased: false } stored ? ChildOf(stored.Key) : All,

            // These have no key, or only its hash. A retry, a late message or a purge looks for them in the child of its own key.
            // SharedBytes must count each of them that can grow.
            SnapshotSection.Horizon or SnapshotSection.Sessions or SnapshotSection.Releases => All,
            SnapshotSection.Transactions or SnapshotSection.Idempotency or SnapshotSection.Layouts => All,
            SnapshotSection.Erasures or SnapshotSection.ErasedKeys => All,
            SnapshotSection.Version or SnapshotSection.Revision or SnapshotSection.FeedHead or SnapshotSection.ClaimedRules => All,
            _ => throw new InvalidFrameException($"a split has no rule for its section {section}"),
        };
    }

    /// <summary>The child that has the record which a change set removes, or <see cref="All"/>.</summary>
    public int ChildOf(Removal removal) =>
        removal.Section is SnapshotSection.States or SnapshotSection.Timers or SnapshotSection.Outbox ? ChildOf(removal.Key) : All;

    private int ChildOf(string key) => ChildOf(System.Text.Encoding.UTF8.GetBytes(key));
}
