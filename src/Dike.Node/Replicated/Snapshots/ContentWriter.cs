using System.Buffers;
using System.Buffers.Binary;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Frames the sections and items that <see cref="ContentReader"/> reads. Without a cutter, items are only encoded, for a hash.</summary>
internal sealed class ContentWriter
{
    private readonly BlockCutter? _cutter;
    private readonly ArrayBufferWriter<byte> _item = new();

    public ContentWriter(BlockCutter? cutter)
    {
        _cutter = cutter;
        Item = new WireWriter(_item);
    }

    /// <summary>Takes the fields of the current item.</summary>
    public WireWriter Item { get; }

    public bool IsStored => _cutter is not null;

    public void Section(SnapshotSection section, int items)
    {
        Span<byte> number = stackalloc byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16LittleEndian(number, (ushort)section);
        _cutter?.Append(number);
        AppendCount(items);
    }

    /// <summary>Adds so many bytes to the current item. The caller fills them.</summary>
    public Span<byte> Reserve(int bytes)
    {
        Span<byte> place = _item.GetSpan(bytes)[..bytes];
        _item.Advance(bytes);
        return place;
    }

    /// <summary>Ends the current item, and adds it to <paramref name="hash"/> if one is given, but for its last bytes.</summary>
    public void EndItem(StateHash? hash = null, int unhashedBytes = 0)
    {
        hash?.Item(_item.WrittenSpan[..^unhashedBytes]);
        AppendCount(_item.WrittenCount);
        _cutter?.Append(_item.WrittenSpan);
        _item.ResetWrittenCount();
    }

    /// <summary>Writes a whole item of another snapshot.</summary>
    public void Copy(ReadOnlySpan<byte> item)
    {
        AppendCount(item.Length);
        _cutter?.Append(item);
    }

    /// <summary>Each step writes and hashes one item.</summary>
    public IEnumerable<bool> Steps(IEnumerable<EncodedItem> items, StateHash hash)
    {
        foreach (EncodedItem item in items)
        {
            hash.Item(item.Hashed.Span);
            AppendCount(item.Stored.Length);
            _cutter?.Append(item.Stored.Span);
            yield return true;
        }
    }

    private void AppendCount(int count)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, (uint)count);
        _cutter?.Append(bytes);
    }
}
