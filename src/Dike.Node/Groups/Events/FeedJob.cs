using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Groups;

/// <summary>Logs a group's event settings, runs its consumers, and logs their positions.</summary>
internal sealed class FeedJob(Replica replica, Applier applier, Proposer proposer, FeedPolicy policy)
    : TermJob<ConsumerRun[]>(replica, applier, proposer)
{
    private bool _isConfigured;

    public FeedPolicy Policy => policy;

    public override bool HasUnlogged => Array.Exists(Current ?? [], static run => run.Unlogged is not null);

    public override bool IsBusy =>
        Applier.Events.Last > 0 && Replica.IsLeader && (HasWork() || Array.Exists(Current ?? [], static run => run.IsUnderWay));

    /// <inheritdoc cref="ConsumerRun.NextDueMs"/>
    public long? NextDueMs => Current is not { } runs ? null : policy.IsMissingFrom(Applier.Events) ? 0 : runs.Min(run => run.NextDueMs);

    /// <summary>Null unless this replica leads and has begun its work.</summary>
    public ConsumerRun? Find(string name) => Array.Find(Current ?? [], run => run.Policy.Consumer == name);

    public override void Ended(WorkAttempt attempt, AttemptOutcome outcome, in Moment now, GroupOutputs outputs)
    {
        if (attempt is ConsumerBatch batch)
        {
            Find(batch.Policy.Consumer)?.Ended(batch, outcome, now);
        }
    }

    protected override ConsumerRun[] BeginTerm()
    {
        _isConfigured = false;
        return [.. policy.Consumers.Select(consumer => new ConsumerRun(consumer, Applier))];
    }

    protected override void EndTerm(ConsumerRun[] term, GroupOutputs outputs) => Array.ForEach(term, run => run.Stop(outputs));

    protected override bool Advance(ConsumerRun[] term, in Moment now, GroupOutputs outputs)
    {
        foreach (ConsumerRun run in term)
        {
            run.Advance(now.MonotonicMs, outputs);
        }

        bool owesSettings = !_isConfigured && policy.IsMissingFrom(Applier.Events);
        if (!IsLogDue(now) || !(owesSettings || Array.Exists(term, static run => run.Unlogged is not null)))
        {
            return false;
        }

        FeedCommand[] settings = owesSettings ? [new ConfigureFeed(policy.Retention, [.. policy.Consumers.Select(one => one.Consumer)])] : [];
        if (!Log([.. settings, .. term.Select(run => run.Unlogged).OfType<Consumed>()], now, outputs))
        {
            return false;
        }

        _isConfigured |= owesSettings;
        Array.ForEach(term, static run => run.Logged());
        return true;
    }

    private bool HasWork()
    {
        bool hasWork = policy.IsMissingFrom(Applier.Events);
        foreach (ConsumerPolicy consumer in policy.Consumers)
        {
            hasWork |= ConsumerRun.HasWork(consumer, Applier);
        }

        return hasWork;
    }
}
