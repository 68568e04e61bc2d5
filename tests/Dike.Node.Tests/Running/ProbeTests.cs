namespace Dike.Node.Tests.Running;

public sealed class ProbeTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(3, null, true)]
    [InlineData(3, 0, false)]
    [InlineData(1, null, false)]
    public async Task StartAsync_IdleCluster_ProbesItsDisksIfSomebodyIsThereToBeTold(int nodes, int? intervalMs, bool isProbed)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            nodes, (_, options) => options.DiskProbeInterval = intervalMs is { } given ? TimeSpan.FromMilliseconds(given) : null);

        if (isProbed)
        {
            await Eventually.TrueAsync(() => Enumerable.Range(0, nodes).All(node => File.Exists(ProbeOf(cluster, node))), "a probe of each node");
        }

        for (int node = 0; node < nodes; node++)
        {
            await cluster.StopNodeAsync(node);
            Assert.Equal(isProbed, File.Exists(ProbeOf(cluster, node)));
        }
    }

    private static string ProbeOf(TestCluster cluster, int node) => Path.Combine(cluster.DirectoryOf(node), "probe");
}
