using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Storage;
using static System.FormattableString;

namespace Dike.Node.Shards;

/// <summary>Shares the room for idempotency keys among the groups, and reports a table before it refuses any. Owned by the shard.</summary>
internal sealed class IdempotencyWatch(ShardSetup setup, GroupTable groups)
{
    private const int WarningPercent = 90;
    private const int LookTicks = 20;

    // By group, until when its table stays nearly full at least. The size alone would not tell, because an idle group keeps its expired keys.
    private readonly Dictionary<GroupId, long> _crowdedUntil = [];
    private Dictionary<GroupHost, FillForecast> _forecasts = [];
    private long _bytesInMemory;
    private int _ticks;

    /// <summary>How full the fullest table is. Safe from any thread.</summary>
    public long Percent { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public string? Finding { get; private set; }

    /// <summary>For each ring whose keys come faster than they expire, when it will be full.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    private long HeapBytes => setup.Heap?.Limit ?? setup.Budgets.Limit;

    public void Tick(in Moment now)
    {
        if (++_ticks % LookTicks != 0)
        {
            return;
        }

        ShareRoom();
        Forecast(now.MonotonicMs);
        (long most, GroupHost? fullest) = (0, null);
        foreach (GroupHost host in groups.Rings.Where(static host => !host.IsHalted && !host.IsBlocked))
        {
            long percent = host.Summary is { IsLeader: true } led ? 100 * led.IdempotencyBytes / FullAt(host) : 0;
            percent = percent < WarningPercent || IsCrowded(host, now) ? percent : WarningPercent - 1;
            (most, fullest) = percent > most ? (percent, host) : (most, fullest);
        }

        bool wasReported = Finding is not null;
        (Percent, Finding) = (most, most < WarningPercent ? null : Describe(fullest!, most));
        if (Finding is not null && !wasReported)
        {
            MemoryLog.IdempotencyNearlyFull(setup.Logger, setup.Identity.Name, Finding);
        }
    }

    private static string Describe(GroupHost host, long percent) => Describe(host, $"is {percent}% full");

    private static string Describe(GroupHost host, string state) =>
        $"The idempotency table of partition {host.Description.Partition} of ring '{host.Description.Ring}' {state}. "
        + $"A full table refuses new keys until older ones expire. {host.Options.IdempotencyRemedy}";

    private void ShareRoom()
    {
        GroupHost[] hosts = [.. groups.Rings.Where(static host => !host.IsHalted && host.Options.IdempotencyRoom is not null)];
        long all = hosts.Sum(static host => host.Summary.IdempotencyBytes);
        _bytesInMemory = hosts.Sum(static host => host.Summary.IdempotencyBytesInMemory);
        foreach (GroupHost host in hosts)
        {
            GroupSummary table = host.Summary;
            KeyAllowance room = host.Options.IdempotencyRoom!;
            long inMemory = KeyAllowance.ShareOfHeap(table.IdempotencyBytesInMemory, _bytesInMemory, HeapBytes);
            if (!room.IsOnDisk)
            {
                room.Bytes = inMemory;
            }
            else if (setup.Machines.Disk?.FreeBytes is > 0 and long free)
            {
                room.Bytes = KeyAllowance.Share(table.IdempotencyBytes, table.IdempotencyBytesInMemory, inMemory, all, free);
            }
        }
    }

    /// <summary>The size at which a table is full. Tables that share the heap are taken to grow alike.</summary>
    private long FullAt(GroupHost host)
    {
        if (host.Options.IdempotencyRoom is not { IsOnDisk: false } || _bytesInMemory == 0)
        {
            return host.Options.IdempotencyLimit;
        }

        double part = (double)host.Summary.IdempotencyBytes / _bytesInMemory * HeapBytes / KeyAllowance.HeapDivisor;
        return (long)Math.Clamp(part, host.Options.MaxIdempotencyBytes, KeyAllowance.MostBytes);
    }

    private void Forecast(long nowMs)
    {
        _forecasts = groups.Rings.Where(static host => !host.IsHalted && host.Summary is { IsLeader: true, IdempotencyKeys: > 0 })
            .ToDictionary(host => host, host => _forecasts.GetValueOrDefault(host) ?? new FillForecast());
        List<(GroupHost Host, TimeSpan FullIn, double KeysPerSecond)> filling = [];
        foreach ((GroupHost host, FillForecast forecast) in _forecasts)
        {
            GroupSummary table = host.Summary;
            forecast.Add(new FillSample(nowMs, table.IdempotencyBytes, table.IdempotencyKeys, table.IdempotencyKeySeconds));
            if (forecast.Forecast(FullAt(host)) is (TimeSpan fullIn, double keysPerSecond))
            {
                filling.Add((host, fullIn, keysPerSecond));
            }
        }

        Warnings =
        [
            .. from one in filling.OrderBy(one => one.FullIn).DistinctBy(one => one.Host.Description.Ring)
               let rate = Invariant($"{Math.Ceiling(one.KeysPerSecond):N0} more keys a second")
               select Describe(one.Host, $"will be full in {FillForecast.Describe(one.FullIn)}, at {rate}"),
        ];
    }

    private bool IsCrowded(GroupHost host, in Moment now)
    {
        // A busy group applies commands, which drops its expired keys.
        GroupId group = host.Description.Group;
        if (host.IsBusy || _crowdedUntil.GetValueOrDefault(group) > now.UtcTicks)
        {
            return true;
        }

        // As a step, so that a table that cannot be read halts only its replica.
        long threshold = FullAt(host) * WarningPercent / 100;
        host.Step((core, bytes, _, _) => _crowdedUntil[group] = core.AppliedRing.Sessions.Idempotency.HasRoomFrom(bytes), threshold, now);
        return _crowdedUntil.GetValueOrDefault(group) > now.UtcTicks;
    }
}
