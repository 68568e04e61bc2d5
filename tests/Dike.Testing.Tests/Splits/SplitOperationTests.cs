using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Rings;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>What an operator sees of a split: its progress, its refusals, and the cluster afterwards.</summary>
public sealed class SplitOperationTests : SplitCluster
{
    [Fact]
    public async Task Split_ReportsItsEnd_AndARepeatDoesNothing()
    {
        await StartAsync();
        await AddToAllAsync(1);
        Assert.Null((await BalanceAsync()).Split);
        var progress = new Reports();

        Assert.InRange(await Admin.Cluster.EstimateSplitPauseAsync(nameof(Stall), 4), TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(2));
        await Admin.Cluster.SplitRingAsync(nameof(Stall), 4, progress);

        Assert.True(progress[^1] is { Ring: nameof(Stall), FromPartitions: 1, ToPartitions: 4, Phase: DikeSplitPhase.Done, Reason: null });
        int[] groups = await GroupsAsync();
        await SplitAsync();
        Assert.Equal(groups, await GroupsAsync());
        Assert.Equal("no-split", (await RejectionAsync(Admin.Cluster.CancelSplitAsync(nameof(Stall)))).RejectionCode);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public async Task Restart_WithTheFirstDeclaration_KeepsTheNewPartitions(int? declared)
    {
        await StartAsync(RingClusters.Options().AddRing<Stall>(ring => ring.Partitions = declared));
        await AddToAllAsync(1);
        await SplitAsync();

        await CrashAsync();

        await AssertStocksAsync(1);
        Assert.Equal(["Stall 4x3"], await Cluster.RingsAsync());
        Assert.Empty(await Cluster.WarningsAsync());
    }

    [Fact]
    public async Task CreateRing_WithAnEarlierCount_IsARepeat_AndWithAnotherIsRefused()
    {
        await StartAsync();
        await SplitAsync();

        await Admin.CreateRingAsync(nameof(Stall), 1, 3);
        await Admin.CreateRingAsync(nameof(Stall), 4, 3);

        Assert.Equal("ring-exists", (await RejectionAsync(Admin.CreateRingAsync(nameof(Stall), 2, 3))).RejectionCode);
        Assert.Equal(4, await PartitionsAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewPartitions_SpreadOverFiveNodes_AndTheOldOneIsDeleted(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await AddToAllAsync(1);
        int parent = (await GroupsAsync()).Single();
        await Cluster.AddNodeAsync();
        await Cluster.AddNodeAsync();

        await SplitAsync(5);

        ClusterStatus status = await BalanceAsync();
        Assert.Equal([3, 3, 3, 3, 3], status.Partitions.SelectMany(one => one.Members).CountBy(node => node).Select(node => node.Value));
        await AssertStocksAsync(1);
        await SettleAsync();
        Assert.All(Cluster.Nodes, node => Assert.DoesNotContain(parent, node.Node.SnapshotGroups));
        await Cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task Cancel_KeepsTheRing_AndALaterSplitWorks()
    {
        await StartStuckAsync();
        Task split = Admin.Cluster.SplitRingAsync(nameof(Stall), 4);
        await Admin.Cluster.WaitAsync(status => status.Split is not null);

        await AssertRefusedAsync("busy", "one split at a time", 8);
        await Admin.Cluster.CancelSplitAsync(nameof(Stall));
        await Admin.Cluster.CancelSplitAsync(nameof(Stall));

        CommandRejectedException cancelled = await RejectionAsync(split);
        Assert.Equal("split-cancelled", cancelled.RejectionCode);
        Assert.Matches("An operator has cancelled", cancelled.Message);
        await AddToAllAsync(1);
        await Admin.CreateRingAsync(nameof(Stall), 1, 3, "missing");
        await Cluster.RunUntilIdleAsync();
        await SplitAsync();
        await AssertStocksAsync(1);
    }

    [Fact]
    public async Task MessageThatCannotBeDelivered_CancelsTheSplit()
    {
        await StartStuckAsync();

        await AssertRefusedAsync("split-cancelled", "dike outbox list");

        await AddToAllAsync(1);
        Assert.Single((await Admin.GetOutboxAsync()).Entries);
    }

    [SlowFact]
    public async Task RunningEffectWithMaxAttempts_IsNotCutOff()
    {
        await StartAsync();
        await BalanceAsync();
        Outside.Hold = new TaskCompletionSource();
        Guid id = await Client.Stall("a").OrderOnceAsync(7);
        await SettleAsync();

        await AssertRefusedAsync("split-cancelled", "MaxAttempts");
        Outside.Hold.SetResult();
        await SettleAsync();

        Assert.Equal([id], Outside.Sales);
        await SplitAsync();
        Assert.Equal(7, await Client.Stall("a").StockAsync());
    }

    [SlowFact]
    public async Task BackupOfASplitRing_NamesTheSplitThatItsRestoreNeeds()
    {
        await StartAsync();
        await AddToAllAsync(1);
        await SplitAsync();
        using var backup = new MemoryStream();
        await DikeBackup.CreateAsync(Client, backup);
        await StartAsync(new DikeTestClusterOptions { Seed = 2 }.AddStateMachine<Stall>(ring => ring.Partitions = 1));

        DikeException refusal = await Assert.ThrowsAnyAsync<DikeException>(() => DikeBackup.RestoreAsync(Client, new MemoryStream(backup.ToArray())));
        await SplitAsync();
        await DikeBackup.RestoreAsync(Client, new MemoryStream(backup.ToArray()));

        Assert.Contains("dike rings split Stall 4", refusal.Message, StringComparison.Ordinal);
        await AddToAllAsync(1);
        await SplitAsync(8);
        await AssertStocksAsync(2);
    }

    [Fact]
    public async Task BadCountsAndUnknownRings_AreRefused()
    {
        await StartAsync();
        await SplitAsync(2);

        foreach (int count in (int[])[0, 1, 3, 130, 8192, int.MaxValue])
        {
            await AssertRefusedAsync("bad-count", "partition", count);
            Assert.Equal("bad-count", (await RejectionAsync(Admin.Cluster.EstimateSplitPauseAsync(nameof(Stall), count))).RejectionCode);
        }

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Admin.Cluster.SplitRingAsync(nameof(Stall), -4));
        Assert.Equal("unknown-ring", (await RejectionAsync(Admin.Cluster.SplitRingAsync("stall", 4))).RejectionCode);
        Assert.Equal("unknown-ring", (await RejectionAsync(Admin.Cluster.CancelSplitAsync("stall"))).RejectionCode);
        Assert.Equal("unknown-ring", (await RejectionAsync(Admin.Cluster.EstimateSplitPauseAsync("stall", 4))).RejectionCode);
    }

    [Fact]
    public async Task StateOfAPartition_IsNotSplit()
    {
        await StartAsync<Headcount>();
        await Client.Headcount("a").AddAsync();
        await BalanceAsync();

        await AssertRefusedAsync("split-cancelled", @"StateScope\.Partition", ring: nameof(Headcount));
        CommandRejectedException estimate = await RejectionAsync(Admin.Cluster.EstimateSplitPauseAsync(nameof(Headcount), 4));

        Assert.Contains("StateScope.Partition", estimate.Message, StringComparison.Ordinal);
        Assert.Equal(2, await Client.Headcount("b").AddAsync());
    }

    [SlowTheory]
    [InlineData(null)]
    [InlineData("once")]
    public async Task TicketOfAnotherKey_IsNotAnswered_InAnyLayout(string? idempotencyKey)
    {
        var warnings = new WarningRecorder();
        await StartAsync(new DikeTestClusterOptions { LoggerFactory = warnings }.AddStateMachine<Stall>(ring => ring.Partitions = 1));
        var options = new DikeCallOptions { Timeout = TimeSpan.FromMinutes(2), IdempotencyKey = idempotencyKey };
        Task<int> reply = Client.Stall("a", options).WaitAsync();
        await SettleAsync();

        await OnAllAsync(key => Client.Stall("a").HandOverAsync(key, 1));
        await SplitAsync();
        await OnAllAsync(key => Client.Stall("a").HandOverAsync(key, 2));
        await Client.Stall("a").HandOverAsync("a", 3);
        await Cluster.RunUntilIdleAsync();

        Assert.Equal(3, await reply);
        await AssertStocksAsync(-2);
        Assert.Contains(warnings.Lines, line => line.StartsWith("Error 2505", StringComparison.Ordinal));
    }

    [Fact]
    public async Task AtLevel7_AnotherKeyStillAnswersATicket()
    {
        await StartAsync(configure: node => node.LogAt(7));
        await BalanceAsync();
        Task<int> reply = Client.Stall("a", new() { Timeout = TimeSpan.FromMinutes(1) }).WaitAsync();
        await SettleAsync();
        await Client.Stall("a").HandOverAsync("b", 1);

        Assert.Equal(1, await reply);
    }

    [Fact]
    public async Task RingThatIsNotSynced_IsNotSplit()
    {
        await StartAsync(configure: node => node.StateMachines.OptionsOf(nameof(Stall)).Durability = Durability.Memory);
        await AddToAllAsync(1);
        await BalanceAsync();

        await AssertRefusedAsync("split-cancelled", "Set its Durability to Synced");

        await AssertStocksAsync(1);
    }

    [Fact]
    public async Task NodeThatIsDown_IsNamed_AndTheSplitWorksOnceItIsBack()
    {
        await StartAsync();
        await AddToAllAsync(1);
        await BalanceAsync();
        await Cluster.Nodes[2].KillAsync();
        await SettleAsync();

        await AssertRefusedAsync("busy", "'node-3' is not running");

        await Cluster.Nodes[2].RestartAsync();
        await SplitAsync();
        await AssertStocksAsync(1);
    }

    /// <summary>In this seed the last event of an upgrade is the removal of a node that is down.</summary>
    [SlowFact]
    public Task RemovedNode_NoLongerHoldsTheLevelBack() => Workloads.GrowthWorkload.Draw(600324).RunAsync();

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FullDisk_CancelsTheSplit_WhichWorksOnceThereIsSpace(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await AddToAllAsync(1);
        await BalanceAsync();
        Cluster.Nodes[2].Node.Disk.Free = 0;

        await AssertRefusedAsync("split-cancelled", "'node-3'");

        await AddToAllAsync(1);
        Cluster.Nodes[2].Node.Disk.Free = null;
        await Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(15));
        await SplitAsync();
        await AssertStocksAsync(2);
        await Cluster.VerifyReplicasAsync();
    }

    private async Task<int[]> GroupsAsync() => [.. (await Admin.Cluster.GetStatusAsync()).Partitions.Select(one => one.Group)];

    /// <summary>The ring has a message for the ring "missing", which keeps a split in its first phase.</summary>
    private async Task StartStuckAsync()
    {
        await StartAsync();
        await Client.Stall("sender").GiveAsync("receiver", "missing", 1);
        await SettleAsync();
        await BalanceAsync();
    }

    private async Task AssertRefusedAsync(string code, string pattern, int partitions = 4, string ring = nameof(Stall))
    {
        int[] groups = await GroupsAsync();

        CommandRejectedException refusal = await RejectionAsync(Admin.Cluster.SplitRingAsync(ring, partitions));

        Assert.Matches(pattern, refusal.Message);
        Assert.Equal(code, refusal.RejectionCode);
        Assert.Equal(groups, await GroupsAsync());
    }

    private sealed class Reports : List<DikeRingSplit>, IProgress<DikeRingSplit>
    {
        public void Report(DikeRingSplit value) => Add(value);
    }
}
