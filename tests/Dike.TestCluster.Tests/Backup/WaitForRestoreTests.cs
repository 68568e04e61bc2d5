using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class WaitForRestoreTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task NewCluster_RefusesCallsUntilRestored_AndThenServesEveryRing(int nodes)
    {
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(
            Options(nodes).AddStateMachine<Board>().Configure(node => node.Cluster.WaitForRestore = true));
        await AssertWaitsAsync(target.Client.Note("a", Brief).AppendAsync("early"));
        await AssertWaitsAsync(target.Client.Note("a", Brief).ReadAsync());
        await AssertWaitsAsync(target.Client.TransactAsync(transaction => transaction.Board("a").Append("early"), Brief));

        await Task.WhenAll(target.Client.Note("a").AppendAsync("+"), target.Client.RestoreAsync(Stored));
        foreach (DikeTestNode node in target.Nodes)
        {
            await node.RestartAsync();
        }

        Assert.Equal("x", await target.Client.Board("a").AppendAsync("x"));
        Assert.Equal(["a=alpha+", "é=beta"], await target.Client.NotesAsync());
    }

    [Fact]
    public async Task NodeWithoutARestoredReplica_ServesANewRing()
    {
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(Options().Configure(node => node.Cluster.WaitForRestore = true));
        await target.Client.RestoreAsync(Stored);
        await target.Client.Admin.Cluster.PauseRebalancingAsync();
        DikeTestNode added = await target.AddNodeAsync();
        await target.Client.Admin.Cluster.WaitAsync(status => status.Nodes.Count(node => node.State == NodeState.Active) == 4);
        await target.Client.Admin.CreateRingAsync("Note", 4, 1, "later");
        string[] keys = [.. Enumerable.Range(0, 20).Select(number => $"k{number}")];

        await Task.WhenAll(keys.Select(key => target.Client.Note(key, new() { Ring = "later" }).AppendAsync("x")));

        Assert.Contains(added, keys.Select(key => target.LeaderOf<Note>(key, "later")));
    }

    private static async Task AssertWaitsAsync(Task call)
    {
        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => call);
        Assert.Matches("WaitForRestore.*dike backup restore", error.Message);
        Assert.Equal(Outcome.NotApplied, error.Outcome);
    }
}
