using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class MigratingRestoreTests
{
    private static DikeTestClusterOptions Lines => new DikeTestClusterOptions().AddStateMachine<NoteOfLines>()
        .Configure(node => (node.Limits.MaxFrameBytes, node.Limits.MaxCommandBytes) = (64 << 10, 32 << 10));

    [Fact]
    public async Task StoredBackup_MigratesStatesAndTimers()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartFromBackupAsync(PathOf("format1.dikebak"), Lines);

        await cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));

        Assert.Equal("alpha/alpha/11/22", await cluster.Client.NoteOfLines("a").ReadAsync());
        await cluster.VerifyReplicasAsync();
    }

    /// <summary>The second file is a backup of the cluster that the first one gives.</summary>
    [Theory]
    [InlineData("502be2a-backup.dikebak")]
    [InlineData("format3.dikebak")]
    public async Task BackupOfARelease_KeepsFirstResults(string file)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartFromBackupAsync(
            PathOf(file), new DikeTestClusterOptions().AddStateMachine<LaterAccount>(machine => machine.DropMembers = "_deposits"));

        Assert.Equal("DIKEBAK\x05"u8.ToArray(), (await cluster.Client.BackUpAsync())[..8]);
        Assert.Equal(100, await cluster.Client.LaterAccount("key-0", new() { IdempotencyKey = "deposit" }).DepositAsync(100, "caller"));
        await cluster.AdvanceTimeAsync(TimeSpan.FromDays(1));
        Assert.Equal(70 + 1_000 + 5, await cluster.Client.LaterAccount("key-0").TotalAsync());
    }

    [Fact]
    public async Task LostMember_IsRefusedWithTheLineToAdd()
    {
        ContractMismatchException refusal = await Assert.ThrowsAsync<ContractMismatchException>(() =>
            DikeTestCluster.StartFromBackupAsync(PathOf("502be2a-backup.dikebak"), new DikeTestClusterOptions().AddStateMachine<LaterAccount>()));

        Assert.Contains("""[StateMachine(Removed = ["_deposits"])]""", refusal.Message, StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task RefusalWritesNothing_AndAnInterruptedRestoreContinues()
    {
        await using DikeTestCluster source = await StartAsync(nodes: 1), target = await DikeTestCluster.StartAsync(Lines);
        await source.Client.FillAsync(keys: 150, length: 30_000);
        byte[] good = await source.Client.BackUpAsync();
        await source.Client.Note("z").AppendAsync("bad");
        byte[] bad = await source.Client.BackUpAsync();

        await Assert.ThrowsAsync<ContractMismatchException>(() => target.Client.RestoreAsync(bad));
        Assert.Equal("", await target.Client.NoteOfLines("k0").ReadAsync());

        await Assert.ThrowsAsync<IOException>(() => target.Client.RestoreAsync(good, After((3 * good.Length) - 100, () => throw new IOException())));
        await Assert.ThrowsAsync<DikeUnavailableException>(() => target.Client.NoteOfLines("k0", Brief).ReadAsync());
        await target.SnapshotAndRestoreAsync();
        await target.Client.RestoreAsync(good);

        Assert.Equal(
            Enumerable.Range(0, 150).Select(key => $"{key,-30_000}/{key,-30_000}"),
            await Task.WhenAll(Enumerable.Range(0, 150).Select(key => target.Client.NoteOfLines($"k{key}").ReadAsync())));
    }

    private static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Backup", file);
}
