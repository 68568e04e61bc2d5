using Dike.Testing;
using static Dike.TestCluster.Tests.Backup.Backups;

namespace Dike.TestCluster.Tests.Backup;

public sealed class BackupFileTests
{
    [Fact]
    public async Task StoredFormat1_Restores_WithItsTimersInOrder()
    {
        await using DikeTestCluster target = await StartAsync();

        BackupInfo info = await target.Client.RestoreAsync(Stored);

        Assert.Equal(Stored, Seal(Split(Stored)));
        Assert.Equal((Stored.Length, new BackupRing("Note", "Note", 4, 3, Keys: 2, Timers: 2)), (info.Bytes, info.Rings.Single()));
        await target.SnapshotAndRestoreAsync();
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(59));
        Assert.Equal(["a=alpha", "é=beta"], await target.Client.NotesAsync());
        await target.AdvanceTimeAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(["a=alpha12", "é=beta"], await target.Client.NotesAsync());
    }

    [Fact]
    public async Task CutChangedOrExtendedAtEveryByte_IsRefused()
    {
        (byte[] file, var random) = (Stored, new Random(1));
        for (int at = 0; at < file.Length; at++)
        {
            Assert.Matches("incomplete", await RefusalAsync(file[..at]));
            Assert.NotNull(await RefusalAsync([.. file[..at], (byte)(file[at] ^ random.Next(1, 256)), .. file[(at + 1)..]]));
            Assert.NotNull(await RefusalAsync([.. file[..(at + 1)], (byte)random.Next(256), .. file[(at + 1)..]]));
        }

        Assert.Matches("has format 7", await RefusalAsync([.. file[..7], 7, .. file[8..]]));
    }

    [Fact]
    public async Task PageMissingOrRepeated_UnderValidChecksums_IsRefused()
    {
        List<byte[]> blocks = Split(Stored);

        Assert.Matches("are missing", await RefusalAsync(Seal([blocks[0], .. blocks[2..]])));
        Assert.Matches("does not announce", await RefusalAsync(Seal([.. blocks[..2], .. blocks[1..]])));
    }

    [Fact]
    public async Task RandomChanges_UnderValidChecksums_AreReadOrRefusedWithLittleMemory()
    {
        (byte[] file, int refused, int seeds) = (Stored, 0, Tier.Pick(2_000, 50_000));
        for (int seed = 0; seed < seeds; seed++)
        {
            refused += await RefusalAsync(Mutate(file, seed)) is null ? 0 : 1;
        }

        Assert.InRange(refused, seeds / 10, seeds - 1);
    }

    [SlowFact]
    public async Task RandomChanges_ThatPassVerification_HaltNoReplica()
    {
        int failedOnNode = 0;
        for (int seed = 0; seed < Tier.Pick(60, 500); seed++)
        {
            byte[] file = Mutate(Stored, seed);
            if (await RefusalAsync(file) is null)
            {
                await using DikeTestCluster target = await StartAsync(nodes: 1);
                Exception? error = await Record.ExceptionAsync(() => target.Client.RestoreAsync(file));

                // The forecast reads timers and outbox items, so it finds some damage before a node does.
                Assert.True(error is null or InvalidDataException or DikeException { IsTransient: false }, $"Seed {seed}: {error}");
                failedOnNode += error is ContractMismatchException { Outcome: Outcome.Unknown } ? 1 : 0;
                await target.SnapshotAndRestoreAsync();
                await target.VerifyReplicasAsync();
            }
        }

        Assert.NotEqual(0, failedOnNode);
    }

    private static byte[] Mutate(byte[] file, int seed)
    {
        (List<byte[]> blocks, var random) = (Split(file), new Random(seed));
        for (int changes = random.Next(1, 4); changes > 0; changes--)
        {
            byte[] block = blocks[random.Next(blocks.Count - 1)];
            block[random.Next(block.Length)] = random.GetItems<byte>([0, 1, 0x7F, 0xFF, (byte)random.Next(256)], 1)[0];
        }

        return Seal(blocks);
    }

    /// <summary>The message with which verification refuses the bytes, or null. Any other exception fails the test.</summary>
    private static async Task<string?> RefusalAsync(byte[] file)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Task verified = DikeBackup.VerifyAsync(new MemoryStream(file));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 256 << 10);
        await verified.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return verified.IsFaulted ? Assert.IsType<InvalidDataException>(verified.Exception.InnerException).Message : null;
    }
}
