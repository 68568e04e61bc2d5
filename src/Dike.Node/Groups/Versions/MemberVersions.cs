namespace Dike.Node.Groups.Versions;

/// <summary>What the builds of the members of a group can apply, as far as they are known.</summary>
/// <param name="HighestMinVersion">The highest <see cref="MachineContract.MinVersion"/> among them.</param>
/// <param name="LowestVersion">The lowest <see cref="MachineContract.Version"/> among them.</param>
/// <param name="AreAllKnown">False while one is away: it counts with the build that this process has last heard of, if any, and may come back with another.</param>
internal readonly record struct MemberVersions(int HighestMinVersion, int LowestVersion, bool AreAllKnown = true)
{
    /// <summary>Whether a group that has had no command is raised too.</summary>
    public bool RaisesWhenIdle { get; init; }
}
