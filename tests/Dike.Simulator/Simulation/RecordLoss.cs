using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>
/// What a disk may lose that keeps each record by itself: at a crash any that is not synced, because between two syncs it writes in any order; at any time those that nobody needs. Owned by the
/// <see cref="SimulatedStore"/>.
/// </summary>
internal sealed class RecordLoss(DeterministicRandom random)
{
    /// <summary>How many records reached the disk behind one that did not, and were given back by no recovery.</summary>
    public int Stranded { get; private set; }

    /// <summary>The index of the first record that a group needs, by the rule that <see cref="CheckpointWrite"/> states.</summary>
    public static int FirstNeeded(IReadOnlyList<LogRecord> records)
    {
        var last = new Dictionary<GroupId, CheckpointWrite>();
        foreach (LogRecord record in records)
        {
            if (record.Write is CheckpointWrite checkpoint)
            {
                last[record.Group] = checkpoint;
            }
        }

        for (int index = 0; index < records.Count; index++)
        {
            LogRecord record = records[index];
            if (!last.TryGetValue(record.Group, out CheckpointWrite? stand)
                || ReferenceEquals(record.Write, stand)
                || (!stand.IsWhole && NeededRecords.LastEntryOf(record.Write) > stand.State.Last))
            {
                return index;
            }
        }

        return 0;
    }

    /// <summary>How many of the unsynced records come before the first that is not on the disk: recovery reads no further.</summary>
    /// <param name="appends">For each of them the number of its append; one at least.</param>
    /// <param name="losesAll">Whether none of them is there, if nothing else is said.</param>
    /// <param name="spoiledBy">What the crash does to writes, or null.</param>
    public int FirstHole(IReadOnlyList<long> appends, bool losesAll, FaultKind? spoiledBy)
    {
        switch (spoiledBy)
        {
            case FaultKind.TornWrite:
                // The last append was being written: a part of it is there, down to none of it, and the record at the tear has a checksum that gives it away.
                int torn = appends.Count(append => append == appends[^1]);
                return appends.Count - 1 - random.Next(torn);
            case FaultKind.LostWrites:
                return FirstLost(appends.Count);
            default:
                return losesAll ? 0 : random.Next(appends.Count + 1);
        }
    }

    /// <summary>
    /// Any subset is lost, one record at least, and the disk wrote them in no particular order: each reached it or not. What reached it behind a record that did not is counted
    /// and gone as well.
    /// </summary>
    private int FirstLost(int unsynced)
    {
        double share = random.NextDouble();
        int certain = random.Next(unsynced);
        int first = unsynced;
        for (int index = 0; index < unsynced; index++)
        {
            bool isLost = random.NextDouble() < share || index == certain;
            if (isLost)
            {
                first = Math.Min(first, index);
            }
            else if (first < index)
            {
                Stranded++;
            }
        }

        Invariant.Require(first <= certain, $"first lost {first}, {certain} is lost for certain");
        return first;
    }
}
