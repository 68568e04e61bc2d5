using System.Collections.Immutable;

namespace Dike.Testing.Measures;

/// <summary>How long callers waited after one disturbance of an otherwise sound cluster.</summary>
/// <param name="Disturbance">What happened.</param>
/// <param name="Nodes">The cluster's size.</param>
/// <param name="Runs">How often it was measured.</param>
/// <param name="P50Ms">The median, in milliseconds from the disturbance to the acknowledgement of a command that was called after it.</param>
/// <param name="P100Ms">The longest.</param>
/// <param name="P50Timeouts">The median in election timeouts.</param>
/// <param name="P100Timeouts">The longest in election timeouts.</param>
/// <param name="LeaderChanges">In how many of the runs another node led afterwards.</param>
internal sealed record RecoveryMeasure(string Disturbance, int Nodes, int Runs, double P50Ms, double P100Ms, double P50Timeouts, double P100Timeouts, int LeaderChanges);

/// <summary>How often leaders change that keep a quorum.</summary>
/// <param name="Nodes">The cluster's size.</param>
/// <param name="Graphs">In how many partition graphs the leader kept its quorum: those that were held.</param>
/// <param name="Hours">For how long in all, in simulated hours.</param>
/// <param name="Acknowledged">Commands that were acknowledged meanwhile.</param>
/// <param name="LeaderChanges">How often the leader changed; nobody should have touched it.</param>
internal sealed record StabilityMeasure(int Nodes, int Graphs, double Hours, long Acknowledged, int LeaderChanges)
{
    public double LeaderChangesPerHour => Hours > 0 ? LeaderChanges / Hours : 0;
}

/// <summary>How the heap of a cluster grows under a load that does not.</summary>
/// <param name="Hours">How long it ran after warming up, in simulated hours.</param>
/// <param name="Acknowledged">Commands that were acknowledged meanwhile.</param>
/// <param name="BytesBefore">All that was reachable in the process after warming up.</param>
/// <param name="BytesAfter">All that was reachable at the end.</param>
internal sealed record HeapMeasure(double Hours, long Acknowledged, long BytesBefore, long BytesAfter)
{
    public double GrowthPercent => 100.0 * (BytesAfter - BytesBefore) / BytesBefore;
}

/// <summary>What groups cost in which nothing happens.</summary>
/// <param name="Groups">How many there are, on three nodes.</param>
/// <param name="FramesPerSecond">Frames between the nodes.</param>
/// <param name="BytesPerSecond">The bytes of their bodies.</param>
/// <param name="RecordsPerSecond">Records in the journals.</param>
/// <param name="Reconnect">What it costs when two of the nodes find each other again.</param>
internal sealed record IdleMeasure(int Groups, double FramesPerSecond, double BytesPerSecond, double RecordsPerSecond, ReconnectMeasure Reconnect);

/// <summary>What it takes until all groups are whole again, from the moment at which a link between two of three nodes could be made again. Heartbeats are in it.</summary>
/// <param name="BytesPerSecondApart">What all nodes sent before, while the link was cut.</param>
/// <param name="Frames">Frames between the nodes.</param>
/// <param name="Bytes">The bytes of their bodies.</param>
/// <param name="Records">Records in the journals.</param>
/// <param name="Ms">The simulated time, in milliseconds.</param>
internal sealed record ReconnectMeasure(double BytesPerSecondApart, long Frames, long Bytes, int Records, double Ms);

/// <summary>Everything that was measured.</summary>
/// <param name="Recovery">By disturbance and size.</param>
/// <param name="Stability">By size.</param>
/// <param name="Heap">The heap.</param>
/// <param name="Idle">One idle group, and many.</param>
internal sealed record Measured(ImmutableArray<RecoveryMeasure> Recovery, ImmutableArray<StabilityMeasure> Stability, HeapMeasure Heap, ImmutableArray<IdleMeasure> Idle)
{
    /// <summary>The longest recovery that is allowed, in election timeouts.</summary>
    public const double MaxRecoveryTimeouts = 4;

    /// <summary>The greatest growth of the heap that is allowed, in percent.</summary>
    public const double MaxGrowthPercent = 5;

    /// <summary>The most bytes that a group may cost when two nodes find each other again.</summary>
    public const double MaxReconnectBytesPerGroup = 400;

    /// <summary>Bytes per group when two nodes find each other again, without what they exchange for one alone.</summary>
    public double ReconnectBytesPerGroup => (Idle[^1].Reconnect.Bytes - Idle[0].Reconnect.Bytes) / (double)Math.Max(1, Idle[^1].Groups - Idle[0].Groups);

    /// <summary>Whether every goal is met.</summary>
    public bool IsMet =>
        Recovery.All(measure => measure.P100Timeouts <= MaxRecoveryTimeouts)
        && Stability.All(measure => measure.LeaderChanges == 0)
        && Heap.GrowthPercent <= MaxGrowthPercent
        && Idle.All(measure => measure.FramesPerSecond == Idle[0].FramesPerSecond && measure.RecordsPerSecond == 0 && measure.Reconnect.Records == 0)
        && ReconnectBytesPerGroup <= MaxReconnectBytesPerGroup;
}
