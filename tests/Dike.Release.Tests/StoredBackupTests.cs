using Dike.Testing;

namespace Dike.Release.Tests;

/// <summary>Restores the backup that <see cref="GrownData"/> wrote when a release ran it. The target has its rings in the other order.</summary>
public sealed class StoredBackupTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("502be2a-backup.dikebak")]
    [InlineData("ed5e1bf-backup.dikebak")]
    [InlineData("3a05a94-backup.dikebak")]
    [InlineData("61086c1-backup.dikebak")]
    [InlineData("7b06f86-backup.dikebak")]
    public async Task Restore_BackupOfARelease_KeepsStatesTimersAndFirstResults(string file)
    {
        byte[] backup = await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "Data", file), Token);
        BackupInfo info = await DikeBackup.VerifyAsync(new MemoryStream(backup), cancellationToken: Token);
        await using DikeTestCluster target = await DikeTestCluster.StartAsync(
            new DikeTestClusterOptions { StartTime = info.CreatedAt }.AddStateMachine<Account>(ring => ring.Partitions = 3));

        await DikeBackup.RestoreAsync(target.Client, new MemoryStream(backup), cancellationToken: Token);
        await Task.WhenAll(Enumerable.Range(0, GrownData.Accounts).Select(number => GrownData.PayAsync(target.Client, number)));
        await target.AdvanceTimeAsync(TimeSpan.FromDays(1));

        foreach (string key in Enumerable.Range(0, GrownData.Accounts).Select(GrownData.KeyOf))
        {
            Assert.Equal(70 + GrownData.TimerAmount, await target.Client.Account(key).BalanceAsync(Token));
            Assert.Equal(30, await target.Client.Account(key, new() { Ring = GrownData.FirstRing }).BalanceAsync(Token));
        }
    }
}
