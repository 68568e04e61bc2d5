using System.Collections.Immutable;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>How one of the <see cref="ReplicatedTables"/> is hashed, saved and loaded. All three give the hash the same bytes.</summary>
internal abstract class ReplicatedPart
{
    /// <summary>The order is part of the snapshot format and of the hash. States are last because they are saved over many turns.</summary>
    public static ImmutableArray<ReplicatedPart> All { get; } =
        [new SessionsPart(), new TimersPart(), new TransactionsPart(), new RestorePart(), new IdempotencyPart(), new StatesPart()];

    /// <summary>Adds the table to the hash alone.</summary>
    public virtual void Hash(ReplicatedTables tables, StateHash hash) => Save(tables, hash, new ContentWriter(cutter: null));

    /// <summary>Adds the table to the hash and to a snapshot.</summary>
    public abstract void Save(ReplicatedTables tables, StateHash hash, ContentWriter content);

    /// <summary>Reads the table from a snapshot of slot <paramref name="applied"/>, and adds it to the hash.</summary>
    /// <returns><paramref name="tables"/> with the loaded table.</returns>
    /// <exception cref="InvalidFrameException">The content is invalid.</exception>
    public abstract ReplicatedTables Load(ReplicatedTables tables, StateHash hash, ContentReader content, Slot applied, MachineType type);
}
