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
        while (Find().MinBy(pending => pending.Item?.Sequence ?? long.MaxValue) is { } oldest)
        {
            cluster.ThrowIfBroken();
            stalled = oldest.Item?.Sequence != watched ? TimeSpan.Zero : MayStillEnd(oldest) ? stalled : stalled + poll;
            watched = oldest.Item?.Sequence;
            if (stalled > patience || cluster.Loop.Steps > lastStep)
            {
                string what = stalled > patience ? "This work is stuck:" : "Look for a cycle of messages or effects, or weeks of retries:";
                string[] lines = [$"The cluster did not become idle. {what}", .. Find().Take(MostLines).Select(pending => $"  {pending}")];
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

    /// <summary>While all nodes are down or starting, no ring is known, and that must not pass for idle.</summary>
    private IEnumerable<PendingWork> Find() => cluster.Rings is { IsEmpty: false } rings
        ? rings.SelectMany(ring => ring.Partitions.SelectMany((route, partition) => Find(ring.Name, partition, route.Group)))
        : cluster.Settings.StateMachines.Names.Select(ring => new PendingWork(ring, 0, null, null));

    /// <summary>The oldest item of each list.</summary>
    private IEnumerable<PendingWork> Find(string ring, int partition, int group)
    {
        GroupCore? leader = cluster.LeaderOf(group)?.ReplicaOf(group);
        if (leader is not { Outbox.HasCaughtUp: true })
        {
            yield return new PendingWork(ring, partition, null, null);
            yield break;
        }

        OutboxTable table = leader.Applier.Outbox;
        OutboxItem?[] items = [table.Messages.Oldest, IgnoresPaused && table.Head.IsPaused ? null : table.Effects.Oldest, table.Inbox.Oldest];
        foreach (OutboxItem item in items.OfType<OutboxItem>())
        {
            yield return new PendingWork(ring, partition, leader, item);
        }

        foreach (PendingWork unconsumed in PendingWork.OfConsumers(leader, IgnoresPaused))
        {
            yield return unconsumed;
        }

        // Both may still fill the outbox. A transaction's caller is answered before the participants commit.
        if (leader.HasOpenTransactions || leader.NextTimerDue <= cluster.Loop.Now.UtcTicks)
        {
            yield return new PendingWork(ring, partition, leader, null);
        }
    }
}
