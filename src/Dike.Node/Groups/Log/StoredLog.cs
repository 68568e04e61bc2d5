using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Reads entries of one group from the node's store, as <see cref="Dike.Storage.ILogStore.Read"/> does.</summary>
internal delegate IReadOnlyList<EntryBatch> ReadEntries(Slot first, Slot last);

/// <summary>
/// The part of a replica's log whose payloads have left the memory. What comes back is held against the length and checksum that stayed, so no fault of a store can put other commands into the
/// log. Owned by the <see cref="LogCore"/>.
/// </summary>
/// <param name="replica">The replica.</param>
/// <param name="options">Its limits.</param>
/// <param name="read">The way to the store; null if nothing is ever released.</param>
internal sealed class StoredLog(Replica replica, GroupOptions options, ReadEntries? read)
{
    /// <summary>A shorter log stays in memory: it is sent in one message, or copied into a checkpoint.</summary>
    public long LeastBytes { get; } = Math.Max(options.Paxos.MaxChunkBytes, options.MaxCheckpointLogBytes);

    /// <inheritdoc cref="ILogMemory.BytesInMemory"/>
    public long BytesInMemory => replica.Memory.BytesInMemory;

    /// <summary>The payloads that only the store has.</summary>
    public long ReleasedBytes => replica.LogBytes - BytesInMemory;

    /// <summary>Lets go of the oldest payloads through a slot that is applied and synced, but for so many bytes.</summary>
    public void Release(Slot through, long keptBytes)
    {
        Invariant.Require(read is not null && through <= replica.Decided, $"released through slot {through}, decided {replica.Decided}");
        replica.Memory.Release(through, Math.Max(keptBytes, LeastBytes));
    }

    /// <summary>Gives consecutive batches their payloads back. Waits for the disk, and touches nothing of the replica: safe to call from any thread.</summary>
    /// <param name="batches">The batches; some may be released.</param>
    /// <param name="whole">All of them with their payloads.</param>
    /// <param name="fault">Why the store has not given them back.</param>
    public bool TryRecall(ImmutableArray<EntryBatch> batches, out ImmutableArray<EntryBatch> whole, [NotNullWhen(false)] out string? fault)
    {
        (whole, fault) = (batches, null);
        if (batches.LastOrDefault(static batch => batch.Released is not null) is not { } last)
        {
            return true;
        }

        try
        {
            IReadOnlyList<EntryBatch> stored = read!(batches[0].First, last.Last);
            int same = batches.Zip(stored).TakeWhile(static pair => pair.First.IsSameAs(pair.Second)).Count();
            whole = [.. stored.Take(same), .. batches[same..]];
            fault = same > 0 && batches[same - 1].Last == last.Last ? null : $"the store does not give back {batches[same]}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            fault = error.Message.TrimEnd('.');
        }

        return fault is null;
    }

    /// <summary>The same for one batch, for what is rare enough to keep the shard waiting: an operator's look at a slot.</summary>
    public bool TryRecall(EntryBatch batch, out EntryBatch whole, [NotNullWhen(false)] out string? fault)
    {
        bool isThere = TryRecall([batch], out ImmutableArray<EntryBatch> batches, out fault);
        whole = batches[0];
        return isThere;
    }
}
