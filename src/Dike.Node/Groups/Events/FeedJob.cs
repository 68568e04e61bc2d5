using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>Logs a group's event settings, runs its consumers, and logs their positions.</summary>
internal sealed class FeedJob(Replica replica, AppliedRing applier, Proposer proposer, FeedPolicy policy, Func<int> clusterLevel)
    : TermJob<ConsumerRun[]>(replica, applier, proposer)
{
    private readonly StartConsumer[] _starts = [.. policy.Consumers.Select(one => one.Start).OfType<StartConsumer>()];
    private (ConfigurationId, Ballot) _startedIn;
    private Slot _startedThrough;
    private bool _isConfigured;

    public FeedPolicy Policy => policy;

    public override bool HasUnlogged => Array.Exists(Current ?? [], static run => run.HasUnlogged);

    public override bool IsBusy => (AppliedRing.Events.Last > 0 || !policy.Consumers.IsEmpty) && Replica.IsLeader
        && (HasWork() || Array.Exists(Current ?? [], static run => run.IsUnderWay));

    /// <inheritdoc cref="ConsumerRun.NextDueMs"/>
    public long? NextDueMs => Current is not { } runs ? null : policy.IsMissingFrom(AppliedRing.Events) ? 0 : runs.Min(run => run.NextDueMs);

    /// <summary>A node that has just started may know the level only from the group's log.</summary>
    private int Level => Math.Max(AppliedRing.Tables.Level, clusterLevel());

    /// <summary>Null unless this replica leads and has begun its work.</summary>
    public ConsumerRun? Find(string name) => Array.Find(Current ?? [], run => run.Policy.Consumer == name);

    /// <summary>For a consumer with its own start. An unused group waits for its first command, because an entry ties it to a build.</summary>
    public bool OwesStart(string name) => AppliedRing.Events.Find(name) is { } known
        ? AppliedRing.Events.AwaitsStart(known) && Level >= FeatureLevels.LateStarts
        : AppliedRing.Version.Number > 0 || Proposer.IsRaisingVersion;

    public override bool IsDue(in Moment now) => FindUnstarted() is not null && Replica.IsLeader && !AppliedRing.IsClosed;

    /// <summary>A start goes before the leader's first command, so that the consumer misses no event of a build that registers it.</summary>
    public override void AddDue(in Moment now, GroupOutputs outputs)
    {
        if (!IsDue(now) || (_startedIn == (Replica.Configuration, Replica.Promised) && Proposer.IsUnderWay(_startedThrough)))
        {
            return;
        }

        _startedIn = (Replica.Configuration, Replica.Promised);
        foreach (StartConsumer start in _starts)
        {
            _startedThrough = Proposer.AddDue(LogEntry.OfLeader(start, Proposer.Self), now, outputs);
        }
    }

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
        return [.. policy.Consumers.Select(consumer => new ConsumerRun(consumer, AppliedRing))];
    }

    protected override void EndTerm(ConsumerRun[] term, GroupOutputs outputs) => Array.ForEach(term, run => run.Stop(outputs));

    protected override bool Advance(ConsumerRun[] term, in Moment now, GroupOutputs outputs)
    {
        foreach (ConsumerRun run in term)
        {
            run.Advance(now.MonotonicMs, outputs);
        }

        bool owesSettings = !_isConfigured && policy.IsMissingFrom(AppliedRing.Events);
        if (!IsLogDue(now) || !(owesSettings || Array.Exists(term, static run => run.HasUnlogged)))
        {
            return false;
        }

        IEnumerable<string> fromOldest = policy.Consumers.Where(one => one.Start is null).Select(one => one.Consumer);
        FeedCommand[] settings = owesSettings ? [new ConfigureFeed(policy.Retention, [.. fromOldest])] : [];
        if (!Log([.. settings, .. term.Where(run => run.HasUnlogged).SelectMany(run => run.ToEntries())], now, outputs))
        {
            return false;
        }

        _isConfigured |= owesSettings;
        Array.ForEach(term, static run => run.Logged());
        return true;
    }

    private StartConsumer? FindUnstarted()
    {
        foreach (StartConsumer start in _starts)
        {
            if (OwesStart(start.Name))
            {
                return start;
            }
        }

        return null;
    }

    private bool HasWork()
    {
        bool hasWork = policy.IsMissingFrom(AppliedRing.Events) || FindUnstarted() is not null;
        foreach (ConsumerPolicy consumer in policy.Consumers)
        {
            hasWork |= ConsumerRun.HasWork(consumer, AppliedRing);
        }

        return hasWork;
    }
}
