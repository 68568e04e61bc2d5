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

    /// <summary>A group keeps room for a few idempotency keys while those of other groups fill the heap's share.</summary>
    private const int LeastIdempotencyBytes = 64 << 10;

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
            return plain with { RingIdempotencyBytes = KeyAllowance.MostBytes };
        }

        long share = Math.Min(options.Platform.MemoryLimit / KeyAllowance.HeapDivisor, KeyAllowance.MostBytes);
        return plain with { IdempotencyBytes = (int)Math.Min(plain.IdempotencyBytes, share / SharedPartitions), RingIdempotencyBytes = share };
    }

    /// <summary>The options of one group of a ring.</summary>
    /// <param name="options">The node's.</param>
    /// <param name="machine">The ring's machine.</param>
    /// <param name="partitions">The ring's count.</param>
    public GroupOptions Apply(GroupOptions options, string machine, int partitions)
    {
        if (!limits.SetsMaxIdempotencyBytes)
        {
            bool isOnDisk = machines.Disk is { MovesToMemory: false };
            int least = isOnDisk ? options.MaxIdempotencyBytes : LeastIdempotencyBytes;
            options = options with { IdempotencyRoom = new KeyAllowance(isOnDisk), MaxIdempotencyBytes = least };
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
            MaxOutboxBytes = Choose(options.MaxOutboxBytes, limits.SetsMaxOutboxBytes),
            FeedOf = name => name == machine ? feed : options.FeedOf(name),
        };

        int Choose(int limit, bool isSet) => isSet ? limit : checked((int)Scale(limit, partitions));
    }

    private static long Scale(long limit, int partitions) => Math.Max(limit, limit * SharedPartitions / partitions);
}
