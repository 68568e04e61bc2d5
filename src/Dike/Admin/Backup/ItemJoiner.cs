using System.Buffers;
using System.Runtime.InteropServices;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>Joins the chunks of a backup's pages into whole items.</summary>
/// <param name="skipsStates">Whether states are passed over, so that a large one takes no memory.</param>
internal sealed class ItemJoiner(bool skipsStates)
{
    private readonly Dictionary<int, ArrayBufferWriter<byte>> _partial = [];

    /// <summary>Takes an item with its length in front. The bytes are a copy, which is valid until the call returns.</summary>
    public delegate void Receiver(int group, Span<byte> item);

    public void Add(BackupChunk chunk, Receiver take)
    {
        if (!_partial.TryGetValue(chunk.Group, out ArrayBufferWriter<byte>? item))
        {
            item = new ArrayBufferWriter<byte>();
            _partial[chunk.Group] = item;
        }

        ReadOnlySpan<byte> bytes = chunk.Bytes.Span;
        int head = Math.Clamp(sizeof(uint) + sizeof(BackupItemKind) - item.WrittenCount, 0, bytes.Length);
        item.Write(bytes[..head]);
        bool isSkipped = skipsStates && item.WrittenSpan is [_, _, _, _, (byte)BackupItemKind.State, ..];
        if (!isSkipped)
        {
            item.Write(bytes[head..]);
        }

        if (chunk.EndsItem)
        {
            if (!isSkipped)
            {
                take(chunk.Group, MemoryMarshal.AsMemory(item.WrittenMemory).Span);
            }

            item.ResetWrittenCount();
        }
    }
}
