using Dike.Wire;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

namespace Dike.Testing.Tests.Rings;

public sealed class FirstCommandTests
{
    /// <summary>A new cluster has its rings a moment before it has its level. The limit makes that moment last until the restart.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task FirstCommandOfAGroup_WaitsForTheLevelThatIsAboutToCome(int seed)
    {
        int? limit = FeatureLevels.Floor;
        var options = new DikeTestClusterOptions { Nodes = 1, Seed = seed, ConfigureNode = (_, node) => node.Cluster.MaxFeatureLevel = limit };
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync(options.AddStateMachine<LevelProbe>());
        await cluster.Nodes[0].KillAsync();
        limit = null;

        Task<int>[] levels = [.. Enumerable.Range(0, 8).Select(key => cluster.Client.LevelProbe($"{key}").ReadAsync())];
        await cluster.Nodes[0].RestartAsync();

        Assert.All(await Task.WhenAll(levels), level => Assert.Equal(FeatureLevels.Newest, level));
    }
}

[StateMachine]
internal sealed partial class LevelProbe
{
    private int _level;

    [Command]
    public int Read(CommandContext context) => _level = context.Level;
}
