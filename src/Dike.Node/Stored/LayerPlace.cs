using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Node.Stored;

/// <summary>Where the records of a <see cref="Layer"/> are. A merge replaces it as a whole, so readers need no lock.</summary>
/// <param name="Id">The prefix of their keys within the group, from 1.</param>
/// <param name="Parent">The layer below, or null for a base.</param>
/// <param name="Since">It has every key that has changed after this slot. A base has all keys.</param>
/// <param name="Bytes">How much was written to it, overwritten records included.</param>
internal sealed record LayerPlace(long Id, Layer? Parent, Slot Since, long Bytes)
{
    /// <summary>For a base, the latest changes that were merged into it, newest first. They serve replicas that lag.</summary>
    public ImmutableArray<LayerPlace> History { get; init; } = [];

    /// <summary>Null if it may have any key.</summary>
    public KeyFilter? Filter { get; init; }
}
