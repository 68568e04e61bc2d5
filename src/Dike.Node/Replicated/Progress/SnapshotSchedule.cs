using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// When a snapshot is due: at the end of the batch in which the applied slot passes a multiple of one limit, or the payload since the last such slot passes another, or in which an entry asks for one.
/// A function of the log alone, also behind a restore, so replicas with equal limits have snapshots of the same slots. Owned by <c>GroupSnapshots</c>.
/// </summary>
internal sealed class SnapshotSchedule(int everySlots, long everyBytes)
{
    /// <summary>Twice this many records double the slots between snapshots, so that a command pays for writing at most four.</summary>
    private const int RecordsPerStride = 131_072;

    private bool _isAsked;

    /// <summary>The payload bytes of the batches since the last slot at which a snapshot was due.</summary>
    public long BytesSince { get; private set; }

    /// <summary>The last slot at which a snapshot was due: members may have cut their logs behind it by now, also those that have not told.</summary>
    public Slot LastDue { get; private set; }

    /// <summary>Whether an entry asked for the snapshot of <see cref="LastDue"/>. Any other is periodic.</summary>
    public bool WasAsked { get; private set; }

    /// <summary>Starts from what a snapshot says.</summary>
    public void Restore(long bytesSince)
    {
        Invariant.Require(bytesSince >= 0, $"{bytesSince} bytes");
        BytesSince = bytesSince;
        _isAsked = false;
    }

    /// <summary>An entry of the batch that is being applied asks for a snapshot behind it.</summary>
    /// <param name="bytesSince">What <see cref="BytesSince"/> was where the entry was proposed. If it is less here, a snapshot has come due in between, and that one will do.</param>
    public void Ask(long bytesSince) => _isAsked |= BytesSince >= bytesSince;

    /// <summary>Whether the records decide if a snapshot is due behind a batch. To count them takes a look at each ring.</summary>
    public bool NeedsRecords(EntryBatch batch) => batch.Last.Value / everySlots > (batch.First.Value - 1) / everySlots;

    /// <summary>A batch was applied to its end, and has left so many <see cref="RecordTable.ScheduledRecords"/>.</summary>
    /// <returns>Whether a snapshot is due behind it. Whether it can be taken does not matter for when the next one is.</returns>
    public bool Passed(EntryBatch batch, long records = 0)
    {
        BytesSince += batch.Payload.Length;
        long stride = (long)everySlots << (int)long.Log2(records / RecordsPerStride);
        bool isDue = batch.Last.Value / stride > (batch.First.Value - 1) / stride || BytesSince >= everyBytes || _isAsked;
        if (isDue)
        {
            (BytesSince, WasAsked, _isAsked) = (0, _isAsked, false);
            LastDue = batch.Last;
        }

        return isDue;
    }
}
