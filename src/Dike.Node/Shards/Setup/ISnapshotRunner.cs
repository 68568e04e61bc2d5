using Dike.Node.Groups.Snapshots;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>A node's snapshot store as the shard sees it: whatever may take long is done elsewhere and comes back as an input.</summary>
internal interface ISnapshotRunner
{
    /// <summary>Why the records on disk have too little space, or null.</summary>
    string? Shortage => null;

    /// <summary>The groups that had a snapshot but no log at the start: a crash can take a learner's first record and leave its file.</summary>
    IReadOnlyList<GroupId> Orphans => [];

    /// <summary>
    /// Builds the state that a group's log starts behind, and drops the snapshots behind that one, which the log does not name. At the opening of the group only.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="snapshot">The snapshot; null if the log starts at slot 1.</param>
    /// <param name="machine">The group's machine.</param>
    /// <returns>The state; null if none was asked for.</returns>
    /// <exception cref="GroupHaltedException">The snapshot is not there or cannot be used.</exception>
    /// <exception cref="LogDamagedException">It is damaged.</exception>
    RestoredState? Load(GroupId group, SnapshotInfo? snapshot, MachineType machine);

    /// <summary>May build several states at once. <see cref="Load"/> must follow for each group, and gives its state or its error.</summary>
    void LoadAhead(IEnumerable<(GroupId Group, SnapshotInfo? Snapshot)> groups, MachineType machine)
    {
    }

    /// <summary>Whether a snapshot is known to hold no data. Asked instead of <see cref="Load"/> if this build lacks the machine.</summary>
    bool IsEmpty(GroupId group, SnapshotInfo snapshot) => false;

    /// <summary>Does what a group wants; what comes of it is posted as <see cref="SnapshotAnswered"/>.</summary>
    void Run(GroupId group, SnapshotRequest request);
}
