using Dike.Testing.Compliance;

namespace Dike.Storage.Tests.Faults;

/// <summary>A data directory is set aside as a whole or not at all, wherever the process dies meanwhile.</summary>
public sealed class SettingAsideTests
{
    private static readonly string Place = Path.GetFullPath(JournalOnFaultyDisk.Place);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SetAside_CrashAtEveryOperation_AllIsAsideOrNothing(bool keepNames)
    {
        int operations = 0;
        int aside = 0;
        for (bool crashed = true; crashed; operations++)
        {
            FaultyFileSystem disk = await MakeAsync();
            Dictionary<string, string> before = Files(disk, "");
            int seen = 0;
            int at = operations;
            disk.Plan(_ => seen++ == at, FaultKind.Crash, keepNames: keepNames);
            SetAside(disk);
            crashed = seen > at;

            disk = disk.AfterCrash();
            DataDirectory.Open(Place, disk).Dispose(); // Goes on with what was begun.

            Dictionary<string, string> moved = Files(disk, "old");
            Dictionary<string, string> kept = Files(disk, "");
            aside += moved.Count > 0 ? 1 : 0;
            Assert.True(
                (moved.Count == 0 && IsSame(before, kept)) || (kept.Count == 0 && IsSame(before, moved)),
                $"killed at operation {at}: {string.Join(", ", kept.Keys)} are there, {string.Join(", ", moved.Keys)} aside, of {string.Join(", ", before.Keys)}");
        }

        Tried.CrashPoints(operations - 1);
        Assert.InRange(operations, 15, 100);
        Assert.InRange(aside, 10, operations - 3);
    }

    [Fact]
    public async Task SetAside_ThenStarted_TheDirectoryIsAsGoodAsNew()
    {
        FaultyFileSystem disk = await MakeAsync();

        SetAside(disk);

        await using JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk);
        Assert.Empty(journal.Recovered);
        await journal.AppendAsync(LogWrites.Accept(1, 1, LogWrites.Payload(10, 1)));
    }

    [Fact]
    public void SetAside_NameIsNone_RefusedAndNothingIsMoved()
    {
        FaultyFileSystem disk = new();
        using DataDirectory directory = DataDirectory.Open(Place, disk);
        directory.WriteDocument("notes", [1]);

        Assert.Throws<ArgumentException>(() => directory.SetAside("../elsewhere"));

        Assert.Equal([1], directory.ReadDocument("notes"));
    }

    private static void SetAside(FaultyFileSystem disk)
    {
        try
        {
            using DataDirectory directory = DataDirectory.Open(Place, disk);
            Assert.Equal(Path.Combine(Place, "old"), directory.SetAside("old"));
        }
        catch (IOException)
        {
            // Killed: the next process finds what is there.
        }
    }

    private static async Task<FaultyFileSystem> MakeAsync()
    {
        FaultyFileSystem disk = new();
        await using (JournalOnFaultyDisk journal = JournalOnFaultyDisk.Start(disk))
        {
            await journal.AppendAsync(LogWrites.Accept(1, 1, LogWrites.Payload(10, 1)));
        }

        using DataDirectory directory = DataDirectory.Open(Place, disk);
        directory.WriteDocument("notes", [1, 2, 3]);
        return disk;
    }

    /// <summary>What lies at a place and in the directories that a data directory has, by its name there.</summary>
    private static Dictionary<string, string> Files(FaultyFileSystem disk, string below) => disk.Fingerprint()
        .Where(file => Path.GetDirectoryName(file.Key) is { } directory
            && (directory == Path.Combine(Place, below) || directory == Path.Combine(Place, below, "journal"))
            && !file.Key.EndsWith(".new", StringComparison.Ordinal))
        .ToDictionary(file => file.Key[Path.Combine(Place, below).Length..], file => file.Value);

    private static bool IsSame(Dictionary<string, string> expected, Dictionary<string, string> found) =>
        expected.Count == found.Count && expected.All(file => found.GetValueOrDefault(file.Key) == file.Value);
}
