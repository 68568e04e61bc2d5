using Dike.Storage.Files;
using Dike.Testing.Compliance;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dike.Storage.Tests.Faults;

/// <summary>A started journal on a faulty disk, with small segments and without marks that depend on time.</summary>
internal sealed class JournalOnFaultyDisk : IAsyncDisposable
{
    public const string Place = "/data";
    public const int SegmentBytes = 4 * BlockFormat.BlockBytes;
    public static readonly StoreIdentity Identity = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"), "node-1", 0xABCDEF0123456789);
    private readonly FaultyFileSystem _disk;

    private JournalOnFaultyDisk(FaultyFileSystem disk, DataDirectory directory, WriteAheadLog log, List<LogRecord> recovered)
    {
        _disk = disk;
        Directory = directory;
        Log = log;
        Recovered = recovered;
    }

    public DataDirectory Directory { get; }

    public WriteAheadLog Log { get; }

    public List<LogRecord> Recovered { get; }

    public SyncWatcher Watcher { get; } = new();

    /// <summary>The thread on which the last sync was reported.</summary>
    public Thread? Reporter { get; private set; }

    /// <summary>Runs within each report of a sync.</summary>
    public Action? OnReport { get; set; }

    public static WriteAheadLogOptions Options { get; } = new() { SegmentBytes = SegmentBytes, IdleMarkDelay = Timeout.InfiniteTimeSpan };

    public static JournalOnFaultyDisk Start(FaultyFileSystem disk, WriteAheadLogOptions? options = null)
    {
        DataDirectory directory = DataDirectory.Open(Place, disk);
        try
        {
            WriteAheadLog log = WriteAheadLog.Open(directory, Identity, options ?? Options, NullLogger.Instance);
            JournalOnFaultyDisk journal = new(disk, directory, log, LogWrites.Recover(log));
            log.Start(journal.OnSynced, journal.Watcher.OnFailed);
            return journal;
        }
        catch (IOException)
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Opens and recovers without starting, so that nothing is written.</summary>
    public static List<LogRecord> Recover(FaultyFileSystem disk)
    {
        using DataDirectory directory = DataDirectory.Open(Place, disk);
        return LogWrites.Recover(WriteAheadLog.Open(directory, Identity, Options, NullLogger.Instance));
    }

    /// <summary>How many left-over blocks the next start would find behind the end and say so.</summary>
    public static long CutBlocks(FaultyFileSystem disk)
    {
        using DataDirectory directory = DataDirectory.Open(Place, disk);
        return JournalRecovery.Run(JournalFiles.Open(directory, Identity, Options.SegmentBytes), _ => { }).CutBlocks;
    }

    public static string SegmentPath(int number) => Path.GetFullPath($"{Place}/journal/{number:D10}.segment");

    /// <summary>Appends one record and waits until it is synced: one batch per record.</summary>
    public async Task AppendAsync(LogRecord record) => await Watcher.SyncedAsync(Log.Append([record]));

    public void Kill()
    {
        Log.Abandon();
        Directory.Dispose();
    }

    /// <summary>Stops cleanly; a test that failed while it held writes ends, too.</summary>
    public async ValueTask DisposeAsync()
    {
        _disk.ReleaseWrites();
        await Log.DisposeAsync();
        Directory.Dispose();
    }

    private void OnSynced(LogPosition position)
    {
        Reporter = Thread.CurrentThread;
        OnReport?.Invoke();
        Watcher.OnSynced(position);
    }
}
