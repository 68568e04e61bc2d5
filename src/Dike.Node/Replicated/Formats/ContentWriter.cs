using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Paxos;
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

    /// <summary>The work that large states have taken beyond their bytes.</summary>
    public long ImageWork { get; private set; }

    /// <summary>All work so far, in bytes. It is what a turn's budget counts.</summary>
    public long Work => (_cutter?.Bytes ?? 0) + ImageWork;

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

    /// <summary>Writes and hashes one item with large states, in steps of bounded work.</summary>
    /// <param name="item">The item without those states and their lengths.</param>
    /// <param name="states">Each with its place in the item.</param>
    /// <param name="hash">Takes the item.</param>
    /// <param name="unhashedBytes">How many bytes at the item's end the hash does not take.</param>
    public IEnumerable<bool> Steps(ReadOnlyMemory<byte> item, (int Offset, StateImage Image)[] states, StateHash hash, int unhashedBytes = 0)
    {
        foreach (int work in states.SelectMany(state => state.Image.Measure()))
        {
            ImageWork += work;
            yield return true;
        }

        int length = item.Length + states.Sum(state => sizeof(int) + state.Image.Length);
        AppendCount(length);
        (long end, int start) = (_cutter!.Bytes + length, 0);
        XxHash128 hashed = hash.BeginItem();
        byte[] prefix = new byte[sizeof(int)];
        foreach ((int offset, StateImage image) in states)
        {
            BinaryPrimitives.WriteInt32LittleEndian(prefix, image.Length);
            Append(item.Span[start..offset], hashed);
            Append(prefix, hashed);
            start = offset;
            foreach ((ReadOnlyMemory<byte> bytes, int work) in image.Read(_item))
            {
                Append(bytes.Span, hashed);
                _item.ResetWrittenCount();
                ImageWork += work - bytes.Length;
                yield return true;
            }
        }

        Append(item.Span[start..^unhashedBytes], hashed);
        _cutter.Append(item.Span[^unhashedBytes..]);
        hash.EndItem(hashed);
        Invariant.Require(_cutter.Bytes == end, $"an item of {length} bytes ends at {_cutter.Bytes}, not at {end}");
    }

    private void Append(ReadOnlySpan<byte> bytes, XxHash128 hashed)
    {
        hashed.Append(bytes);
        _cutter!.Append(bytes);
    }

    private void AppendCount(int count)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, (uint)count);
        _cutter?.Append(bytes);
    }
}
