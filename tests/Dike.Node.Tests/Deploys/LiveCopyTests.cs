using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Testing.Tests.Deploys;
using static Dike.Testing.Tests.Deploys.DeployScript;

namespace Dike.Node.Tests.Deploys;

/// <summary>A deploy of a state that is too large for the pause, while callers write to it.</summary>
public sealed class LiveCopyTests
{
    private const int Keys = 600;
    private const int Callers = 4;

    public enum Moment
    {
        CopyBegins,
        SetIsApplied,
        Pause,
        Switch,
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Migration_ServesDuringTheCopy_AndSwitchesPastTheLastSnapshot(bool isOnDisk) => RunLoadedAsync(isOnDisk, async (run, load) =>
    {
        RingCore leader = await BeginAsync(run);
        long before = load.Calls;
        await ReachAsync(run, leader, Moment.Pause);
        Slot[] saved = [.. run.Nodes[..2].Select(node => ReplicaOn(node).Log.Replica.Snapshot!.Slot)];
        Assert.True(load.Calls > before, "No call was served during the copy.");

        await ReachAsync(run, leader, Moment.Switch);
        Slot last = leader.Log.Replica.Last;
        Assert.Equal(saved, run.Nodes[..2].Select(node => ReplicaOn(node).Log.Replica.Snapshot!.Slot));
        await WatchAsync(run, "the decision", () => leader.Log.Replica.Decided >= last);
        RevisionChange change = RevisionChange.In(leader.Log.Replica.BatchAt(last)!)!;
        Assert.Equal(RevisionChangeKind.Switch, change.Kind);
        Assert.All(saved, slot => Assert.True(slot < change.Base));
        await run.RollAsync<WideWallet>(run.Nodes[2]);
    });

    [SampledTheory(IsSlow = true)]
    [InlineData(Moment.Switch, false)]
    [InlineData(Moment.Switch, true)]
    [InlineData(Moment.Pause, false)]
    [InlineData(Moment.SetIsApplied, true)]
    [InlineData(Moment.CopyBegins, false)]
    public Task KillOfAllNodes_LosesNothing_AndTheDeployEnds(Moment moment, bool isOnDisk) => RunLoadedAsync(isOnDisk, async (run, _) =>
    {
        await ReachAsync(run, await BeginAsync(run), moment);
        run.Nodes[2].Kill();
        await run.StartAsync<WideWallet>(run.Nodes[..2]);
        await run.StartAsync<Wallet>(run.Nodes[2]);

        await UntilSwitchedAsync(run);
        await run.RollAsync<WideWallet>(run.Nodes[2]);
    });

    [SlowFact]
    public Task NewBuild_StartsFromTheOldSnapshotAndTheLoggedSets_WithoutTheOldNode() => RunLoadedAsync(isOnDisk: false, async (run, _) =>
    {
        RingCore leader = await BeginAsync(run);
        await WatchAsync(run, "the switch to be decided", () => leader.Log.Deploy.IsWaiting);
        run.Nodes[2].Kill();
        await run.StartAsync<WideWallet>(run.Nodes[..2]);

        await UntilSwitchedAsync(run);
        Assert.Equal(1, run.Switches);
        await run.StartAsync<WideWallet>(run.Nodes[2]);
    });

    [SlowFact]
    public Task AcceptedReplay_BeginsAfterTheLastSet_WhenTheOldNodeIsGone() => RunLoadedAsync(isOnDisk: false, async (run, _) =>
    {
        await ReachAsync(run, await BeginAsync(run), Moment.SetIsApplied);
        run.AcceptReplay = $"{BuildRevision.Of(new MachineType<WideWallet>()).Own}";
        await run.StartAsync<WideWallet>(run.Nodes);

        await UntilSwitchedAsync(run);
    });

    [SlowFact]
    public Task Rollback_DuringTheCopy_KeepsTheOldBuild() => RunLoadedAsync(isOnDisk: true, async (run, _) =>
    {
        RingCore leader = await BeginAsync(run);
        await ReachAsync(run, leader, Moment.SetIsApplied);
        await run.StartAsync<Wallet>(run.Nodes[..2]);

        await run.Cluster.UntilAsync("the end of the copy", () => run.Nodes.All(node => node.ReplicaOf(1)?.Log.Deploy.IsBusy == false));
        Assert.Equal(0, run.Switches);
    });

    [SlowFact]
    public Task SetsThatDoNotShrink_SlowTheWriters_AndTheDeployEnds() => RunLoadedAsync(isOnDisk: false, async (run, _) =>
    {
        RingCore leader = await BeginAsync(run);

        await WatchAsync(run, "slowed writers", () => leader.Log.Deploy.Pace?.Allowance < int.MaxValue);
        await UntilSwitchedAsync(run);
        Assert.Null(leader.Log.Deploy.Pace);
        Assert.Contains(run.Log, line => line.Contains("Commands are slowed", StringComparison.Ordinal));
        await run.RollAsync<WideWallet>(run.Nodes[2]);
    });

    [SlowFact]
    public Task ValueThatArrivesDuringTheCopy_AndDoesNotMigrate_StopsTheDeploy_UntilItFits() => RunAsync(
        3,
        async run =>
        {
            await run.RollAsync<WideWallet>(run.Nodes);
            await run.RollAsync<Wallet>(run.Nodes[0]);
            await run.Nodes[1].StopAsync();
            await run.StartAsync<Wallet>(run.Nodes[1]);
            var load = new Load(run);
            await WatchAsync(run, "the copy", () => ReplicaOn(run.Nodes[0]).Log.Deploy.IsFollowingSets);
            await run.PayAsync(int.MaxValue - 1);

            Assert.Contains("'key' cannot be migrated", await run.RefusalAsync(run.Nodes[0]), StringComparison.Ordinal);
            Assert.Equal((1001L + int.MaxValue, 1), (await run.SpentAsync(), run.Switches));
            await run.PayAsync(int.MinValue);
            await run.Cluster.UntilAsync("the rollback", () => run.Switches == 2);
            await run.RollAsync<Wallet>(run.Nodes[2]);
            await load.VerifyAsync();
        },
        configure: (_, options) => options.LastSetBytes = 0);

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Index_IsBuiltBeforeThePause_AndFollowsTheSets(bool isOnDisk) => RunLoadedAsync(isOnDisk, async (run, load) =>
    {
        await run.RollAsync<IndexedWallet>(run.Nodes[0]);
        await run.Nodes[1].StopAsync();
        await run.StartAsync<IndexedWallet>(run.Nodes[1]);
        await ReachAsync(run, ReplicaOn(run.Nodes[2]), Moment.Pause);
        Assert.All(run.Nodes[..2], node => Assert.False(ReplicaOn(node).AppliedRing.States.Indexes!.IsBuilding));

        await UntilSwitchedAsync(run);
        await run.RollAsync<IndexedWallet>(run.Nodes[2]);
        await load.VerifyAsync();
        for (int caller = 0; caller < Callers; caller++)
        {
            long spent = await run.Client.Wallet(Key(caller * Load.Own)).SpentAsync();
            Assert.Contains(Key(caller * Load.Own), await run.Client.IndexedWalletPartitions().BySpent(spent).KeysAsync().ToListAsync());
        }
    });

    [SlowFact]
    public Task Purge_WaitsForTheCopy() => RunLoadedAsync(isOnDisk: false, async (run, _) =>
    {
        RingCore leader = await BeginAsync(run);
        await run.Client.Admin.PurgeAsync();

        Assert.Equal(1, run.Switches);
        Assert.True(leader.Log.Replica.Snapshot!.Slot >= ReplicaOn(run.Nodes[0]).AppliedRing.Tables.Revision.Since);
        await run.RollAsync<WideWallet>(run.Nodes[2]);
    });

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task HugeBusyKey_CrossesInASnapshot_AndIsLiveBeforeItsFirstCall(bool isOnDisk) => RunAsync(
        3,
        async run =>
        {
            await run.RollAsync<AlbumWallet>(run.Nodes);
            await run.Client.AlbumWallet("huge").PasteAsync(100_000);
            await run.Client.Admin.Cluster.SnapshotAsync();
            await run.RollAsync(AddWide, run.Nodes[0]);
            await run.Nodes[1].StopAsync();
            RingCore leader = ReplicaOn(run.Nodes[2]);
            int switches = run.Switches;
            Task paying = PayUntilTheSwitchAsync();
            await run.WaitAsync(1);
            Task starting = run.StartAsync(AddWide, run.Nodes[1]);

            await WatchAsync(run, "the pause", () => leader.Log.Deploy.IsPaused);
            Assert.Null(leader.Log.Deploy.Pace);
            await WatchAsync(run, "the switch", () => run.Switches > switches);
            Assert.All(run.Nodes[..2], node => Assert.InRange(ReplicaOn(node).AppliedRing.States.LiveBytesOf("huge"), 100_000, 101_000));
            await Task.WhenAll(starting, paying);
            await run.RollAsync(AddWide, run.Nodes[2]);
            await run.Cluster.VerifyReplicasAsync();

            async Task PayUntilTheSwitchAsync()
            {
                for (long spent = 1; run.Switches == switches; spent++)
                {
                    Assert.Equal(spent, await run.PayAsync(0, "huge"));
                }
            }

            static void AddWide(StateMachineCollection machines) => machines.Add(new MachineType<WideAlbumWallet> { LargeStateBytes = 1_000 });
        },
        configure: (node, options) =>
        {
            options.LastSetBytes = 0;
            options.RecordStore = isOnDisk ? new RecordStoreSetup(_ => node.Disk.OpenRecords(), false) { BatchBytes = 4096 } : null;
        });

    private static string Key(int number) => $"{number}".PadLeft(100, 'k');

    /// <summary>No set is small enough for the pause, so the copy takes several rounds.</summary>
    private static Task RunLoadedAsync(bool isOnDisk, Func<DeployScript, Load, Task> script) => RunAsync(
        3,
        async run =>
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(number => run.PayAsync(number, $"quiet-{number}")));
            await run.RollAsync<WideWallet>(run.Nodes[0]);
            var load = new Load(run);
            await script(run, load);
            await load.VerifyAsync();
            long[] spent = await Task.WhenAll(Enumerable.Range(0, Keys).Select(one => run.Client.Wallet($"quiet-{one}").SpentAsync()));
            Assert.Equal(Enumerable.Range(1, Keys).Select(number => (long)number), spent);
        },
        configure: (node, options) =>
        {
            options.LastSetBytes = 0;
            options.RecordStore = isOnDisk ? new RecordStoreSetup(_ => node.Disk.OpenRecords(), false) : null;
        });

    /// <summary>Gives the new build its majority, and returns the last replica of the old one.</summary>
    private static async Task<RingCore> BeginAsync(DeployScript run)
    {
        await run.Nodes[1].StopAsync();
        await run.WaitAsync(0.2);
        await run.StartAsync<WideWallet>(run.Nodes[1]);
        RingCore leader = ReplicaOn(run.Nodes[2]);
        await WatchAsync(run, "the copy", () => leader.Log.Deploy.Pace is not null);
        return leader;
    }

    private static Task ReachAsync(DeployScript run, RingCore leader, Moment moment) => WatchAsync(run, $"{moment}", () => moment switch
    {
        Moment.CopyBegins => leader.Log.Deploy.Pace is not null,
        Moment.SetIsApplied =>
            run.Nodes[..2].Select(ReplicaOn).All(one => one.Log.Deploy.IsFollowingSets && one.AppliedRing.Applied > one.Log.Replica.Snapshot!.Slot),
        Moment.Pause => leader.Log.Deploy.IsPaused,
        Moment.Switch => run.Switches > 0,
    });

    /// <summary>Looks often enough for what lasts only one round trip.</summary>
    private static async Task WatchAsync(DeployScript run, string what, Func<bool> condition)
    {
        for (TimeSpan end = run.Cluster.Loop.Elapsed + TimeSpan.FromSeconds(10); !condition(); await run.WaitAsync(0.0002))
        {
            Assert.True(run.Cluster.Loop.Elapsed < end, $"Waited in vain for {what}.");
        }
    }

    private static Task UntilSwitchedAsync(DeployScript run) =>
        run.Cluster.UntilAsync("the new build", () => run.Nodes[..2].All(node => node.ReplicaOf(1)?.Log.Deploy.IsWaiting == false));

    /// <summary>Each caller counts in its own keys, and checks every result.</summary>
    private sealed class Load
    {
        public const int Own = 20;

        private readonly DeployScript _run;
        private readonly Task _calling;
        private bool _isStopped;

        public Load(DeployScript run)
        {
            _run = run;
            _calling = Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync));
        }

        public long Calls { get; private set; }

        public async Task VerifyAsync()
        {
            _isStopped = true;
            await _calling;
            await _run.Cluster.UntilAsync("all nodes", () => _run.Nodes.All(node => node.Shard?.Health is { Lag: null }));
            await _run.Cluster.VerifyReplicasAsync();
        }

        private async Task CallAsync(int caller)
        {
            var patient = new DikeCallOptions { Timeout = TimeSpan.FromMinutes(2) };

            // The last lap begins after the script, so it checks all before it.
            for (int count = 0, left = Own; left > 0; count++, left -= _isStopped ? 1 : 0)
            {
                Assert.Equal((count / Own) + 1, await _run.Client.Wallet(Key((caller * Own) + (count % Own)), patient).PayAsync(0));
                Calls++;
                await _run.WaitAsync(0.002);
            }
        }
    }
}
