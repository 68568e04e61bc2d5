using Dike.Testing.Tests.Erasure;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Erases a key that has rejected a payment.</summary>
public sealed class RejectedMessageTests : ErasureCluster<Lodger>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Erase_IsRefusedUntilTheDeadLetterIsSettled(bool inTransaction)
    {
        await StartAsync(nodes: 3);
        DikeOutboxEntry letter = await RejectPaymentAsync();

        Assert.Equal("dead-letters", await RejectionAsync(EraseAsync()));

        Assert.Equal(1, await Client.Lodger("ann").SizeAsync());
        await Client.Admin.DiscardOutboxEntryAsync(letter.Id);
        await EraseAsync();
        Assert.Empty(Warnings);
        await Cluster.VerifyReplicasAsync();

        Task EraseAsync() => inTransaction ? Client.TransactAsync(tx => tx.Lodger("ann").Erase(null)) : Client.Lodger("ann").EraseAsync(null);
    }

    [Fact]
    public async Task Erase_OfAForgottenKey_IsRefusedToo()
    {
        await StartAsync();
        await RejectPaymentAsync();
        await Client.Lodger("ann").LeaveAsync();

        Assert.Equal("dead-letters", await RejectionAsync(Client.Lodger("ann").EraseAsync(null)));
    }

    [Fact]
    public async Task Erase_BelowLevel7_WarnsOnce_WithoutNamingTheKey()
    {
        await StartAsync(node => node.LogAt(6), nodes: 3);
        await RejectPaymentAsync();

        await Client.Lodger("ann").EraseAsync(null);

        Assert.Empty(await SettledOutboxAsync());
        Assert.Contains("Pay from key 'bob' of ring 'Lodger'", Assert.Single(Warnings), StringComparison.Ordinal);
        Assert.DoesNotContain("ann", Warnings[0], StringComparison.Ordinal);
    }

    private async Task<DikeOutboxEntry> RejectPaymentAsync()
    {
        await Client.Lodger("ann").JoinAsync("ann");
        await Client.Lodger("bob").JoinAsync("bob");
        await Client.Lodger("bob").TipAsync("ann", 500);
        return Assert.Single(await SettledOutboxAsync());
    }
}
