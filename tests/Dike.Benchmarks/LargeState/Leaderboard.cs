namespace Dike.Benchmarks.LargeState;

/// <summary>Scores by player, and a ranking in the default order of a tuple.</summary>
[StateMachine]
internal sealed partial class Leaderboard
{
    public const int MaxScore = 1_000_000;

    private readonly StateDictionary<string, long> _scores = [];
    private readonly StateSortedSet<(long Score, string Player)> _ranking = [];

    [Command]
    public void Fill(int count, CommandContext context)
    {
        for (int index = 0; index < count; index++)
        {
            Submit(Stock.NameOf(index), context.Random.Next(MaxScore));
        }
    }

    /// <returns>The player's new rank.</returns>
    [Command]
    public int Submit(string player, long score)
    {
        if (_scores.TryGetValue(player, out long old))
        {
            _ranking.Remove((old, player));
        }

        _scores[player] = score;
        _ranking.Add((score, player));
        return _ranking.Count - _ranking.IndexOf((score, player));
    }

    [Query]
    public int Count() => _ranking.Count;
}
