using System.Text.RegularExpressions;
using Dike.Node.Groups;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;
using Dike.Testing.Workloads;
using static Dike.Node.Tests.Deploys.KittyScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>All nodes are killed, and start with an edited build.</summary>
public sealed class KillThenEditTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task EditOfACommandThatIsNotInTheLog_Starts(int nodes) => RunAsync(nodes, async run =>
    {
        await run.In(First).WithdrawAsync(10);
        await run.In(Second).DepositLaterAsync(7, 10_000);
        await run.StartAsync(Edited, run.Nodes);

        Assert.Equal((290, 300), await run.BalancesAsync());
        await Assert.ThrowsAsync<CommandRejectedException>(() => run.In(First).DepositAsync(200, CancellationToken.None));
        await run.WaitAsync(11);
        Assert.Equal((290, 307), await run.BalancesAsync());
        Assert.DoesNotContain(run.Log, line => line.Contains("again with changed code", StringComparison.Ordinal));
        await run.Cluster.VerifyReplicasAsync();
    });

    [Theory]
    [InlineData("run by a timer")]
    [InlineData("run by a message")]
    [InlineData("a transaction with")]
    public Task EditedCommand_ThatRanWithoutAnEntryOfItsOwn_IsRefused(string way) => RunAsync(1, async run =>
    {
        await (way switch
        {
            "run by a timer" => run.In(First).DepositLaterAsync(200, 1),
            "run by a message" => run.In(Second).GiveAsync("key", 200),
            _ => run.TransferAsync(Second, First, 200),
        });
        await run.WaitAsync(0.2);
        await run.StartAsync(Edited, run.Nodes);

        Assert.Matches($"The edit reaches slot .*{way}", await run.RefusalAsync(First));
    });

    [Fact]
    public Task EditThatAllCommandsDependOn_IsRefused() => RunAsync(1, async run =>
    {
        await run.In(First).WithdrawAsync(10);
        string hashes = new MachineType<Kitty>().CodeHashes.Replace("state _balance\t", "state _balance\t0", StringComparison.Ordinal);
        await run.StartAsync(machines => machines.Add<Wallet>().Add(new MachineType<Kitty> { CodeHashes = hashes }), run.Nodes);

        Assert.Contains("Kitty.Withdraw on key 'key'", await run.RefusalAsync(First), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void CompleteTrial_ThatReachedChangedCode_IsReplayedOnlyIfAccepted(bool isAccepted)
    {
        Revision build = BuildRevision.Of(new MachineType<CappedKitty>()).Own!;
        var trial = new ReplayVerdict(build.Id) { FirstChange = "a deposit", IsComplete = true };
        var report = new DeployReport(DeployRole.Waits, build.Id) { Applied = new Slot(5), Revision = build, AcceptsReplay = isAccepted };
        var log = new SwitchPosition(new Slot(5), new Slot(9), Slot.None, IsUniform: true);

        Assert.Equal(isAccepted, SwitchRule.Decide([report], 1, log, hasWaited: true, trial) is { Kind: RevisionChangeKind.Replay });
    }

    [Fact]
    public void Hotfix_NeedsEveryMemberToHaveCrashedAtThatSlot()
    {
        var trial = new ReplayVerdict(Build: 1) { FirstChange = "a deposit", SoleChange = new Slot(7) };
        var crashed = new DeployReport(DeployRole.Waits, 1) { Quarantined = new Slot(7) };

        Assert.True(SwitchRule.KeepsResults(trial, [crashed, crashed, crashed], 3));
        Assert.False(SwitchRule.KeepsResults(trial, [crashed, crashed], 3));
        Assert.False(SwitchRule.KeepsResults(trial, [crashed, crashed, crashed with { Quarantined = Slot.None }], 3));
        Assert.False(SwitchRule.KeepsResults(trial with { SoleChange = new Slot(6) }, [crashed], 1));
    }

    [Fact]
    public Task RefusedPartition_AlsoHoldsThoseThatOtherNodesLead() => RunAsync(5, async run =>
    {
        await run.Client.Admin.CreateRingAsync(First, 1, 1, "lone");
        await run.In("lone").DepositAsync(200);
        await run.StartAsync(BothEdited, run.Nodes);
        await run.WaitAsync(20);

        Assert.Equal(0, run.Switches);
    });

    [SampledTheory(IsSlow = true)]
    [InlineData(1)]
    [InlineData(3)]
    public Task OneRefusedPartition_KeepsAllOthersForThePreviousBuild(int nodes) => RunAsync(nodes, async run =>
    {
        await run.In(Second).DepositAsync(200);
        await run.StartAsync(BothEdited, run.Nodes);
        Assert.Contains("until partition 0 of ring 'second'", await run.RefusalAsync(First), StringComparison.Ordinal);
        await Assert.ThrowsAsync<DikeUnavailableException>(() => run.In(Unused).DepositAsync(1, CancellationToken.None));
        Assert.Equal(0, run.Switches);

        await run.StartAsync(Old, run.Nodes);
        await run.Cluster.UntilAsync("the health check", () => run.Nodes.All(node => node.Shard?.Health is { Lag: null, Outage: null }));
        Assert.Equal((1012, 0), (await run.PayAsync(10), run.Switches));

        await run.StopAllAsync();
        await run.StartAsync(BothEdited, run.Nodes);
        Assert.Equal(((300, 500), 1024), (await run.BalancesAsync(), await run.PayAsync(10)));
    });

    [Fact]
    public Task RefusedPartition_HoldsARaisedVersionBack_AndLeavesItsMachineServing() => RunAsync(1, async run =>
    {
        await run.In(First).DepositAsync(200);
        await run.StartAsync(machines => RaisedWallets.Guarded(machines.Add<CappedKitty>()), run.Nodes);
        await run.RefusalAsync(First);
        Assert.Equal(1012, await run.PayAsync(10));

        await run.RollAsync(Old, run.Nodes);
        await run.RollAsync(machines => RaisedWallets.Guarded(machines.Add<CappedKitty>()), run.Nodes);
        await run.Cluster.UntilAsync("version 2", () => run.Nodes[0].ReplicaOf(1)!.AppliedRing.Version.Number == 2);
    });

    [Fact]
    public Task PreviousBuild_RescuesAHalfSwitchedNode_WithoutAdviceToDropData() => RunAsync(1, async run =>
    {
        await run.RollAsync(Edited, run.Nodes);
        await run.In(First).DepositAsync(5);
        await run.WaitAsync(1);
        await run.PayAsync(10);
        await run.StartAsync(BothEdited, run.Nodes);
        await run.RefusalAsync("Wallet");

        await run.StartAsync(Old, run.Nodes);
        Assert.DoesNotContain("DropMembers", await run.RefusalAsync(First), StringComparison.Ordinal);
        Assert.Equal(1012, await run.SpentAsync());

        await run.RollAsync(BothEdited, run.Nodes);
        Assert.Equal(((305, 300), 1024), (await run.BalancesAsync(), await run.PayAsync(10)));
    });

    [SampledTheory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public Task Hotfix_OfAQuarantinedCommand_RunsIt_AndKeepsItsEarlierCalls(int nodes, bool isRolling) => RunAsync(nodes, async run =>
    {
        run.Cluster.AllowHalts();
        await run.In(First).DepositAsync(200);
        Task<int> crashing = run.In(First).DepositAsync(13);
        for (int restarts = 0; !run.Nodes.All(node => node.ReplicaOf(First)?.Log.Loop.QuarantineReason is not null); restarts++)
        {
            Assert.InRange(restarts, 0, 30);
            await run.WaitAsync(0.3);
            await RebootAsync(run);
            await run.WaitAsync(2);
        }

        await (isRolling ? run.RollAsync(Edited, run.Nodes) : run.StartAsync(Edited, run.Nodes));
        Assert.Equal((513, 300), await run.BalancesAsync());
        await Task.WhenAny(crashing);
        await run.Cluster.VerifyReplicasAsync();
    });

    [Fact]
    public Task Hotfix_ThatIsRefused_NamesTheSkipThatLetsItIn() => RunAsync(1, async run =>
    {
        run.Cluster.AllowHalts();
        Task<int> crashing = run.In(First).DepositAsync(13);
        for (int restarts = 0; run.Nodes[0].ReplicaOf(First)?.Log.Loop.QuarantineReason is null; restarts++)
        {
            Assert.InRange(restarts, 0, 30);
            await run.WaitAsync(0.3);
            await RebootAsync(run);
            await run.WaitAsync(2);
        }

        // This edit misses the command that crashes.
        string skip = Regex.Match(run.Nodes[0].ReplicaOf(First)!.Log.Loop.QuarantineReason!, @"dike skip --node \S+ \d+ \d+").Value;
        await run.StartAsync(machines => machines.Add<Wallet>().Add(EditedBuild.Of<Kitty, CappedKitty>("Withdraw")), run.Nodes);

        Assert.Contains($"run '{skip}' under the previous build", await run.RefusalAsync(First), StringComparison.Ordinal);
        await Task.WhenAny(crashing);
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(First, Second, 0)]
    [InlineData(First, Second, 0.3)]
    [InlineData(Second, First, 0)]
    [InlineData(Second, First, 0.3)]
    public Task AcceptedReplay_ThatWouldTearATransaction_IsRefused(string from, string to, double seconds) => RunAsync(1, async run =>
    {
        await run.TransferAsync(from, to, 250);
        await run.WaitAsync(seconds);
        await run.StartAsync(Accepting, run.Nodes);
        Assert.Contains("could leave a transaction with Kitty.Deposit on key 'key'", await run.RefusalAsync(to), StringComparison.Ordinal);

        await run.RollAsync(Old, run.Nodes);
        await run.RollAsync(Edited, run.Nodes);
        Assert.Equal((50, 550), (await run.In(from).BalanceAsync(), await run.In(to).BalanceAsync()));
    });

    [Theory]
    [InlineData(First, Second)]
    [InlineData(Second, First)]
    public Task AcceptedReplay_ThatRepeatsATransaction_AppliesBothHalves(string from, string to) => RunAsync(1, async run =>
    {
        await run.TransferAsync(from, to, 50);
        await run.Cluster.UntilAsync("its end", () => !run.Cluster.Replicas.Any(replica => replica.HasOpenTransactions));
        await run.StartAsync(Accepting, run.Nodes);

        Assert.Equal((250, 350), (await run.In(from).BalanceAsync(), await run.In(to).BalanceAsync()));
        Assert.Contains(run.Log, line => line.Contains("again with changed code", StringComparison.Ordinal));
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(3)]
    public Task Development_KeepsEveryAcknowledgedResult_WheneverTheKillComes(int nodes) => RunAsync(
        nodes,
        async run =>
        {
            for (int round = 1; round <= 12; round++)
            {
                await run.In(First).DepositAsync(2000);
                Task pending = run.TransferAsync(First, Second, 1);
                await run.WaitAsync(round * 0.001);

                // Every round has new hashes, under which no logged command may run again.
                string hashes = $"Dike.Code.1 Kitty\nmachine\t{round}";
                await run.StartAsync(machines => machines.Add<Wallet>().Add(new MachineType<Kitty> { CodeHashes = hashes }), run.Nodes);
                await pending;
                Assert.Equal((300 + (round * 1999), 300 + round), await run.BalancesAsync());
            }
        },
        isDevelopment: true);

    [Fact]
    public Task Development_KeepsARestoreThatHasJustEnded() => RunAsync(
        1,
        async run =>
        {
            using var file = new MemoryStream();
            await DikeBackup.CreateAsync(run.Client, file);
            run.Nodes[0].Wipe();
            await run.StartAsync(Old, run.Nodes);
            await run.Cluster.SettleAsync();
            var process = new VirtualProcess("operator", run.Cluster.Loop, run.Cluster.Network);
            var client = new DikeClient(run.Cluster.CreateShell(process), process.Time);
            file.Position = 0;
            await DikeBackup.RestoreAsync(client, file);

            await run.StartAsync(Edited, run.Nodes);
            Assert.Equal(300, await client.Kitty("key", new DikeCallOptions { Ring = Second }).BalanceAsync());
            Assert.Equal(1, await client.Kitty("key", new DikeCallOptions { Ring = Unused }).DepositAsync(1));
        },
        isDevelopment: true);

    [Fact]
    public Task Development_AnswersNothingThatItCannotSave_AndResumesWithSpace() => RunAsync(
        1,
        async run =>
        {
            run.Nodes[0].Disk.Free = 0;
            Task<int> deposit = run.In(First).DepositAsync(200);
            await run.WaitAsync(5);
            Assert.False(deposit.IsCompleted);

            run.Nodes[0].Disk.Free = null;
            Assert.Equal(500, await deposit);
            await run.StartAsync(Edited, run.Nodes);
            Assert.Equal((500, 300), await run.BalancesAsync());
        },
        isDevelopment: true);

    [Theory]
    [InlineData("", true)]
    [InlineData("dike-0:7400", true)]
    [InlineData("localhost:7400,127.0.0.2:7400,[::1]:7400", true)]
    [InlineData("dike-0:7400,dike-1:7400,dike-2:7400", false)]
    public void Development_SavesBeforeAnswering_OnlyOnOneHost(string seeds, bool saves)
    {
        var options = new DikeNodeOptions();
        options.OpenStore = SmallJournal.Open;
        Array.ForEach(seeds.Split(',', StringSplitOptions.RemoveEmptyEntries), options.Cluster.Seeds.Add);
        Assert.False(options.SavesBeforeAnswering);

        options.IsDevelopment = true;
        Assert.Equal(saves, options.SavesBeforeAnswering);
    }

    [Fact]
    public Task Development_DoesNotVouchForAnEarlierRunInProduction() => RunAsync(1, async run =>
    {
        await run.In(First).DepositAsync(2000);
        run.Configure = (_, options) => options.SavesBeforeAnswering = true;
        for (int start = 0; start < 2; start++)
        {
            await run.StartAsync(Edited, run.Nodes);
            Assert.Contains("start the previous build once", await run.RefusalAsync(First), StringComparison.Ordinal);
        }
    });

    private static void BothEdited(StateMachineCollection machines) =>
        machines.Add<FeeWallet>().Add(EditedBuild.Of<Kitty, CappedKitty>("Deposit"));

    private static void Accepting(StateMachineCollection machines)
    {
        Edited(machines);
        machines.AcceptsAnyReplay = true;
    }

    /// <summary>After a restart of their machines, replicas do not reject a command by themselves.</summary>
    private static Task RebootAsync(DeployScript run)
    {
        foreach (var node in run.Nodes)
        {
            node.Disk.CrashMemory = new();
        }

        return run.StartAsync(Old, run.Nodes);
    }
}
