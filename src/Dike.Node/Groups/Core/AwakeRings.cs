using System.Runtime.InteropServices;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// The rings of a log that take part in its turns, in the order of their lanes. The others rest: they were quiet, and have had no input or entry
/// since. The next tick makes up for the turns that they miss.
/// </summary>
internal sealed class AwakeRings
{
    private readonly List<RingCore?> _lanes = [];
    private readonly List<bool> _isAwake = [];

    /// <summary>How many rings rest.</summary>
    public int Resting { get; private set; }

    public int NextLane => _lanes.Count;

    public void Add(RingCore ring)
    {
        Invariant.Require(ring.Lane == NextLane, $"lane {ring.Lane} follows {_lanes.Count} others");
        _lanes.Add(ring);
        _isAwake.Add(true);
    }

    public void Remove(RingCore ring)
    {
        Set(ring, isAwake: true);
        (_lanes[ring.Lane], _isAwake[ring.Lane]) = (null, false);
    }

    public void Set(RingCore ring, bool isAwake)
    {
        if (_isAwake[ring.Lane] != isAwake && _lanes[ring.Lane] is not null)
        {
            _isAwake[ring.Lane] = isAwake;
            Resting += isAwake ? -1 : 1;
        }
    }

    public bool Any(Func<RingCore, bool> condition)
    {
        foreach (RingCore ring in this)
        {
            if (condition(ring))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>It also meets a ring with a later lane that wakes meanwhile.</summary>
    public Enumerator GetEnumerator() => new(this);

    internal struct Enumerator(AwakeRings rings)
    {
        private int _lane = -1;

        public readonly RingCore Current => rings._lanes[_lane]!;

        public bool MoveNext()
        {
            int distance = CollectionsMarshal.AsSpan(rings._isAwake)[(_lane + 1)..].IndexOf(true);
            _lane += distance + 1;
            return distance >= 0;
        }
    }
}
