using Dike.Node.Replicated;
using Dike.Testing.Tests.Erasure;

namespace Dike.Node.Tests.Erasure;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Sends a creating command to a key that was erased.</summary>
public sealed class LateMessageTests : ErasureCluster<Lodger>
{
    [Fact]
    public async Task Message_IsADeadLetter_AlsoAfterAPurgeAndASnapshot_UntilAClientCreatesTheKey()
    {
        await StartAndEraseAsync();
        await Client.Admin.PurgeAsync();
        await Cluster.SnapshotAndRestoreAsync();

        Assert.False(await InviteAsync());
        Assert.False(await RetryAsync());

        await Client.Lodger("ann").JoinAsync("again");
        await RetryAsync();
        Assert.Equal(2, await Client.Lodger("ann").SizeAsync());
    }

    [Fact]
    public async Task Message_AtLevel6_CreatesTheKey()
    {
        await StartAndEraseAsync(node => node.LogAt(6));

        Assert.True(await InviteAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task KeyThatWasCreatedAgainAndForgotten_TakesMessages(bool inTransaction)
    {
        await StartAndEraseAsync();
        await (inTransaction ? (Task)Client.TransactAsync(tx => tx.Lodger("ann").Join("again")) : Client.Lodger("ann").JoinAsync("again"));
        await Client.Lodger("ann").LeaveAsync();

        Assert.True(await InviteAsync());
    }

    [Fact]
    public async Task Message_SentByTheErasingTransaction_IsLate()
    {
        await StartAsync();
        await Client.Lodger("ann").JoinAsync("secret");
        await Client.Lodger("bob").JoinAsync("public");

        await Client.TransactAsync(tx =>
        {
            tx.Lodger("bob").Invite("ann");
            tx.Lodger("ann").Erase(null);
        });

        Assert.False(await IsBackAsync());
    }

    [Theory]
    [InlineData(29, false)]
    [InlineData(31, true)]
    public async Task Erasure_IsRememberedFor30Days(int days, bool isBack)
    {
        await StartAndEraseAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(days));

        Assert.Equal(isBack, await InviteAsync());
    }

    [Fact]
    public async Task DeadLetter_RetriedAfterMonths_StillCreatesNothing()
    {
        await StartAndEraseAsync();
        await InviteAsync();
        await Cluster.AdvanceTimeAsync(TimeSpan.FromDays(100));

        Assert.False(await RetryAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Message_InARestoredCluster_IsADeadLetter(int partitions)
    {
        await StartAndEraseAsync();
        await BackUpAndRestoreAsync(partitions);

        Assert.False(await InviteAsync());
    }

    [Fact]
    public void FullTable_DropsItsOldestKey()
    {
        var keys = new ErasedKeys();
        for (int number = 0; number <= ErasedKeys.MaxCount; number++)
        {
            keys.Add(ulong.MaxValue - (ulong)number, time: number);
        }

        Assert.Equal((false, true), (keys.Contains(ulong.MaxValue), keys.Contains(ulong.MaxValue - 1)));
    }

    private async Task StartAndEraseAsync(Action<DikeNodeOptions>? configure = null)
    {
        await StartAsync(configure);
        await Client.Lodger("ann").JoinAsync("secret");
        await Client.Lodger("bob").JoinAsync("public");
        await Client.Lodger("ann").EraseAsync(null);
    }

    private async Task<bool> InviteAsync()
    {
        await Client.Lodger("bob").InviteAsync("ann");
        return await IsBackAsync();
    }

    private async Task<bool> RetryAsync()
    {
        await Client.Admin.RetryOutboxEntryAsync(Assert.Single(await SettledOutboxAsync()).Id);
        return await IsBackAsync();
    }

    /// <summary>The message has either created the key, or is a dead letter.</summary>
    private async Task<bool> IsBackAsync()
    {
        int letters = (await SettledOutboxAsync()).Count(entry => entry.IsDeadLetter);
        Assert.Equal(2, letters + await Client.LodgerPartitions().CountAsync());
        return letters == 0;
    }
}
