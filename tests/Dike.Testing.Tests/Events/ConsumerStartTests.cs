using Dike.Node;
using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Events;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class ConsumerStartTests : ConsumerScript
{
    public ConsumerStartTests() => Start = null;

    [Fact]
    public Task FromTheOldest_AfterATrim_SaysWhatItMissed_UntilThatIsAccepted() => RunAsync(async () =>
    {
        await FillAsync(100);
        await AddAsync(DikeConsumerStart.Oldest);
        await IdleAsync();
        await Run.Cluster.SnapshotAndRestoreAsync(Run.Nodes);

        Assert.InRange(Ear.Heard.Count, 1, 20);
        Assert.True(await StatusAsync() is { Lag: 0, MissedUntil: not null });
        Assert.Matches("missed events.*accept-gap ear", await WarningsAsync());
        await Admin.AcceptConsumerGapAsync("ear");
        Assert.Empty(await WarningsAsync());

        await Admin.RemoveConsumerAsync("ear");
        await Run.RingAsync("a", 60);
        await Admin.ResumeConsumerAsync("ear");
        int heard = Ear.Heard.Count;
        Assert.Matches("held, because it has missed events", await WarningsAsync());
        Assert.Equal(heard, Ear.Heard.Count);
    });

    [Fact]
    public Task WithoutAStart_AfterATrim_IsHeld_AndKeepsLaterEvents_UntilTheGapIsAccepted() => RunAsync(async () =>
    {
        await AddHeldAsync();
        await Run.RingAsync("late", 60);

        Assert.Matches("'ear'.*It is held.*accept-gap ear.*set Start", await WarningsAsync());
        Assert.Contains(Run.Warnings.Lines, line => line.Contains("It is held", StringComparison.Ordinal));
        Assert.Empty(Ear.Heard);
        await Admin.AcceptConsumerGapAsync("ear");
        await IdleAsync();

        Assert.Equal(60, Ear.Heard.Count(one => one.Key == "late"));
        Assert.Empty(await WarningsAsync());
    });

    [Theory]
    [InlineData(DikeConsumerStart.CurrentStates, 100)]
    [InlineData(DikeConsumerStart.Now, 0)]
    public Task HeldConsumer_TakesAStartThatIsChosenLater(DikeConsumerStart start, int states) => RunAsync(async () =>
    {
        await AddHeldAsync();

        await AddAsync(start);
        await IdleAsync();
        await Run.RingAsync("late");
        await IdleAsync();

        Assert.Equal((states, 1), (Ear.Heard.Count(one => one.Data is Bell), Ear.Heard.Count(one => one.Data is Rung)));
        Assert.Empty(await WarningsAsync());
    });

    [Fact]
    public Task HeldConsumer_AtLevel7_TakesNoLaterStart()
    {
        Level = 7;
        return RunAsync(async () =>
        {
            await AddHeldAsync();
            await AddAsync(DikeConsumerStart.CurrentStates);
            Assert.Matches("It is held.*below feature level 8", await WarningsAsync());
            Assert.Empty(Ear.Heard);
        });
    }

    [Fact]
    public Task FromNow_GetsEveryLaterEvent_AlsoAPartitionsFirst_AndKeepsItsPosition() => RunAsync(
        async () =>
        {
            await Run.RingAsync("old", 60);
            Ear.FailsAt = _ => true;
            await AddAsync(DikeConsumerStart.Now);
            await Task.WhenAll(Enumerable.Range(0, 20).Select(key => Run.RingAsync($"{key}")));
            Run.Nodes[0].Kill();
            Ear.FailsAt = _ => false;
            await Run.Cluster.StartAsync(Run.Nodes[0]);
            await IdleAsync();

            Assert.Equal(Enumerable.Repeat(1, 20), Ear.Heard.Times());
            Assert.Empty(await WarningsAsync());
            await Run.Cluster.UntilAsync("quiet groups", () => Run.Cluster.Replicas.All(replica => replica.Log.IsQuiet));
        },
        partitions: 4);

    [Fact]
    public Task FromTheStates_WhileKeysChange_GetsEachStateOnce_AndExactlyTheLaterEvents() => RunAsync(async () =>
    {
        await FillAsync(1000);
        var random = new Random(1);
        int batches = 0;
        Ear.WorkAsync = _ => ++batches > 12 ? Task.CompletedTask
            : Task.WhenAll(Enumerable.Range(0, 5).Select(_ => Run.RingAsync($"{random.Next(1000)}")));

        await AddAsync(DikeConsumerStart.CurrentStates);
        await IdleAsync();

        Assert.Equal(1000, Ear.Heard.Count(one => one.Data is Bell));
        Assert.Equal(1000 + (5 * 12), Ear.Heard.Sum(one => one.Data is Bell bell ? bell.Times() : 1));
        Assert.Distinct(Ear.Heard.Select(one => one.Id));
        Assert.All(Ear.Heard.GroupBy(one => one.Key), same =>
            Assert.True(same.First().Data is Bell && same.Zip(same.Skip(1)).All(pair => pair.First.Sequence < pair.Second.Sequence)));
        Assert.True(await StatusAsync() is { Lag: 0, IsReadingStates: false, MissedUntil: null });
    });

    [Fact]
    public Task FromTheStates_StopsAtABadOne_ContinuesAfterARestart_AndHearsOfAForgottenKey() => RunAsync(async () =>
    {
        await FillAsync(10);
        Ear.IsBad = one => one.Key == "5";
        await AddAsync(DikeConsumerStart.CurrentStates);
        Assert.Matches("failing while it reads the current states.*off key", await WarningsAsync());
        Assert.True(await StatusAsync() is { Lag: 1, IsReadingStates: true, ParkedEvents: 0, FailingEvents: [] });

        await Run.RingAsync("8", note: "forget");
        await Run.Cluster.SnapshotAndRestoreAsync(Run.Nodes);
        Ear.IsBad = _ => false;
        await IdleAsync();

        Assert.Equal("012345679", string.Concat(Ear.Heard.Where(one => one.Data is Bell).Select(one => one.Key)));
        Assert.Contains(Ear.Heard, one => one is { Key: "8", Data: Rung });
    });

    [Fact]
    public Task Pause_AmidTheDeployThatAddsIt_IsRefused() => RunAsync(
        async () =>
        {
            await FillAsync(30);
            Start = DikeConsumerStart.Now;
            await Run.Nodes[1].StopAsync();
            await Run.Cluster.StartAsync(Run.Nodes[1]);
            await Run.Cluster.UntilAsync("a start", () => Run.Cluster.Replicas.Any(replica => replica.AppliedRing.Events.Slowest is not null));

            Assert.Matches("has not started in every partition", await RefusalAsync(Admin.PauseConsumerAsync("ear")));
        },
        nodes: 3,
        partitions: 6);

    [SlowFact]
    public Task Workload_WithALateStart_Passes() => new FeedWorkload(5).RunAsync();

    [SlowFact]
    public Task FirstCommandThatGetsNoSlot_LogsNoStartWithoutARevision() => new FeedWorkload(8).RunAsync();

    private async Task AddHeldAsync()
    {
        await FillAsync(100);
        HasDefaultStart = true;
        await Run.DeployAsync<Bell>();
        await Run.Cluster.UntilAsync("its position", () => Run.Cluster.Replicas.Any(replica => replica.AppliedRing.Events.Find("ear") is not null));
        await IdleAsync();
    }

    private Task AddAsync(DikeConsumerStart start)
    {
        Start = start;
        return Run.DeployAsync<Bell>();
    }

    private async Task FillAsync(int keys)
    {
        foreach (int[] some in Enumerable.Range(0, keys).Chunk(50))
        {
            await Task.WhenAll(some.Select(key => Run.RingAsync($"{key}")));
        }

        await Run.Cluster.UntilAsync("the retention", () => Run.Cluster.Replicas.Any(replica => replica.AppliedRing.Events.Retention != default));
    }
}
