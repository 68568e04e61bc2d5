using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The hash of a group's log time and <see cref="RecordTable"/>. Replicas that applied the same slots must have the same. A state check computes
/// it at once, and writing or reading a snapshot on the way. From <see cref="FeatureLevels.Records"/> the records' own hashes are added up,
/// so that their order does not matter; before that they form one stream.
/// </summary>
internal sealed class StateHash(int level = 0)
{
    private readonly XxHash128 _hash = new(level);
    private SnapshotSection _section;
    private UInt128 _sum;

    /// <summary>The group's level at the hashed slot.</summary>
    public int Level => level;

    /// <summary>A hosted ring's part of the sum of its log.</summary>
    public static UInt128 OfRing(HostedRing ring, UInt128 hash)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, hash);
        return XxHash128.HashToUInt128(bytes, ring.Group);
    }

    /// <summary>A record's part of the sum.</summary>
    public static UInt128 Of(ReadOnlySpan<byte> item, SnapshotSection section) => XxHash128.HashToUInt128(item, (long)section);

    /// <summary>The next items are of this section.</summary>
    public void Section(SnapshotSection section, int? items)
    {
        _section = section;
        if (items is { } count)
        {
            Append(count);
        }
    }

    public void Item(ReadOnlySpan<byte> item)
    {
        if (level >= FeatureLevels.Records)
        {
            Add(Of(item, _section));
        }
        else
        {
            _hash.Append(item);
        }
    }

    /// <summary>Takes an item in pieces, until <see cref="EndItem"/>. No other item may come in between.</summary>
    public XxHash128 BeginItem() => level >= FeatureLevels.Records ? new XxHash128((long)_section) : _hash;

    public void EndItem(XxHash128 item) => Add(item == _hash ? 0 : item.GetCurrentHashAsUInt128());

    public void Add(UInt128 sum) => _sum = unchecked(_sum + sum);

    public UInt128 End() => unchecked(_hash.GetCurrentHashAsUInt128() + _sum);

    public void Append(long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        _hash.Append(bytes);
    }
}
