using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Tests.Compliance;

/// <summary>The suite must catch a snapshot store that breaks a promise.</summary>
public sealed class SnapshotStoreComplianceTests
{
    [Theory]
    [InlineData(1, "Save_Many_KeepsTheLastTwoOfEachGroup", "of 2 snapshots of group 7 (found 1) number 2 is none, expected 100")]
    [InlineData(2, "Save_ContentOfManySizes_IsReadBackExactly", "of 2 blocks of 65 bytes (found 2) number 2 is ,")]
    [InlineData(3, "DropBehind_SavedButNotNamedByTheLog_LeavesRoomForTheNext", "of 1 snapshots of group 7 (found 2)")]
    [InlineData(4, "Save_EndsHalfway_LeavesNothingOfIt", "of 1 snapshots of group 7 (found 2) number 1 is 20")]
    public async Task RunAsync_BrokenStore_SaysWhatHappened(int fault, string name, string happened)
    {
        BrokenSnapshotStore store = new(fault);

        ComplianceException error = await Assert.ThrowsAsync<ComplianceException>(() => SnapshotStoreCompliance.Cases.Single(one => one.Name == name).RunAsync(() => store));

        Assert.Contains(happened, error.Message, StringComparison.Ordinal);
    }

    /// <summary>1 keeps one snapshot only, 2 loses the last of several blocks, 3 drops nothing, 4 keeps what came of one that ended halfway.</summary>
    private sealed class BrokenSnapshotStore(int fault) : ISnapshotStore
    {
        private readonly MemorySnapshotStore _inner = new();

        public ISnapshotDraft Begin(GroupId group, int blockBytes, SnapshotInfo? snapshot = null) => new Draft(_inner.Begin(group, blockBytes, snapshot), keepsHalf: fault == 4);

        public void DropBehind(GroupId group, Slot slot)
        {
            if (fault != 3)
            {
                _inner.DropBehind(group, slot);
            }
        }

        public IReadOnlyList<Slot> List(GroupId group) => [.. _inner.List(group).Take(fault == 1 ? 1 : ISnapshotStore.Kept)];

        public ISnapshotReader? Find(GroupId group, Slot slot, UInt128 contentHash) =>
            _inner.Find(group, slot, contentHash) is { } found ? new Reader(found, losesLast: fault == 2) : null;

        private sealed class Reader(ISnapshotReader inner, bool losesLast) : ISnapshotReader
        {
            public SnapshotInfo Snapshot => inner.Snapshot;

            public int BlockBytes => inner.BlockBytes;

            public int Read(int index, Span<byte> into) => losesLast && index > 0 && (index + 1L) * BlockBytes >= Snapshot.Bytes ? 0 : inner.Read(index, into);

            public void Dispose() => inner.Dispose();
        }

        private sealed class Draft(ISnapshotDraft inner, bool keepsHalf) : ISnapshotDraft
        {
            private long _bytes;
            private bool _isComplete;

            public IReadOnlyList<int> Resumed => inner.Resumed;

            public void Write(int index, ReadOnlySpan<byte> block)
            {
                inner.Write(index, block);
                _bytes += block.Length;
            }

            public int Read(int index, Span<byte> into) => inner.Read(index, into);

            public void Complete(SnapshotInfo snapshot)
            {
                inner.Complete(snapshot);
                _isComplete = true;
            }

            public void Dispose()
            {
                if (keepsHalf && !_isComplete)
                {
                    inner.Complete(new SnapshotInfo(new Slot(20), ConfigurationId.First, [], _bytes, 0));
                }
            }
        }
    }
}
