namespace Dike.Node.Groups.Versions;

/// <summary>What the builds of the members of a group can apply, as far as they are known.</summary>
/// <param name="HighestMinVersion">The highest <see cref="MachineContract.MinVersion"/> among them.</param>
/// <param name="LowestVersion">The lowest <see cref="MachineContract.Version"/> among them.</param>
/// <param name="AreAllKnown">False if one has not been heard of by this process.</param>
internal readonly record struct MemberVersions(int HighestMinVersion, int LowestVersion, bool AreAllKnown = true);
