using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Rings;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>A ring leaves its shared log, whole or split, while the log's other rings serve.</summary>
public sealed class HostedSplitTests : HostedCluster
{
    private static readonly DikeCallOptions Once = new() { IdempotencyKey = "once" };

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(4, false)]
    [InlineData(4, true)]
    public async Task Ring_KeepsItsRecords(int partitions, bool isOnDisk)
    {
        await StartHostedAsync(isOnDisk);
        int[] first = await AddToAllAsync(1, Once);
        await OnAllAsync(key => Client.Stall(key).AddLaterAsync(10));
        long[] indexes = await OnAllAsync(key => Client.Stall(key).StampAsync());
        await BalanceAsync();

        await UnderLoadAsync(LeaveAsync(partitions));

        await SettleAsync();
        Assert.All(Cluster.Cluster.Nodes, node => Assert.Null(node.Shard!.Groups.SharedLogs.Single().Core.AppliedRing.Rings.OfRing(nameof(Stall))));
        await CrashAsync();
        Assert.Equal(first, await AddToAllAsync(1, Once));
        Assert.True((await OnAllAsync(key => Client.Stall(key).StampAsync())).Min() > indexes.Max());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await AssertStocksAsync(11);
        await Cluster.VerifyReplicasAsync();
    }

    /// <summary>A script runs on the cluster's loop, so its calls can begin in every phase.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public Task OtherRings_ServeUnderTheSeal_AndTheirTransactionsAndMessagesRunOnce(int partitions) => DeployScript.RunAsync(
        3,
        async run =>
        {
            (IDikeClient client, List<Task> calls, int served) = (run.Client, [], 0);
            IDikeClusterAdmin admin = client.Admin.Cluster;
            await admin.WaitAsync();
            Task split = partitions == 1 ? admin.SeparateRingAsync(nameof(Stall)) : admin.SplitRingAsync(nameof(Stall), partitions);
            while (!split.IsCompleted)
            {
                string cellar = $"c{calls.Count}";
                calls.Add(client.TransactAsync(all =>
                {
                    all.Cellar(cellar).Store(1);
                    all.Stall(Keys[1]).Give(Keys[2], null, 1);
                }));
                bool wasSealed = IsSealed(run);
                await client.Wharf("w").ShipAsync(Keys[0]);
                served += wasSealed && IsSealed(run) ? 1 : 0;
            }

            await Task.WhenAll([split, .. calls]);
            await run.WaitAsync(5);
            Assert.True(served > 0, "No command of another ring was answered under the seal.");
            Assert.Equal(calls.Count, await client.CellarPartitions().KeysAsync().CountAsync());
            Assert.Equal((calls.Count, calls.Count), (await client.Stall(Keys[0]).StockAsync(), await client.Stall(Keys[2]).StockAsync()));
        },
        configure: (_, node) => node.StateMachines.AddRing<Cellar>(Whole).AddRing<Stall>(Whole).AddRing<Wharf>(Whole));

    [Fact]
    public async Task CursorsAndWatches_Continue_AfterASeparationAndASplit()
    {
        await StartHostedAsync();
        await AddToAllAsync(1);
        string cursor = await Client.StallEvents().GetCursorAsync();
        Task<DikeEvent[]> feed = Client.StallEvents().ReadAsync().Take(3 * Keys.Length).ToArrayAsync().AsTask();
        await using IAsyncEnumerator<int> watch = Client.Stall(Keys[0]).WatchStockAsync().GetAsyncEnumerator();
        await watch.MoveNextAsync();
        ValueTask<bool> change = watch.MoveNextAsync();

        await UnderLoadAsync(LeaveAsync(1));
        await AddToAllAsync(2);

        Assert.Equal((true, 3), (await change, watch.Current));
        Assert.Equal(Keys, (await Client.StallEvents().ReadHistoryAsync(cursor).ToArrayAsync()).Select(one => one.Key).Order());
        await SplitAsync(2);
        await AddToAllAsync(3);
        Assert.Equal(2 * Keys.Length, await Client.StallEvents().ReadHistoryAsync(cursor).CountAsync());
        Assert.Distinct((await feed).Select(one => one.Id));
    }

    [Fact]
    public async Task MachineWithOneState_CanBeSeparated_AndASecondOrderDoesNothing()
    {
        await StartHostedAsync();
        await Client.Headcount("a").AddAsync();

        await LeaveAsync(1, nameof(Headcount));
        long version = (await BalanceAsync()).Version;
        await Admin.Cluster.SeparateRingAsync(nameof(Headcount));

        Assert.Equal(version + 1, (await Admin.Cluster.GetStatusAsync()).Version);
        Assert.Equal(2, await Client.Headcount("b").AddAsync());
    }

    [Fact]
    public async Task SharedLog_IsNoRingToSplit()
    {
        await StartHostedAsync();

        CommandRejectedException refusal = await RejectionAsync(Admin.Cluster.SplitRingAsync("dike.log", 2));

        Assert.Equal("unknown-ring", refusal.RejectionCode);
    }

    private static void Whole(StateMachineOptions ring) => ring.Partitions = 1;

    private static bool IsSealed(DeployScript run) => run.Cluster.Replicas.Any(replica => replica.AppliedRing.Tables.Seal is not null);
}
