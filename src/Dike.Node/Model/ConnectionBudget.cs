namespace Dike.Node;

/// <summary>
/// What the calls of one client's connection may hold on this node, whatever groups they are for: so no client alone takes the room that is there for all. Two counts, because a call is guarded by two:
/// what waits for the shard's next turn belongs to its queue, commands that wait in a group belong to the shard. Made with the connection; a command costs it an addition when it comes and one when it ends.
/// </summary>
/// <param name="maxBytes">The most bytes of either, unless a single call has more. 1 or more.</param>
internal sealed class ConnectionBudget(long maxBytes)
{
    /// <summary>16 MiB: a quarter of what one group lets wait.</summary>
    public const int DefaultMaxBytes = 16 << 20;

    /// <summary>A quarter of the smallest send queue, so that one more answer of any size still fits.</summary>
    public const int MaxUnsentBytes = 16 << 20;

    // Touched under the lock of the queue.
    private long _turn;
    private long _queuedBytes;

    /// <summary>The arguments of its commands that wait for a slot or a decision. Touched by whoever has the shard.</summary>
    public InFlightBudget Commands { get; } = new(maxBytes);

    /// <summary>The bytes in the connection's send queue.</summary>
    public Func<long> QueuedAnswerBytes { get; init; } = static () => 0;

    /// <summary>An estimate of the query results that are not in that queue yet. Shards race on it, and every answer resets it.</summary>
    public long TurnAnswerBytes { get; set; }

    /// <summary>Whether the client must read some answers before more of its queries run.</summary>
    public bool IsCongested => TurnAnswerBytes + QueuedAnswerBytes() >= MaxUnsentBytes;

    /// <summary>The same for its polls. They stop at half, so that a burst of them leaves room for queries.</summary>
    public bool HoldsPolls => TurnAnswerBytes + QueuedAnswerBytes() >= MaxUnsentBytes / 2;

    /// <summary>Why one more command has no room, or null. Of the shard.</summary>
    public string? Limit(int bytes) => Commands.HasRoomFor(bytes) ? null : Refuse("Commands", "on this node", Commands.Bytes, bytes);

    /// <summary>Counts a call that is to wait for the shard. Of the queue.</summary>
    /// <param name="turn">Which turn it waits for: all that waited for an earlier one is taken.</param>
    /// <param name="bytes">What it holds.</param>
    /// <returns>Why it has no room, or null: it is counted.</returns>
    public string? Queue(long turn, long bytes)
    {
        long waiting = turn == _turn ? _queuedBytes : 0;
        if (waiting > 0 && waiting + bytes > maxBytes)
        {
            return Refuse("Calls", "for the next turn of this node", waiting, bytes);
        }

        (_turn, _queuedBytes) = (turn, waiting + bytes);
        return null;
    }

    private string Refuse(string what, string where, long held, long bytes) =>
        $"{what} of this connection that wait {where} hold {held} bytes, and {bytes} more would pass the limit Dike:Limits:MaxConnectionInFlightBytes of {maxBytes}. Await answers before sending more, or raise it.";
}
