using System.Text;
using LightningDB;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Storage.Lmdb.Tests;

/// <summary>A log that is not this node's, or not there any more, is refused: started with it, the node would forget its votes.</summary>
public sealed class LmdbRefusalTests : IDisposable
{
    private readonly LmdbDirectory _place = new();

    public void Dispose() => _place.Dispose();

    [Fact]
    public async Task Open_AnotherNodesLog_IsRefused()
    {
        await MakeAsync();

        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => _place.Open(identity: LmdbDirectory.Owner with { Incarnation = 0xDEF }));

        Assert.Contains("incarnation 0000000000000abc, but this is cluster", refused.Message, StringComparison.Ordinal);
        Assert.Contains(_place.File, refused.Message, StringComparison.Ordinal);
        Assert.False(refused.IsLoss);
        await _place.Open().DisposeAsync();
    }

    [Fact]
    public async Task Open_AnotherFormat_IsRefused()
    {
        await MakeAsync();
        using (var environment = new LightningEnvironment(_place.File, new EnvironmentConfiguration { MaxDatabases = 2 }))
        {
            environment.Open(EnvironmentOpenFlags.NoSubDir);
            using LightningTransaction transaction = environment.BeginTransaction();
            transaction.Put(transaction.OpenDatabase("node"), "owner"u8, Encoding.UTF8.GetBytes("format 3\nand something new"));
            transaction.Commit();
        }

        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => _place.Open());

        Assert.Contains("it has format 3, this build reads format 2", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    public async Task Open_FileIsGoneOrEmpty_IsRefused(int? bytes)
    {
        await MakeAsync();
        File.Delete(_place.File);
        if (bytes is not null)
        {
            await File.WriteAllBytesAsync(_place.File, new byte[bytes.Value]);
        }

        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => _place.Open());

        Assert.Contains("is gone, and with it the votes of this node", refused.Message, StringComparison.Ordinal);
        Assert.True(refused.IsLoss);
    }

    /// <summary>Only a node that had a log there has lost one.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Open_NoLmdbFile_IsRefused(bool hadLog)
    {
        if (hadLog)
        {
            await MakeAsync();
        }

        await File.WriteAllTextAsync(_place.File, new string('x', 50_000));

        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => _place.Open());

        Assert.Contains("cannot be opened", refused.Message, StringComparison.Ordinal);
        Assert.Equal(hadLog, refused.IsLoss);
    }

    [Fact]
    public async Task Open_JournalInFilesKeepsTheLog_IsRefusedAndTheOtherWayRound()
    {
        await MakeAsync();
        LogDamagedException refused = Assert.Throws<LogDamagedException>(() => OpenJournal(_place.Directly()));
        Assert.Contains("is kept by the store 'lmdb', not by 'journal'", refused.Message, StringComparison.Ordinal);

        using LmdbDirectory other = new();
        await OpenJournal(other.Directly()).DisposeAsync();
        refused = Assert.Throws<LogDamagedException>(() => other.Open());
        Assert.Contains("is kept by the store 'journal', not by 'lmdb'", refused.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(other.File));
    }

    [Fact]
    public void Open_LimitTooLow_Throws() => Assert.Throws<ArgumentException>(() => _place.Open(new LmdbStorageOptions { MaxBytes = 1000 }));

    private static WriteAheadLog OpenJournal(DataDirectory directory) => WriteAheadLog.Open(directory, LmdbDirectory.Owner, new WriteAheadLogOptions(), NullLogger.Instance);

    private async Task MakeAsync() => await _place.Open().DisposeAsync();
}
