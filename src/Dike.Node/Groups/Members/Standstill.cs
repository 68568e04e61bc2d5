using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>What a replica knows of its group while nobody leads it, for an operator who may have it go on with what is left.</summary>
/// <param name="Last">The last slot of the log here.</param>
/// <param name="Decided">The last one that is known to be decided.</param>
/// <param name="Missing">The nodes whose replicas are not there.</param>
/// <param name="Obstacle">Why the group does not wait for them, or null.</param>
internal sealed record Standstill(Slot Last, Slot Decided, IReadOnlyList<string> Missing, string? Obstacle);
