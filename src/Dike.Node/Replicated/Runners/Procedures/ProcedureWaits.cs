namespace Dike.Node.Replicated;

/// <summary>
/// What a ring's waiting procedures have met, so that the leader runs one again only when that is gone. One that has met locks twice reserves
/// those keys. Not replicated: without it, a procedure only runs once more in vain.
/// </summary>
internal sealed class ProcedureWaits
{
    /// <summary>Nothing tells when an <see cref="ObstacleKind.Unready"/> has gone.</summary>
    private const long RetryTicks = TimeSpan.TicksPerSecond / 4;

    /// <summary>A wait that nobody has asked about for so long has probably ended: a read has timed out, or a message was discarded.</summary>
    private const long StaleTicks = 10 * TimeSpan.TicksPerSecond;

    private const int LeastSwept = 256;

    private readonly Dictionary<WaitId, Wait> _waits = [];
    private int _sweepAt = LeastSwept;

    public bool IsEmpty => _waits.Count == 0;

    /// <summary>A run has met an obstacle.</summary>
    public void Add(WaitId id, Obstacle obstacle, long time)
    {
        Sweep(time);
        Wait? earlier = _waits.GetValueOrDefault(id);
        var wait = new Wait(obstacle, earlier?.Met ?? [], time) { AskedAt = time, Reserves = earlier is not null };
        wait.Met.Add(obstacle);
        _waits[id] = wait;
        foreach (Obstacle met in wait.Reserves ? wait.Met : [])
        {
            met.Ring.Commands.Reservations.Add(met, time);
        }
    }

    /// <summary>The procedure has ended, whether it has waited or not.</summary>
    public void End(WaitId id)
    {
        if (_waits.Count > 0 && _waits.Remove(id, out Wait? wait) && wait.Reserves)
        {
            foreach (Obstacle met in wait.Met)
            {
                met.Ring.Commands.Reservations.Remove(met);
            }
        }
    }

    /// <summary>Whether a run would meet its last obstacle again. While that key is locked, the question keeps it reserved.</summary>
    public bool IsBlocked(WaitId id, long time)
    {
        if (_waits.Count == 0 || !_waits.TryGetValue(id, out Wait? wait))
        {
            return false;
        }

        wait.AskedAt = time;
        Obstacle last = wait.Last;
        if (wait.Reserves && last.Kind == ObstacleKind.LockedKey && last.Ring.Transactions.IsLocked(last.Key))
        {
            last.Ring.Commands.Reservations.Add(last, time);
        }

        return last.Kind switch
        {
            ObstacleKind.LockedKey => last.Ring.Transactions.HolderOf(last.Key) is { } holder && (id.Read is null || holder.IsInDoubt),
            ObstacleKind.LockedRing => last.Ring.Transactions.HasLocks(onlyInDoubt: id.Read is not null),
            ObstacleKind.ClosedRing => last.Ring.IsClosed,
            ObstacleKind.Unready => time - wait.RanAt < RetryTicks,
        };
    }

    private void Sweep(long time)
    {
        if (_waits.Count < _sweepAt)
        {
            return;
        }

        foreach ((WaitId id, Wait wait) in _waits)
        {
            if (time - wait.AskedAt > StaleTicks)
            {
                _waits.Remove(id);
            }
        }

        _sweepAt = Math.Max(LeastSwept, 2 * _waits.Count);
    }

    private sealed record Wait(Obstacle Last, HashSet<Obstacle> Met, long RanAt)
    {
        public bool Reserves { get; init; }

        public long AskedAt { get; set; }
    }
}
