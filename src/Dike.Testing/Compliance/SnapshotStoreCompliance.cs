using System.Collections.Immutable;
using Dike.Storage;
using Dike.Testing.Compliance;

namespace Dike.Testing;

/// <summary>What every <see cref="ISnapshotStore"/> must do.</summary>
internal static class SnapshotStoreCompliance
{
    /// <summary>The cases. Each needs a place of its own; they open the store again without closing it, as it has nothing to close.</summary>
    public static ImmutableArray<ComplianceCase<ISnapshotStore>> Cases { get; } =
    [
        Case("Read_Empty_GivesNothing", "a store without snapshots lists and reads none", SnapshotStoreCases.Empty),
        Case("Save_ContentOfManySizes_IsReadBackExactly", "what was saved comes back byte for byte, after the store was opened again", SnapshotStoreCases.ManySizes),
        Case("ReadBlocks_Some_GivesThose", "some blocks can be read without the rest, and none of a snapshot that is not there", SnapshotStoreCases.SomeBlocks),
        Case("Save_Many_KeepsTheLastTwoOfEachGroup", "of each group the last two snapshots are kept", SnapshotStoreCases.KeepsTwo),
        Case("DropBehind_SavedButNotNamedByTheLog_LeavesRoomForTheNext", "what the log does not name is dropped and does not push out what it names", SnapshotStoreCases.DropBehind),
        Case("Save_EndsHalfway_LeavesNothingOfIt", "a snapshot is there whole or not at all, wherever its saving ends, and those before it are", SnapshotStoreCases.EndsHalfway),
        Case("Begin_BlocksInAnyOrder_CanBeReadAndAreThereOnceComplete", "a snapshot is written block by block, several at once, and can be read before anybody else sees it", SnapshotStoreCases.Drafts),
        Case("Begin_NeverCompleted_LeavesNothingOfIt", "what is given up, or forgotten with its process, is not there and keeps nobody from the next", SnapshotStoreCases.NeverCompleted),
        Case("Begin_AfterOneWasForgotten_ResumesOnlyItsOwnBlocks", "blocks that a draft has from an earlier process are those of the very same snapshot", SnapshotStoreCases.Resumed),
        Case("Save_SameSlotAgain_ReplacesIt", "a snapshot replaces one of the same slot", SnapshotStoreCases.SameSlot),
    ];

    private static ComplianceCase<ISnapshotStore> Case(string name, string promise, Action<Func<ISnapshotStore>> run) => new(name, promise, open =>
    {
        run(open);
        return Task.CompletedTask;
    });
}
