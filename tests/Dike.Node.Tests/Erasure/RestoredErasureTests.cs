using Dike.Testing.Tests.Erasure;
using Dike.Testing.Workloads;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class RestoredErasureTests : ErasureCluster<Lodger>
{
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    [SlowTheory]
    [InlineData(2)]
    [InlineData(4)]
    public async Task EraseAndPurge_FindTheStoredResultsOfTheBackup(int partitions)
    {
        await StartAsync(partitions: 2);

        // The results get later slots than the new log has.
        for (int call = 0; call < 50; call++)
        {
            await Client.Lodger("ann").JoinAsync("filler");
        }

        await JoinAsync();
        await BackUpAndRestoreAsync(partitions);

        await Client.Lodger("ann").EraseAsync(null);

        await Assert.ThrowsAsync<ReplyFailedException>(() => Client.Lodger("ann", Once).JoinAsync("secret"));
        await AssertPurgedAsync();
    }

    [Fact]
    public async Task Purge_FinishesAnErasureFromBeforeTheBackup()
    {
        await StartAsync(partitions: 2);
        await JoinAsync();
        await Client.Lodger("ann").EraseAsync(null);

        await BackUpAndRestoreAsync(partitions: 2);

        await AssertPurgedAsync();
    }

    /// <summary>Some of the transactions keep their results in another partition than the erased key's.</summary>
    private async Task JoinAsync()
    {
        await Client.Lodger("ann", Once).JoinAsync("secret");
        await Client.Lodger("bob", Once).JoinAsync("public");
        foreach (string other in (string[])["a", "b", "c", "d", "e", "f"])
        {
            await Client.TransactAsync(tx => (tx.Lodger(other).Join("public"), tx.Lodger("ann").Join("secret")), new() { IdempotencyKey = other });
        }
    }

    private async Task AssertPurgedAsync()
    {
        await Client.Admin.PurgeAsync();
        Assert.Equal("public", await Client.Lodger("bob", Once).JoinAsync("public"));
        await Cluster.Nodes[0].KillAsync();
        Assert.Empty(DiskSearch.Find(Cluster.Nodes[0].Node, "secret"));
    }
}
