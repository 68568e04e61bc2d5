using Dike.Node;
using Dike.Node.Groups;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Watches;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class WatchTests
{
    [Fact]
    public Task EveryKindOfCommit_IsSeen_AndNoRollback() => RunAsync(async run =>
    {
        IDial dial = run.Client.Dial("a");
        Viewer<int> viewer = await ViewAsync(run, dial.WatchValueAsync());
        Viewer<int> partition = await ViewAsync(run, run.Client.Turnstile("a").WatchEntriesAsync());
        Func<Task>[] steps =
        [
            () => dial.AddAsync(1),
            () => dial.AddAsync(0),
            () => Assert.ThrowsAsync<CommandRejectedException>(() => dial.AddAsync(-5)),
            () => dial.AddLaterAsync(1),
            () => run.Client.Dial("b").AddToAsync("a", 1),
            () => TransactAsync(1),
            () => Assert.ThrowsAsync<CommandRejectedException>(() => TransactAsync(-5)),
            () => dial.ForgetAsync(),
            () => run.Client.Turnstile("b").EnterAsync(),
        ];
        foreach (Func<Task> step in steps)
        {
            await step();
            await run.WaitAsync(1.5);
        }

        Assert.Equal([0, 1, 2, 3, 4, 0], viewer.Seen);
        Assert.Equal([0, 1], partition.Seen);

        Task TransactAsync(int other) => run.Client.TransactAsync(all =>
        {
            all.Wallet("key").Pay(1);
            all.Dial("a").Add(1);
            all.Dial("b").Add(other);
        });
    });

    [Theory]
    [InlineData("kill")]
    [InlineData("stop")]
    [InlineData("cut off")]
    [InlineData("silent")]
    [InlineData("block")]
    [InlineData("transfer")]
    [InlineData("move")]
    public Task LeaderIsLost_TheNextChangeArrivesPromptly(string how) => DeployScript.RunAsync(3, async run =>
    {
        Viewer<long> viewer = await ViewAsync(run, Connect(run, "viewer").Wallet("key").WatchSpentAsync());
        VirtualNode leader = run.Leader;
        switch (how)
        {
            case "kill":
                leader.Kill();
                break;
            case "stop":
                await leader.StopAsync();
                break;
            case "block":
                leader.Options!.SimulatedRoundTime = () => TimeSpan.FromMinutes(1);
                _ = run.SpentAsync();
                break;
            case "transfer":
                await run.Cluster.Admin.TransferLeadershipAsync("Wallet", 0, run.Followers[0].Name);
                break;
            case "move":
                await run.Cluster.StartAsync(run.Cluster.AddNode());
                await run.Cluster.BalanceAsync();
                await run.Cluster.Admin.DrainNodeAsync(leader.Name);
                await run.Cluster.UntilAsync("the move", () => leader.ReplicaOf(1) is null);
                break;
            default:
                run.Cluster.Partition([leader]);
                run.Cluster.Network.Cut(leader.Name, how == "silent" ? "viewer" : "admin");
                break;
        }

        await run.Cluster.UntilAsync("another leader", () => run.Leader is { } next && next != leader);
        await run.PayAsync(0);
        await run.WaitAsync(how == "silent" ? 4 : 1);

        Assert.Equal([1001, 1002], viewer.Seen);
    });

    [Fact]
    public Task Outage_FailsANewWatch_ButNoRunningOne() => DeployScript.RunAsync(1, async run =>
    {
        Viewer<long> running = await ViewAsync(run, run.Client.Wallet("key").WatchSpentAsync());
        await run.StopAllAsync();
        Viewer<long> late = await ViewAsync(run, run.Client.Wallet("key").WatchSpentAsync());
        await run.WaitAsync(200);
        await run.StartAsync<Wallet>(run.Nodes);
        await run.PayAsync(0);
        await run.WaitAsync(2);

        Assert.IsType<DikeUnavailableException>(late.Error);
        Assert.Equal([1001, 1002], running.Seen);
    });

    [Fact]
    public Task Deploy_OfAnotherLayout_RepeatsNoValue() => DeployScript.RunAsync(3, async run =>
    {
        Viewer<long> viewer = await ViewAsync(run, run.Client.Wallet("key").WatchSpentAsync());
        await run.RollAsync<NarrowWallet>(run.Nodes);
        await run.WaitAsync(2);
        Assert.Equal(1, Parked(run));
        await run.PayAsync(0);
        await run.WaitAsync(0.1);

        Assert.Equal([1001, 1002], viewer.Seen);
    });

    [Fact]
    public Task Rejection_Exception_AndDeletedRing_EndIt() => RunAsync(async run =>
    {
        await run.Client.Admin.CreateRingAsync("Dial", 1, 1, "spare");
        Viewer<int> rejected = await ViewAsync(run, run.Client.Dial("a").WatchBelowAsync(1));
        Viewer<int> allowed = await ViewAsync(run, run.Client.Dial("a").WatchBelowAsync(2));
        Viewer<int> failed = await ViewAsync(run, run.Client.Dial("a").WatchShareAsync());
        Viewer<int> deleted = await ViewAsync(run, run.Client.Dial("a", new() { Ring = "spare" }).WatchValueAsync());
        await run.Client.Dial("a").AddAsync(1);
        await run.Cluster.Admin.DeleteRingAsync("spare");
        await run.WaitAsync(5);

        Assert.IsType<CommandRejectedException>(rejected.Error);
        Assert.IsType<CommandFailedException>(failed.Error);
        Assert.IsType<DikeNotFoundException>(deleted.Error);
        Assert.Equal([0, 1], allowed.Seen);
    });

    [Fact]
    public Task Idle_WritesNothing_KeepsItsLink_AndRefreshesTheTime() => RunAsync(async run =>
    {
        Viewer<int> still = await ViewAsync(run, run.Client.Dial("a").WatchValueAsync());
        Viewer<DateTimeOffset> clock = await ViewAsync(run, run.Client.Dial("a").WatchTimeAsync());
        await run.WaitAsync(3);
        RingCore group = DialGroup(run);
        (long last, GroupView view, int lines) = (group.Log.Replica.Last.Value, group.View, run.Log.Count);
        await run.WaitAsync(10);
        Assert.True(group.Log.IsQuiet);
        Assert.Equal(view, group.View);
        await run.WaitAsync(50);

        Assert.Equal([0], still.Seen);
        Assert.InRange(clock.Seen.Count, 3, 4);
        Assert.Equal((last, lines, 2), (group.Log.Replica.Last.Value, run.Log.Count, Parked(run)));
    });

    [Fact]
    public Task ManyViewers_ShareOneRun_AndTakeNoRoomFromCalls() => RunAsync(
        async run =>
        {
            run.Cluster.Settings.Client.MaxInFlight = 1;
            IDial dial = Connect(run, "viewer").Dial("a");
            Viewer<int>[] viewers = [.. Enumerable.Range(0, 300).Select(_ => new Viewer<int>(dial.WatchCountedAsync()))];
            await dial.AddAsync(0);
            await run.WaitAsync(1);
            int runs = Dial.Runs;
            await dial.AddAsync(1);
            await dial.ValueAsync();
            await run.WaitAsync(3);

            Assert.All(viewers, viewer => Assert.Equal([0, 1], viewer.Seen));
            Assert.Equal((runs + 1, 300), (Dial.Runs, Parked(run)));
        },
        limits => limits.MaxInFlight = 4);

    [Fact]
    public Task Limits_RefuseNewWatches_UntilOthersEnd() => RunAsync(
        async run =>
        {
            run.Cluster.Settings.Client.MaxWatches = 2;
            var process = new VirtualProcess("viewer", run.Cluster.Loop, run.Cluster.Network);
            IDial dial = new DikeClient(run.Cluster.CreateShell(process), process.Time).Dial("a");
            using var leave = new CancellationTokenSource(TimeSpan.FromSeconds(1), process.Time);
            Viewer<int> leaving = await ViewAsync(run, dial.WatchValueAsync(leave.Token));
            await ViewAsync(run, dial.WatchValueAsync());

            Assert.Matches("client's MaxWatches", await RefusalAsync(dial));
            Assert.Matches("Dike:Limits:MaxWatches, which is 2", await RefusalAsync(run.Client.Dial("a")));
            await run.WaitAsync(1);
            Assert.Equal((true, 1), (leaving.Ended.IsCanceled, Parked(run)));
            Assert.Equal([0], (await ViewAsync(run, dial.WatchValueAsync())).Seen);
            process.Kill();
            await run.WaitAsync(3);
            Assert.Equal((0, true), (Parked(run), DialGroup(run).Reader.Watches.IsEmpty));

            async Task<string> RefusalAsync(IDial through) =>
                Assert.IsType<DikeOverloadedException>((await ViewAsync(run, through.WatchValueAsync())).Error).Message;
        },
        limits => limits.MaxWatches = 2);

    [Fact]
    public Task SlowReader_HoldsNothing_AndGetsTheLatestValue() => DeployScript.RunAsync(1, async run =>
    {
        await using IAsyncEnumerator<long> values = run.Client.Wallet("key").WatchSpentAsync().GetAsyncEnumerator();
        await values.MoveNextAsync();
        await run.PayAsync(0);
        await run.PayAsync(0);

        Assert.Equal(0, Parked(run));
        Assert.Equal((true, 1003), (await values.MoveNextAsync(), values.Current));
    });

    [Fact]
    public Task BurstOfLargeValues_WaitsForRoomOnTheConnection() => RunAsync(async run =>
    {
        IDial dial = run.Client.Dial("a");
        Viewer<int>[] viewers = [.. Enumerable.Range(0, 12).Select(_ => new Viewer<int>(dial.WatchZerosAsync().Select(zeros => zeros.Length)))];
        await run.WaitAsync(0.1);
        Task adding = dial.AddAsync(1 << 20);

        // The rest may follow within the same millisecond.
        while (Parked(run) == 12)
        {
            await run.Cluster.Loop.DelayAsync(TimeSpan.FromMicroseconds(1));
        }

        Assert.Equal(8, 12 - Parked(run));
        await adding;
        await run.WaitAsync(0.5);

        Assert.All(viewers, viewer => Assert.Equal([0, 1 << 20], viewer.Seen));
    });

    [SlowFact]
    public async Task TestCluster_BecomesIdle_AndSkipsTime_BesideAWatch()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Dial>();
        IDial dial = cluster.Client.Dial("a");
        await using IAsyncEnumerator<int> values = dial.WatchValueAsync().GetAsyncEnumerator();
        await values.MoveNextAsync();
        ValueTask<bool> next = values.MoveNextAsync();
        await cluster.RunUntilIdleAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));
        await cluster.LeaderOf<Dial>("a").KillAsync();
        await dial.AddAsync(1);

        Assert.Equal((true, 1), (await next, values.Current));
    }

    [Fact]
    public Task MaxWait_AwaitsADeferredReplyForMinutes_AcrossAFailover() => RunAsync(
        async run =>
        {
            var patient = new DikeCallOptions { MaxWait = TimeSpan.FromMinutes(10) };
            await Assert.ThrowsAsync<DikeTimeoutException>(
                () => run.Client.Turnstile("a", patient with { Timeout = TimeSpan.FromSeconds(1) }).WaitAsync());
            Task<int> waiting = run.Client.Turnstile("a", patient).WaitAsync();
            await run.WaitAsync(60);
            run.Cluster.LeaderOf(GroupOf(run, "Turnstile"))!.Kill();
            await run.WaitAsync(60);
            await run.Client.Turnstile("a").EnterAsync();

            Assert.Equal(1, await waiting);
            Assert.Throws<ArgumentOutOfRangeException>(() => run.Client.Turnstile("a", new() { MaxWait = TimeSpan.FromHours(2) }));
        },
        nodes: 3);

    [Fact]
    public Task MaxWait_LetsATransactionOutlastAnOutage() => DeployScript.RunAsync(1, async run =>
    {
        await run.StopAllAsync();
        Task paying = run.Client.TransactAsync(all => all.Wallet("key").Pay(0), new() { MaxWait = TimeSpan.FromMinutes(10) });
        await run.WaitAsync(120);
        await run.StartAsync<Wallet>(run.Nodes);
        await paying;

        Assert.Equal(1002, await run.SpentAsync());
    });

    private static Task RunAsync(Func<DeployScript, Task> script, Action<LimitOptions>? limit = null, int nodes = 1) =>
        DeployScript.RunAsync(nodes, async run =>
        {
            run.Configure = (_, node) => limit?.Invoke(node.Limits);
            await run.StopAllAsync();
            await run.StartAsync(all => all.Add<Wallet>().Add<Dial>().Add<Turnstile>(ring => ring.Partitions = 1), run.Nodes);
            await run.Cluster.UntilAsync("the rings", () => run.Cluster.Rings.Length >= 3);
            await run.Cluster.SettleAsync();
            await run.Client.Dial("a").ValueAsync();
            await script(run);
        });

    private static async Task<Viewer<T>> ViewAsync<T>(DeployScript run, IAsyncEnumerable<T> watch)
    {
        var viewer = new Viewer<T>(watch);
        await run.WaitAsync(0.1);
        return viewer;
    }

    private static DikeClient Connect(DeployScript run, string host)
    {
        var process = new VirtualProcess(host, run.Cluster.Loop, run.Cluster.Network);
        return new DikeClient(run.Cluster.CreateShell(process), process.Time);
    }

    private static int Parked(DeployScript run) => run.Nodes.Sum(node => node.Runtime!.Parts.Queue.Polls.Weight);

    private static int GroupOf(DeployScript run, string name)
    {
        RingRoute ring = run.Cluster.Rings.Single(one => one.Name == name);
        return ring.Partitions[ring.PartitionOf("a")].Group;
    }

    private static RingCore DialGroup(DeployScript run) => run.Nodes[0].ReplicaOf(GroupOf(run, "Dial"))!;
}
