using Dike.Benchmarks.Deploys;
using Dike.Cli;

namespace Dike.EndToEnd.Tests;

/// <summary>Three processes with mixed stores are rolled out and back by <c>dike_caught_up</c> alone, while their links drop.</summary>
[Collection(nameof(WholeMachine))]
public sealed class HealthDrivenRolloutTests() : WalletDeploy(TimeSpan.FromMinutes(20))
{
    private const int Pairs = 3;

    [Fact]
    public async Task TenRolloutsAndRollbacks_FailNoCall()
    {
        Tier.FullOnly();
        using LinkRelay a = new(FreeAddress(), FreeAddress()), b = new(FreeAddress(), FreeAddress()), c = new(FreeAddress(), FreeAddress());
        LinkRelay[] relays = [a, b, c];
        Cluster.FirstBuild = nameof(SharedWallet);
        Cluster.SettingsOf = node =>
            [$"Dike:Node:Listen={relays[node].Target}", $"Dike:Node:Advertise={relays[node].Address}", node == 0 ? "store=RocksDb" : "store=memory"];
        await Cluster.StartAsync([.. relays.Select(relay => relay.Address)], 8, new DikeClientOptions { Timeout = TimeSpan.FromSeconds(30) });

        Task rollouts = RollAsync();
        Task<int> drops = DropLinksAsync(relays, rollouts);
        int[] calls = await Task.WhenAll(Enumerable.Range(0, Pairs).Select(pair => MoveMoneyAsync($"from-{pair}", $"to-{pair}", rollouts)));
        await rollouts;

        TestContext.Current.TestOutputHelper!.WriteLine($"{calls.Sum()} calls, {await drops} drops.");
        await Cluster.UntilStatusAsync(ExitCode.Done);
        Assert.All(Cluster.Nodes, node => Assert.DoesNotContain("different results", node.Log, StringComparison.Ordinal));
    }

    private async Task RollAsync()
    {
        var random = new Random(1);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (int deploy = 0; deploy < 20; deploy++)
        {
            WalletNode[] order = [.. Cluster.Nodes];
            random.Shuffle(order);
            foreach (WalletNode node in order)
            {
                await node.StopAsync();
                node.Start(deploy % 2 == 0 ? nameof(EditedSharedWallet) : nameof(SharedWallet));
                while (await node.ReadAsync([WalletHost.CaughtUp]) is not ["Healthy"])
                {
                    await poll.WaitForNextTickAsync(Token);
                }
            }

            Assert.Equal(2 - (deploy % 2), await Cluster.Client.SharedWallet("build").AddAsync(0, Token));
        }
    }

    private async Task<int> DropLinksAsync(LinkRelay[] relays, Task rollouts)
    {
        var random = new Random(2);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(400));
        int drops = 0;
        while (!rollouts.IsCompleted && await pace.WaitForNextTickAsync(Token))
        {
            LinkRelay[] dropped = random.Next(10) == 0 ? Array.FindAll(relays, _ => random.Next(2) == 0) : [];
            if (dropped.Length > 0)
            {
                drops++;
                Array.ForEach(dropped, relay => relay.Drop());
                await pace.WaitForNextTickAsync(Token);
                Array.ForEach(dropped, relay => relay.Restore());
            }
        }

        return drops;
    }

    /// <summary>Moves money by transfers and messages in turn, while one watch follows the receiver.</summary>
    private async Task<int> MoveMoneyAsync(string from, string to, Task rollouts)
    {
        await using IAsyncEnumerator<long> watch = Cluster.Client.SharedWallet(to).WatchBalanceAsync(Token).GetAsyncEnumerator(Token);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        int moved = 0;
        long seen = 0;
        while (!rollouts.IsCompleted && await pace.WaitForNextTickAsync(Token))
        {
            await Cluster.Client.SharedWallet(from).GiveAsync(to, Token);
            await Cluster.Client.TransactAsync(Transfer, cancellationToken: Token);
            moved += 2;
            while (seen < moved)
            {
                Assert.True(await watch.MoveNextAsync());
                Assert.InRange(watch.Current, seen, moved);
                seen = watch.Current;
            }
        }

        Assert.Equal(-moved, await Cluster.Client.SharedWallet(from).BalanceAsync(Token));
        return moved;

        void Transfer(IDikeTransaction transaction)
        {
            transaction.SharedWallet(from).Add(-1);
            transaction.SharedWallet(to).Add(1);
        }
    }
}
