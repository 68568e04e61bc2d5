namespace Dike;

/// <summary>One node's replica of a group, by its own account.</summary>
/// <param name="Group">The group's number; 0 is the directory.</param>
/// <param name="Ring">The ring that it belongs to.</param>
/// <param name="Partition">The partition that it holds, from 0.</param>
/// <param name="Durability">What its commands have survived when they are answered: <c>Synced</c>, <c>Buffered</c> or <c>Memory</c>, as configured on this node.</param>
/// <param name="Role">What the replica is in the group.</param>
/// <param name="Leader">The node that it takes for the leader, or null.</param>
/// <param name="Decided">The last slot that it knows to be decided; 0 if none.</param>
/// <param name="Applied">The last slot that it has applied; 0 if none.</param>
/// <param name="Snapshot">The slot of the snapshot that its log starts behind; 0 if there is none.</param>
/// <param name="Problem">Why it has halted, or does not apply what is decided; null if nothing is in the way.</param>
public sealed record GroupStatus(int Group, string Ring, int Partition, string Durability, GroupRole Role, string? Leader, long Decided, long Applied, long Snapshot, string? Problem)
{
    /// <summary>The machine version that is active behind the applied slot; 0 while the group has had no command.</summary>
    public int Version { get; init; }

    /// <summary>
    /// The oldest version in its snapshot and the log behind it, up to <see cref="Version"/>. A build whose <see cref="StateMachineAttribute.MinVersion"/> is higher could not start this replica.
    /// </summary>
    public int OldestVersion { get; init; }

    /// <summary>The id of the code and data layout that the group runs, as far as this replica has the log; null if the log names none yet.</summary>
    public string? Revision { get; init; }

    /// <summary>
    /// The revision of this node's build of the machine, or null if it has none. It may differ from <see cref="Revision"/> outside a deploy:
    /// a build that only adds to the machine is logged when an addition is first used.
    /// </summary>
    public string? BuildRevision { get; init; }

    /// <summary>Whether the replica waits for a deploy. If so, <see cref="Applied"/> does not follow <see cref="Decided"/>.</summary>
    public DeployState Deploy { get; init; }
}
