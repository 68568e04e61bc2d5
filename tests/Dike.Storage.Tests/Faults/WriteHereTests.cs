using Dike.Testing.Compliance;
using Microsoft.Extensions.Time.Testing;

namespace Dike.Storage.Tests.Faults;

/// <summary>Whoever appends may write as well: the same order of write, sync and report, and the same end after a failure.</summary>
public sealed class WriteHereTests
{
    private static readonly List<LogRecord> Records = LogWrites.Script(6);

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Write_DiskIsFast_IsDoneWhenItReturns(int milliseconds)
    {
        await using JournalOnFaultyDisk journal = await AtRestAsync(new FaultyFileSystem(), TimeSpan.FromMilliseconds(milliseconds));
        LogPosition position = journal.Log.Append([Records[1]]);
        Assert.True(journal.Log.SyncedUpTo.Value < position.Value);

        Assert.True(journal.Log.Write(isHere: true));

        Assert.Equal(position, journal.Log.SyncedUpTo);
        Assert.Equal(position, journal.Watcher.Reported);
        Assert.Same(Thread.CurrentThread, journal.Reporter);
        Assert.False(journal.Log.Write(isHere: true));
    }

    [Fact]
    public async Task Write_DiskIsSlow_IsLeftToTheJournal()
    {
        await using JournalOnFaultyDisk journal = await AtRestAsync(new FaultyFileSystem(), TimeSpan.FromMilliseconds(3));
        Thread? own = journal.Reporter;
        LogPosition position = journal.Log.Append([Records[1]]);

        Assert.False(journal.Log.Write(isHere: true));

        await journal.Watcher.SyncedAsync(position);
        Assert.Same(own, journal.Reporter);
    }

    [Fact]
    public async Task Write_NotHere_IsDoneByTheJournal()
    {
        FaultyFileSystem disk = new();
        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk);
        journal.Log.WaitForWrite();
        LogPosition position = journal.Log.Append([Records[0]]);

        Assert.False(journal.Log.Write(isHere: false));

        await journal.Watcher.SyncedAsync(position);
    }

    [Fact]
    public async Task Write_SomebodyWritesAlready_IsLeftToTheJournal()
    {
        FaultyFileSystem disk = new();
        await using JournalOnFaultyDisk journal = await AtRestAsync(disk, TimeSpan.Zero);
        disk.HoldWrites();
        journal.Log.Append([Records[1]]);
        journal.Log.Write(isHere: false);
        await disk.WriteHeld;
        LogPosition position = journal.Log.Append([Records[2]]);

        Assert.False(journal.Log.Write(isHere: true));

        disk.ReleaseWrites();
        await journal.Watcher.SyncedAsync(position);
    }

    [Fact]
    public async Task Write_WithinAReport_WaitsUntilThatHasEnded()
    {
        await using JournalOnFaultyDisk journal = await AtRestAsync(new FaultyFileSystem(), TimeSpan.Zero);
        (LogPosition second, LogPosition syncedWithin) = (default, default);
        journal.OnReport = () =>
        {
            journal.OnReport = null;
            second = journal.Log.Append([Records[2]]);
            journal.Log.Write(isHere: true);
            syncedWithin = journal.Log.SyncedUpTo;
        };

        LogPosition first = journal.Log.Append([Records[1]]);
        journal.Log.Write(isHere: false);

        await journal.Watcher.SyncedAsync(first);
        Assert.Equal(first, syncedWithin);
        await journal.Watcher.SyncedAsync(second);
    }

    [Fact]
    public async Task Write_Fails_ReportsOnceAndTheJournalEnds()
    {
        FaultyFileSystem disk = new();
        JournalOnFaultyDisk journal = await AtRestAsync(disk, TimeSpan.Zero);
        disk.Plan(FaultyFileSystem.IsBatchWrite, FaultKind.Error);
        journal.Log.Append([Records[1]]);

        journal.Log.Write(isHere: true);

        Assert.Equal(1, journal.Watcher.Failures);
        Assert.Contains("Planned fault", (await journal.Watcher.FailedAsync()).Message, StringComparison.Ordinal);
        Assert.Throws<IOException>(() => journal.Log.Append([Records[2]]));
        await journal.DisposeAsync();
        Assert.Equal(1, journal.Watcher.Failures);
        LogWrites.AssertEqual(Records.Take(1), JournalOnFaultyDisk.Recover(disk));
    }

    /// <summary>A journal whose one write took so long, and whose thread sleeps until it is woken: while it is awake, it may take what a test has appended.</summary>
    private static async Task<JournalOnFaultyDisk> AtRestAsync(FaultyFileSystem disk, TimeSpan lastWrite)
    {
        FakeTimeProvider clock = new();
        JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk, JournalOnFaultyDisk.Options with { Clock = clock, PreparesAtOnce = true });
        disk.HoldWrites();
        LogPosition position = journal.Log.Append([Records[0]]);
        await disk.WriteHeld;
        clock.Advance(lastWrite);
        disk.ReleaseWrites();
        await journal.Watcher.SyncedAsync(position);
        Assert.True(SpinWait.SpinUntil(() => journal.Reporter!.ThreadState.HasFlag(ThreadState.WaitSleepJoin), TimeSpan.FromSeconds(30)), "the journal's thread does not come to rest");
        journal.Log.WaitForWrite();
        return journal;
    }
}
