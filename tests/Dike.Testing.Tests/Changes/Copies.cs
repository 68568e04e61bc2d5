using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Testing.Tests.Changes;

/// <summary>Snapshots in memory, and what a copy must have in common with its original.</summary>
internal static class Copies
{
    private const int BlockBytes = 4 << 10;

    public static SnapshotContent Save(AppliedRing applier)
    {
        var writer = new SnapshotWriter(applier, applier.Description.Group.Value, applier.Contract.Name, 0, BlockBytes);
        while (!writer.IsDone)
        {
            writer.Continue(int.MaxValue);
            Assert.Null(writer.Failure);
        }

        SnapshotInfo info = writer.End();
        IReadOnlyList<DraftBlock> blocks = writer.TakeBlocks();
        return new SnapshotContent(info, BlockBytes, (index, into) =>
        {
            ReadOnlySpan<byte> block = index < blocks.Count ? blocks[index].Bytes.Span : [];
            block.CopyTo(into);
            return block.Length;
        });
    }

    /// <summary>Loads a snapshot, and builds the indexes.</summary>
    public static RestoredState Load(SnapshotContent snapshot, int group, MachineType type)
    {
        RestoredState state = SnapshotLoader.Load(snapshot, group, type);
        while (state.Tables.All.Any(tables => tables.States.Indexes?.BuildSlice() == true))
        {
        }

        return state;
    }

    public static byte[] BytesOf(ChangeSetWriter writer)
    {
        byte[] set = writer.Next(int.MaxValue).ToArray();
        Assert.True(writer.IsDone, writer.Failure);
        return set;
    }

    /// <summary>The state and all that is derived from it. Only a log in memory has a snapshot of its own.</summary>
    public static string[] Describe(AppliedRing applier) =>
    [
        $"slot {applier.Applied}, chain {applier.Chain.Value}, configuration {applier.Configuration.Id}",
        $"hash {applier.ComputeHash()}, snapshot {(applier.Tables.All.All(table => table.Disk is null) ? Save(applier).Info.ContentHash : 0)}",
        .. applier.Rings.All.SelectMany(DescribeRing),
    ];

    private static string[] DescribeRing(AppliedRing ring)
    {
        RecordTable table = ring.Tables;
        OutboxTable outbox = table.Outbox;
        return
        [
            $"ring {ring.Description.Ring}, version {ring.Version.Number}, dormant {ring.IsDormant}",
            $"counts {string.Join(' ', RecordKinds.All.Select(kind => $"{kind.Section}={kind.CountIn(table)}"))}",
            $"migrated {table.Revision.MigratedHash}, dropped {table.Revision.DroppedCalls}, layouts {table.Layouts.Bytes}",
            $"timers {table.Timers.Schedules} {table.Timers.Origins} {table.Timers.NextDue} {string.Join(' ', table.Timers.Methods)}",
            $"outbox {outbox.Bytes} {outbox.BacklogBytes} {outbox.Effects.Stopped} {outbox.Waits.Index?.Next} {string.Join(' ', outbox.Receivers)}",
            $"owned {string.Join(' ', outbox.ToArray().Select(item => (outbox.OwnedBy(item.Key).Length, outbox.Peek(item.Key)?.Sequence)))}",
            $"events {table.Events.Retained.Bytes} {table.Events.Retained.Places} {table.Events.Slowest}",
            $"sessions {table.Sessions.Bytes} {table.Sessions.OldestUse}, results {table.Sessions.Idempotency.Bytes}",
            $"locks {table.Transactions.Timers} {string.Join(' ', table.States.Keys.Where(table.Transactions.IsContended))}",
            .. table.States.Indexes?.Open.Select(Describe) ?? [],
        ];
    }

    /// <summary>The kinds that a set puts, and with a minus those that it removes.</summary>
    public static HashSet<string> KindsIn(byte[] set)
    {
        HashSet<string> kinds = [];
        SnapshotSection section = default;
        new ChangeSetParser((next, _) => section = next, Note).Add(set);
        return kinds;

        void Note(ReadOnlySpan<byte> item) =>
            kinds.Add(section == SnapshotSection.Removals ? $"-{Payloads.Decode(item.ToArray(), Removal.Read).Section}" : $"{section}");
    }

    private static string Describe(LocalIndex index) => $"index {index.Reader.Definition.Name} "
        + string.Join(' ', index.Entries.Scan([], [0xFF, 0xFF, 0xFF, 0xFF]).Select(entry => Convert.ToHexString(entry.Bytes.Span)));
}
