using Dike.Backup.S3;
using Dike.Node;
using Dike.Node.Backups;
using Dike.Wire;

namespace Dike.Cli.Tests.Backups;

public sealed class BackupLocationTests : IDisposable
{
    private const string First = "00000001-20250102T000000.000Z-0123456789abcdef.dikebak";

    private readonly RecordedCommandLine _files = new();

    [SlowFact]
    public Task Folder_IsFilledPrunedListedAndRestored() => BackupRoundTrip.RunAsync(_files.PathOf("my backups"));

    [Fact]
    public async Task Folder_ShowsOnlyWholeFiles_AndDropsOnlyItsOwnLeftovers()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using var store = new FolderStore(_files.Directory);
        using var content = new MemoryStream([1]);
        string own = Guid.Empty.ToString();
        await Assert.ThrowsAsync<IOException>(() => store.PutAsync($"{own}/{First}", content, () => throw new IOException(), token));
        Assert.Empty(await store.ListAsync("", token));
        await File.WriteAllTextAsync(_files.PathOf($"{own}/{First}.partial"), "", token);
        await File.WriteAllTextAsync(_files.PathOf($"{own}/other.partial"), "", token);
        var series = new BackupSeries(store, Guid.Empty, () => { }, token);
        Assert.Empty(await series.ListAsync());

        await series.DropUploadsAsync(DateTimeOffset.MaxValue, TimeSpan.FromHours(1));

        Assert.Equal($"{own}/other.partial", Assert.Single(await store.ListAsync("", token)).Name);
        Assert.Throws<IOException>(() => BackupFiles.RequireSpace(_files.Directory, 1L << 60));
    }

    [Theory]
    [InlineData("final.dikebak", "do not tell their order")]
    [InlineData("00000002-20250101T000000.000Z-0123456789abcdef.dikebak", "numbers and times disagree")]
    public async Task Newest_IsNeverGuessed(string second, string reason)
    {
        await BackupRoundTrip.ExpectAsync(1, "holds no backup", "verify", _files.Directory);
        Array.ForEach([First, second], name => File.WriteAllText(_files.PathOf(name), ""));

        await BackupRoundTrip.ExpectAsync(2, reason, "verify", _files.Directory);
    }

    [Theory]
    [InlineData("s3://bucket/prefix/", "AddS3Backups")]
    [InlineData("s3:/bucket", "is no folder")]
    [InlineData("s3://", "is no folder")]
    [InlineData("s3://user:secret@bucket", "is no folder")]
    [InlineData("gs://bucket", "is no folder")]
    [InlineData("bank.dikebak", "one backup file")]
    [InlineData("~/backups", "Write the path out")]
    [InlineData("data/backups", "inside Dike:Node:DataDirectory")]
    [InlineData("data-backups", "^[^\n]*relative path[^\n]*$")]
    [InlineData("..", "^$")]
    public void Location_IsCheckedAtTheStart(string location, string fault)
    {
        var options = new DikeNodeOptions { Node = { Name = "a", DataDirectory = "data" } };
        new DikeBuilder().AddBackups(location).Apply(options);

        Assert.Matches(fault, OptionsCheck.Invalid(options) ?? "");
    }

    [Theory]
    [InlineData(6L << 30)]
    [InlineData((80_000L << 20) + 1)]
    [InlineData(5L << 40)]
    public void Parts_StayWithinTheLimitsOfS3(long length) => Assert.True(S3Store.PartBytes(length) >= Math.Max(5 << 20, length / 10_000.0));

    [Fact]
    public void Status_CarriesTheScheduledBackup()
    {
        var page = new StatusPage(1, 1, null, [], false) { Notices = NodeNotices.None with { Backup = new(null, true) } };

        Assert.Equal(page.Notices.Backup, Payloads.Decode(Payloads.Encode(page.Write), StatusPage.Read).Notices.Backup);
    }

    public void Dispose() => _files.Dispose();
}
