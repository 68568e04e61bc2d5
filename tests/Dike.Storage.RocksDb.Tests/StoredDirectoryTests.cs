using System.IO.Compression;
using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

/// <summary>
/// Data directories that must keep opening, one per format of the records. To add one, name a new file in DIKE_WRITE_RECORDS and run these tests.
/// </summary>
public sealed class StoredDirectoryTests
{
    private const int Rounds = 5;

    [SlowTheory]
    [InlineData("format-1.zip")]
    public async Task Directory_OfAnEarlierBuild_Opens(string name)
    {
        await using var cluster = new NoteCluster(1) { Time = new FixedDate() };
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Data", name), cluster.Data(0));

        await AssertOpensAsync(cluster);
    }

    [Fact]
    public async Task Directory_OfThisBuild_Opens()
    {
        await using var cluster = new NoteCluster(1) { Time = new FixedDate() };
        await cluster.BootstrapAsync(Small);

        // Several snapshots leave a base, its history, and a layer with a deletion.
        for (int round = 0; round < Rounds; round++)
        {
            await cluster.Client.Note($"é{round}").PutAsync(Content(round));
            await cluster.Client.Note($"deleted {round + 1}").PutAsync([1]);
            await cluster.Client.Note($"deleted {round}").DeleteAsync();
            await CountAsync(cluster, round);
            await cluster.Client.Admin.Cluster.SnapshotAsync();
        }

        await cluster.StopAsync(0);
        if (Environment.GetEnvironmentVariable("DIKE_WRITE_RECORDS") is { } file)
        {
            Array.ForEach(Directory.GetFiles(cluster.Records(0), "LOG*"), File.Delete);
            await ZipFile.CreateFromDirectoryAsync(cluster.Data(0), file, CompressionLevel.SmallestSize, includeBaseDirectory: false);
        }

        await AssertOpensAsync(cluster);
    }

    private static async Task AssertOpensAsync(NoteCluster cluster)
    {
        await cluster.RestartAsync(0, Small);
        for (int round = 0; round < Rounds; round++)
        {
            Assert.Equal(Content(round), await cluster.Client.Note($"é{round}").ReadAsync());
            Assert.Empty(await cluster.Client.Note($"deleted {round}").ReadAsync());
            Assert.Equal(round + 1, await CountAsync(cluster, round));
        }

        await cluster.RestartAsync(0, Small);
        Assert.Equal(Rounds + 1, await CountAsync(cluster, Rounds));
    }

    private static byte[] Content(int round) => [.. Enumerable.Repeat((byte)round, 500)];

    private static Task<int> CountAsync(NoteCluster cluster, int round) =>
        cluster.Client.Note("count", new DikeCallOptions { IdempotencyKey = $"{round}" }).PutAsync([]);

    /// <summary>Keeps the stored idempotency keys from expiring.</summary>
    private sealed class FixedDate : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    }
}
