using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>The retained events and the consumers of some partitions of a ring, as their leader sees them.</summary>
internal sealed record FeedSample(string Ring, long Events, long Bytes, ImmutableArray<DikeConsumerStatus> Consumers)
{
    /// <summary>How far back no event is missing.</summary>
    public TimeSpan Reach => SinceTrim ?? OldestAge;

    private TimeSpan OldestAge { get; init; }

    /// <summary>The age of the newest event that was dropped, or null.</summary>
    private TimeSpan? SinceTrim { get; init; }

    public static FeedSample Of(RingCore core, GroupOptions options, long utcTicks)
    {
        EventLog log = core.AppliedRing.Events;
        ImmutableArray<DikeConsumerStatus> consumers = [.. PositionsOf(core).Select(position => Describe(position, core, options, utcTicks))];
        return new FeedSample(core.Description.Ring, log.Retained.CountFrom(0), log.Retained.Bytes, consumers)
        {
            OldestAge = AgeAt(0, log.Retained, utcTicks),

            // Sequences follow log time.
            SinceTrim = log.Trimmed > 0 ? new TimeSpan(Math.Max(0, utcTicks - log.Trimmed)) : null,
        };
    }

    public static IEnumerable<FeedSample> Sum(IEnumerable<FeedSample> parts) => parts.GroupBy(one => one.Ring, (ring, same) => new FeedSample(
        ring, same.Sum(one => one.Events), same.Sum(one => one.Bytes), [.. DikeConsumerStatus.Sum(same.SelectMany(one => one.Consumers))])
    {
        OldestAge = same.Max(one => one.OldestAge),
        SinceTrim = same.Min(one => one.SinceTrim),
    });

    /// <summary>Includes the consumers that this build registers and has yet to log.</summary>
    public static IEnumerable<ConsumerPosition> PositionsOf(RingCore core) =>
        core.AppliedRing.Events.Consumers.UnionBy(core.Feed.Policy.Consumers.Select(one => new ConsumerPosition(one.Consumer)), one => one.Name);

    private static TimeSpan AgeAt(int index, EventQueue events, long utcTicks) =>
        new(index < events.Count ? Math.Max(0, utcTicks - events[index].Time) : 0);

    private static DikeConsumerStatus Describe(ConsumerPosition position, RingCore core, GroupOptions options, long utcTicks)
    {
        (EventLog log, ConsumerRun? run) = (core.AppliedRing.Events, core.Feed.Find(position.Name));
        int next = log.Retained.IndexAfter(position.Through);
        var status = new DikeConsumerStatus(core.Description.Ring, position.Name, position.State)
        {
            IsHeld = core.AppliedRing.Outbox.Head.IsPaused,
            ParkedEvents = core.AppliedRing.Outbox.DeadLetters.Parked?.CountOf(position.Name) ?? 0,
            TrimmedUntil = ConsumerStatusCodec.TimeOf(log.Trimmed),
            HasOwnStart = core.Feed.Policy.Consumers.Any(one => one.Consumer == position.Name && one.Start is not null),
        };
        if (status.HasOwnStart && core.Feed.OwesStart(position.Name))
        {
            return status with { IsUnstarted = true, Lag = 1 };
        }

        return position.State == DikeConsumerState.Removed ? status : status with
        {
            IsAbandoned = !core.Feed.Policy.Consumers.Any(one => one.Consumer == position.Name),
            Lag = log.Retained.CountFrom(next) + (position.StatesAfter is null ? 0 : 1),
            IsReadingStates = position.StatesAfter is not null,
            MissedUntil = ConsumerStatusCodec.TimeOf(log.MissedBy(position)),
            IsHeldAtGap = core.Feed.Policy.Consumers.Any(one => one.Consumer == position.Name && one.IsHeldAt(position, log)),
            OldestAge = AgeAt(next, log.Retained, utcTicks),
            UsagePercent = next == 0 ? int.CreateSaturating(100 * log.PinnedBytes / options.MaxOutboxBytes) : 0,
            LastError = run?.Error,

            // The first failure is that of a whole batch, and its first event may not be the cause.
            FailingEvents = run is { Failures: > 1 } && next < log.Retained.Count && run.Failing == log.Retained[next].Sequence
                ? [Describe(log.Retained[next], run, core.AppliedRing.Contract)]
                : [],
        };
    }

    private static DikeFailingEvent Describe(StoredEvent next, ConsumerRun run, MachineContract contract) =>
        new(next.Id, next.Key, contract.FindEvent(next.Type)?.Name ?? FormattableString.Invariant($"{next.Type:x8}"), run.Failures, run.Error ?? "");
}
