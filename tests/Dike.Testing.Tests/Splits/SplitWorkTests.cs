using Dike.Testing.Tests.Deploys;
using Dike.Testing.Tests.Erasure;

namespace Dike.Testing.Tests.Splits;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>Work that is pending at a split runs once afterwards.</summary>
public sealed class SplitWorkTests : SplitCluster
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Timers_FireOnce_AndNotEarly(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        await OnAllAsync(key => Client.Stall(key).AddLaterAsync(1));

        await SplitAsync();

        await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(58));
        await AssertStocksAsync(0);
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await AssertStocksAsync(1);
    }

    [Fact]
    public async Task Schedules_Continue_AndCanBeCancelled()
    {
        await StartAsync();
        await OnAllAsync(key => Client.Stall(key).AddHourlyAsync(1));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(90));

        await SplitAsync();

        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await AssertStocksAsync(3);
        await OnAllAsync(key => Client.Stall(key).StopAddingAsync(1));
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await AssertStocksAsync(3);
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Keys_ExpireAtTheirTime(bool isOnDisk)
    {
        await StartAsync<DayPass>(isOnDisk);
        await OnAllAsync(key => Client.DayPass(key).UseAsync());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(30));

        await SplitAsync(4, nameof(DayPass));
        await Client.DayPass(Keys[0]).UseAsync();

        await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(25));
        Assert.Equal(Keys.Length, await Client.DayPassPartitions().CountAsync());
        await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(15));
        Assert.Equal([Keys[0]], await Client.DayPassPartitions().KeysAsync().ToArrayAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FailingEffects_KeepTheirIds_AndSucceedOnce(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        Outside.IsDown = true;
        Guid[] ids = await OnAllAsync(key => Client.Stall(key).OrderAsync(1));

        await SplitAsync();
        Assert.Equal(ids.Order(), (await Admin.GetOutboxAsync()).Entries.Select(entry => entry.EffectId!.Value).Order());
        Outside.IsDown = false;
        await Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));

        Assert.Equal(ids.Order(), Outside.Sales.Order());
        await AssertStocksAsync(1);
    }

    [Fact]
    public async Task PausedEffects_StayPaused_UntilTheOperatorResumesThem()
    {
        await StartAsync();
        await Admin.PauseEffectsAsync();
        Guid[] before = await OnAllAsync(key => Client.Stall(key).OrderAsync(1));

        await SplitAsync();
        Guid[] after = await OnAllAsync(key => Client.Stall(key).OrderAsync(10));
        await SettleAsync();

        Assert.Empty(Outside.Sales);
        await Admin.ResumeEffectsAsync();
        await SettleAsync();
        Assert.Equal(before.Concat(after).Order(), Outside.Sales.Order());
        await AssertStocksAsync(11);
    }

    [Fact]
    public async Task DeadLetters_AreListedOnce_AndCanBeRetried()
    {
        await StartAsync();
        await OnAllAsync(key => Client.Stall(key).ShutAsync(true));
        await OnAllAsync(key => Client.Stall("sender").GiveAsync(key, null, 1));
        await SettleAsync();

        await SplitAsync();

        Assert.Equal(Keys, (await Admin.GetOutboxAsync(new(OutboxParts.DeadLetters))).Entries.Select(entry => entry.Key).Order());
        await OnAllAsync(key => Client.Stall(key).ShutAsync(false));
        await Admin.RetryAllOutboxEntriesAsync(new(OutboxParts.DeadLetters));
        await SettleAsync();
        await AssertStocksAsync(1);
        Assert.Empty((await Admin.GetOutboxAsync()).Entries);
    }

    [Fact]
    public async Task Messages_FromAndToAnotherRing_ArriveOnce()
    {
        var far = new DikeCallOptions { Ring = "far" };
        await StartAsync();
        await Admin.CreateRingAsync(nameof(Stall), 2, 3, "far");
        await ExchangeAsync();

        await SplitAsync();
        await ExchangeAsync();
        await SettleAsync();

        await AssertStocksAsync(2);
        Assert.Equal(2 * Keys.Length, await Client.Stall("sink", far).StockAsync());

        async Task ExchangeAsync()
        {
            await OnAllAsync(key => Client.Stall("source", far).GiveAsync(key, nameof(Stall), 1));
            await OnAllAsync(key => Client.Stall(key).GiveAsync("sink", "far", 1));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Workflows_GetTheSignalsThatTheyAwait(bool isOnDisk)
    {
        await StartAsync<Intake>(isOnDisk);
        await OnAllAsync(key => Client.Intake(key).StartRunAsync());
        Task<string[]> results = OnAllAsync(key => Client.Intake(key).WaitForRunAsync());

        await SplitAsync(4, nameof(Intake));
        await OnAllAsync(key => Client.Intake(key).SignalAsync(new Consent(key)));

        Assert.Equal(Keys, await results);
    }

    [SlowFact]
    public async Task Workflows_KeepASignalThatCameBeforeTheirStart()
    {
        await StartAsync<Intake>();
        await OnAllAsync(key => Client.Intake(key).SignalAsync(new Consent(key)));

        await SplitAsync(4, nameof(Intake));
        await OnAllAsync(key => Client.Intake(key).StartRunAsync());

        Assert.Equal(Keys, await OnAllAsync(key => Client.Intake(key).WaitForRunAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DeferredReplies_ReachTheirCallers(bool isOnDisk)
    {
        await StartAsync(isOnDisk);
        Task<int[]> replies = OnAllAsync(key => Client.Stall(key, new() { Timeout = TimeSpan.FromMinutes(1) }).WaitAsync());
        await OnAllAsync(key => Client.Stall(key).WatchIsWaitingAsync().FirstAsync(isWaiting => isWaiting).AsTask());

        await SplitAsync();
        bool[] completed = await Task.WhenAll(Keys.Select((key, number) => Client.Stall(key).AnswerAsync(number)));

        Assert.DoesNotContain(false, completed);
        Assert.Equal(Enumerable.Range(0, Keys.Length), await replies);
    }

    /// <summary>A script runs on the cluster's loop, so its calls can begin in every phase.</summary>
    [SlowFact]
    public Task Commands_DuringASplit_WaitAndRunOnce() => DeployScript.RunAsync(
        3,
        async run =>
        {
            List<Task> calls = [];
            bool hasMetTheSeal = false;

            Task split = run.Client.Admin.Cluster.SplitRingAsync(nameof(Stall), 4);
            while (!split.IsCompleted)
            {
                hasMetTheSeal |= run.Cluster.Replicas.Any(replica => replica.AppliedRing.Tables.Seal is not null);
                calls.Add(OnAllAsync(key => run.Client.Stall(key).AddAsync(1)));
                calls.Add(run.Client.TransactAsync(all => Array.ForEach(Keys, key => all.Stall(key).Add(1))));
                await run.WaitAsync(0.01);
            }

            await Task.WhenAll([split, .. calls]);
            Assert.True(hasMetTheSeal, "No call began while the ring was sealed.");
            Assert.Equal(Keys.Select(_ => calls.Count), await OnAllAsync(key => run.Client.Stall(key).StockAsync()));
        },
        configure: (_, node) => node.StateMachines.Add<Stall>(ring => ring.Partitions = 1));
}
