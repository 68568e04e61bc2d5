using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Tests.Shards;

/// <summary>The journal of a node in memory. What a turn appends is synced when the turn has ended, so only a node that dies within one can lose anything.</summary>
internal sealed class SyncingStore : ILogStore
{
    private readonly List<LogRecord> _records = [];

    public LogPosition Position => new(_records.Count);

    public LogPosition SyncedUpTo => Position;

    public string? Shortage { get; set; }

    public List<GroupId> Asked { get; } = [];

    public IReadOnlyList<GroupId> TakeCheckpointRequests()
    {
        GroupId[] asked = [.. Asked];
        Asked.Clear();
        return asked;
    }

    public void Recover(Action<LogRecord> visit) => _records.ForEach(visit);

    public void Start(Action<LogPosition> onSynced, Action<Exception> onFailed)
    {
    }

    public LogPosition Append(ReadOnlySpan<LogRecord> records)
    {
        _records.AddRange(records);
        return Position;
    }

    public IReadOnlyList<EntryBatch> Read(GroupId group, Slot first, Slot last)
    {
        var index = new EntryIndex<LogRecord>();
        _records.ForEach(record => index.Note(record, record));
        return index.Read(group, first, last, static (record, _, _) => RecordFormat.BatchesOf(record.Write));
    }

    /// <summary>Loses what was appended since then.</summary>
    public void Forget(LogPosition since) => _records.RemoveRange((int)since.Value, (int)(Position.Value - since.Value));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
