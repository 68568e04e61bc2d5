namespace Dike.Paxos;

/// <summary>The memory that a replica's log takes, for whoever knows what the store holds of it. Nothing here changes what the log says.</summary>
internal interface ILogMemory
{
    /// <summary>How many bytes the payloads have that are not released.</summary>
    long BytesInMemory { get; }

    /// <summary>Lets go of the oldest payloads of commands, see <see cref="EntryBatch.Released"/>.</summary>
    /// <param name="through">The last slot that may be released: decided, handed out, and synced as it is.</param>
    /// <param name="keptBytes">How many bytes through that slot stay at least. No fewer than <see cref="PaxosOptions.MaxChunkBytes"/>: what ends a follower's synchronisation must not wait for a disk.</param>
    void Release(Slot through, long keptBytes);
}
