namespace Dike.TestCluster.Tests.Sorted;

[StateMachine]
public sealed partial class Board
{
    private readonly StateSortedDictionary<string, List<int>> _rounds = [];
    private readonly StateSortedSet<(int Score, string Player)> _ranking = [];

    /// <summary>Zero points throw after the writes.</summary>
    [Command]
    public int Score(string player, int points)
    {
        _rounds.TryAdd(player, []);
        List<int> rounds = _rounds[player];
        _ranking.Remove((rounds.Sum(), player));
        rounds.Add(points);
        ArgumentOutOfRangeException.ThrowIfZero(points);
        _ranking.Add((rounds.Sum(), player));
        return _ranking.IndexOf((rounds.Sum(), player));
    }

    [Query]
    public string[] Show() => [.. _ranking.Select(entry => $"{entry.Player}:{string.Join('+', _rounds[entry.Player])}")];
}

[StateMachine(nameof(Board), ClientName = nameof(PlainBoard))]
public sealed partial class PlainBoard
{
    private readonly SortedDictionary<string, List<int>> _rounds = new(StringComparer.Ordinal);
    private readonly SortedSet<(int Score, string Player)> _ranking = new(Comparer<(int Score, string Player)>.Create(
        (one, other) => one.Score == other.Score ? string.CompareOrdinal(one.Player, other.Player) : one.Score.CompareTo(other.Score)));

    [Command]
    public int Score(string player, int points)
    {
        _rounds.TryAdd(player, []);
        List<int> rounds = _rounds[player];
        _ranking.Remove((rounds.Sum(), player));
        rounds.Add(points);
        _ranking.Add((rounds.Sum(), player));
        return _ranking.ToList().IndexOf((rounds.Sum(), player));
    }

    [Query]
    public string[] Show() => [.. _ranking.Select(entry => $"{entry.Player}:{string.Join('+', _rounds[entry.Player])}")];
}

[StateMachine(nameof(Board), ClientName = nameof(IgnoreCaseBoard))]
public sealed partial class IgnoreCaseBoard
{
    private readonly StateSortedDictionary<string, List<int>> _rounds = new(StringComparer.OrdinalIgnoreCase);
    private readonly StateSortedSet<(int Score, string Player)> _ranking = [];

    [Query]
    public int Count() => _rounds.Count + _ranking.Count;
}
