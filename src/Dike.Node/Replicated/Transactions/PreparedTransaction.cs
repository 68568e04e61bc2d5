using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A transaction whose commands have run in this group, on copies, as the replicated state keeps it.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Slot">The slot at which they ran.</param>
/// <param name="CommandId">The id under which its caller has sent it.</param>
/// <param name="Address">Where its coordinator is, which may be this group.</param>
/// <param name="Others">At the coordinator the parts of all other groups, in the order in which they are prepared; elsewhere empty.</param>
/// <param name="Effects">What a commit does. Null at a coordinator that has committed, and keeps it until all others have.</param>
internal sealed record PreparedTransaction(
    TransactionId Id, Slot Slot, CommandId CommandId, GroupAddress Address, ImmutableArray<TransactionPart> Others, PreparedWrites? Effects)
{
    public bool IsCoordinatedHere => !Others.IsEmpty;

    /// <summary>Null unless it has no other part. Needs <see cref="FeatureLevels.UniqueRules"/>.</summary>
    public LocalCommit? Local { get; init; }

    /// <summary>Whether this group's leader logs its decision.</summary>
    public bool IsDecidedHere => IsCoordinatedHere || Local is not null;

    /// <summary>The layout of <see cref="Others"/> and of all its values, which a switch leaves as they are; see <see cref="LayoutTable"/>.</summary>
    public ulong Layout { get; init; }

    /// <summary>Null if this group decides.</summary>
    public Delegation? LastAgent { get; init; }

    /// <summary>Whether it holds locks although another group may have committed it.</summary>
    public bool IsInDoubt => Effects is { Changes.IsEmpty: false } && (!IsDecidedHere || LastAgent is not null);
}

/// <summary>All that the commands of a transaction have done in one group, held back.</summary>
/// <param name="Changes">One per key, in ordinal order. These keys are locked.</param>
/// <param name="Output">What they leave behind besides.</param>
internal sealed record PreparedWrites(ImmutableArray<KeyChange> Changes, CommandOutput Output)
{
    /// <summary>The delegates that this very process is to run. Not replicated: they are in no snapshot, and gone after a restart.</summary>
    public ImmutableArray<ReplyWork> Replies { get; init; } = [];

    /// <summary>What the commands have logged, if this process is to write it. Like <see cref="Replies"/>, it is not replicated.</summary>
    public ImmutableArray<HandlerLog> Logs { get; init; } = [];

    /// <summary>This part's <see cref="TransactionValues"/>; empty unless the caller wants them.</summary>
    public ReadOnlyMemory<byte> Values { get; init; }

    /// <summary>Kept by <see cref="UniqueChanges.Of"/>. Not stored, because it follows from the states.</summary>
    public UniqueChanges? Unique { get; set; }
}

/// <summary>What a key becomes.</summary>
/// <param name="Key">The key; empty for the one state of a partition.</param>
/// <param name="Machine">Its machine; null if it is forgotten.</param>
/// <param name="State">The export of that; empty if it has <see cref="Pending"/> changes.</param>
internal sealed record KeyChange(string Key, object? Machine, ReadOnlyMemory<byte> State)
{
    /// <summary>The writes that a commit redoes, if the machine shares its state collections with the key's current one.</summary>
    public PendingChanges? Pending { get; init; }
}
