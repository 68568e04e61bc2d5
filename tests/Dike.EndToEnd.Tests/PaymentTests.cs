using Dike.Benchmarks.Deploys;
using Dike.Cli;

namespace Dike.EndToEnd.Tests;

/// <summary>Three processes charge orders at a faulty HTTP service, and are killed meanwhile.</summary>
public sealed class PaymentTests : WalletDeploy
{
    [Fact]
    public async Task Orders_ThroughFaultsAndKills_AreChargedUnderOneId_AndGetOneResult()
    {
        Tier.FullOnly();
        string[] orders = [.. Enumerable.Range(0, 40).Select(number => $"order-{number}")];
        await using var server = new PaymentServer(seed: 1, orders);
        Cluster.FirstBuild = nameof(CardWallet);
        await StartAsync(nodes: 3, partitions: 1);

        Guid[] first = await OrderAndKillAsync(server, orders[..20], killsAll: false);
        Guid[] second = await OrderAndKillAsync(server, orders[20..], killsAll: true);

        HashSet<(string Order, Guid Id)> expected = [.. orders.Zip([.. first, .. second])];
        Assert.Equal(expected, server.Requests.Select(request => (request.Order, request.Id)).ToHashSet());
        await Assert.AllAsync(expected, async charge => Assert.Equal([server.Charges[charge]], await ReceiptsAsync(charge.Order)));
        Assert.Equal(Enum.GetValues<PaymentServer.Fault>(), server.Requests.Select(request => request.Fault).Distinct().Order());
        await Cluster.UntilStatusAsync(ExitCode.Done);
    }

    /// <summary>The kill comes when the first order has been charged and its leader cannot know that.</summary>
    private async Task<Guid[]> OrderAndKillAsync(PaymentServer server, string[] orders, bool killsAll)
    {
        Task charged = server.HoldAsync(orders[0]);
        Guid[] ids = await Task.WhenAll(orders.Select(order => Cluster.Client.CardWallet(order).OrderAsync(server.Url, Token)));
        await charged.WaitAsync(Token);

        WalletNode[] victims = killsAll ? Cluster.Nodes : [await LeaderAsync()];
        Array.ForEach(victims, node => node.Dispose());
        server.Release();
        Array.ForEach(killsAll ? victims : [], node => node.Start(nameof(CardWallet)));

        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while ((await Task.WhenAll(orders.Select(ReceiptsAsync))).Any(receipts => receipts.Length == 0))
        {
            await poll.WaitForNextTickAsync(Token);
        }

        return ids;
    }

    private async Task<WalletNode> LeaderAsync()
    {
        while (true)
        {
            IReadOnlyList<NodeStatus> nodes = await Cluster.Client.Admin.GetStatusAsync(Token);
            if (nodes.FirstOrDefault(node => node.Groups.Any(group => group is { Ring: "Wallet", Role: GroupRole.Leader })) is { } leader)
            {
                return Cluster.Nodes[leader.Name[^1] - '0'];
            }
        }
    }

    private Task<string[]> ReceiptsAsync(string order) => Cluster.Client.CardWallet(order).ReceiptsAsync(Token);
}
