using System.Buffers;
using Dike.Client;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>Divides the items of one partition of a backup among its children. Arcs are equal, so each child has exactly one parent.</summary>
/// <param name="parent">The partition in the backup.</param>
/// <param name="children">How many it becomes.</param>
/// <param name="partitions">The ring's new count.</param>
internal sealed class PartitionSplit(RingPartition parent, int children, int partitions)
{
    private readonly ArrayBufferWriter<byte> _item = new();

    /// <summary>Takes a whole item, and the new partition that gets it.</summary>
    public delegate void Receiver(RingPartition child, BackupItemKind kind, ReadOnlySpan<byte> item);

    /// <exception cref="DikeConfigurationException">The item cannot be given to a child.</exception>
    public void Add(BackupChunk chunk, Receiver take)
    {
        _item.Write(chunk.Bytes.Span);
        if (!chunk.EndsItem)
        {
            return;
        }

        var reader = new WireReader(_item.WrittenSpan[sizeof(uint)..]);
        var kind = (BackupItemKind)reader.Byte();
        if (KeyOf(kind, ref reader) is { } key)
        {
            take(new(parent.Ring, ChildOf(key)), kind, _item.WrittenSpan);
        }
        else
        {
            for (int child = 0; child < children; child++)
            {
                take(new(parent.Ring, (parent.Partition * children) + child), kind, _item.WrittenSpan);
            }
        }

        _item.ResetWrittenCount();
    }

    /// <summary>Null for an item that every child needs. An idempotency record is one, because it has only a hash of its key.</summary>
    private string? KeyOf(BackupItemKind kind, ref WireReader reader)
    {
        string key = reader.String(KeyRing.MaxKeyBytes);
        return kind switch
        {
            BackupItemKind.State or BackupItemKind.Timer or BackupItemKind.TimerWithOrigin => key,
            BackupItemKind.Event => StoredEvent.Read(ref reader).Key,
            BackupItemKind.Outbox => KeyOfWork(ref reader),
            BackupItemKind.Idempotency or BackupItemKind.Layout or BackupItemKind.OutboxHead or BackupItemKind.FeedHead => null,
            BackupItemKind.ErasureNote or BackupItemKind.ErasedKey => null,
            _ => throw new InvalidFrameException($"an item has the unknown kind {(byte)kind}"),
        };
    }

    /// <summary>Messages from two children would overtake each other, and the receiver's one mark would drop the later arrival.</summary>
    private string KeyOfWork(ref WireReader reader)
    {
        var work = WorkItem.Read(ref reader);
        string key = work.Key;
        return !work.IsMessage ? key : throw RestoreCheck.Refusal(
            $"Ring '{parent.Ring}' cannot get more partitions from this backup, because key '{ErrorText.ShortKey(key)}' has a message under way. "
            + "Stop the callers, wait until 'dike outbox list' shows no messages, and take another backup. "
            + "If the old cluster is gone, first restore this backup with its own partition count.");
    }

    private int ChildOf(string key)
    {
        if (key.Length == 0)
        {
            throw RestorePlan.SharedState(parent.Ring);
        }

        int child = KeyRing.PartitionOf(key, partitions);
        return child / children == parent.Partition
            ? child
            : throw new InvalidFrameException($"key '{ErrorText.ShortKey(key)}' does not belong to {parent}");
    }
}
