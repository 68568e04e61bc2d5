using Dike.Testing.Tests.Erasure;
using Dike.Testing.Workloads;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Erases keys that must be created, and have no state.</summary>
public sealed class ForgottenKeyTests : ErasureCluster<Lodger>
{
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Erase_RemovesWhatTheKeyHasLeft_AndTellsTheConsumers(bool inTransaction)
    {
        await StartAsync();
        await JoinAndLeaveAsync();

        await (inTransaction ? Client.TransactAsync(tx => tx.Lodger("ann").Erase(null)) : Client.Lodger("ann").EraseAsync(null));

        Assert.Equal(["erased"], await HistoryAsync());
        await Assert.ThrowsAsync<ReplyFailedException>(() => Client.Lodger("ann", Once).JoinAsync("secret"));
        Assert.Equal("not-found", await RejectionAsync(Client.Lodger("ann").EraseAsync(null)));
        Assert.Empty(Warnings);
        await Client.Admin.PurgeAsync();
        await Cluster.Nodes[0].KillAsync();
        Assert.Empty(DiskSearch.Find(Cluster.Nodes[0].Node, "secret"));
    }

    [Fact]
    public async Task Erase_AtLevel6_IsNotFound()
    {
        await StartAsync(node => node.LogAt(6));
        await JoinAndLeaveAsync();

        Assert.Equal("not-found", await RejectionAsync(Client.Lodger("ann").EraseAsync(null)));
    }

    [Fact]
    public async Task CommandsThatDoNotErase_AreNotFound_AndLeaveNothing()
    {
        await StartAsync();

        Assert.Equal("not-found", await RejectionAsync(Client.Lodger("typo").InviteAsync("bob")));
        Assert.Equal("not-found", await RejectionAsync(Client.Lodger("typo").PayAsync(500)));
        Assert.Equal("not-found", await RejectionAsync(Client.Lodger("typo").LeaveAsync()));
        Assert.Equal("not-found", await RejectionAsync(Client.TransactAsync(tx => tx.Lodger("typo").Invite("bob"))));
        Assert.Empty(await SettledOutboxAsync());
        Assert.Equal(0, await Client.LodgerPartitions().CountAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Erase_SendsNothingFromAStateThatTheKeyNeverHad_AndSaysSo(bool inTransaction)
    {
        await StartAsync();

        await (inTransaction ? Client.TransactAsync(tx => tx.Lodger("typo").Erase("bob")) : Client.Lodger("typo").EraseAsync("bob"));

        Assert.Empty(await SettledOutboxAsync());
        Assert.Equal(0, await Client.LodgerPartitions().CountAsync());
        Assert.Contains("add Creates = true", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    private async Task JoinAndLeaveAsync()
    {
        await Client.Lodger("ann", Once).JoinAsync("secret");
        await Client.Lodger("ann").LeaveAsync();
    }

    private ValueTask<List<string>> HistoryAsync() => Client.LodgerEvents().ReadHistoryAsync().Select(one => ((Said)one.Data!).Text).ToListAsync();
}
