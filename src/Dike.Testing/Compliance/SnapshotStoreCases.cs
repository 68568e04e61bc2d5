using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Compliance;

/// <summary>How the promises of a snapshot store are found out; the list of them is <see cref="SnapshotStoreCompliance"/>.</summary>
internal static class SnapshotStoreCases
{
    private static readonly GroupId Group = new(7);
    private static readonly (int Bytes, int BlockBytes)[] Sizes = [(1, 64), (64, 64), (65, 64), (1000, 64), (300_000, 4096)];

    public static void Empty(Func<ISnapshotStore> open)
    {
        ISnapshotStore store = open();
        RequireSlots(store, Group);
        Finding.Unless(store.Read(Group, new Slot(1), 1, out SnapshotInfo? info).Count == 0 && info is null, $"it reads {info}");
        RequireBlocks([], store.ReadBlocks(Group, new Slot(1), 1, 0, 1), "of no snapshot");
    }

    public static void ManySizes(Func<ISnapshotStore> open)
    {
        for (int i = 0; i < Sizes.Length; i++)
        {
            (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(9 + i, Sizes[i].Bytes, Sizes[i].BlockBytes);
            open().Save(Group, info, blocks);

            IReadOnlyList<ReadOnlyMemory<byte>> read = open().Read(Group, info.Slot, info.ContentHash, out SnapshotInfo? found);

            Finding.Unless(info.Equals(found), $"snapshot {info} comes back as {found}");
            RequireBlocks(blocks, read, $"of {Sizes[i].Bytes} bytes");
        }
    }

    public static void SomeBlocks(Func<ISnapshotStore> open)
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(9, 1000, 64);
        ISnapshotStore store = open();
        store.Save(Group, info, blocks);

        RequireBlocks(blocks[3..5], store.ReadBlocks(Group, info.Slot, info.ContentHash, 3, 2), "from 3, 2");
        RequireBlocks(blocks[15..], store.ReadBlocks(Group, info.Slot, info.ContentHash, 15, 9), "from 15, 9 where one is left");
        RequireBlocks([], store.ReadBlocks(Group, info.Slot, info.ContentHash, 16, 1), "behind the last");
        RequireBlocks([], store.ReadBlocks(Group, info.Slot, info.ContentHash + 1, 0, 1), "of another content");
        RequireBlocks([], store.ReadBlocks(new GroupId(8), info.Slot, info.ContentHash, 0, 1), "of another group");
    }

    public static void KeepsTwo(Func<ISnapshotStore> open)
    {
        ISnapshotStore store = open();
        foreach (int slot in new[] { 5, 20, 100, 1000 })
        {
            (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(slot, 100, 64);
            store.Save(Group, info, blocks);
            store.Save(new GroupId(71), info, blocks);
        }

        RequireSlots(open(), Group, 1000, 100);
        RequireSlots(open(), new GroupId(71), 1000, 100);
        RequireSlots(open(), new GroupId(1));
    }

    /// <summary>A process ended before its log named the snapshot of slot 20; the next one must not lose that of slot 5, which it does name, to that of slot 30.</summary>
    public static void DropBehind(Func<ISnapshotStore> open)
    {
        foreach (int slot in new[] { 5, 20 })
        {
            (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(slot, 100, 64);
            open().Save(Group, info, blocks);
            open().Save(new GroupId(8), info, blocks);
        }

        ISnapshotStore store = open();
        store.DropBehind(Group, new Slot(5));
        RequireSlots(store, Group, 5);
        (SnapshotInfo next, ReadOnlyMemory<byte>[] content) = SnapshotSample.Make(30, 100, 64);
        store.Save(Group, next, content);

        RequireSlots(open(), Group, 30, 5);
        RequireSlots(open(), new GroupId(8), 20, 5);
        open().DropBehind(Group, Slot.None);
        RequireSlots(open(), Group);
    }

    /// <summary>The process ends with each block that the store takes, however often it takes them.</summary>
    public static void EndsHalfway(Func<ISnapshotStore> open)
    {
        (SnapshotInfo old, ReadOnlyMemory<byte>[] oldBlocks) = SnapshotSample.Make(5, 300, 64);
        (SnapshotInfo next, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(20, 300, 64);
        open().Save(Group, old, oldBlocks);
        bool isSaved = false;
        for (int taken = 0; !isSaved; taken++)
        {
            isSaved = TrySave(open(), next, new EndingBlocks(blocks, taken));
            RequireSlots(open(), Group, isSaved ? [20, 5] : [5]);
            RequireBlocks(oldBlocks, open().Read(Group, old.Slot, old.ContentHash, out _), $"of the snapshot before, after block {taken}");
        }

        RequireBlocks(blocks, open().Read(Group, next.Slot, next.ContentHash, out _), "of the snapshot that was saved at last");
    }

    public static void Drafts(Func<ISnapshotStore> open)
    {
        (SnapshotInfo first, ReadOnlyMemory<byte>[] firstBlocks) = SnapshotSample.Make(5, 300, 64);
        (SnapshotInfo second, ReadOnlyMemory<byte>[] secondBlocks) = SnapshotSample.Make(20, 290, 64);
        ISnapshotStore store = open();
        using ISnapshotDraft one = store.Begin(Group, 64);
        using ISnapshotDraft other = store.Begin(Group, 64, second);
        foreach (int index in new[] { 4, 0, 3, 1, 2 })
        {
            one.Write(index, firstBlocks[index].Span);
            other.Write(index, secondBlocks[index].Span);
        }

        RequireBlocks(firstBlocks, Read(one, firstBlocks.Length), "of the first draft");
        RequireBlocks(secondBlocks, Read(other, secondBlocks.Length), "of the second draft");
        RequireSlots(store, Group);
        other.Complete(second);
        RequireSlots(store, Group, 20);
        one.Complete(first);

        RequireSlots(open(), Group, 20, 5);
        RequireBlocks(firstBlocks, open().Read(Group, first.Slot, first.ContentHash, out _), "of the first snapshot");
        RequireBlocks(secondBlocks, open().Read(Group, second.Slot, second.ContentHash, out _), "of the second snapshot");
    }

    public static void NeverCompleted(Func<ISnapshotStore> open)
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(20, 300, 64);
        ISnapshotStore store = open();
        using (ISnapshotDraft draft = store.Begin(Group, 64))
        {
            draft.Write(0, blocks[0].Span);
        }

        RequireSlots(store, Group);
        ISnapshotDraft forgotten = store.Begin(Group, 64);
        forgotten.Write(1, blocks[1].Span);
        ISnapshotStore next = open();
        RequireSlots(next, Group);
        next.Save(Group, info, blocks);

        RequireSlots(open(), Group, 20);
        RequireBlocks(blocks, open().Read(Group, info.Slot, info.ContentHash, out _), "of the next snapshot");
    }

    public static void Resumed(Func<ISnapshotStore> open)
    {
        (SnapshotInfo info, ReadOnlyMemory<byte>[] blocks) = SnapshotSample.Make(20, 6400, 64);
        (SnapshotInfo other, ReadOnlyMemory<byte>[] otherBlocks) = SnapshotSample.Make(21, 6400, 64);
        foreach ((SnapshotInfo next, ReadOnlyMemory<byte>[] nextBlocks) in new[] { (info, blocks), (other, otherBlocks) })
        {
            ISnapshotDraft forgotten = open().Begin(Group, 64, info);
            for (int index = 10; index < 80; index++)
            {
                forgotten.Write(index, blocks[index].Span);
            }

            using ISnapshotDraft draft = open().Begin(Group, 64, next);
            foreach (int index in Enumerable.Range(0, nextBlocks.Length).Where(index => index == 10 || !draft.Resumed.Contains(index)))
            {
                draft.Write(index, nextBlocks[index].Span);
            }

            RequireBlocks(nextBlocks, Read(draft, nextBlocks.Length), $"of the draft of {next}, after one of {info} was forgotten");
            draft.Complete(next);
            RequireBlocks(nextBlocks, open().Read(Group, next.Slot, next.ContentHash, out _), $"of {next}");
        }
    }

    public static void SameSlot(Func<ISnapshotStore> open)
    {
        ISnapshotStore store = open();
        (SnapshotInfo first, ReadOnlyMemory<byte>[] firstBlocks) = SnapshotSample.Make(5, 100, 64);
        (SnapshotInfo second, ReadOnlyMemory<byte>[] secondBlocks) = SnapshotSample.Make(5, 101, 64);
        store.Save(Group, first, firstBlocks);
        store.Save(Group, second, secondBlocks);

        RequireSlots(store, Group, 5);
        RequireBlocks([], store.Read(Group, first.Slot, first.ContentHash, out _), "of the replaced snapshot");
        RequireBlocks(secondBlocks, store.Read(Group, second.Slot, second.ContentHash, out _), "of the new snapshot");
    }

    private static ReadOnlyMemory<byte>[] Read(ISnapshotDraft draft, int blocks) => [.. Enumerable.Range(0, blocks).Select(index =>
    {
        byte[] block = new byte[64];
        return new ReadOnlyMemory<byte>(block, 0, draft.Read(index, block));
    })];

    private static bool TrySave(ISnapshotStore store, SnapshotInfo snapshot, EndingBlocks blocks)
    {
        try
        {
            store.Save(Group, snapshot, blocks);
            return true;
        }
#pragma warning disable CA1031 // The store may wrap what ends it.
        catch (Exception) when (blocks.HasEnded)
#pragma warning restore CA1031
        {
            return false;
        }
    }

    private static void RequireSlots(ISnapshotStore store, GroupId group, params long[] slots) =>
        Finding.UnlessEqual(slots.Select(slot => new Slot(slot).ToString()), store.List(group).Select(slot => slot.ToString()), $"snapshots of group {group}");

    private static void RequireBlocks(IReadOnlyList<ReadOnlyMemory<byte>> expected, IReadOnlyList<ReadOnlyMemory<byte>> actual, string which) =>
        Finding.UnlessEqual(expected.Select(Hex), actual.Select(Hex), $"blocks {which}");

    private static string Hex(ReadOnlyMemory<byte> block) => Convert.ToHexString(block.Span);
}
