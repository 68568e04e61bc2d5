using Dike.Node.Groups;

namespace Dike.Storage.RocksDb.Tests;

public sealed class KeyRoomTests
{
    [SlowFact]
    public Task UnsetLimitOnIdempotencyKeys_FollowsTheFreeSpace() => SmallDisk.RunAsync(async disk =>
    {
        await using var cluster = new NoteCluster(1, disk.Location);
        await cluster.BootstrapAsync(new RocksDbOptions());
        await cluster.Client.Note("a", new DikeCallOptions { IdempotencyKey = "k" }).PutAsync([1]);
        KeyAllowance room = cluster.Nodes[0].Runtime.Member!.Shard.Groups.Find(1)!.Options.IdempotencyRoom!;

        await StoreFolder.UntilAsync(() => room.Bytes is > 20 << 20 and < 48 << 20);
        using (disk.Fill(leftBytes: 60 << 20))
        {
            await StoreFolder.UntilAsync(() => room.Bytes is > 10 << 20 and < 16 << 20);
        }

        await StoreFolder.UntilAsync(() => room.Bytes > 20 << 20);
        Assert.Equal(64 << 20, cluster.Nodes[0].Runtime.Member!.Shard.Groups.Find(1)!.Options.IdempotencyLimit);
    });

    [Fact]
    public async Task LargeDisk_HoldsMoreKeysThanMemoryWould()
    {
        Assert.SkipUnless(new DriveInfo(Path.GetTempPath()).AvailableFreeSpace > 2L << 30, "Needs 2 GiB of free space.");
        await using var cluster = new NoteCluster(1);
        await cluster.BootstrapAsync(new RocksDbOptions());
        await cluster.Client.Note("a").PutAsync([1]);
        GroupOptions options = cluster.Nodes[0].Runtime.Member!.Shard.Groups.Find(1)!.Options;

        await StoreFolder.UntilAsync(() => cluster.Nodes[0].Runtime.Member!.Records.Disk!.FreeBytes > 0);

        Assert.InRange(options.IdempotencyLimit, 256 << 20, KeyAllowance.MostBytes);
    }
}
