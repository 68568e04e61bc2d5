using System.Diagnostics.CodeAnalysis;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>
/// A queue in which keys take turns at a number of places. A key gets another place only while it has fewer than are free, because work that
/// hangs cannot be made to give its place back.
/// </summary>
internal sealed class KeyTurns<TKey, TItem>(int places)
    where TKey : notnull
{
    private static readonly Comparer<Line> Order = Comparer<Line>.Create(static (a, b) => (a.Taken, a.Turn).CompareTo((b.Taken, b.Turn)));

    private readonly Dictionary<TKey, Line> _lines = [];
    private readonly SortedSet<Line> _waiting = new(Order);
    private long _turn;

    /// <summary>How many places are in use.</summary>
    public int Taken { get; private set; }

    public bool HasWaiting => _waiting.Count > 0;

    public void Add(TKey key, TItem item)
    {
        Line line = _lines.GetValueOrDefault(key) ?? (_lines[key] = new Line());
        line.Items.Enqueue(item);
        if (line.Items.Count == 1)
        {
            line.Turn = ++_turn;
            _waiting.Add(line);
        }
    }

    /// <summary>Gives a place to the key that has the fewest, and among those to the one that has waited longest.</summary>
    public bool TryTake([MaybeNullWhen(false)] out TItem item)
    {
        if (_waiting.Min is not { } line || line.Taken >= places - Taken)
        {
            item = default;
            return false;
        }

        item = line.Items.Dequeue();
        Move(line, 1, ++_turn);
        return true;
    }

    public void Release(TKey key)
    {
        Line line = _lines[key];
        Invariant.Require(line.Taken > 0, $"a key without a place releases one of {Taken}");
        Move(line, -1, line.Turn);
        if (line.Taken + line.Items.Count == 0)
        {
            _lines.Remove(key);
        }
    }

    private void Move(Line line, int taken, long turn)
    {
        _waiting.Remove(line);
        Taken += taken;
        line.Taken += taken;
        line.Turn = turn;
        if (line.Items.Count > 0)
        {
            _waiting.Add(line);
        }
    }

    private sealed class Line
    {
        public Queue<TItem> Items { get; } = new(1);

        public int Taken { get; set; }

        public long Turn { get; set; }
    }
}
