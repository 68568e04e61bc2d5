namespace Dike.Paxos;

/// <summary>
/// How much of a log goes into the next chunk for one replica that pulls it. A request that comes again shows that a chunk takes longer than its receiver waits. Copies of the same size
/// would hold up the next chunk, which would be asked for more often still, until none came in time. So each repetition halves the size, and it grows back slowly (congestion avoidance:
/// Jacobson, 1988). Changes with each request: it must not be copied.
/// </summary>
internal struct ChunkPace
{
    /// <summary>To 64 KiB of the usual 1 MiB, which is what a link writes at once.</summary>
    private const int MostHalvings = 4;

    /// <summary>Each try of a size that is too large costs a copy of half of it.</summary>
    private const int RequestsPerDoubling = 8;

    private Slot? _last;
    private int _halvings;
    private int _inTime;

    /// <summary>Takes note of a request for what lies behind <paramref name="after"/>.</summary>
    /// <returns>How many bytes of entries its answer may have: 1 to <paramref name="mostBytes"/>.</returns>
    public int OnRequest(Slot after, int mostBytes)
    {
        Invariant.Require(mostBytes >= 1, $"chunks of {mostBytes} bytes");
        if (after == _last)
        {
            (_halvings, _inTime) = (Math.Min(_halvings + 1, MostHalvings), 0);
        }
        else if (++_inTime == RequestsPerDoubling)
        {
            (_halvings, _inTime) = (Math.Max(_halvings - 1, 0), 0);
        }

        _last = after;
        return Math.Max(1, mostBytes >> _halvings);
    }
}
