using System.Security.Cryptography;
using Dike.Testing;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using WebCounter;

namespace Dike.TestCluster.Tests;

public sealed class TestClusterTests
{
    [Fact]
    public async Task Leader_IsKilled_AnotherOneContinues()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>(nodes: 5, seed: 42);
        ICounter counter = cluster.Client.Counter("somekey");
        Assert.Equal(15, await counter.AddAsync(15));
        await cluster.LeaderOf<Counter>("somekey").KillAsync();
        Assert.Equal(16, await counter.AddAsync(1));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public async Task AllNodes_AreKilledAndRestored_StateAndTimersSurvive(int nodes)
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>(nodes);
        IAccount account = cluster.Client.Account("a");
        await account.PayEveryAsync(TimeSpan.FromDays(1));
        DateTimeOffset start = await account.PaidAtAsync();

        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        Assert.DoesNotContain(cluster.Nodes, node => node.IsRunning);
        await Task.WhenAll(cluster.Nodes.Select(node => node.RestartAsync()));
        await cluster.SnapshotAndRestoreAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromDays(7.5));

        Assert.Equal(8, await account.BalanceAsync());
        Assert.InRange(await account.PaidAtAsync(), start.AddDays(7), start.AddDays(7).AddSeconds(1));
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task Timer_RunsAtItsTimeAndNotBefore()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>();
        IAccount account = cluster.Client.Account("a");
        await account.PayEveryAsync(TimeSpan.FromHours(1));

        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(3599));
        Assert.Equal(1, await account.BalanceAsync());
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(2, await account.BalanceAsync());
    }

    [Fact]
    public async Task Leader_IsCutOffButReachedByTheClient_CallFindsTheNewOne()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>();
        await cluster.Client.Counter("k").AddAsync(1);
        DikeTestNode old = cluster.LeaderOf<Counter>("k");

        await cluster.PartitionAsync(old);

        Assert.Equal(2, await cluster.Client.Counter("k").AddAsync(1));
        Assert.NotSame(old, cluster.LeaderOf<Counter>("k"));
        await Assert.ThrowsAsync<InvalidOperationException>(cluster.VerifyReplicasAsync);
        await cluster.HealAsync();
        await cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task Majority_IsDown_CallsAndLeaderOfFail()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>(seed: 7);
        await Task.WhenAll(cluster.Nodes[0].KillAsync(), cluster.Nodes[1].KillAsync());

        await Assert.ThrowsAsync<DikeUnavailableException>(() => cluster.Client.Counter("k").AddAsync(1));

        Assert.Contains("Seed = 7", Assert.Throws<DikeTestException>(() => cluster.LeaderOf<Counter>("k")).Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Call_WaitsWhileTheTestTakesSlowSteps_DoesNotTimeOut()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>(nodes: 1);
        await cluster.Nodes[0].KillAsync();
        Task<long> waiting = cluster.Client.Counter("k").AddAsync(1);
        var brief = new DikeCallOptions { Timeout = TimeSpan.FromMilliseconds(10) };
        for (int step = 0; step < 15; step++)
        {
            await Assert.ThrowsAsync<DikeUnavailableException>(() => cluster.Client.Counter("other", brief).AddAsync(1));

            // The test computes for some milliseconds before its next call.
            SHA256.HashData(new byte[32 << 20]);
        }

        await cluster.Nodes[0].RestartAsync();
        Assert.Equal(1, await waiting);
    }

    [Fact]
    public async Task Restore_LosesATransientMember_AndOneRestoredReplicaDiffers()
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>().Configure(node => node.Rehearse = false));
        await cluster.Client.Account("a").VisitAsync();
        await cluster.SnapshotAndRestoreAsync();
        Assert.Equal(1, await cluster.Client.Account("a").VisitAsync());
        await cluster.VerifyReplicasAsync();

        await cluster.Nodes[0].SnapshotAndRestoreAsync();
        await cluster.Client.Account("a").VisitAsync();

        await Assert.ThrowsAsync<DikeTestException>(cluster.VerifyReplicasAsync);
    }

    [Fact]
    public async Task Replies_WaitForTheTestAndForServices()
    {
        var statement = new TaskCompletionSource<string>();
        await using var services = new ServiceCollection().AddScoped<Func<Task<string>>>(_ => () => statement.Task).BuildServiceProvider();
        await using var cluster = await DikeTestCluster.StartAsync<Account>(services: services);
        IAccount account = cluster.Client.Account("a");
        Task<long> watched = account.WatchAsync();
        Task<string> computed = account.StatementAsync();

        await account.DepositAsync(5);
        await account.NotifyAsync();
        statement.SetResult("ready");

        Assert.Equal((5, "ready"), (await watched, await computed));
    }

    [Fact]
    public async Task Client_FromManyThreads_RunsTransactionsAndAdministration()
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>().AddStateMachine<Counter>());

        await Parallel.ForAsync(0, 50, async (number, _) => await cluster.Client.TransactAsync(transaction =>
        {
            transaction.Account($"a{number}").Deposit(1);
            transaction.Counter("all").Add(1);
        }, cancellationToken: CancellationToken.None));

        Assert.Equal(50, await cluster.Client.Counter("all").ReadAsync());
        Assert.Equal(3, (await cluster.Client.Admin.CreateRingAsync("Counter", 2, 3, "other")).Rings.Length);
    }

    [Fact]
    public async Task Seed_RepeatsATestThatAwaitsEachStep()
    {
        static async Task<(long, DateTimeOffset)> RunAsync(int seed)
        {
            await using var cluster = await DikeTestCluster.StartAsync<Account>(seed: seed);
            await cluster.Client.Account("a").DrawAsync();
            await cluster.LeaderOf<Account>("a").KillAsync();
            return (await cluster.Client.Account("a").DrawAsync(), cluster.Now);
        }

        (long, DateTimeOffset)[] runs = await Task.WhenAll(Enumerable.Range(0, 12).Select(run => RunAsync(run % 2)));

        Assert.Equal(2, runs.Distinct().Count());
    }

    [Fact]
    public async Task Dispose_EndsWhatWaits()
    {
        DikeTestCluster cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        Task watched = cluster.Client.Account("a").WatchAsync();

        await cluster.DisposeAsync();

        await Assert.ThrowsAsync<DikeCanceledException>(() => watched);
        await Assert.ThrowsAsync<ObjectDisposedException>(cluster.HealAsync);
    }

    [Fact]
    public async Task Start_WrongNumbers_AreRefused()
    {
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => DikeTestCluster.StartAsync<Counter>(nodes: 2));
        var error = await Assert.ThrowsAsync<DikeTestException>(
            () => DikeTestCluster.StartAsync(new DikeTestClusterOptions().AddStateMachine<Counter>(machine => machine.Replicas = 5)));
        Assert.Contains("5 replicas", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WebApplicationFactory_ServesFromTheCluster()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Counter>();
        await using var app = new WebApplicationFactory<Program>()
            .WithWebHostBuilder(host => host.ConfigureTestServices(services => services.UseDikeTestCluster(cluster)));
        using HttpClient http = app.CreateClient();

        await http.PostAsync("/counters/visits/add/3", null);
        await cluster.LeaderOf<Counter>("visits").KillAsync();
        Assert.Equal("3", await http.GetStringAsync("/counters/visits"));
        Assert.Equal("Healthy", await http.GetStringAsync("/ready"));
    }

    [Fact]
    public async Task WebApplicationFactory_LendsItsServicesToReplyDelegates()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>();
        await using var app = new WebApplicationFactory<Program>().WithWebHostBuilder(host => host.ConfigureTestServices(
            services => services.UseDikeTestCluster(cluster).AddScoped<Func<Task<string>>>(_ => () => Task.FromResult("of the app"))));

        Assert.Equal("of the app", await app.Services.GetRequiredService<IDikeClient>().Account("a").StatementAsync());
    }
}
