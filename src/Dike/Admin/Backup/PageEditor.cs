using Dike.Wire;

namespace Dike.Backup;

/// <summary>One pass over a backup that applies later erasures, and restarts idle times. It runs before the items are converted or logged.</summary>
/// <param name="erased">The keys to leave out.</param>
/// <param name="idle">The idle times to restart, or null if they stay.</param>
/// <param name="now">The time of the erasures, and of the restart.</param>
internal sealed class PageEditor(ErasureList erased, IdleTimes? idle, long now)
{
    private const int ErasuresPerPage = 4_096;

    /// <summary>As the slot of a note, it covers every stored result. The next higher one marks a deleted ring.</summary>
    private const long AfterAllResults = long.MaxValue - 1;

    private readonly ItemJoiner _items = new(skipsStates: false);
    private readonly Dictionary<(int Group, BackupItemKind Kind), int> _dropped = [];

    /// <summary>The dead letters that this pass has left out although their keys had rejected them. One may be the only trace of a payment.</summary>
    public List<(int Group, WorkItem Letter)> RejectedLetters { get; } = [];

    /// <summary>The edited page. It may be empty, or longer than a page of a file, because it has each edited item in one chunk.</summary>
    public ReadOnlyMemory<byte> Edit(ReadOnlyMemory<byte> page)
    {
        if (erased.IsEmpty && idle is null)
        {
            return page;
        }

        return Payloads.Encode(writer =>
        {
            ItemJoiner.Receiver write = (group, item) => Write(writer, group, item);
            foreach (BackupChunk chunk in BackupChunk.AllOf(page))
            {
                if (!erased.IsEmpty || idle!.Covers(chunk.Group))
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

    /// <summary>The pages after the backup's, with what an erasure leaves: a note for the purge, and a record against late messages.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> LastPages() => erased.Places.Chunk(ErasuresPerPage).Select(places => Payloads.Encode(writer =>
    {
        foreach ((int group, ulong tag) in places)
        {
            WriteRecord(writer, group, BackupItemKind.ErasureNote, tag, AfterAllResults);
            WriteRecord(writer, group, BackupItemKind.ErasedKey, (ulong)now, tag);
        }
    }));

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

    private static void WriteRecord(WireWriter writer, int group, BackupItemKind kind, ulong first, ulong second)
    {
        ReadOnlyMemory<byte> content = Payloads.Encode(item =>
        {
            item.Byte((byte)kind);
            item.String("");
            item.UInt64(first);
            item.UInt64(second);
        });
        BackupChunk.Write(writer, group, endsItem: true, Payloads.Encode(item => item.Bytes(content.Span)).Span);
    }

    private void Write(WireWriter writer, int group, Span<byte> item)
    {
        if (!erased.IsEmpty && erased.Owns(group, item))
        {
            (int, BackupItemKind) counter = (group, (BackupItemKind)item[sizeof(uint)]);
            _dropped[counter] = _dropped.GetValueOrDefault(counter) + 1;
            NoteIfRejected(group, item);
            return;
        }

        idle?.Restart(group, item, now);
        BackupChunk.Write(writer, group, endsItem: true, item);
    }

    private void NoteIfRejected(int group, ReadOnlySpan<byte> item)
    {
        var reader = new WireReader(item[sizeof(uint)..]);
        var kind = (BackupItemKind)reader.Byte();
        _ = reader.Span();
        if (kind == BackupItemKind.Outbox && WorkItem.Read(ref reader) is { IsRejected: true } letter)
        {
            RejectedLetters.Add((group, letter));
        }
    }
}
