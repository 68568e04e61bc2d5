using Dike.Node;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Watches;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Cursors and watches of a partition that loses acknowledged commands, and of one that does not.</summary>
public sealed class LostHistoryTests
{
    private const int Group = 2;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("recover-partition")]
    [InlineData("go-on")]
    [InlineData("crash")]
    public Task Loss_EndsReadersOfTheLostHistory_AndOthersContinue(string how) => RunAsync(how, async run =>
    {
        IDikeEventFeed<IBell>[] feeds = [run.Client.BellEvents("a"), run.Client.BellEvents()];
        await run.RingAsync("a");
        string[] kept = await Task.WhenAll(feeds.Select(feed => feed.GetCursorAsync()));
        var quiet = new Viewer<int>(run.Client.Bell("quiet").WatchTimesAsync());
        var live = new Viewer<int>(run.Client.Bell("a").WatchTimesAsync());
        var following = new Viewer<DikeEvent>(feeds[0].ReadAsync());
        await using IAsyncEnumerator<int> slow = run.Client.Bell("a").WatchTimesAsync().GetAsyncEnumerator();
        string[] lost = [];

        await LoseAsync(run, how, async () =>
        {
            await run.RingAsync("a", 5);
            lost = await Task.WhenAll(feeds.Select(feed => feed.GetCursorAsync()));
            await slow.MoveNextAsync();
            await run.Cluster.UntilAsync("the readers", () => live.Seen is [.., 6] && following.Seen.Count == 6);
        });
        await run.RingAsync("a");
        await PassSlotsAsync(run);
        await run.RingAsync("quiet");

        for (int index = 0; index < feeds.Length; index++)
        {
            Assert.Equal(DikeCursorProblem.Replaced, await ProblemAsync(feeds[index], lost[index]));
            Assert.Equal(new Rung(2, ""), (await feeds[index].ReadAsync(kept[index]).FirstAsync()).Data);
        }

        await run.Cluster.UntilAsync("the readers", () => live.Ended.IsCompleted && following.Ended.IsCompleted && quiet.Seen is [0, 1]);
        Assert.Equal(6, live.Seen[^1]);
        Assert.Contains("Start a new watch", Assert.IsType<DikeCursorException>(live.Error).Message, StringComparison.Ordinal);
        Assert.IsType<DikeCursorException>(following.Error);
        await Assert.ThrowsAsync<DikeCursorException>(async () => await slow.MoveNextAsync());
        Assert.Equal(2, await run.Client.Bell("a").WatchTimesAsync().FirstAsync());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Recovery_IsNoticed_AfterRestartsAndTrimming(bool restarts) => RunAsync("recover-partition", async run =>
    {
        IDikeEventFeed<IBell> feed = run.Client.BellEvents("a");
        await using IAsyncEnumerator<int> slow = run.Client.Bell("a").WatchTimesAsync().GetAsyncEnumerator();
        string lost = "";
        await run.RingAsync("a");
        await LoseAsync(run, "recover-partition", async () =>
        {
            await run.RingAsync("a");
            lost = await feed.GetCursorAsync();
            await slow.MoveNextAsync();
        });
        await run.RingAsync("busy");
        await PassSlotsAsync(run);
        if (restarts)
        {
            await run.DeployAsync<Bell>();
        }

        Assert.Equal(DikeCursorProblem.Replaced, await ProblemAsync(feed, lost));
        await Assert.ThrowsAsync<DikeCursorException>(async () => await slow.MoveNextAsync());
        string fresh = await feed.GetCursorAsync();
        await run.RingAsync("busy", 100);

        Assert.Equal(DikeCursorProblem.Expired, await ProblemAsync(feed, lost));
        Assert.Empty(await feed.ReadHistoryAsync(fresh).ToArrayAsync());
    });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("recover-partition")]
    [InlineData("crash")]
    public Task FailoverMoveAndRestart_AfterALoss_EndNothing(string how) => RunAsync(how, async run =>
    {
        await run.RingAsync("a");
        await LoseAsync(run, how, () => run.RingAsync("a"));
        await run.DeployAsync<Bell>();
        await run.Cluster.BalanceAsync();
        string cursor = await run.Client.BellEvents().GetCursorAsync();
        var live = new Viewer<int>(run.Client.Bell("a").WatchTimesAsync());
        await run.RingAsync("a");

        await run.Cluster.LeaderOf(Group)!.StartAsync();
        await run.RingAsync("a");
        VirtualNode leader = run.Cluster.LeaderOf(Group)!;
        await run.Cluster.Admin.MoveReplicaAsync(nameof(Bell), 0, leader.Name, run.Nodes.First(node => node.ReplicaOf(Group) is null).Name);
        await run.Cluster.UntilAsync("the move", () => leader.ReplicaOf(Group) is null);
        await run.RingAsync("a");
        await run.DeployAsync<Bell>();
        await run.RingAsync("a");

        await run.Cluster.UntilAsync("the last value", () => live.Seen is [.., 5]);
        Assert.Equal([2, 3, 4, 5], (await run.Client.BellEvents().ReadHistoryAsync(cursor).ToArrayAsync()).Times());
    });

    [Fact]
    public Task Cursor_OfAnEventThatADeployHasDropped_StillReads() => BellScript.RunAsync(async run =>
    {
        await run.DeployAsync<Chime>();
        await run.Client.Bell("a").CrackAsync();
        string cursor = await run.Client.BellEvents("a").GetCursorAsync();

        await run.DeployAsync<Bell>(bells => bells.DropMembers = "event:Cracked");
        await run.RingAsync("a");

        Assert.Equal([1], (await run.Client.BellEvents("a").ReadHistoryAsync(cursor).ToArrayAsync()).Times());
    });

    private static Task RunAsync(string how, Func<DeployScript, Task> script) => BellScript.RunAsync(
        script,
        node =>
        {
            BellScript.Tiny(node);
            StateMachineOptions bells = node.StateMachines.OptionsOf(nameof(Bell));
            bells.Replicas = 3;
            bells.Durability = how == "recover-partition" ? Durability.Synced : Durability.Memory;
        },
        nodes: 5);

    /// <summary>Makes the partition lose what <paramref name="work"/> writes.</summary>
    private static async Task LoseAsync(DeployScript run, string how, Func<Task> work)
    {
        await run.Cluster.BalanceAsync();
        VirtualNode[] members = [.. run.Nodes.Where(node => node.ReplicaOf(Group) is not null)];
        await Task.WhenAll(members.Select(node => node.SnapshotAsync()));
        await run.WaitAsync(1);
        if (how == "recover-partition")
        {
            members[0].Kill();
        }

        await work();
        Array.ForEach(members, node => node.Kill());
        await members[0].StartAsync();
        await run.WaitAsync(5);
        if (how == "recover-partition")
        {
            await run.Cluster.Admin.RecoverPartitionAsync(await run.Cluster.Admin.AssessRecoveryAsync(nameof(Bell), 0));
            return;
        }

        await members[1].StartAsync();
        if (how == "crash")
        {
            await members[2].StartAsync();
            return;
        }

        await run.Cluster.UntilAsync(
            "the standstill", () => members[..2].All(node => node.ReplicaOf(Group)?.Log.Orders.SeeStandstill() is { Obstacle: null }));
        await run.Client.Admin.GoOnAsync(Group, members[0].ReplicaOf(Group)!.Log.Replica.Last.Value);
    }

    /// <summary>Makes the new log longer than the lost one, so that a slot alone proves nothing.</summary>
    private static Task PassSlotsAsync(DeployScript run) => Task.WhenAll(Enumerable.Range(0, 50).Select(_ => run.RingAsync("busy", 0)));

    private static async Task<DikeCursorProblem> ProblemAsync(IDikeEventFeed<IBell> feed, string cursor) =>
        (await Assert.ThrowsAsync<DikeCursorException>(async () => await feed.ReadHistoryAsync(cursor).ToArrayAsync())).Problem;
}
