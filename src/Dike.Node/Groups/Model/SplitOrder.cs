namespace Dike.Node.Groups;

/// <summary>What the cluster map asks of a group that is being split.</summary>
/// <param name="Id">See <see cref="Replicated.Seal.Split"/>.</param>
/// <param name="Phase">One of those before the end.</param>
/// <param name="ClosesAt">From <see cref="DikeSplitPhase.Draining"/>: the cluster time from which all parents take no new work.</param>
/// <param name="Index">From <see cref="DikeSplitPhase.Copying"/>: see <see cref="Replicated.Seal.Index"/>.</param>
internal sealed record SplitOrder(long Id, DikeSplitPhase Phase, long ClosesAt, long Index);

/// <summary>What a node's map says about the split of one group.</summary>
/// <param name="MapVersion">0 if the map lacks the group, as it does after the switch.</param>
/// <param name="Order">Null if the group is not being split.</param>
internal readonly record struct SplitView(long MapVersion, SplitOrder? Order);

/// <summary>How far one replica is with a split. Ordinals of the wire; each step includes those before it.</summary>
internal enum SplitStep : byte
{
    None = 0,

    /// <summary>It leads, and no effect or consumer of it is running.</summary>
    Ready = 1,

    /// <summary>It leads, takes no new work, and has ended its transactions and delivered its messages.</summary>
    Drained = 2,

    /// <summary>It has applied the seal, and is making its copies.</summary>
    Sealed = 3,

    /// <summary>The snapshots of all its children are durable, and the journal names them.</summary>
    Copied = 4,
}
