namespace Dike.Storage.Files;

/// <summary>How far a journal is known to have been synced. Made by <see cref="JournalRecovery"/> where it finds a damaged block, which is rare: it has to look ahead.</summary>
internal sealed class Watermark
{
    // The lowest intact block of each run.
    private readonly Dictionary<long, long> _firstOfRun = [];

    public Watermark(JournalFiles files)
    {
        Highest = files.Groups.Through;
        JournalBlocks.Visit(files, (segment, block) =>
        {
            if (BlockFormat.TryReadHeader(block, out BlockHeader header) && header.JournalId == segment.Header.JournalId && header.Generation == segment.Header.Generation)
            {
                Highest = Math.Max(Highest, header.SyncedLsn);
                _firstOfRun[header.Run] = Math.Min(_firstOfRun.GetValueOrDefault(header.Run, long.MaxValue), header.Lsn);
            }
        });
    }

    /// <summary>The last block that the manifest or any intact block, wherever it is, says was synced; 0 if there is none.</summary>
    public long Highest { get; private set; }

    /// <summary>
    /// Whether a block that is not intact was synced. Its number alone does not tell: a torn batch at the start of a segment stays there if the next run goes on in the segment before, and gives
    /// its numbers to other blocks. Taken for damaged, it would stand in for those.
    /// </summary>
    public bool Covers(BlockHeader block) => block.Lsn <= Highest && !_firstOfRun.Any(run => run.Key > block.Run && run.Value < block.Lsn - block.Index + block.Count);
}
