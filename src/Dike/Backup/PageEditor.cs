using Dike.Wire;

namespace Dike.Backup;

/// <summary>
/// One pass over a backup that leaves out the items of erased keys, and restarts idle times. It runs before the items are converted or logged,
/// so no node ever holds what was erased.
/// </summary>
/// <param name="erased">The keys to leave out.</param>
/// <param name="idle">Finds the idle times.</param>
/// <param name="restartAt">When the idle times begin, or null if they stay.</param>
internal sealed class PageEditor(ErasedKeys erased, IdleTimes idle, long? restartAt)
{
    private readonly ItemJoiner _items = new(skipsStates: false);
    private readonly Dictionary<(int Group, BackupItemKind Kind), int> _dropped = [];

    /// <summary>The edited page. It may be empty, or longer than a page of a file, because it has each edited item in one chunk.</summary>
    public ReadOnlyMemory<byte> Edit(ReadOnlyMemory<byte> page)
    {
        if (erased.Count == 0 && restartAt is null)
        {
            return page;
        }

        return Payloads.Encode(writer =>
        {
            ItemJoiner.Receiver write = (group, item) => Write(writer, group, item);
            foreach (BackupChunk chunk in BackupChunk.AllOf(page))
            {
                if (erased.Count > 0 || idle.Covers(chunk.Group))
                {
                    _items.Add(chunk, write);
                }
                else
                {
                    BackupChunk.Write(writer, chunk.Group, chunk.EndsItem, chunk.Bytes.Span);
                }
            }
        });
    }

    /// <summary>The partition without the keys and timers that this pass has left out.</summary>
    public PartitionSummary Reduce(PartitionSummary partition)
    {
        return partition with
        {
            Keys = partition.Keys - Dropped(BackupItemKind.State),
            Timers = partition.Timers - Dropped(BackupItemKind.Timer) - Dropped(BackupItemKind.TimerWithOrigin),
        };

        int Dropped(BackupItemKind kind) => _dropped.GetValueOrDefault((partition.Group, kind));
    }

    private void Write(WireWriter writer, int group, Span<byte> item)
    {
        if (erased.Count > 0 && erased.Owns(group, item))
        {
            (int, BackupItemKind) counter = (group, (BackupItemKind)item[sizeof(uint)]);
            _dropped[counter] = _dropped.GetValueOrDefault(counter) + 1;
            return;
        }

        if (restartAt is long now)
        {
            idle.Restart(group, item, now);
        }

        BackupChunk.Write(writer, group, endsItem: true, item);
    }
}
