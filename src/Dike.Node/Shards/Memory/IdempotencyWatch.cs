using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>Reports the idempotency tables of the groups that a node leads, before they refuse keys. Owned by the shard.</summary>
internal sealed class IdempotencyWatch(ShardSetup setup, GroupTable groups)
{
    private const int WarningPercent = 90;
    private const int LookTicks = 20;

    // By group, until when its table stays nearly full at least. The size alone would not tell, because an idle group keeps its expired keys.
    private readonly Dictionary<GroupId, long> _crowdedUntil = [];
    private int _ticks;

    /// <summary>How full the fullest table is. Safe from any thread.</summary>
    public long Percent { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public string? Finding { get; private set; }

    public void Tick(in Moment now)
    {
        if (++_ticks % LookTicks != 0)
        {
            return;
        }

        (long most, GroupHost? fullest) = (0, null);
        foreach (GroupHost host in groups.All.Where(static host => !host.IsHalted && !host.IsBlocked))
        {
            long percent = host.Summary is { IsLeader: true } led ? 100 * led.IdempotencyBytes / setup.GroupOptions.MaxIdempotencyBytes : 0;
            percent = percent < WarningPercent || IsCrowded(host, now) ? percent : WarningPercent - 1;
            (most, fullest) = percent > most ? (percent, host) : (most, fullest);
        }

        bool wasReported = Finding is not null;
        (Percent, Finding) = (most, most < WarningPercent ? null : Describe(fullest!.Description, most));
        if (Finding is not null && !wasReported)
        {
            MemoryLog.IdempotencyNearlyFull(setup.Logger, setup.Identity.Name, Finding);
        }
    }

    private static string Describe(GroupDescription group, long percent) =>
        $"The idempotency table of partition {group.Partition} of ring '{group.Ring}' is {percent}% full. "
        + "A full table refuses new keys until older ones expire. Raise Dike:Limits:MaxIdempotencyBytes, or shorten IdempotencyRetention.";

    private bool IsCrowded(GroupHost host, in Moment now)
    {
        // A busy group applies commands, which drops its expired keys.
        GroupId group = host.Description.Group;
        if (host.IsBusy || _crowdedUntil.GetValueOrDefault(group) > now.UtcTicks)
        {
            return true;
        }

        // As a step, so that a table that cannot be read halts only its replica.
        long threshold = (long)setup.GroupOptions.MaxIdempotencyBytes * WarningPercent / 100;
        host.Step((core, bytes, _, _) => _crowdedUntil[group] = core.Applier.Sessions.Idempotency.HasRoomFrom(bytes), threshold, now);
        return _crowdedUntil.GetValueOrDefault(group) > now.UtcTicks;
    }
}
