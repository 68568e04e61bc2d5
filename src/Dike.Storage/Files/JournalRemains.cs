namespace Dike.Storage.Files;

/// <summary>The whole batches of a damaged journal, before the damage and behind it, wherever they lie. Reads the whole journal once more: for <see cref="LossSearch"/> and <see cref="JournalSalvage"/>.</summary>
internal sealed class JournalRemains
{
    private readonly Watermark _watermark;
    private readonly Func<LogRecord, LogRecord> _keep;
    private readonly BatchReader _batch = new();
    private readonly List<Batch> _found = [];

    /// <param name="files">The journal.</param>
    /// <param name="keep">What is kept of a record.</param>
    public JournalRemains(JournalFiles files, Func<LogRecord, LogRecord> keep)
    {
        _watermark = new Watermark(files);
        _keep = keep;
        JournalBlocks.Visit(files, Read);
        Batch? before = null;
        foreach (Batch batch in _found.OrderBy(static batch => batch.FirstLsn).ThenByDescending(static batch => batch.Last.Run))
        {
            // Otherwise it is a second copy in a wrong place, or left over from a write that was cut.
            if (batch.FirstLsn >= (before is null ? files.FirstLsn : before.Last.Lsn + 1) && batch.Last.Run >= (before?.Last.Run ?? 0))
            {
                Batches.Add(before = batch);
            }
        }
    }

    /// <summary>In the order in which they were written.</summary>
    public List<Batch> Batches { get; } = [];

    /// <inheritdoc cref="Watermark.Highest"/>
    public long Synced => _watermark.Highest;

    /// <summary>The highest run that any block names.</summary>
    public long HighestRun { get; private set; }

    /// <summary>The highest position that any block names.</summary>
    public long HighestPosition { get; private set; }

    private void Read(Segment segment, ReadOnlySpan<byte> block)
    {
        // A damaged block that was not synced is torn: nobody was told of what is in it.
        bool isLeft = BlockFormat.TryReadHeader(block, out BlockHeader header) || (BlockFormat.TryReadHeaderAlone(block, out header) && _watermark.Covers(header));
        isLeft &= header.JournalId == segment.Header.JournalId && header.Generation == segment.Header.Generation;
        if (isLeft)
        {
            (HighestRun, HighestPosition) = (Math.Max(HighestRun, header.Run), Math.Max(HighestPosition, header.Position));
        }

        if (_batch.IsOpen && !(isLeft && _batch.IsContinuedBy(header)))
        {
            _batch.Clear();
        }

        if (!isLeft || (!_batch.IsOpen && header.Index != 0))
        {
            return;
        }

        _batch.Add(header, block.Slice(BlockFormat.HeaderBytes, header.Used));
        List<LogRecord> records = [];
        if (_batch.IsComplete && _batch.Visit(record => records.Add(_keep(record)), mayLack: true) is null)
        {
            _found.Add(new Batch(header, records));
        }
    }

    /// <param name="Last">The header of its last block.</param>
    /// <param name="Records">Its records; payloads of commands may be lost.</param>
    internal sealed record Batch(BlockHeader Last, List<LogRecord> Records)
    {
        public long FirstLsn => Last.Lsn + 1 - Last.Count;
    }
}
