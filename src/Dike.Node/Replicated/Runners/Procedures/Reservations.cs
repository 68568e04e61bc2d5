using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The keys of a ring that a leader keeps new locks away from, because procedures would otherwise never find all their keys free at once.
/// A reservation ignores the order of locks, so it lapses soon, which ends any deadlock. Not replicated.
/// </summary>
internal sealed class Reservations(TransactionTable locks)
{
    private const long LifeTicks = TimeSpan.TicksPerSecond / 4;
    private const int LeastSwept = 256;

    private readonly Dictionary<string, long> _keys = new(StringComparer.Ordinal);
    private long _allUntil;
    private int _sweepAt = LeastSwept;

    public void Add(Obstacle obstacle, long time)
    {
        if (obstacle.Kind == ObstacleKind.LockedRing)
        {
            _allUntil = time + LifeTicks;
        }
        else if (obstacle.Kind == ObstacleKind.LockedKey)
        {
            Sweep(time);
            _keys[locks.PlaceOf(obstacle.Key)] = time + LifeTicks;
        }
    }

    public void Remove(Obstacle obstacle)
    {
        if (obstacle.Kind == ObstacleKind.LockedRing)
        {
            _allUntil = 0;
        }
        else if (obstacle.Kind == ObstacleKind.LockedKey)
        {
            _keys.Remove(locks.PlaceOf(obstacle.Key));
        }
    }

    /// <summary>Whether a part of a transaction would lock a reserved key.</summary>
    public bool HoldsBack(TransactionMessage part, long time)
    {
        bool locksNothing = part.RunsLast || part is BeginTransaction { Parts.Length: 1 };
        if ((_keys.Count == 0 && time >= _allUntil) || locksNothing || (part is PreparePart asked && locks.HasSeen(asked.Id)))
        {
            return false;
        }

        foreach (TransactionStep step in part.OwnSteps)
        {
            if (time < Math.Max(_allUntil, _keys.GetValueOrDefault(locks.PlaceOf(step.Key))))
            {
                return true;
            }
        }

        return false;
    }

    private void Sweep(long time)
    {
        if (_keys.Count < _sweepAt)
        {
            return;
        }

        foreach ((string key, long until) in _keys)
        {
            if (until <= time)
            {
                _keys.Remove(key);
            }
        }

        _sweepAt = Math.Max(LeastSwept, 2 * _keys.Count);
    }
}
