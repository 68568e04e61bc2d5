using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;
using Dike.Wire;

namespace Dike.Node.Groups.Snapshots;

/// <summary>What came of a <see cref="SnapshotRequest"/>.</summary>
internal abstract record SnapshotAnswer;

/// <summary>What came of <see cref="WriteSnapshotBlocks"/>.</summary>
/// <param name="Draft">The snapshot.</param>
/// <param name="Failure">Why nothing is kept of it any more, or null. Who makes a snapshot goes on all the same, to know the hash of its state, and hears it again at the end.</param>
/// <param name="Resumed">In the first answer: the blocks that the store has from an earlier process.</param>
internal sealed record SnapshotBlocksWritten(DraftHandle Draft, DiskFullException? Failure, IReadOnlyList<int> Resumed) : SnapshotAnswer
{
    /// <summary>Whether one of these blocks shows that the snapshot is a <see cref="SnapshotHead"/>.</summary>
    public bool IsHead { get; init; }
}

/// <summary>What came of <see cref="SaveSnapshot"/>.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="State">Its state, built aside, if it comes from another replica.</param>
/// <param name="Failure">Why it cannot be used, or null: it is durable.</param>
internal sealed record SavedSnapshot(SnapshotInfo Snapshot, RestoredState? State, Exception? Failure) : SnapshotAnswer;

/// <summary>What came of <see cref="ReadSnapshotBlocks"/>.</summary>
/// <param name="Request">The request.</param>
/// <param name="Blocks">The blocks; none if the store has the snapshot no longer, or cannot read it.</param>
internal sealed record SnapshotBlocksRead(ReadSnapshotBlocks Request, IReadOnlyList<ReadOnlyMemory<byte>> Blocks) : SnapshotAnswer;

/// <summary>What came of <see cref="LoadSnapshot"/>.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="State">Its state; null if the store has it no longer, or cannot read it.</param>
/// <param name="Failure">Why it cannot be used, or null.</param>
internal sealed record LoadedSnapshot(SnapshotInfo Snapshot, RestoredState? State, InvalidFrameException? Failure) : SnapshotAnswer;

/// <summary>A <see cref="LoadSnapshot"/> had to write, and found the disk full.</summary>
internal sealed record LoadLacksSpace(DiskFullException Shortage) : SnapshotAnswer;
