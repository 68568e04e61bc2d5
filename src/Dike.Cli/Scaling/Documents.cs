namespace Dike.Cli.Scaling;

/// <summary>How far an order got.</summary>
internal sealed record OrderDocument(bool IsDone, string Message);

/// <summary>A split, and how far it got.</summary>
internal sealed record SplitDocument(bool IsDone, string Message, string Ring, int FromPartitions, int ToPartitions, double ExpectedPauseSeconds);

/// <summary>A row of <c>rings list</c>. The replica count is that of the smallest partition.</summary>
internal sealed record RingDocument(string Name, string Machine, int Partitions, int Replicas)
{
    public static RingDocument Of(RingRoute ring) =>
        new(ring.Name, ring.Machine, ring.Partitions.Length, ring.Partitions.Min(partition => partition.Members.Length));
}

/// <summary>How many of the replicas have saved a snapshot.</summary>
internal sealed record SnapshotDocument(int Saved, int Replicas);
