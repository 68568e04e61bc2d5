using Dike.Storage;

namespace Dike.Benchmarks.Space;

/// <summary>What a node's data directory takes.</summary>
/// <param name="Files">How many files there are.</param>
/// <param name="Bytes">Their lengths together.</param>
/// <param name="JournalBytes">Of these, the journal.</param>
/// <param name="WrittenAt">When the journal was written last.</param>
internal sealed record DiskUse(int Files, long Bytes, long JournalBytes, DateTime WrittenAt)
{
    /// <summary>Looks at a directory, while its node runs, too.</summary>
    public static DiskUse Of(string directory)
    {
        (string Path, long Bytes)[] files = [.. Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories).Select(path => (path, LengthOf(path)))];
        (string Path, long Bytes)[] journal = [.. files.Where(file => file.Path.Contains(".segment", StringComparison.Ordinal))];
        return new DiskUse(files.Length, files.Sum(file => file.Bytes), journal.Sum(file => file.Bytes), journal.Max(file => File.GetLastWriteTimeUtc(file.Path)));
    }

    /// <summary>The bytes of the newest snapshot of each group, in a directory whose node has ended.</summary>
    public static long NewestSnapshots(string directory)
    {
        using var data = DataDirectory.Open(directory);
        var store = SnapshotFiles.Open(data);
        return store.ListAll().GroupBy(name => name.Group).Sum(names => store.Describe(names.Key, names.Last().Slot).Bytes);
    }

    private static long LengthOf(string path)
    {
        try
        {
            return new FileInfo(path).Length;
        }
        catch (FileNotFoundException)
        {
            // The node has just deleted or renamed it.
            return 0;
        }
    }
}
