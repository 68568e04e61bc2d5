using Dike.Benchmarks.Deploys;
using Dike.Cli;
using Dike.Workflows;

namespace Dike.EndToEnd.Tests;

/// <summary>Three processes run orders as workflows against a faulty HTTP service.</summary>
public sealed class WorkflowProcessTests() : WalletDeploy(TimeSpan.FromMinutes(8))
{
    private const int DeployBegins = 500, DeployEnds = 800;

    private static readonly int[] Orders = [.. Enumerable.Range(0, 1000)];
    private static readonly string[] Steps = ["reserve", "screen", "charge", "release"];

    [Fact]
    public async Task Orders_ThroughKillsAndAnInsertedStep_RunEachStepOnce_AndArePaidOrReleased()
    {
        Tier.FullOnly();
        await using var server = new PaymentServer(seed: 1, Orders.SelectMany(_ => Steps, (order, step) => $"{order}.{step}"));
        Cluster.FirstBuild = nameof(OrderWallet);
        await StartAsync(nodes: 3, partitions: 4);

        await KillDuringAsync(server, "250.reserve", () => PlaceAsync(..DeployBegins), nameof(OrderWallet), Cluster.Nodes[..1]);
        await KillDuringAsync(server, "51.charge", () => DecideAsync(..100), nameof(OrderWallet), Cluster.Nodes);
        for (int node = 0; node < 3; node++)
        {
            int first = 100 * node;
            await Task.WhenAll(
                PlaceAsync((DeployBegins + first)..(DeployBegins + first + 100)),
                DecideAsync((first + 100)..(first + 200)),
                Cluster.RollAsync(nameof(ScreenedOrderWallet), node));
        }

        await KillDuringAsync(server, "901.screen", () => PlaceAsync(DeployEnds..), nameof(ScreenedOrderWallet), Cluster.Nodes[2..]);
        await KillDuringAsync(server, "450.release", () => DecideAsync(400..), nameof(ScreenedOrderWallet), Cluster.Nodes);

        (WorkflowStatus Status, string? Value)[] ends = await Task.WhenAll(Orders.Select(async order => await Cluster.Client.OrderWallet($"{order}")
            .WatchResultAsync(Token).FirstAsync(result => result.Status.Phase != WorkflowPhase.Running, Token)));
        string oldCode = ends[0].Status.Code;
        Assert.All(ends[..DeployBegins], end => Assert.Equal(oldCode, end.Status.Code));
        Assert.All(ends[DeployEnds..], end => Assert.NotEqual(oldCode, end.Status.Code));
        Assert.All(server.Requests.GroupBy(request => request.Order, request => request.Id), ids => Assert.Single(ids.Distinct()));
        Dictionary<string, string> receipts = server.Charges.ToDictionary(charge => charge.Key.Order, charge => charge.Value);
        Assert.All(ends, (end, order) =>
        {
            // A cancel may come before the screening, or between the attempts to reserve. A reservation in doubt is released too.
            bool isReserved = IsPaid(order) || receipts.ContainsKey($"{order}.reserve");
            bool isScreened = end.Status.Code != oldCode && (IsPaid(order) || receipts.ContainsKey($"{order}.screen"));
            bool isReleased = !IsPaid(order) && (isReserved || receipts.ContainsKey($"{order}.release"));
            Assert.Equal([isReserved, isScreened, IsPaid(order), isReleased], Steps.Select(step => receipts.ContainsKey($"{order}.{step}")));
            Assert.Equal(IsPaid(order) ? WorkflowPhase.Completed : WorkflowPhase.Cancelled, end.Status.Phase);
            Assert.Equal(receipts.GetValueOrDefault($"{order}.charge"), end.Value);
        });
        Assert.Empty((await Cluster.Client.Admin.GetOutboxAsync(cancellationToken: Token)).Entries);

        Task PlaceAsync(Range range) => CallAsync(range, "place", (wallet, _) => wallet.StartOrderAsync(server.Url, Token));
    }

    private static bool IsPaid(int order) => order % 5 != 0;

    private Task DecideAsync(Range range) => CallAsync(
        range, "decide", (wallet, order) => IsPaid(order) ? wallet.SignalAsync(new Approval("ann"), Token) : wallet.CancelAsync(default, Token));

    private Task CallAsync(Range range, string purpose, Func<IOrderWallet, int, Task> call) => Task.WhenAll(Orders[range].Select(async order =>
    {
        while (true)
        {
            try
            {
                await call(Cluster.Client.OrderWallet($"{order}", new() { IdempotencyKey = $"{purpose}-{order}" }), order);
                return;
            }
            catch (DikeException error) when (error.IsTransient)
            {
                Token.ThrowIfCancellationRequested();
            }
        }
    }));

    /// <summary>The kill comes when the service has done a step, and no node can know that.</summary>
    private async Task KillDuringAsync(PaymentServer server, string step, Func<Task> call, string build, WalletNode[] victims)
    {
        Task served = server.HoldAsync(step);
        Task calls = call();
        await await Task.WhenAny(served, calls);
        await served.WaitAsync(Token);
        Array.ForEach(victims, node => node.Dispose());
        server.Release();
        Array.ForEach(victims, node => node.Start(build));
        await calls;
        await Cluster.UntilStatusAsync(ExitCode.Done);
    }
}
