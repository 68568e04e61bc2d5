using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// The way on for a journal that has lost synced blocks. The <see cref="GroupIndex"/> names the groups that may have had records in them: their replicas become learners, and all others stay what
/// they were. A new segment gets one checkpoint per group, and the manifest then starts the journal there, so a crash leaves either the damaged journal or the new one. Used by the node when
/// recovery has refused.
/// </summary>
internal sealed class JournalSalvage
{
    private const int BatchBytes = 1 << 20;
    private readonly JournalFiles _files;
    private readonly string _damaged;
    private readonly List<LogRecord> _checkpoints = [];
    private BlockHeader _next;

    private JournalSalvage(JournalFiles files, string damaged, BlockHeader next) => (_files, _damaged, _next, FirstLsn) = (files, damaged, next, next.Lsn);

    /// <summary>The groups whose replicas lose their votes and their logs, in the order of their numbers.</summary>
    public ImmutableArray<GroupId> Learners { get; private set; } = [];

    /// <summary>How many groups lose nothing.</summary>
    public int WholeGroups => _checkpoints.Count - Learners.Length;

    /// <summary>The block with which the journal starts afterwards.</summary>
    public long FirstLsn { get; }

    /// <summary>Where the damaged file is afterwards.</summary>
    public string KeptAs => JournalFiles.KeptAs(_damaged);

    /// <summary>Reads what is left. Changes nothing.</summary>
    /// <param name="files">The journal.</param>
    /// <param name="damaged">The file that recovery has refused.</param>
    /// <param name="isKept">Whether the node has a group's snapshot of a slot.</param>
    /// <returns>Null if nobody can tell whose records are lost, or in which configuration: then no vote of this node may count any more.</returns>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static JournalSalvage? Examine(JournalFiles files, string damaged, Func<GroupId, Slot, bool> isKept)
    {
        var remains = new JournalRemains(files, static record => record);
        if (Follow(files, remains, out long end) is not { } groups)
        {
            return null;
        }

        var salvage = new JournalSalvage(
            files, damaged, new BlockHeader(files.JournalId, 0, end, remains.HighestRun + 1, 0, checked(remains.HighestPosition + JournalWriter.RunGap), 0, 0, 0, 0, BatchKind.Records));
        List<GroupId> learners = [];
        foreach ((GroupId group, SalvagedGroup left) in groups.OrderBy(static pair => pair.Key.Value))
        {
            RecoveredState? whole = left.Whole;
            if ((whole ?? left.AsLearner(slot => isKept(group, slot))) is not { } state)
            {
                return null;
            }

            salvage._checkpoints.Add(new LogRecord(group, new CheckpointWrite(0, state, state.Last)));
            learners.AddRange(whole is null ? [group] : []);
        }

        salvage.Learners = [.. learners];
        return salvage;
    }

    /// <summary>Starts the journal anew. What the <see cref="Learners"/> have voted is gone with that: the other members must be able to do without it.</summary>
    /// <exception cref="IOException">It could not be written. The journal is the damaged one or the new one.</exception>
    public void Apply()
    {
        Invariant.Require(_next.Lsn == FirstLsn, $"applied before, through block {_next.Lsn}");
        List<List<LogRecord>> batches = Gather();
        long blocks = 1 + batches.Sum(static batch => (long)BlockFormat.BlocksFor(batch.Sum(static record => RecordFormat.Measure(record.Write))));
        Segment segment = _files.AddSegment(Math.Max(blocks * BlockFormat.BlockBytes, _files.Segments.Min(static old => old.Header.Bytes)));
        using (IStorageFile file = _files.Files.Open(segment.Path, writable: true))
        using (var buffer = new BatchBuffer())
        {
            foreach (List<LogRecord> batch in batches)
            {
                buffer.Clear();
                batch.ForEach(record => RecordFormat.Write(record, buffer));
                BlockHeader header = _next with
                {
                    Generation = segment.Header.Generation,
                    SyncedLsn = _next.Lsn - 1,
                    Position = _next.Position + batch.Count,
                    Records = batch.Count,
                    Kind = batch.Count == 0 ? BatchKind.Stopped : BatchKind.Records,
                };
                file.Write(buffer.Seal(header), (1 + _next.Lsn - FirstLsn) * BlockFormat.BlockBytes);
                _next = header with { Lsn = header.Lsn + buffer.Blocks };
            }
        }

        _files.Groups = GroupIndex.None;
        _files.GiveUp(segment.Header.Number, FirstLsn, damaged: _damaged);
    }

    /// <summary>Gives each group its records that are left, and tells it where others may be missing.</summary>
    /// <returns>Null if blocks are lost of which the index knows nothing.</returns>
    private static Dictionary<GroupId, SalvagedGroup>? Follow(JournalFiles files, JournalRemains remains, out long end)
    {
        GroupIndex index = files.Groups;
        Dictionary<GroupId, SalvagedGroup> groups = index.Spans.ToDictionary(static span => span.Group, static span => new SalvagedGroup(span.Configuration));
        end = files.FirstLsn;

        // Behind the last batch of all, blocks that were synced may be missing as well.
        foreach (JournalRemains.Batch? batch in remains.Batches.Append(null))
        {
            (long firstLost, long lastLost) = (end, batch is null ? remains.Synced : batch.FirstLsn - 1);
            if (firstLost <= lastLost)
            {
                if (lastLost > index.Through)
                {
                    return null;
                }

                foreach (GroupSpan span in index.Spans.Where(span => span.FirstLsn <= lastLost && span.LastLsn >= firstLost))
                {
                    groups[span.Group].Cut();
                }
            }

            foreach (LogRecord record in batch?.Records ?? [])
            {
                groups.TryAdd(record.Group, new SalvagedGroup(ConfigurationId.First));
                groups[record.Group].Add(record.Write);
            }

            end = batch is null ? Math.Max(end, remains.Synced + 1) : batch.Last.Lsn + 1;
        }

        return groups;
    }

    /// <summary>The checkpoints in batches, and a mark behind them: without that, damage to the last one would look like a torn write.</summary>
    private List<List<LogRecord>> Gather()
    {
        List<List<LogRecord>> batches = [];
        long bytes = BatchBytes;
        foreach (LogRecord checkpoint in _checkpoints)
        {
            long length = RecordFormat.Measure(checkpoint.Write);
            if (bytes + length > BatchBytes)
            {
                batches.Add([]);
                bytes = 0;
            }

            batches[^1].Add(checkpoint);
            bytes += length;
        }

        return [.. batches, []];
    }
}
