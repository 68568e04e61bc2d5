using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// Gives each group the limits that no setting names. A ring from <c>AddRing</c> holds as much as one of 16 partitions, however few it has.
/// Only a leader applies these limits, so nodes may differ in them.
/// </summary>
internal sealed class RingLimits(LimitOptions limits, StateMachineCollection machines)
{
    private const int SharedPartitions = 16;

    /// <summary>What a node's handshake tells an import.</summary>
    public static NodeLimits Announce(DikeNodeOptions options)
    {
        LimitOptions limits = options.Limits;
        var plain = new NodeLimits((int)limits.IdempotencyRetention.TotalSeconds, limits.MaxIdempotencyBytes, limits.MaxCommandBytes);
        if (limits.SetsMaxIdempotencyBytes)
        {
            return plain;
        }

        if (options.RecordStore is { MovesToMemory: false })
        {
            return plain with { RingIdempotencyBytes = DiskAllowance.MostBytes };
        }

        bool hasAddedRing = options.StateMachines.Names.Any(options.StateMachines.IsAddedRing);
        return hasAddedRing ? plain with { RingIdempotencyBytes = Scale(limits.MaxIdempotencyBytes, partitions: 1) } : plain;
    }

    /// <summary>The options of one group of a ring.</summary>
    /// <param name="options">The node's.</param>
    /// <param name="machine">The ring's machine.</param>
    /// <param name="partitions">The ring's count.</param>
    /// <param name="firstPartitions">Its count before any split. A child gets all idempotency keys of its parent, so it keeps that limit.</param>
    public GroupOptions Apply(GroupOptions options, string machine, int partitions, int? firstPartitions = null)
    {
        if (!limits.SetsMaxIdempotencyBytes && machines.Disk is { MovesToMemory: false })
        {
            options = options with { IdempotencyOnDisk = new DiskAllowance() };
        }

        if (!machines.IsAddedRing(machine))
        {
            return options;
        }

        FeedPolicy feed = options.FeedOf(machine);
        if (machines.Options.GetValueOrDefault(machine) is not { SetsMaxEventBytes: true })
        {
            feed = feed with { Retention = feed.Retention with { Bytes = Scale(feed.Retention.Bytes, partitions) } };
        }

        return options with
        {
            MaxTimers = Choose(options.MaxTimers, limits.SetsMaxTimers),
            MaxIdempotencyBytes = Choose(options.MaxIdempotencyBytes, limits.SetsMaxIdempotencyBytes, firstPartitions),
            MaxOutboxBytes = Choose(options.MaxOutboxBytes, limits.SetsMaxOutboxBytes),
            FeedOf = name => name == machine ? feed : options.FeedOf(name),
        };

        int Choose(int limit, bool isSet, int? count = null) => isSet ? limit : checked((int)Scale(limit, count ?? partitions));
    }

    private static long Scale(long limit, int partitions) => Math.Max(limit, limit * SharedPartitions / partitions);
}
