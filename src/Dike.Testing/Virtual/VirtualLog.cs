using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Testing.Virtual;

/// <summary>A log whose syncs take virtual time, so that a killed process loses what was not synced.</summary>
/// <param name="process">The process that has it open.</param>
/// <param name="durable">The synced records, which outlive the process.</param>
internal sealed class VirtualLog(VirtualProcess process, List<LogRecord> durable) : ILogStore, IPurgeableLog
{
    private readonly EntryIndex<LogRecord> _index = new();
    private readonly List<LogRecord> _unsynced = [];
    private Action<LogPosition>? _onSynced;

    public LogPosition SyncedUpTo => new(durable.Count);

    public void Recover(Action<LogRecord> visit)
    {
        durable.ForEach(Index);
        durable.ForEach(visit);
    }

    public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed) => _onSynced = onSynced;

    public LogPosition Append(ReadOnlySpan<LogRecord> records)
    {
        if (_unsynced.Count == 0 && !records.IsEmpty)
        {
            process.Post(process.Loop.Jitter(process.Latency), Sync);
        }

        _unsynced.AddRange(records);
        return new LogPosition(durable.Count + _unsynced.Count);
    }

    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last) =>
        _index.Read(group, first, last, static (record, _, _) => RecordFormat.BatchesOf(record.Write));

    /// <summary>It has no files.</summary>
    public bool TryPurge(ref long boundary) => true;

    public ValueTask DisposeAsync() => default;

    private void Index(LogRecord record) => _index.Note(record, record);

    private void Sync()
    {
        _unsynced.ForEach(Index);
        durable.AddRange(_unsynced);
        _unsynced.Clear();
        _onSynced!(SyncedUpTo);
    }
}
