using Dike.Node.Stored;

namespace Dike.Storage.RocksDb;

/// <summary>Replaces every file that may hold deleted records. RocksDB reports no failed compaction, so the folder is the proof.</summary>
internal static class RocksPurge
{
    private const string DefaultGrowthPercent = "500";
    private const int PauseMs = 100;
    private const int MaxPauses = 600;

    /// <exception cref="IOException">An old file stays.</exception>
    public static void Run(RocksDatabase database, RocksFolder folder, ManualResetEventSlim closing)
    {
        database.Flush();
        string[] before = [.. Live()];
        database.CompactAll();

        // A reader or another compaction may keep a replaced file for a moment. A new file is not live until it is complete.
        string[] others = folder.ListDurably();

        // The manifest has the first and last key of every file that ever was. Any flush replaces one that is over its limit.
        database.LimitManifest("1", "0");
        try
        {
            database.Write(GroupKeys.End, [default], deletesEmpty: true);
            database.Flush();
        }
        finally
        {
            database.LimitManifest(RocksTuning.ManifestBytes, DefaultGrowthPercent);
        }

        for (int pauses = 0; others.Except(Live()).Union(before).Intersect(folder.ListDurably()).FirstOrDefault() is { } old; pauses++)
        {
            if (pauses == MaxPauses || closing.Wait(PauseMs))
            {
                throw new IOException($"RocksDB has not replaced '{Path.Combine(folder.Location, old)}'. Check the free space, and purge again.");
            }
        }

        IEnumerable<string> Live() => database.Files().Select(file => file.Name);
    }
}
