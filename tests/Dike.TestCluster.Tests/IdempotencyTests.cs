using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests;

public sealed class IdempotencyTests
{
    private static readonly string[] Accounts = ["a", "b", "c", "d", "e", "f", "g", "h"];

    private static DikeTestClusterOptions Options(int nodes = 3, int partitions = 4) =>
        new DikeTestClusterOptions { Nodes = nodes }.AddStateMachine<Account>(ring => ring.Partitions = partitions);

    [Fact]
    public async Task Repeat_GetsTheFirstResult_AfterFailoverReplayAndSnapshot()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options(partitions: 1));
        IAccount once = cluster.Client.Account("a", Key("order"));
        Assert.All(await Task.WhenAll(Accounts.Select(_ => once.DepositAsync(5))), balance => Assert.Equal(5, balance));
        await RejectedAsync("overdrawn", cluster.Client.Account("a", Key("refund")).WithdrawAsync(7));
        Assert.Equal(15, await cluster.Client.Account("a").DepositAsync(10));

        DikeTestNode leader = cluster.LeaderOf<Account>("a");
        await leader.KillAsync();
        Assert.Equal(5, await once.DepositAsync(5));
        await leader.RestartAsync();
        await cluster.SnapshotAndRestoreAsync();

        Assert.Equal(5, await once.DepositAsync(5));
        await RejectedAsync("overdrawn", cluster.Client.Account("a", Key("refund")).WithdrawAsync(7));
        await RejectedAsync("idempotency-key-reused", once.DepositAsync(6));
        await RejectedAsync("idempotency-key-reused", once.WithdrawAsync(5));
        Assert.Equal(15, await once.BalanceAsync());
        Assert.Equal(6, await cluster.Client.Account("b", Key("order")).DepositAsync(6));
        Assert.Throws<ArgumentException>(() => cluster.Client.Account("a", Key("")));
        Assert.Throws<ArgumentException>(() => cluster.Client.Account("a", Key(new string('é', 257))));
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task FullTable_RefusesOnlyNewKeys_UntilTheRetentionEnds()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options().Configure(
            node => (node.Limits.MaxIdempotencyBytes, node.Limits.IdempotencyRetention) = (4096, TimeSpan.FromMinutes(1))));
        for (int key = 0; key < 33; key++)
        {
            await DepositAsync($"{key}");
        }

        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(55));
        var full = await Assert.ThrowsAsync<DikeOverloadedException>(() => DepositAsync("new"));
        Assert.Contains("MaxIdempotencyBytes", full.Message, StringComparison.Ordinal);
        Assert.Equal((1L, 34L), (await DepositAsync("0"), await DepositAsync(null)));

        Assert.InRange(full.RetryAfter.TotalSeconds, 4, 5);
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(6));
        Assert.Equal((35L, 36L), (await DepositAsync("new"), await DepositAsync("0")));
        await cluster.VerifyReplicasAsync();

        Task<long> DepositAsync(string? key) => cluster.Client.Account("a", Key(key)).DepositAsync(1);
    }

    [Fact]
    public async Task ComputedReply_RunsOnce_CountsAsMemory_AndIsLostWithItsNode()
    {
        int runs = 0;
        DikeTestClusterOptions options = Options().Configure(node => node.Limits.MaxIdempotencyBytes = 4096);
        options.Services = new ServiceCollection().AddSingleton(() => Task.FromResult($"{++runs}".PadRight(5000))).BuildServiceProvider();
        await using var cluster = await DikeTestCluster.StartAsync(options);
        IAccount once = cluster.Client.Account("a", Key("statement"));

        string[] statements = [.. await Task.WhenAll(once.StatementAsync(), once.StatementAsync()), await once.StatementAsync()];
        Assert.All(statements, statement => Assert.Equal("1", statement.Trim()));
        await Assert.ThrowsAsync<DikeOverloadedException>(() => cluster.Client.Account("a", Key("next")).DepositAsync(1));
        await cluster.LeaderOf<Account>("a").KillAsync();

        Assert.Equal((Outcome.Applied, 1), ((await Assert.ThrowsAsync<ReplyFailedException>(() => once.StatementAsync())).Outcome, runs));
    }

    [SlowFact]
    public async Task DeferredReply_ReachesRepeats_AfterItsFirstCallerHasLeft()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options());
        IAccount plain = cluster.Client.Account("a");
        IAccount hasty = cluster.Client.Account("a", Key("watch") with { Timeout = TimeSpan.FromSeconds(1) });
        await Assert.ThrowsAsync<DikeTimeoutException>(() => hasty.WatchAsync());
        var timeout = await Assert.ThrowsAsync<DikeTimeoutException>(() => hasty.WatchAsync());
        Assert.Matches("no result yet.*same idempotency key", timeout.Message);
        Assert.Equal((Outcome.Unknown, CommandId.None), (timeout.Outcome, timeout.CommandId));
        await plain.SetAsync(7);
        await cluster.SnapshotAndRestoreAsync();

        await Task.WhenAll(cluster.Client.Account("a", Key("watch")).WatchAsync(), plain.NotifyAsync());
        await plain.SetAsync(8);

        Assert.Equal(7, await hasty.WatchAsync());
        await cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task Transaction_RunsOnce_AndAnyOtherIsRefused_WhicheverGroupCoordinates()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options().AddStateMachine<Pantry>());
        IDikeClient dike = cluster.Client;
        foreach ((int round, string key) in Accounts.Index())
        {
            var results = await Task.WhenAll(Accounts.Select(
                _ => dike.TransactAsync(tx => (tx.Pantry("p").Add("tea"), tx.Account("a").Deposit(1)), Key($"jar {key}"))));
            Assert.All(results, result => Assert.Equal((round + 1, round + 1L), (result.Item1.Value, result.Item2.Value)));

            await dike.TransactAsync(tx => tx.Account("z").Deposit(1), Key(key));
            await Task.WhenAll(Accounts.Select(
                other => RejectedAsync("idempotency-key-reused", dike.TransactAsync(tx => tx.Account(other).Deposit(1), Key(key)))));
        }

        Assert.Equal(8, await dike.Account("a").BalanceAsync());
        await cluster.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task AbortedTransaction_RunsAgainUnderItsKey()
    {
        await using var cluster = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions().AddStateMachine<Account>(ring => (ring.Partitions, ring.Replicas) = (2, 1)));
        RingRoute ring = (await cluster.Client.Admin.GetRoutingTableAsync()).Rings.Single();
        DikeTestNode participant = cluster.LeaderOf<Account>(Accounts.First(key => ring.PartitionOf(key) == 1));
        string key = Accounts.First(key => ring.PartitionOf(key) == 0);
        await participant.KillAsync();

        Assert.True((await Assert.ThrowsAsync<DikeAbortedException>(() => PayAllAsync(cluster.Client, key))).IsTransient);
        await participant.RestartAsync();

        Assert.Equal((1L, 1L), (await PayAllAsync(cluster.Client, key), await PayAllAsync(cluster.Client, key)));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backup_CarriesKeysAndTheirTickets(bool isStored)
    {
        byte[] backup = isStored ? File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Backup", "format2.dikebak")) : await BackUpAsync();
        await using var target = await DikeTestCluster.StartAsync(Options());

        await target.Client.RestoreAsync(backup);
        await target.SnapshotAndRestoreAsync();

        Assert.Equal((1L, 6L), (await PayAllAsync(target.Client, "pay"), await target.Client.Account("a", Key("order")).DepositAsync(5)));
        await target.Client.Account("a").NotifyAsync();
        Assert.Equal(6, await target.Client.Account("a", Key("watch")).WatchAsync());
        await target.VerifyReplicasAsync();
    }

    [SlowFact]
    public async Task DataOfFeatureLevel2_TakesKeys()
    {
        int? level = 2;
        await using var cluster = await DikeTestCluster.StartAsync(Options().Configure(node => node.LogAt(level)));
        IAccount once = cluster.Client.Account("a", Key("order"));
        await cluster.Client.Account("a").DepositAsync(1);

        level = null;
        await cluster.SnapshotAndRestoreAsync();

        Assert.Equal((2L, 2L), (await once.DepositAsync(1), await once.DepositAsync(1)));
    }

    [Fact]
    public async Task NodeOutsideTheDirectory_LearnsTheLevel()
    {
        await using var cluster = await DikeTestCluster.StartAsync(Options());
        DikeTestNode added = await cluster.AddNodeAsync();
        await cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(10));

        IReadOnlyList<NodeStatus> nodes = await cluster.Client.Admin.GetStatusAsync();
        Assert.DoesNotContain(nodes.Single(node => node.Name == added.Name).Groups, group => group.Group == 0);
        Assert.All(nodes, node => Assert.Equal(node.FeatureLevel!.Supported, node.FeatureLevel.Active));
        Assert.Equal(1, await PayAllAsync(cluster.Client, "pay"));
    }

    [SlowFact]
    public Task UnderFaults_ImpatientRivalsApplyEachKeyOnce() => DikeSimulation.RunAsync(
        Options(),
        seeds: Tier.Pick(2, 40),
        async run =>
        {
            TimeSpan brief = TimeSpan.FromMilliseconds(200);
            foreach (string key in Accounts)
            {
                long[] results = await Task.WhenAll(Enumerable.Range(0, 6).Select(rival => RetryAsync(() => rival % 2 == 0
                    ? PayAllAsync(run.Client, key, brief)
                    : run.Client.Account("a", Key(key) with { Timeout = brief }).DepositAsync(100))));
                Assert.Equal(results[..4], results[2..]);
            }
        },
        async run => Assert.Equal((808L, 8L), (await run.Client.Account("a").BalanceAsync(), await run.Client.Account("h").BalanceAsync())));

    private static DikeCallOptions Key(string? key) => new() { IdempotencyKey = key };

    private static async Task RejectedAsync(string code, Task call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<CommandRejectedException>(() => call)).RejectionCode);

    private static async Task<long> PayAllAsync(IDikeClient dike, string key, TimeSpan? timeout = null) =>
        (await dike.TransactAsync(tx => Accounts.Select(name => tx.Account(name).Deposit(1)).ToList(), Key(key) with { Timeout = timeout }))[0].Value;

    private static async Task<byte[]> BackUpAsync()
    {
        await using var source = await DikeTestCluster.StartAsync(Options());
        await PayAllAsync(source.Client, "pay");
        await source.Client.Account("a", Key("order")).DepositAsync(5);
        await Assert.ThrowsAsync<DikeTimeoutException>(
            () => source.Client.Account("a", Backups.Brief with { IdempotencyKey = "watch" }).WatchAsync());
        return await source.Client.BackUpAsync();
    }

    private static async Task<long> RetryAsync(Func<Task<long>> call)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (DikeException error) when (error.IsTransient)
            {
                // The key makes the next attempt safe.
            }
        }
    }
}
