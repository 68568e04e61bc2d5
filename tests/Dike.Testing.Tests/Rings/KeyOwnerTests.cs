using Dike.Testing.Tests.Import;

namespace Dike.Testing.Tests.Rings;

/// <summary>An earlier release sends an idempotency key without its owner. The repeat has one, and comes before that call is applied.</summary>
public sealed class KeyOwnerTests
{
    private static readonly DikeCallOptions Shared = new() { IdempotencyKey = "1" };
    private static readonly DikeCallOptions Owned = Shared with { IdempotencyOwner = 7 };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Repeat_OfAPendingCall_RunsNothing()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Donor>();
        await cluster.Client.Donor("a").GiveAsync(1, Token);

        await Task.WhenAll(
            cluster.Client.Donor("a", Shared).GiveAsync(5, Token),
            cluster.Client.Donor("a", Owned).GiveAsync(5, Token),
            cluster.Client.Donor("a", Owned with { IdempotencyOwner = 8 }).GiveAsync(10, Token));

        Assert.Equal(16, await cluster.Client.Donor("a").TotalAsync(Token));
    }

    [SlowFact]
    public async Task Repeat_AtTheNextLeader_RunsOnlyIfTheFirstCallWasLost()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Donor>();
        for (int step = 0; step < 12; step++)
        {
            string key = $"k{step}";
            await cluster.Client.Donor(key).GiveAsync(1, Token);
            DikeTestNode leader = cluster.LeaderOf<Donor>(key);
            using var leaving = new CancellationTokenSource();
            Task first = cluster.Client.Donor(key, Shared).GiveAsync(5, leaving.Token);
            await cluster.AdvanceTimeAsync(TimeSpan.FromMilliseconds(step / 2.0));
            await leader.KillAsync();
            await leaving.CancelAsync();
            await Record.ExceptionAsync(() => first);

            await cluster.Client.Donor(key, Owned).GiveAsync(5, Token);

            Assert.Equal(6, await cluster.Client.Donor(key).TotalAsync(Token));
            await leader.RestartAsync();
            await cluster.RunUntilIdleAsync();
        }
    }
}
