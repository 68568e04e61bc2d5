namespace Dike;

/// <summary>One node's view of the cluster's feature level, which rises once all nodes support a higher one.</summary>
/// <param name="Active">The level in use, from 1. A build that does not support it cannot take part in the cluster.</param>
/// <param name="Supported">The highest level that this node's build supports.</param>
/// <param name="PendingReason">Why the supported level is not active, naming the nodes that hold it back. Null if it is active.</param>
public sealed record FeatureLevelStatus(int Active, int Supported, string? PendingReason);
