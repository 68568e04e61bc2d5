using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Testing.Simulation;

/// <summary>
/// Which groups of a node lack entries that its disk has lost, until they have got them back: what another member holds is the only copy until then, and no fault may take it. Owned by the
/// <see cref="SimulatedStore"/>.
/// </summary>
internal sealed class FaultyGroups
{
    private readonly SortedDictionary<int, LogReplay> _replays = [];

    /// <summary>Whether there are any.</summary>
    public bool Any => _replays.Count > 0 && _replays.Values.Any(replay => replay.IsFaulty);

    /// <summary>Looks through all records of the node.</summary>
    public void Read(IEnumerable<LogRecord> all)
    {
        LogRecord[] records = [.. all];
        _replays.Clear();
        foreach (LogRecord record in records.Where(record => RecordFormat.FaultyIn(record.Write) is not null))
        {
            _replays.TryAdd(record.Group.Value, new LogReplay());
        }

        foreach (LogRecord record in records)
        {
            Note(record);
        }
    }

    /// <summary>Takes the next record.</summary>
    public void Note(in LogRecord record) => _replays.GetValueOrDefault(record.Group.Value)?.Add(record.Write);
}
