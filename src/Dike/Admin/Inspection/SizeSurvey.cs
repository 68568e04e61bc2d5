using Dike.Client;
using Dike.Wire;

namespace Dike.Inspection;

/// <summary>Asks the leaders for their partitions' sizes, and adds them up. It reads like a query, so it names no erased key.</summary>
internal sealed class SizeSurvey(IDikeAdmin admin, TimeSpan searchTime, bool wantsNames, CancellationToken cancellationToken)
{
    public static readonly TimeSpan DefaultSearchTime = TimeSpan.FromSeconds(1);

    private static readonly MethodContract Sizes = new(0, "Sizes", IsQuery: true, Consistency.Linearizable, "");

    /// <summary>A leader without a quorum must not hold up the status for long.</summary>
    private static readonly TimeSpan MostPatience = TimeSpan.FromSeconds(2);

    private readonly ToolChannel _tools = ToolChannel.Of(admin);

    /// <param name="table">The rings.</param>
    /// <param name="nodes">They tell which partitions have a leader.</param>
    public async Task<DikeRingSize[]> RunAsync(RoutingTable table, IReadOnlyList<NodeStatus> nodes)
    {
        HashSet<int> led = [.. nodes.SelectMany(node => node.Groups).Where(one => one.Role == GroupRole.Leader).Select(one => one.Group)];
        Part[] parts = [.. table.Rings.SelectMany(ring => ring.Partitions.Select((_, partition) => new Part(ring, partition)))];
        Part[] open = Array.FindAll(parts, part => led.Contains(part.Ring.Partitions[part.Partition].Group));
        long start = _tools.Time.GetTimestamp();
        do
        {
            bool[] continues = await _tools.ForEachAsync(open, AskAsync).ConfigureAwait(false);
            open = [.. open.Where((_, index) => continues[index])];
        }
        while (open.Length > 0 && _tools.Time.GetElapsedTime(start) < searchTime);

        return [.. parts.GroupBy(part => part.Ring.Name, (ring, all) => Sum(ring, [.. all])).OrderBy(ring => ring.Ring, StringComparer.Ordinal)];
    }

    private static DikeRingSize Sum(string ring, Part[] parts)
    {
        PartitionSize[] sizes = [.. parts.Select(part => part.Size).OfType<PartitionSize>()];
        IEnumerable<DikeKeySize> keys =
            from part in parts
            from key in part.Size?.Largest ?? []
            orderby key.Bytes descending
            select new DikeKeySize(key.Key.Length == 0 ? null : key.Key, part.Partition, key.Bytes) { IsEstimate = key.IsEstimate };
        return new DikeRingSize(ring, sizes.Sum(one => one.Keys), sizes.Sum(one => one.Bytes), sizes.Sum(one => one.MemoryBytes))
        {
            LargestKeys = [.. keys.Take(PartitionSize.MostKeys)],
            HidesKeys = sizes.Any(one => one.HidesKeys),
            IsSearching = sizes.Any(one => one.IsSearching),
            MissingPartitions = parts.Length - sizes.Length,
        };
    }

    /// <returns>Whether another question would continue its search.</returns>
    private async Task<bool> AskAsync(Part part)
    {
        var request = new KeyedRequest(part.Ring.Name, part.Ring.Machine, Sizes, Sizes.Consistency, "*", default, null)
        {
            Aim = new Aim(new Scan(wantsNames ? ScanKind.NamedSizes : ScanKind.Sizes), part.Partition, null) { Ring = part.Ring },
            Timeout = _tools.Timeout < MostPatience ? _tools.Timeout : MostPatience,
        };
        try
        {
            part.Size = Payloads.Decode((await _tools.CallAsync(request, cancellationToken).ConfigureAwait(false)).Value, PartitionSize.Read);
            return part.Size.IsSearching;
        }
        catch (DikeException error) when (error is not DikeAccessDeniedException)
        {
            // The status of its replicas has the reason. An earlier answer stays.
            return false;
        }
    }

    private sealed class Part(RingRoute ring, int partition)
    {
        public RingRoute Ring => ring;

        public int Partition => partition;

        public PartitionSize? Size { get; set; }
    }
}
