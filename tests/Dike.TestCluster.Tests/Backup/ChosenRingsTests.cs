using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class ChosenRingsTests
{
    private static readonly DikeCallOptions Chosen = new() { Ring = "chosen" };

    [SlowFact]
    public async Task OtherRingIsStuck_FullBackupNamesTheWayOn_AndChosenRingIsBackedUp()
    {
        await using DikeTestCluster source = await StartAsync(), target = await StartAsync(nodes: 1);
        await source.Client.Admin.CreateRingAsync("Note", 1, 1, "stuck");
        await AppendAsync();
        await source.LeaderOf<Note>("a", "stuck").KillAsync();

        var full = await Assert.ThrowsAsync<DikeUnavailableException>(() => source.Client.BackUpAsync());
        var typo = await Assert.ThrowsAsync<DikeConfigurationException>(() => source.Client.BackUpAsync(options: new() { Rings = { "note" } }));
        Task undecided = AppendAsync();
        byte[] backup = await source.Client.BackUpAsync(options: new() { Rings = { "Note" }, AcceptWarnings = true });

        await Assert.ThrowsAsync<DikeAbortedException>(() => undecided);
        Assert.Matches("without ring 'stuck'.*--ring", full.Message);
        Assert.Matches("no ring 'note'.*Note, stuck", typo.Message);
        Assert.Equal("Note", Assert.Single((await target.Client.RestoreAsync(backup)).Rings).Name);
        Assert.Equal(["a=x"], await target.Client.NotesAsync());

        Task AppendAsync() => source.Client.TransactAsync(transaction =>
        {
            transaction.Note("a").Append("x");
            transaction.Note("a", "stuck").Append("x");
        });
    }

    [SlowFact]
    public async Task StuckCoordinatorLeavesAnOutcomeUnknown_ThatRingIsRefused()
    {
        await using DikeTestCluster source = await StartAsync(nodes: 5);
        string[] rings = ["first", "chosen", "last"];
        foreach (string ring in rings)
        {
            await source.Client.Admin.CreateRingAsync("Note", 1, 1, ring);
            await source.Client.Note("a", new() { Ring = ring }).ReadAsync();
        }

        await source.LeaderOf<Note>("a", "last").KillAsync();
        await Assert.ThrowsAnyAsync<DikeException>(() =>
            source.Client.TransactAsync(transaction => Array.ForEach(rings, ring => transaction.Note("a", ring).Append("x")), Brief));
        await source.LeaderOf<Note>("a", "first").KillAsync();

        var error = await Assert.ThrowsAsync<DikeUnavailableException>(() => source.Client.BackUpAsync(options: new() { Rings = { "chosen" } }));

        Assert.Matches("ring 'chosen'.*does not know the outcome", error.Message);
    }

    [Fact]
    public async Task OtherRingCoordinates_ThroughAllFaults_NoTransactionIsSplitOrLost()
    {
        List<(byte[] Backup, int[] Acknowledged)> taken = [];
        await DikeSimulation.RunAsync(Options(), Tier.Pick(1, 40), run => BackUpDuringTransactionsAsync(run, taken), _ => Task.CompletedTask);

        Assert.Contains(taken, one => one.Acknowledged.Sum() > 0);
        foreach ((byte[] backup, int[] acknowledged) in taken)
        {
            await using DikeTestCluster target = await StartAsync(nodes: 1);
            await target.Client.RestoreAsync(backup);
            foreach ((int pair, int count) in acknowledged.Index())
            {
                string left = await target.Client.Note($"left{pair}", Chosen).ReadAsync();
                Assert.Equal(left, await target.Client.Note($"right{pair}", Chosen).ReadAsync());
                Assert.InRange(left.Length, count, int.MaxValue);
            }
        }
    }

    private static async Task BackUpDuringTransactionsAsync(SimulationContext run, List<(byte[], int[])> taken)
    {
        int[] acknowledged = new int[6];
        await run.Client.Admin.CreateRingAsync("Note", 4, 3, "chosen");
        Task backups = BackUpThriceAsync();
        await Task.WhenAll(acknowledged.Select(async (_, pair) =>
        {
            while (!backups.IsCompleted)
            {
                Exception? error = await Record.ExceptionAsync(() => run.Client.TransactAsync(transaction =>
                {
                    transaction.Note($"coordinator{pair}").Append("x");
                    transaction.Note($"left{pair}", "chosen").Append("x");
                    transaction.Note($"right{pair}", "chosen").Append("x");
                }));
                Assert.True(error is null or DikeAbortedException, error?.ToString());
                acknowledged[pair] += error is null ? 1 : 0;
            }
        }).Append(backups));

        async Task BackUpThriceAsync()
        {
            for (int round = 0; round < 3; round++)
            {
                int[] before = [.. acknowledged];
                Exception? error = await Record.ExceptionAsync(async () =>
                    taken.Add((await run.Client.BackUpAsync(options: new() { Rings = { "chosen" }, AcceptWarnings = true }), before)));
                Assert.True(error is null or DikeUnavailableException, error?.ToString());
            }
        }
    }
}
