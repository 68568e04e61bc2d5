namespace Dike.TestCluster.Tests.Workflows;

public enum Mood
{
    Quick,
    Slow,
    Down,
    LosesTheAnswer,
    Declines,
}

/// <summary>The outside service of drawn workflows. It serves each id once, and notes every attempt.</summary>
public sealed class Desk(Func<string, Mood> draw) : IServiceProvider
{
    private readonly List<TaskCompletionSource> _slow = [];
    private readonly HashSet<string> _troubled = [];

    public List<(string Path, Guid Id)> Attempts { get; } = [];

    public HashSet<string> Served { get; } = [];

    /// <summary>Calls that wait until the test lets them go on.</summary>
    public Dictionary<string, TaskCompletionSource> Holds { get; init; } = [];

    public async Task AnswerAsync(string path, EffectContext effect)
    {
        Attempts.Add((path, effect.Id));
        await (Holds.GetValueOrDefault(path)?.Task ?? Task.CompletedTask);
        Mood mood = draw(path);
        if (mood is Mood.Down or Mood.LosesTheAnswer or Mood.Declines)
        {
            _troubled.Add(path);
        }

        if (mood == Mood.Down)
        {
            throw new IOException("down");
        }

        if (mood == Mood.Declines && !Served.Contains(path))
        {
            throw new PermanentEffectException("declined");
        }

        Served.Add(path);
        if (mood == Mood.Slow)
        {
            _slow.Add(new TaskCompletionSource());
            await _slow[^1].Task.WaitAsync(effect.CancellationToken);
        }
        else if (mood == Mood.LosesTheAnswer)
        {
            throw new IOException("lost");
        }
    }

    public bool HasFailedIn(string block) => _troubled.Any(path => path.StartsWith(block, StringComparison.Ordinal));

    public void AnswerSlowCalls()
    {
        TaskCompletionSource[] due = [.. _slow];
        _slow.Clear();
        Array.ForEach(due, call => call.SetResult());
    }

    public object? GetService(Type serviceType) => serviceType == typeof(Desk) ? this : null;
}
