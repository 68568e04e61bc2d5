using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>
/// Whom a store without the production journal asks for checkpoints: the groups with the oldest records, whenever a few were written besides checkpoints. The journal would need a segment full
/// of them. Owned by the <see cref="SimulatedStore"/>.
/// </summary>
internal sealed class CheckpointRequests(DeterministicRandom random)
{
    private const int FewRecords = 40;
    private int _sinceAsked;

    /// <summary>A record was appended.</summary>
    public void Note(in LogRecord record) => _sinceAsked += record.Write is CheckpointWrite ? 0 : 1;

    /// <param name="records">All that the store holds, the oldest first.</param>
    public IReadOnlyList<GroupId> Take(IEnumerable<LogRecord> records)
    {
        if (_sinceAsked < FewRecords)
        {
            return [];
        }

        _sinceAsked = random.Next(FewRecords);
        return [.. records.Take(FewRecords).Select(static record => record.Group).Distinct()];
    }
}
