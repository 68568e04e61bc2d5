namespace Dike.Node.Groups;

/// <summary>
/// The replicas of a node that no member serves, and that this build cannot take over yet. While there is one, no other group moves to this
/// build without a handover, so that the previous build can still serve them all. Safe from any thread.
/// </summary>
internal interface IDeployBarrier
{
    /// <summary>Whether this build seems to have been started again for commands that a later build could not take over.</summary>
    bool IsRescue { get; }

    bool IsClosed { get; }

    /// <summary>Whether a group has had to wait since the barrier closed.</summary>
    bool IsAwaited { get; }

    /// <summary>Whether a replica of a machine has closed the barrier in this run, which shows that this build changes the machine.</summary>
    bool Concerns(string machine);

    /// <summary>What a group that is ready must wait for, or null.</summary>
    DeployStatus? Await();

    /// <summary>Gives the status of the groups that wait for a replica; null if none has to.</summary>
    void Set(int group, string machine, DeployStatus? reason);
}
