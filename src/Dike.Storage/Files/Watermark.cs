namespace Dike.Storage.Files;

/// <summary>How far a journal is known to have been synced. Called by <see cref="JournalRecovery"/> where it finds a damaged block, which is rare: it has to look ahead.</summary>
internal static class Watermark
{
    /// <summary>The last block that the manifest or any intact block, wherever it is, says was synced; 0 if there is none.</summary>
    public static long HighestIn(JournalFiles files)
    {
        long highest = files.Groups.Through;
        JournalBlocks.Visit(files, (segment, block) =>
        {
            bool isOwn = BlockFormat.TryReadHeader(block, out BlockHeader header) && header.JournalId == segment.Header.JournalId && header.Generation == segment.Header.Generation;
            highest = isOwn ? Math.Max(highest, header.SyncedLsn) : highest;
        });
        return highest;
    }
}
