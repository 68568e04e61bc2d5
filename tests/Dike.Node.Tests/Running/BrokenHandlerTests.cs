using Dike.Node.Groups.Poison;
using Dike.Node.Identity;
using Dike.Node.Shards;
using Dike.Storage;

namespace Dike.Node.Tests.Running;

/// <summary>What a node says of a handler that does not return, and what it keeps of one that halts its group.</summary>
public sealed class BrokenHandlerTests
{
    [Fact]
    public async Task Hang_AHandlerDoesNotReturn_NamedInTheLogWithItsKey()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await cluster.Client.Tally("k").AddAsync(5);

        Task<long> hanging = cluster.Client.Tally("stuck").HangAsync();
        await Eventually.TrueAsync(() => cluster.Logs[0].Count(2418) > 0, "the word that a handler is slow");
        Hanging.Release();

        Assert.Equal(0, await hanging);
        Assert.Matches(@"Tally\.Hang on key 'stuck' of ring Tally ", cluster.Logs[0].Single(2418).Text);
    }

    /// <summary>Stopping a node whose group has halted is no end to trust: the next start would apply the same command again, and the next.</summary>
    [SlowFact]
    public async Task DisposeAsync_ACommandHasHaltedItsGroup_TheNextStartSearchesForIt()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1);
        await cluster.StopNodeAsync(0);
        Assert.False(NextStart(cluster, boot: 2).IsUnclean);

        await cluster.StartAllAsync();
        await Assert.ThrowsAnyAsync<DikeException>(() => cluster.Client.Tally("k", TestCluster.Unanswered).ExhaustAsync());
        await Eventually.TrueAsync(() => cluster.Logs[0].Count(2400) > 0, "the end of the group");
        await cluster.StopNodeAsync(0);

        Assert.True(NextStart(cluster, boot: 3).IsUnclean);
    }

    private static GroupStart NextStart(TestCluster cluster, ulong boot)
    {
        using DataDirectory directory = DataDirectory.Open(cluster.DirectoryOf(0));
        return new ApplyMarks(directory, new NodeIdentity(TestCluster.NameOf(0), 1, boot), new ShardQueue(1)).Read(new GroupId(1));
    }
}
