using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class BackupTests
{
    [Fact]
    public async Task KeysChangeGoAndComeMidway_BackupHoldsTheCapturedState()
    {
        await using DikeTestCluster source = await StartAsync();
        await source.Client.FillAsync(keys: 300, length: 500);
        List<string> expected = await source.Client.NotesAsync();
        var random = new Random(1);

        byte[] backup = await source.Client.BackUpAsync(_ => Task.WhenAll(Enumerable.Range(0, 20).Select(_ =>
        {
            string key = $"k{random.Next(400)}";
            return random.Next(4) switch
            {
                0 => source.Client.Note(key).DeleteAsync(),
                1 => source.Client.Note(key).AppendAsync("late"),
                2 => source.Client.TransactAsync(transaction => transaction.Note(key).Delete()),
                _ => source.Client.TransactAsync(transaction =>
                {
                    transaction.Note(key).Append("late");
                    transaction.Note($"{key}0").Append("late");
                }),
            };
        })));

        await AssertHoldsAsync(backup, expected);
        await source.VerifyReplicasAsync();
    }

    [Fact]
    public async Task LeaderChangesMidway_BackupContinues()
    {
        await using DikeTestCluster source = await StartAsync();
        await source.Client.FillAsync(keys: 20, length: 5);
        List<string> expected = await source.Client.NotesAsync();

        byte[] backup = await source.Client.BackUpAsync(After(0, async () =>
        {
            await source.PartitionAsync(source.LeaderOf<Note>("k0"));
            await source.Client.FillAsync(keys: 20, length: 5);
            await source.HealAsync();
        }));

        await AssertHoldsAsync(backup, expected);
    }

    [Fact]
    public async Task ReplicasLeaveTheirNodeMidway_BackupContinues()
    {
        await using DikeTestCluster source = await DikeTestCluster.StartAsync(Options(5).AddStateMachine<Note>(ring => ring.Replicas = 3));
        await source.Client.FillAsync(keys: 20, length: 5);
        List<string> expected = await source.Client.NotesAsync();

        byte[] backup = await source.Client.BackUpAsync(After(0, async () =>
        {
            string leader = source.LeaderOf<Note>("k0").Name;
            await source.Client.Admin.Cluster.DrainNodeAsync(leader);
            DateTimeOffset deadline = source.Now.AddSeconds(50);
            while ((await source.Client.Admin.GetStatusAsync()).Single(node => node.Name == leader).Groups.Any(group => group.Ring == "Note"))
            {
                Assert.True(source.Now < deadline, "The node was not drained.");
                await source.Client.FillAsync(keys: 20, length: 5);
                await source.AdvanceTimeAsync(TimeSpan.FromMilliseconds(200));
            }
        }));

        await AssertHoldsAsync(backup, expected);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task NodeRestartsOrClientIsSilentMidway_NodeForgets_AndBackupStartsOver(bool restarts)
    {
        await using DikeTestCluster source = await StartAsync();
        await source.Client.Note("a").AppendAsync("1");

        byte[] backup = await source.Client.BackUpAsync(After(0, async () =>
        {
            await (restarts ? source.LeaderOf<Note>("a").RestartAsync() : source.AdvanceTimeAsync(TimeSpan.FromSeconds(61)));
            await source.Client.Note("a").AppendAsync("2");
        }));

        await AssertHoldsAsync(backup, ["a=12"]);
    }

    [Fact]
    public async Task WritesOutrunTheClient_BackupFails_AndTheClusterContinues()
    {
        await using DikeTestCluster source = await StartAsync(nodes: 1);
        await source.Client.FillAsync(keys: 200, length: 25_000);

        var error = await Assert.ThrowsAsync<CommandRejectedException>(() =>
            source.Client.BackUpAsync(After(0, () => source.Client.FillAsync(keys: 200, length: 3)), new() { MaxNodeMemoryBytes = 4 << 20 }));

        Assert.Matches("raise --max-node-memory", error.Message);
        Assert.Equal(25_003, (await source.Client.Note("k199").ReadAsync()).Length);
    }

    [SlowFact]
    public async Task BackupsAndRestores_ThroughAllFaults_SplitNoTransactionAndKeepWhatWasAcknowledged()
    {
        List<(byte[] Backup, int[] Acknowledged)> taken = [];
        int seeds = Tier.Pick(1, 40);
        DikeTestClusterOptions options = Options().Configure(node => node.Limits.MaxFrameBytes = 512 << 10);
        await DikeSimulation.RunAsync(options, seeds, run => BackUpDuringTransactionsAsync(run, taken), _ => Task.CompletedTask);

        Assert.InRange(taken.Count, seeds, 3 * seeds);
        await DikeSimulation.RunAsync(options, taken.Count, run => run.Client.RestoreAsync(taken[run.Seed - 1].Backup), async (run, _) =>
        {
            foreach ((int pair, int acknowledged) in taken[run.Seed - 1].Acknowledged.Index())
            {
                string left = await run.Client.Note($"left{pair}").ReadAsync();
                Assert.Equal(left, await run.Client.Note($"right{pair}").ReadAsync());
                Assert.InRange(left.Length, acknowledged, int.MaxValue);
            }
        });
    }

    private static async Task BackUpDuringTransactionsAsync(SimulationContext run, List<(byte[], int[])> taken)
    {
        int[] acknowledged = new int[6];
        await run.Client.FillAsync(keys: 24, length: 30_000);
        Task backups = BackUpThriceAsync();
        await Task.WhenAll(acknowledged.Select(async (_, pair) =>
        {
            while (!backups.IsCompleted)
            {
                Exception? error = await Record.ExceptionAsync(() => run.Client.TransactAsync(transaction =>
                {
                    transaction.Note($"left{pair}").Append("x");
                    transaction.Note($"right{pair}").Append("x");
                }));
                Assert.True(error is null or DikeAbortedException, error?.ToString());
                acknowledged[pair] += error is null ? 1 : 0;
            }
        }).Append(backups));

        async Task BackUpThriceAsync()
        {
            for (int round = 0; round < 3; round++)
            {
                // With a fault about every second, all attempts of a backup can fail.
                int[] before = [.. acknowledged];
                Exception? error = await Record.ExceptionAsync(async () => taken.Add((await run.Client.BackUpAsync(), before)));
                Assert.True(error is null or DikeUnavailableException, error?.ToString());
            }
        }
    }

    private static async Task AssertHoldsAsync(byte[] backup, List<string> expected)
    {
        await using DikeTestCluster target = await StartAsync(nodes: 1);
        await target.Client.RestoreAsync(backup);
        Assert.Equal(expected, await target.Client.NotesAsync());
    }
}
