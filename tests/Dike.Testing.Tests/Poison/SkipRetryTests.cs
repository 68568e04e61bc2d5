using Dike.Node.Groups;
using Dike.Testing.Tests.Rings;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Poison;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

/// <summary>One skip is enough, although the command's sender keeps retrying through all crashes.</summary>
public sealed class SkipRetryTests
{
    // The keys of the partition that coordinates transactions, and of the other one.
    private static readonly string First = KeyIn(0);
    private static readonly string Second = KeyIn(1);

    public static MatrixTheoryData<string, string, int> Calls => new(["command", "coordinator", "participant"], ["wait", "id", "key"], [1, 3]);

    [SampledTheory]
    [MemberData(nameof(Calls))]
    public Task Retry_DuringTheSkip_IsRefused(string place, string retry, int nodes) => RunAsync(nodes, async (cluster, client) =>
    {
        DikeCallOptions options = retry switch
        {
            "wait" => new() { MaxWait = TimeSpan.FromMinutes(10) },
            "id" => new() { Timeout = TimeSpan.FromSeconds(1), CommandId = new CommandId(cluster.Loop.Now.UtcTicks, 1, 1) },
            _ => new() { Timeout = TimeSpan.FromSeconds(1), IdempotencyKey = "once" },
        };
        Task<DikeException> call = RetryAsync(() => place == "command"
            ? client.Mine(Second, options).StepAsync(true)
            : StepBothAsync(client, place, options));

        await CrashAndSkipAsync(cluster, client, group: place == "coordinator" ? 1 : 2);

        Assert.True(await call is CommandRejectedException { RejectionCode: "skipped" } or DikeAbortedException, (await call).Message);
        await AssertServesAsync(cluster, client);
    });

    [SlowTheory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Repeats_ThatAreLoggedAlready_AreSkippedToo(int nodes) => RunAsync(nodes, async (cluster, client) =>
    {
        // Parts that are too large for an attempt get no "busy" vote, so several reach the log before the first one runs.
        IEnumerable<string> keys = Enumerable.Range(0, 100).Select(number => $"{number,200}").Where(key => KeyRing.PartitionOf(key, 2) == 0);
        Task calls = Task.WhenAll(keys.Take(4).Select(key => Assert.ThrowsAnyAsync<DikeException>(() => client.TransactAsync(transaction =>
        {
            for (int left = 100; left > 0; left--)
            {
                transaction.Mine(key).Step(false);
            }

            transaction.Mine(Second).Step(true);
        }))));

        await CrashAndSkipAsync(cluster, client, group: 2);

        await calls;
        await AssertServesAsync(cluster, client);
        RingCore replica = cluster.Nodes[0].ReplicaOf(2)!;
        Assert.InRange(replica.AppliedRing.Skipped.Through(replica.AppliedRing.Applied).Count, 2, int.MaxValue);
    });

    [Fact]
    public Task AbortedTransaction_SentAgain_IsRefused_ButNotForEver() => RunAsync(1, async (cluster, client) =>
    {
        Task first = RetryAsync(() => StepBothAsync(client, "participant"));
        await CrashAndSkipAsync(cluster, client, group: 2);
        await first;

        Assert.Equal("skipped", (await Assert.ThrowsAsync<CommandRejectedException>(() => StepBothAsync(client, "participant"))).RejectionCode);

        await cluster.Loop.DelayAsync(TimeSpan.FromMinutes(5));
        await Assert.ThrowsAnyAsync<DikeException>(() => StepBothAsync(client, "participant"));
        Assert.True(HasCrashed(cluster.Nodes[0]));
    });

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public Task TimerOrMessage_DoesNotRunAgain(bool isTimer) => RunAsync(3, async (cluster, client) =>
    {
        await (isTimer ? client.Mine(Second).ArmAsync() : client.Mine(First).TellAsync(Second));

        await CrashAndSkipAsync(cluster, client, group: 2);

        await AssertServesAsync(cluster, client);
        Assert.Equal(isTimer ? 0 : 1, cluster.Nodes[0].ReplicaOf(2)!.AppliedRing.Outbox.DeadLetters.Count);
    });

    [Fact]
    public Task Skip_ByTheGroupOfAHostedRing_ReachesItsLog() => RunAsync(3, async (cluster, client) =>
    {
        RoutingTable table = await client.Admin.CreateRingAsync(nameof(Mine), partitions: 1, replicas: 3, "hosted");
        int group = table.Rings.Single(ring => ring.Name == "hosted").Partitions[0].Group;
        IMine mine = client.Mine("a", new() { Ring = "hosted", MaxWait = TimeSpan.FromMinutes(5) });
        await mine.StepAsync(false);
        Assert.NotNull(cluster.Nodes[0].ReplicaOf(group)!.AppliedRing.Ring);
        Task<DikeException> call = RetryAsync(() => mine.StepAsync(true));

        await CrashAndSkipAsync(cluster, client, group);

        Assert.Equal("skipped", Assert.IsType<CommandRejectedException>(await call).RejectionCode);
        await mine.StepAsync(false);
        Assert.Equal(2, await mine.StepsAsync());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task InASharedLog_TheSkipRejectsAllOfTheEntry_AndKeepsTheOtherRing(bool inTransaction)
    {
        DikeTestClusterOptions options = RingClusters.Options(node => node.StateMachines.AddRing<Cellar>().AddRing<Mine>());
        return RunAsync(options, async (cluster, client) =>
        {
            await client.Cellar("a").StoreAsync(3);
            var once = new DikeCallOptions { Timeout = TimeSpan.FromSeconds(1), IdempotencyKey = "once" };
            Task call = RetryAsync(() => inTransaction ? client.TransactAsync(StoreAndExplode, once) : client.Mine(Second, once).StepAsync(true));

            await CrashAndSkipAsync(cluster, client, cluster.Rings.Single(ring => ring.Name == nameof(Mine)).Partitions[0].Group);

            await call;
            await StepBothAsync(client, "neither");
            Assert.Equal((3, 2), (await client.Cellar("a").CountAsync(), await client.Mine(Second).StepsAsync()));
            Assert.Single((await client.Admin.CompareReplicasAsync(nameof(Mine), 0)).DistinctBy(check => check.StateHash));
        });

        static void StoreAndExplode(IDikeTransaction transaction)
        {
            transaction.Cellar("a").Store(1);
            transaction.Mine(Second).Step(true);
        }
    }

    private static string KeyIn(int partition) =>
        Enumerable.Range(0, 100).Select(number => $"k{number}").First(key => KeyRing.PartitionOf(key, 2) == partition);

    private static Task StepBothAsync(IDikeClient client, string explodesAt, DikeCallOptions? options = null) => client.TransactAsync(
        transaction =>
        {
            transaction.Mine(First).Step(explodesAt == "coordinator");
            transaction.Mine(Second).Step(explodesAt == "participant");
        },
        options);

    private static async Task<DikeException> RetryAsync(Func<Task> call)
    {
        while (true)
        {
            DikeException error = await Assert.ThrowsAnyAsync<DikeException>(call);
            if (error is CommandRejectedException or DikeAbortedException)
            {
                return error;
            }
        }
    }

    internal static Task RebootAsync(VirtualNode node)
    {
        node.Disk.CrashMemory = new();
        return node.StartAsync();
    }

    internal static bool HasCrashed(VirtualNode node) => node.Shard?.Groups.All.Any(host => host.IsHalted) == true;

    /// <summary>Restarts machines until all have a slot in quarantine, and skips that. They cannot know that they have never applied it.</summary>
    private static async Task CrashAndSkipAsync(VirtualCluster cluster, IDikeClient client, int group)
    {
        while (!cluster.Nodes.All(node => node.ReplicaOf(group)?.Log.Loop.QuarantineReason is not null))
        {
            await cluster.Loop.DelayAsync(TimeSpan.FromMilliseconds(100));
            await Task.WhenAll(cluster.Nodes.Where(HasCrashed).Select(RebootAsync));
        }

        await client.Admin.SkipAsync(group, cluster.Nodes[0].ReplicaOf(group)!.AppliedRing.Applied.Value + 1);
        await cluster.Loop.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.DoesNotContain(true, cluster.Nodes.Select(HasCrashed));
    }

    private static async Task AssertServesAsync(VirtualCluster cluster, IDikeClient client)
    {
        await StepBothAsync(client, "neither");
        Assert.Equal((2, 2), (await client.Mine(First).StepsAsync(), await client.Mine(Second).StepsAsync()));
        await client.Admin.CompareReplicasAsync(nameof(Mine), 1);
        Assert.DoesNotContain(true, cluster.Nodes.Select(HasCrashed));
    }

    internal static Task RunAsync(int nodes, Func<VirtualCluster, IDikeClient, Task> script)
    {
        var options = new DikeTestClusterOptions { Nodes = nodes }.Configure(node => node.StateMachines.SharesAll = true);
        return RunAsync(options.AddStateMachine<Mine>(mines => mines.Partitions = 2), script);
    }

    /// <summary>Unlike other scripts, it does not fail when a replica halts.</summary>
    private static async Task RunAsync(DikeTestClusterOptions options, Func<VirtualCluster, IDikeClient, Task> script)
    {
        using var cluster = new VirtualCluster(options, 1, TimeSpan.FromMilliseconds(1));
        Task work = Task.CompletedTask;
        await cluster.Loop.RunAsync(() =>
        {
            for (work = StartAsync(); !work.IsCompleted && cluster.Loop.Elapsed < TimeSpan.FromMinutes(10);)
            {
                cluster.Loop.Step();
            }
        });
        Assert.True(work.IsCompleted, cluster.Describe());
        await work;

        async Task StartAsync()
        {
            await cluster.StartAsync(cluster.Nodes);
            await cluster.BalanceAsync();
            var process = new VirtualProcess("client", cluster.Loop, cluster.Network);
            var client = new DikeClient(cluster.CreateShell(process), process.Time);
            await StepBothAsync(client, "neither");
            await script(cluster, client);
        }
    }
}
