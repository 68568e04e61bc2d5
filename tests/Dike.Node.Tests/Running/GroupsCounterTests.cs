using System.Diagnostics.Metrics;
using Dike.Node.Diagnostics;

namespace Dike.Node.Tests.Running;

/// <summary>The meter belongs to the whole process, so this runs alone.</summary>
[CollectionDefinition(nameof(GroupsCounterTests), DisableParallelization = true)]
[Collection(nameof(GroupsCounterTests))]
public sealed class GroupsCounterTests
{
    [Fact]
    public async Task GroupsCounter_GroupsOpenAndClose_CountsThemByDurability()
    {
        var counts = new System.Collections.Concurrent.ConcurrentDictionary<string, long>();
        using var listener = new MeterListener();
        listener.SetMeasurementEventCallback<long>((_, change, tags, _) =>
            counts.AddOrUpdate($"{tags[0].Key}={tags[0].Value}", change, (_, count) => count + change));
        listener.EnableMeasurementEvents(NodeMetrics.Groups);
        await using TestCluster cluster = await TestCluster.StartAsync(
            1, static (_, options) => options.StateMachines.Add<OldPurse>(machine => machine.Durability = Durability.Memory));
        await cluster.Client.Admin.CreateRingAsync("Purse", 2, 1);

        Assert.Equal("dike.groups", NodeMetrics.Groups.Name);
        Assert.Equal([new("durability=Memory", 2), new("durability=Synced", 1)], counts.OrderBy(count => count.Key, StringComparer.Ordinal));
        await cluster.StopNodeAsync(0);
        Assert.Equal([0, 0], counts.Values);
    }
}
