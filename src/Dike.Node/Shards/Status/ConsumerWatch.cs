using Dike.Node.Diagnostics;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Node.Shards;

/// <summary>Turns the <see cref="OutboxWatch"/>'s samples of events into totals, warnings and log lines. Owned by the shard.</summary>
internal sealed class ConsumerWatch(ShardSetup setup)
{
    private const int LogIntervalMs = 60_000;

    private long _nextLogMs = long.MinValue;

    /// <summary>The totals of the rings that have events or consumers. Safe from any thread.</summary>
    public IReadOnlyList<FeedSample> Rings { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = [];

    /// <summary>Those that are not removed, the one with the oldest event first.</summary>
    public IEnumerable<DikeConsumerStatus> Consumers => Rings.SelectMany(ring => ring.Consumers)
        .Where(one => one.State != DikeConsumerState.Removed).OrderByDescending(one => one.OldestAge).Select(one => one with { FailingEvents = [] });

    public IEnumerable<string> Warnings => Consumers.Select(WarningOf).OfType<string>();

    public void Update(IEnumerable<FeedSample> samples, long nowMs)
    {
        Rings = [.. FeedSample.Sum(samples)];
        if (nowMs < _nextLogMs)
        {
            return;
        }

        // In a rolling deploy, a new consumer is briefly abandoned wherever the old build leads.
        IEnumerable<DikeConsumerStatus> stuck = Consumers.Where(one =>
            one.MissedUntil is not null || one.OldestAge >= OutboxWatch.WarningAge || one.UsagePercent >= OutboxWatch.WarningPercent);
        foreach (string warning in stuck.Select(WarningOf).OfType<string>())
        {
            _nextLogMs = nowMs + LogIntervalMs;
            OutboxLog.ConsumerIsStuck(setup.Logger, setup.Identity.Name, warning);
        }
    }

    private static string? WarningOf(DikeConsumerStatus consumer) =>
        TroublesOf(consumer).Any() ? $"Consumer '{consumer.Name}' of ring '{consumer.Ring}': {string.Join(' ', TroublesOf(consumer))}" : null;

    private static IEnumerable<string> TroublesOf(DikeConsumerStatus consumer)
    {
        if (consumer.State == DikeConsumerState.Paused)
        {
            yield return $"It is paused. Run 'dike consumers resume {consumer.Name}'.";
        }

        if (consumer.IsAbandoned)
        {
            yield return "It is abandoned: this build does not register it, and its events are kept until commands are refused. "
                + $"Register it again, or run 'dike consumers remove {consumer.Name}'.";
        }

        if (consumer is { IsHeldAtGap: true, MissedUntil: { } dropped })
        {
            yield return Invariant($"It is held, because it has missed events up to {dropped:u}, which were dropped before it got them. ")
                + $"To continue without them, run 'dike consumers accept-gap {consumer.Name}'. "
                + "Or set Start in AddConsumer: CurrentStates begins with each key's state, Oldest with the retained events, and Now with new ones. "
                + "That needs a new name if the consumer has run before, or below feature level 8.";
        }
        else if (consumer.MissedUntil is { } missed)
        {
            yield return Invariant($"It has missed events up to {missed:u}, which were dropped before it started or while it was removed. ")
                + $"Register it under a new name with Start = CurrentStates, or run 'dike consumers accept-gap {consumer.Name}'.";
        }

        if (consumer.UsagePercent >= OutboxWatch.WarningPercent)
        {
            yield return Invariant($"Its events take {consumer.UsagePercent}% of Dike:Limits:MaxOutboxBytes in a partition, ")
                + "which refuses commands from 100%. Let it catch up, remove it, or raise the limit.";
        }

        if (consumer is { IsReadingStates: true, LastError: { } cause })
        {
            yield return $"It is failing while it reads the current states. See 'dike consumers list'.{NodeNotices.BeforeError}{cause}";
        }
        else if (consumer.LastError is { } error && consumer.OldestAge >= OutboxWatch.WarningAge)
        {
            yield return Invariant($"It is failing, and its oldest event has waited {(long)consumer.OldestAge.TotalMinutes} min. ")
                + $"See 'dike consumers list'.{NodeNotices.BeforeError}{error}";
        }
    }
}
