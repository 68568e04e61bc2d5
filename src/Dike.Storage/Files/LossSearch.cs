namespace Dike.Storage.Files;

/// <summary>
/// Tells what a damaged journal has lost, from all that is left of it, before the damage and behind it. Called by <see cref="JournalRecovery"/> for the words of a refusal, which is rare: it reads the
/// whole journal once more. What it finds is for a human; nothing starts from it.
/// </summary>
internal sealed class LossSearch
{
    private readonly JournalFiles _files;
    private readonly long _synced;
    private readonly SortedDictionary<int, LogTrace> _logs = [];
    private IReadOnlyList<LostSlots> _found;
    private bool _isCut;

    private LossSearch(JournalFiles files, long synced, IReadOnlyList<LostSlots> found)
    {
        _files = files;
        _synced = synced;
        _found = found;
    }

    /// <summary>Searches a journal.</summary>
    /// <param name="files">Its files.</param>
    /// <param name="synced">The last block that was synced.</param>
    /// <param name="found">What the headers of lost records still tell.</param>
    /// <returns>What is lost for certain, and where the log of a group may have gone on, by group.</returns>
    public static (IReadOnlyList<LostSlots> Certain, IReadOnlyList<LostSlots> Possible) Run(JournalFiles files, long synced, IReadOnlyList<LostSlots> found)
    {
        var search = new LossSearch(files, synced, found);
        search.Follow(new JournalRemains(files, static record => record with { Write = SurveyedGroup.WithoutCommands(record.Write) }));
        return ([.. search._logs.Values.SelectMany(static log => log.Lost)], [.. search._logs.Values.Select(static log => log.Open).OfType<LostSlots>()]);
    }

    private void Follow(JournalRemains remains)
    {
        long next = _files.FirstLsn;
        long position = 0;
        foreach (JournalRemains.Batch batch in remains.Batches)
        {
            (BlockHeader last, List<LogRecord> records) = batch;

            // Each start begins with a round number of positions more: what is left of the difference are records, or the lost blocks had none.
            if (batch.FirstLsn > next && (last.Position - last.Records - position) % JournalWriter.RunGap != 0)
            {
                Cut();
            }

            foreach (LogRecord record in records)
            {
                LogOf(record.Group).Add(record.Write);
            }

            (next, position) = (last.Lsn + 1, last.Position);
        }

        if (next <= _synced || _found.Count > 0)
        {
            Cut();
        }
    }

    private void Cut()
    {
        _isCut = true;
        foreach (LogTrace log in _logs.Values)
        {
            log.Cut();
        }

        foreach (LostSlots lost in _found)
        {
            LogOf(lost.Group).Lose(lost);
        }

        _found = [];
    }

    private LogTrace LogOf(GroupId group)
    {
        if (!_logs.TryGetValue(group.Value, out LogTrace? log))
        {
            _logs.Add(group.Value, log = new LogTrace(group, isWhole: _files.FirstLsn == 1));
            if (_isCut)
            {
                log.Cut();
            }
        }

        return log;
    }
}
