using static Dike.Storage.RocksDb.Tests.StoreFolder;

namespace Dike.Storage.RocksDb.Tests;

public sealed class DamageTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    public DamageTests()
    {
        using RocksRecordStore store = _folder.Reopen();
        Save(store, 0, 50);
        Save(store, 50, 50);
    }

    public void Dispose() => _folder.Dispose();

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("CURRENT", null)]
    [InlineData("CURRENT", 0.0)]
    [InlineData("MANIFEST-*", null)]
    [InlineData("MANIFEST-*", 0.0)]
    [InlineData("MANIFEST-*", 0.7)]
    [InlineData("*.sst", null)]
    [InlineData("*.sst", 0.5)]
    public void Open_FileDeletedOrTruncated_IsLossAndKeepsTheOtherFiles(string pattern, double? kept)
    {
        string file = _folder.Files(pattern)[^1];
        byte[] whole = File.ReadAllBytes(file);
        File.Delete(file);
        if (kept is not null)
        {
            File.WriteAllBytes(file, whole[..(int)(whole.Length * kept)]);
        }

        AssertLoss(Record.Exception(_folder.Reopen));

        File.WriteAllBytes(file, whole);
        AssertHolds(_folder.Reopen(), 0, 100);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("CURRENT", 0)]
    [InlineData("FLUSHED", 0)]
    [InlineData("MANIFEST-*", 0)]
    [InlineData("*.sst", 0.97)]
    public void FlippedByteOfMetadata_IsLossOrHarmless(string pattern, double from)
    {
        Dictionary<string, byte[]> files = _folder.Files("*").ToDictionary(file => file, File.ReadAllBytes);
        var random = new Random(1);
        for (int round = 0; round < Tier.Pick(quick: 10, full: 300); round++)
        {
            FlipByte(_folder.Files(pattern)[^1], from + (random.NextDouble() * (1 - from)));
            try
            {
                using RocksRecordStore store = _folder.Reopen();
                Assert.Equal(100, store.Scan([], [1], int.MaxValue).Count);
                Assert.Equal(100, Enumerable.Range(0, 100).Count(number => Value(number).SequenceEqual(store.Find(Key(number)))));
            }
            catch (LogDamagedException e)
            {
                AssertLoss(e);
            }

            Array.ForEach(_folder.Files("*"), File.Delete);
            files.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
        }
    }

    [Fact]
    public void FindAndScan_DamagedBlock_IsLoss()
    {
        FlipByte(_folder.Files("*.sst")[1], 0.01);
        RocksRecordStore store = _folder.Reopen();

        AssertLoss(Record.Exception(() => store.Find(Key(50))));
        AssertLoss(Record.Exception(() => store.Scan([], [1], int.MaxValue)));
    }

    [SlowFact]
    public async Task Compaction_FindsDamage_WritesReportItAndIntactRecordsAreRead()
    {
        FlipByte(_folder.Files("*.sst")[0], 0.5);
        RocksRecordStore store = _folder.Reopen();
        Save(store, 0, 100);

        // The fourth file starts a compaction, which may fail before the flush returns.
        Assert.True(Record.Exception(() => Save(store, 0, 100)) is null or LogDamagedException);

        await UntilAsync(() => Record.Exception(() => store.Write([], [], deletesEmpty: false)) is not null);
        AssertLoss(Record.Exception(() => Save(store, 100, 1)));
        AssertHolds(store, 50, 50);
    }

    [Fact]
    public void Open_Locked_IsNoDamage()
    {
        RocksRecordStore store = _folder.Reopen();

        Assert.Matches("Stop the other program", Assert.Throws<IOException>(() => RocksRecordStore.Open(_folder.Data, Small)).Message);
        AssertHolds(store, 0, 100);
    }

    [Theory]
    [InlineData("IO error: While opening a file for sequentially reading: /No such file or directory/CURRENT: Permission denied")]
    [InlineData("Corruption: IO error: While open a file for random read: 000008.sst: Too many open files")]
    [InlineData("IO error: While fdatasync: 000008.sst: Input/output error")]
    public void Status_OfIntactFiles_IsNoDamage(string status) => Assert.IsType<IOException>(RocksErrors.Of(status, "/No such file or directory"));

    [Theory]
    [InlineData("Disk quota exceeded")]
    [InlineData("Disc quota exceeded")]
    [InlineData("Quota exceeded")]
    public void Status_OfAQuota_NamesItsRemedy(string reason) => Assert.Matches(
        "Raise the quota", Assert.IsType<IOException>(RocksErrors.Of($"IO error: While appending to file: 8.sst: {reason}", "/records")).Message);

    private static void AssertLoss(Exception? error) => Assert.True(error is LogDamagedException { IsLoss: true }, $"No loss: {error}");
}
