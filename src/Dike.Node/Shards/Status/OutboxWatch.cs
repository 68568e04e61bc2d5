using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;
using static System.FormattableString;

namespace Dike.Node.Shards;

/// <summary>Samples the outboxes and events of the groups that a node leads, for metrics and status. Owned by the shard.</summary>
internal sealed class OutboxWatch(ShardSetup setup, GroupTable groups)
{
    public const int WarningPercent = 80;

    private const int LookTicks = 20;

    public static readonly TimeSpan WarningAge = TimeSpan.FromMinutes(1);

    private Dictionary<GroupHost, (RingOutbox? Outbox, FeedSample? Feed, string?[]? Warnings)> _samples = [];
    private string[] _ofJobs = [];
    private long _nextLineMs = long.MinValue;
    private int _ticks;

    /// <summary>The totals of the rings that have used their outboxes or events. Safe from any thread.</summary>
    public IReadOnlyList<RingOutbox> Rings { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = [];

    public ConsumerWatch Feeds { get; } = new(setup);

    /// <summary>One for each ring or consumer that needs an operator. They are not findings, because the remedy is often a deploy.</summary>
    public IEnumerable<string> Warnings => Rings.Where(ring => !ring.IsIdle && TroublesOf(ring).Any())
        .Select(ring => $"Outbox of ring '{ring.Ring}': {string.Join(' ', TroublesOf(ring))}")
        .Concat(Feeds.Warnings).Concat(Volatile.Read(ref _ofJobs));

    public static TimeSpan AgeOf(OutboxItem? item, long utcTicks) => new(Math.Max(0, (utcTicks - item?.Since) ?? 0));

    public static RingOutbox TotalsOf(RingCore core, GroupOptions options, long utcTicks)
    {
        OutboxTable table = core.AppliedRing.Outbox;
        int messages = table.Messages.Count + table.Inbox.Count + table.Waits.Count;
        return new RingOutbox(core.Description.Ring, messages, table.Effects.Count, table.DeadLetters.Count)
        {
            PausedPartitions = table.Head.IsPaused ? 1 : 0,
            UsagePercent = int.CreateSaturating(100 * (table.BacklogBytes + core.AppliedRing.Events.PinnedBytes) / options.MaxOutboxBytes),
            OldestAge = new[] { table.Messages, table.Inbox, table.Effects, table.Waits }.Max(list => AgeOf(list.Oldest, utcTicks)),
            LastError = core.Outbox.Error,
        };
    }

    public void Tick(in Moment now)
    {
        if (++_ticks % LookTicks != 0)
        {
            return;
        }

        // A group that is on its apply shard keeps its previous sample until it is back.
        GroupHost[] led =
            [.. groups.Rings.Where(static host => !host.IsHalted && host.Summary.IsLeader && (host.Summary.UsesOutbox || host.Summary.UsesEvents))];
        _samples = led.ToDictionary(host => host, _samples.GetValueOrDefault);
        foreach (GroupHost host in led.Where(static host => !host.IsBlocked))
        {
            host.WhenFree(later => _samples[host] = host.IsHalted ? default : Sample(host, later.UtcTicks), now);
        }

        Rings = [.. RingOutbox.Sum(_samples.Values.Select(one => one.Outbox).OfType<RingOutbox>())];
        Feeds.Update(_samples.Values.Select(one => one.Feed).OfType<FeedSample>(), now.MonotonicMs);
        CollectWarnings(now.MonotonicMs);
    }

    /// <summary>One warning for each ring and job, however many partitions have it.</summary>
    private void CollectWarnings(long nowMs)
    {
        IEnumerable<string> warnings =
            from sample in _samples
            from warning in (sample.Value.Warnings ?? []).Index()
            where warning.Item is not null
            group warning.Item by (sample.Key.Description.Ring, warning.Index) into same
            select $"Ring '{same.Key.Ring}': {same.First()}";
        Volatile.Write(ref _ofJobs, [.. warnings]);
        if (_ofJobs.Length > 0 && nowMs >= _nextLineMs)
        {
            _nextLineMs = nowMs + (long)WarningAge.TotalMilliseconds;
            Array.ForEach(_ofJobs, warning => OutboxLog.NeedsOperator(setup.Logger, setup.Identity.Name, warning));
        }
    }

    private static (RingOutbox, FeedSample?, string?[]) Sample(GroupHost host, long utcTicks) => (
        TotalsOf(host.Core, host.Options, utcTicks),
        host.Summary.UsesEvents ? FeedSample.Of(host.Core, host.Options, utcTicks) : null,
        host.Core.FindWarnings(utcTicks));

    private static IEnumerable<string> TroublesOf(RingOutbox ring)
    {
        if (ring.PausedPartitions > 0)
        {
            yield return "Effects are paused, and consumers are held. Run 'dike outbox resume'.";
        }

        if (ring.DeadLetters > 0)
        {
            yield return Invariant($"Dead letters: {ring.DeadLetters}. See 'dike outbox list', then retry or discard them.");
        }

        if (ring.UsagePercent >= WarningPercent)
        {
            yield return Invariant($"A partition is at {ring.UsagePercent}% of Dike:Limits:MaxOutboxBytes, and refuses commands from 100%. ")
                + "Clear the backlog, or raise the limit.";
        }

        if (ring.LastError is { } error && ring.OldestAge >= WarningAge)
        {
            yield return Invariant($"Work is failing, and the oldest has waited {(long)ring.OldestAge.TotalMinutes} min. ")
                + "Dike keeps retrying, so fix the cause. 'dike outbox list' names the keys." + NodeNotices.BeforeError + error;
        }
    }
}
