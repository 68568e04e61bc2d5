using System.Collections.Immutable;
using Dike.Node.Groups;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Shards;

/// <summary>
/// Lets the journal give up old records: each snapshot is followed by a checkpoint, and a group at rest writes one when the journal asks for it. Also sees to it that logs do not fill the memory.
/// Owned by the shard.
/// </summary>
internal sealed class Checkpoints(ShardSetup setup, GroupTable groups)
{
    /// <summary>How many groups are asked in one turn: thousands at rest must not hold up those that are busy.</summary>
    private const int MostInTurn = 32;

    /// <summary>How many bytes of checkpoints are written in one turn, the last one whole: what groups at rest move is in the way of commands.</summary>
    private const long MostBytesInTurn = 1 << 20;

    /// <summary>How many are written as long as the disk is full: a part of what its journal has in reserve. More would end the node, fewer might free it.</summary>
    private const long MostBytesWhileFull = 4 << 20;

    /// <summary>How many groups may copy as much of their logs as the options say. More have to share that: the journal would have it copied on and on.</summary>
    private const int MostFullShares = 32;

    /// <summary>A shorter log is not worth a snapshot, however many groups there are.</summary>
    private const long LeastShare = 4 << 10;

    /// <summary>So many groups at most write their snapshots before the journal's next request is passed on.</summary>
    private const int MostAtOnce = 64;

    /// <summary>How many ticks pass between two looks at the logs in memory.</summary>
    private const int TicksPerLook = 20;

    private readonly Queue<GroupId> _asked = new();
    private long _bytesWhileFull;
    private long _allowedBytes;
    private int _ticks;

    /// <summary>How much of a log each of many groups may copy into a checkpoint.</summary>
    private long Share => Math.Max(LeastShare, AllShares / groups.All.Count);

    /// <summary>The copies must leave room in the journal, which is smaller with a small heap.</summary>
    private long AllShares => Math.Min(MostFullShares * setup.GroupOptions.MaxCheckpointLogBytes, setup.Budgets.Journal / 5 * 4);

    /// <summary>One tick has passed: takes a few of the groups that the journal waits for.</summary>
    /// <param name="records">Takes the checkpoints of groups that do not run here.</param>
    /// <param name="now">The clocks.</param>
    public void Tick(List<LogRecord> records, in Moment now)
    {
        if (_asked.Count == 0)
        {
            TakeRequests();
        }

        if (_asked.Count > 0 && groups.All.Count(host => !host.IsHalted && !host.IsBlocked && host.Summary.IsTakingSnapshot) >= MostAtOnce)
        {
            // Each has up to 4 MiB in memory that the disk has not taken yet.
            return;
        }

        bool isFull = setup.Store.Shortage is not null;
        _bytesWhileFull = isFull ? _bytesWhileFull : 0;
        long most = isFull ? Math.Min(MostBytesInTurn, MostBytesWhileFull - _bytesWhileFull) : MostBytesInTurn;
        long bytes = 0;
        for (int taken = 0; taken < MostInTurn && bytes < most && _asked.TryDequeue(out GroupId group); taken++)
        {
            if (groups.Find(group.Value) is { } host)
            {
                bytes += host.IsHalted ? Fold(host, isFull ? most - bytes : long.MaxValue, records) : Ask(host, isFull, now);
            }
            else if (setup.Recovered.TryGetValue(group, out RecoveredState? recovered) && !recovered.IsFaulty)
            {
                // Not opened in this process: what was read back is all there is. What the disk has lost of it can only be repaired once it is opened; until then the old records stay.
                var all = new LogRecord(group, new CheckpointWrite(0, recovered, recovered.Last));
                long size = LogRecordCodec.Measure(all);
                if (!isFull || size <= MostBytesWhileFull)
                {
                    records.Add(all);
                    bytes += size;
                }
            }
        }

        _bytesWhileFull += isFull ? bytes : 0;
        if (++_ticks % TicksPerLook == 0 && !isFull)
        {
            Shorten(now);
            AllowGrowth();
        }
    }

    /// <summary>Adds the checkpoint that a group owes, behind its writes of this turn.</summary>
    public static void Add(GroupHost host, List<LogRecord> records)
    {
        bool isAsked = host.OwesCheckpoint;
        host.OwesCheckpoint = false;
        if (!host.IsHalted && (isAsked || host.Outputs.Paxos.Writes.Exists(write => write is SnapshotWrite)))
        {
            records.Add(host.Records.Checkpoint(isAsked ? host.OwedLogBytes : 0));
        }
    }

    /// <summary>
    /// A group that has halted takes no snapshot, and may stay so for long: all it has goes into one record, however long its log is, or the journal would grow without end. Not if the core itself has
    /// broken: then nobody knows what its memory is worth, and only the disk counts. Nor if the last turn's writes were taken back.
    /// </summary>
    /// <param name="host">The group.</param>
    /// <param name="logBytes">How long a log may be to be in it: on a full disk a long one would end the node.</param>
    /// <param name="records">Takes the record.</param>
    /// <returns>How many bytes that takes.</returns>
    private static long Fold(GroupHost host, long logBytes, List<LogRecord> records)
    {
        if (host.HaltedBy is not GroupHaltedException || !host.Records.HoldAll)
        {
            return 0;
        }

        LogRecord all = host.Records.Checkpoint(logBytes);
        var checkpoint = (CheckpointWrite)all.Write;

        // What the store does not give back stays where it is, for the next start to judge.
        bool isThere = host.Core.Log.Stored.TryRecall([.. checkpoint.State.Log], out ImmutableArray<EntryBatch> log, out _);
        records.Add(all with { Write = checkpoint with { State = checkpoint.State with { Log = isThere ? [.. log] : [] } } });
        return LogRecordCodec.Measure(records[^1]);
    }

    private void TakeRequests()
    {
        IReadOnlyList<GroupId> requests = setup.Store.TakeCheckpointRequests();
        if (requests.Count > 0 && AllowGrowth() && setup.Store.Shortage is null)
        {
            // The journal has asked by an outdated limit. It asks again with its next segment.
            return;
        }

        foreach (GroupId group in requests)
        {
            _asked.Enqueue(group);
        }
    }

    /// <summary>All groups share the journal. With a fixed limit, a busy group would force the snapshots of large ones at its own pace.</summary>
    /// <returns>Whether the journal may grow further than it knew.</returns>
    private bool AllowGrowth()
    {
        long known = _allowedBytes;
        _allowedBytes = groups.All.Sum(static host => host.IsHalted || host.IsBlocked ? 0 : host.Summary.SnapshotSpacingBytes);
        setup.Store.AllowGrowth(_allowedBytes);
        return _allowedBytes > known;
    }

    /// <summary>
    /// Short logs stay in memory, and so do those of groups that keep their entries nowhere else. The journal asks for a snapshot before that is much, but not of the latter, nor does a store that has no use for
    /// checkpoints: then the longest logs get one here.
    /// </summary>
    private void Shorten(in Moment now)
    {
        long excess = groups.All.Sum(SpareLogBytes) - setup.MaxLogBytes;
        if (excess <= 0)
        {
            return;
        }

        foreach (GroupHost host in groups.All.OrderByDescending(SpareLogBytes).Take(MostInTurn).TakeWhile(_ => excess > 0))
        {
            excess -= SpareLogBytes(host);
            host.Step(static (core, _, moment, outputs) => core.TakeSnapshot(isForced: false, moment, outputs), 0, now);
        }
    }

    private static long SpareLogBytes(GroupHost host) => host.IsHalted || host.IsBlocked ? 0 : host.Summary.SpareLogBytes;

    /// <summary>A longer log gets a snapshot first, unless that would write more than it saves.</summary>
    /// <returns>How many bytes the checkpoint takes, about.</returns>
    private long Ask(GroupHost host, bool isFull, in Moment now)
    {
        if (host.IsHalted || host.IsBlocked)
        {
            // The journal asks again.
            return 0;
        }

        if (host.IsBusy)
        {
            host.WhenFree(later => Ask(host, isFull, later), now);
            return Math.Min(setup.GroupOptions.MaxCheckpointLogBytes, host.Summary.LogBytesInMemory);
        }

        long most = Math.Min(setup.GroupOptions.MaxCheckpointLogBytes, Math.Max(Share, host.Core.Log.Replica.Snapshot?.Bytes ?? 0));
        (host.OwesCheckpoint, host.OwedLogBytes) = (true, most);
        host.Touch();
        CheckpointWrite checkpoint = host.Core.Log.Replica.Checkpoint(most);
        if (!checkpoint.IsWhole)
        {
            // The snapshot is followed by a checkpoint of its own. Where none can be taken now, the journal asks again. Another replica that needs the log must do without it only if the node would end otherwise.
            host.Step(static (core, isForced, moment, outputs) => core.TakeSnapshot(isForced, moment, outputs), isFull, now);
        }

        return LogRecordCodec.Measure(new LogRecord(host.Description.Group, checkpoint));
    }
}
