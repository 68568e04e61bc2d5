namespace Dike.Benchmarks.Space;

/// <summary>What a node's data directory takes.</summary>
/// <param name="Files">How many files there are.</param>
/// <param name="Bytes">Their lengths together.</param>
/// <param name="JournalBytes">Of these, the journal.</param>
/// <param name="SnapshotBytes">The newest snapshot of each group; a node keeps the one before it, too. Of those in packs, which do not say from outside what is in them, half of the packs.</param>
internal sealed record DiskUse(int Files, long Bytes, long JournalBytes, long SnapshotBytes)
{
    /// <summary>Looks at a directory, while its node runs, too.</summary>
    public static DiskUse Of(string directory)
    {
        (string Path, long Bytes)[] files = [.. Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories).Select(path => (path, LengthOf(path)))];

        // docs/storage.md has the names: "journal/0000000001.segment", "snapshots/7-00000000000000065536.snapshot".
        IEnumerable<long> newest = files.Where(file => file.Path.EndsWith(".snapshot", StringComparison.Ordinal))
            .GroupBy(file => Path.GetFileName(file.Path).Split('-')[0])
            .Select(ofGroup => ofGroup.MaxBy(file => file.Path).Bytes);
        long packs = files.Where(file => file.Path.EndsWith(".pack", StringComparison.Ordinal)).Sum(file => file.Bytes);
        return new DiskUse(files.Length, files.Sum(file => file.Bytes), files.Where(file => file.Path.Contains(".segment", StringComparison.Ordinal)).Sum(file => file.Bytes), newest.Sum() + (packs / 2));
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
