namespace Dike.Node.Tests.Running;

/// <summary>One of three nodes finds a snapshot damaged that its log starts behind, in every way. Never does a caller get a wrong answer, and the cluster takes commands all the time.</summary>
public sealed class SnapshotDamageTests
{
    /// <summary>All of it is made good by the others.</summary>
    [SampledTheory(IsSlow = true)]
    [InlineData("snapshots/0-*.snapshot")]
    [InlineData("snapshots/1-*.snapshot")]
    public Task Start_AnyDamageOfOneSnapshot_EndsInRepair(string file) => DamagedCluster.TryAllAsync(file, leastRepairs: 10);
}
