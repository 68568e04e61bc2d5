namespace Dike.Release.Tests;

/// <summary>Opens what <see cref="ClubData"/> wrote when a release ran it, and compares the end with the one that the release has recorded.</summary>
public sealed class StoredClubsTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("dike-test-");

    [SlowTheory]
    [InlineData("3a05a94-clubs-memory-stopped.zip")]
    [InlineData("3a05a94-clubs-memory-killed.zip")]
    [InlineData("3a05a94-clubs-disk-stopped.zip")]
    [InlineData("3a05a94-clubs-disk-killed.zip")]
    [InlineData("3a05a94-clubs-backup.dikebak")]
    [InlineData("61086c1-clubs-memory-stopped.zip")]
    [InlineData("61086c1-clubs-memory-killed.zip")]
    [InlineData("61086c1-clubs-disk-stopped.zip")]
    [InlineData("61086c1-clubs-disk-killed.zip")]
    [InlineData("61086c1-clubs-backup.dikebak")]
    [InlineData("61086c1-level6-clubs-memory-killed.zip")]
    [InlineData("7b06f86-clubs-memory-stopped.zip")]
    [InlineData("7b06f86-clubs-memory-killed.zip")]
    [InlineData("7b06f86-clubs-disk-stopped.zip")]
    [InlineData("7b06f86-clubs-disk-killed.zip")]
    [InlineData("7b06f86-clubs-backup.dikebak")]
    [InlineData("7b06f86-level7-clubs-memory-killed.zip")]
    public async Task Open_DataOfARelease_KeepsWhatItDrewAndReachesItsRecordedEnd(string name)
    {
        string file = PathOf(name);
        string[] recorded = await File.ReadAllLinesAsync(ClubData.ReportOf(file), TestContext.Current.CancellationToken);
        await using var clubs = new StoredClubs(_directory.FullName, file);

        await clubs.OpenAsync(TwoOfThree.ServeAsync);
        Reports.AssertSameLines(recorded, await clubs.ReadAsync());

        // The second start reads the release's records followed by this build's.
        await clubs.RestartAsync();
        Reports.AssertSameLines(recorded, await clubs.ReadAsync());
    }

    [Fact]
    public void Backup_OfTheClubs_HasTheNewestFormatOfItsRelease() =>
        Assert.Equal("DIKEBAK\x04"u8.ToArray(), File.ReadAllBytes(PathOf("3a05a94-clubs-backup.dikebak"))[..8]);

    public void Dispose() => _directory.Delete(recursive: true);

    private static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, "Data", name);
}
