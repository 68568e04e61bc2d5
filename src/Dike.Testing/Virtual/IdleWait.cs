using Dike.Node.Groups;
using Dike.Node.Replicated;

namespace Dike.Testing.Virtual;

/// <summary>One wait until no group has a pending message, effect, result or event. It fails once the oldest of them looks stuck.</summary>
internal sealed class IdleWait(VirtualCluster cluster)
{
    /// <summary>An effect that never gives up gets at least this many attempts.</summary>
    private const int MostAttempts = 20;

    /// <summary>Ends work that keeps causing more work.</summary>
    private const long MostSteps = 3_000_000;

    private const int MostLines = 10;

    /// <summary>The groups that have been seen without a due timer since the last other work. Recurring timers may never all rest at once.</summary>
    private readonly HashSet<int> _rested = [];

    private TimeSpan _skipAt = cluster.Loop.Elapsed + cluster.Failover;

    public bool IgnoresPaused { get; init; }

    /// <summary>Whether running attempts cost real time, so that those which hang must use up the patience.</summary>
    public bool IsPaced { get; init; }

    /// <summary>Asked from time to time. A skip would time out whatever else waits meanwhile.</summary>
    public Func<bool> MaySkip { get; init; } = () => true;

    public async Task RunAsync()
    {
        (TimeSpan poll, TimeSpan patience) = (cluster.Settings.HeartbeatInterval, 60 * cluster.Failover);
        (long lastStep, long? watched, TimeSpan stalled) = (cluster.Loop.Steps + MostSteps, null, TimeSpan.Zero);
        while (Look().MinBy(pending => pending.Item?.Sequence ?? long.MaxValue) is { } oldest)
        {
            cluster.ThrowIfBroken();
            stalled = oldest.Item?.Sequence != watched ? TimeSpan.Zero : MayStillEnd(oldest) ? stalled : stalled + poll;
            watched = oldest.Item?.Sequence;
            if (stalled > patience || cluster.Loop.Steps > lastStep)
            {
                string what = stalled > patience ? "This work is stuck:" : "Look for a cycle of messages or effects, or weeks of retries:";
                string[] lines = [$"The cluster did not become idle. {what}", .. Look().Take(MostLines).Select(pending => $"  {pending}")];
                throw new DikeTestException(cluster.Seed, string.Join(Environment.NewLine, lines));
            }

            SkipRetryWait();
            await cluster.Loop.DelayAsync(poll).ConfigureAwait(false);
        }
    }

    private void SkipRetryWait()
    {
        if (cluster.Loop.Elapsed >= _skipAt)
        {
            cluster.SkipAtMost(MaySkip() && cluster.UntilOutboxWork is { } wait ? wait : TimeSpan.Zero);
            _skipAt = cluster.Loop.Elapsed + cluster.Failover;
        }
    }

    private bool MayStillEnd(PendingWork pending) => pending is { Leader: { Outbox.NextDueMs: not null } leader, Item: { } item, Policy: { } policy }
        && (policy.GiveUpAfterMsOf(item) is not null || policy.MaxAttemptsOf(item) > 0 || leader.Outbox.Describe(item).Attempts <= MostAttempts)
        && !(IsPaced && cluster.Attempts.Age is not null);

    private List<PendingWork> Look()
    {
        List<PendingWork> pending = [.. Find()];
        if (pending.Count > 0)
        {
            _rested.Clear();
            return pending;
        }

        // A due timer may still fill the outbox.
        foreach ((string ring, int partition, int group) in Groups().Where(one => !_rested.Contains(one.Group)))
        {
            RingCore leader = cluster.LeaderOf(group)!.ReplicaOf(group)!;
            if (leader.NextTimerDue <= cluster.Loop.Now.UtcTicks)
            {
                pending.Add(new PendingWork(ring, partition, leader, null));
            }
            else
            {
                _rested.Add(group);
            }
        }

        return pending;
    }

    private IEnumerable<(string Ring, int Partition, int Group)> Groups() =>
        cluster.Rings.SelectMany(ring => ring.Partitions.Select((route, partition) => (ring.Name, partition, route.Group)));

    /// <summary>While all nodes are down or starting, no ring is known, and that must not pass for idle.</summary>
    private IEnumerable<PendingWork> Find() => cluster.Rings is { IsEmpty: false }
        ? Groups().SelectMany(one => Find(one.Ring, one.Partition, one.Group))
        : cluster.Settings.StateMachines.Names.Select(ring => new PendingWork(ring, 0, null, null));

    /// <summary>The oldest item of each list.</summary>
    private IEnumerable<PendingWork> Find(string ring, int partition, int group)
    {
        RingCore? leader = cluster.LeaderOf(group)?.ReplicaOf(group);
        if (leader is not { Outbox.HasCaughtUp: true })
        {
            yield return new PendingWork(ring, partition, null, null);
            yield break;
        }

        OutboxTable table = leader.AppliedRing.Outbox;
        OutboxItem?[] items = [table.Messages.Oldest, IgnoresPaused && table.Head.IsPaused ? null : table.Effects.Oldest, table.Inbox.Oldest];
        foreach (OutboxItem item in items.OfType<OutboxItem>())
        {
            yield return new PendingWork(ring, partition, leader, item);
        }

        foreach (PendingWork unconsumed in PendingWork.OfConsumers(leader, IgnoresPaused))
        {
            yield return unconsumed;
        }

        // It may still fill the outbox. A transaction's caller is answered before the participants commit.
        if (leader.HasOpenTransactions)
        {
            yield return new PendingWork(ring, partition, leader, null);
        }
    }
}
