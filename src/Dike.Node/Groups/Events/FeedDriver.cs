using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>What a leader does about its group's events in one term: logs its settings, runs its consumers, and logs their positions.</summary>
internal sealed class FeedDriver(Applier applier, FeedPolicy policy)
{
    private readonly ConsumerRun[] _runs = [.. policy.Consumers.Select(consumer => new ConsumerRun(consumer, applier))];
    private bool _isConfigured;

    public bool IsIdle => !Array.Exists(_runs, static run => run.IsUnderWay);

    public bool HasEntries => OwesSettings || Array.Exists(_runs, static run => run.Unlogged is not null);

    /// <inheritdoc cref="ConsumerRun.NextDueMs"/>
    public long? NextDueMs => policy.IsMissingFrom(applier.Events) ? 0 : _runs.Min(run => run.NextDueMs);

    public FeedCommand[] Entries =>
    [
        .. OwesSettings ? [new ConfigureFeed(policy.Retention, [.. policy.Consumers.Select(one => one.Name)])] : Array.Empty<FeedCommand>(),
        .. _runs.Select(run => run.Unlogged).OfType<Consumed>(),
    ];

    private bool OwesSettings => !_isConfigured && policy.IsMissingFrom(applier.Events);

    public static bool HasWork(Applier applier, FeedPolicy policy)
    {
        bool hasWork = policy.IsMissingFrom(applier.Events);
        foreach (ConsumerPolicy consumer in policy.Consumers)
        {
            hasWork |= ConsumerRun.HasWork(consumer, applier);
        }

        return hasWork;
    }

    public ConsumerRun? Find(string name) => Array.Find(_runs, run => run.Policy.Name == name);

    /// <summary>The <see cref="Entries"/> have slots, so they are decided unless the term ends.</summary>
    public void Logged()
    {
        _isConfigured |= OwesSettings;
        Array.ForEach(_runs, static run => run.Logged());
    }

    public void Advance(long nowMs, GroupOutputs outputs)
    {
        foreach (ConsumerRun run in _runs)
        {
            run.Advance(nowMs, outputs);
        }
    }

    public void Ended(EffectAttempt attempt, AttemptOutcome outcome, in Moment now)
    {
        foreach (ConsumerRun run in _runs)
        {
            run.Ended(attempt, outcome, now);
        }
    }

    public void Stop(GroupOutputs outputs) => Array.ForEach(_runs, run => run.Stop(outputs));
}
