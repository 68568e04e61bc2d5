using System.Diagnostics;
using Dike.Node;
using Dike.Node.Groups;
using Dike.Node.Shards;

namespace Dike.Benchmarks.Orders;

/// <summary>Where a node's memory goes, in megabytes. It reads the groups from outside their thread, so the node must be idle.</summary>
internal static class MemoryParts
{
    public static OrderedDictionary<string, double> Measure(DikeNode node)
    {
        // Before the collection below, which would shrink them.
        using var process = Process.GetCurrentProcess();
        (long resident, long peak) = (process.WorkingSet64, process.PeakWorkingSet64);
        long committed = GC.GetGCMemoryInfo().TotalCommittedBytes;
        long live = GC.GetTotalMemory(forceFullCollection: true);

        GroupTable table = node.Runtime.Member!.Shard.Groups;
        RingCore[] groups = [.. table.Rings.Select(host => host.Core)];
        (string Name, long Bytes)[] parts =
        [
            ("packed_states", groups.Sum(group => group.AppliedRing.States.Pages?.Bytes ?? 0)),
            ("decoded_objects", groups.Sum(group => group.AppliedRing.States.Live.Bytes)),
            ("indexes", groups.Sum(group => group.AppliedRing.States.Indexes?.MemoryBytes ?? 0)),
            ("sessions", groups.Sum(group => group.AppliedRing.Sessions.Bytes)),
            ("idempotency_records", groups.Sum(group => group.AppliedRing.Tables.Disk is null ? group.AppliedRing.Sessions.Idempotency.Bytes : 0)),
            ("log", table.All.Sum(host => host.Core.Log.Stored.BytesInMemory)),
            ("undo_points", groups.Sum(group => group.AppliedRing.States.Points?.Bytes ?? 0)),
        ];
        (string Name, long Bytes)[] all =
        [
            ("live_heap", live), ("committed_heap", committed), ("resident", resident), ("peak_resident", peak),
            .. parts,
            ("other", live - parts.Sum(part => part.Bytes)),
        ];
        return new(all.Select(figure => KeyValuePair.Create($"{figure.Name}_mb", figure.Bytes / 1e6)))
        {
            ["resident_per_live"] = (double)resident / live,
            ["live_keys"] = groups.Sum(group => group.AppliedRing.States.Live.Count),
        };
    }
}
