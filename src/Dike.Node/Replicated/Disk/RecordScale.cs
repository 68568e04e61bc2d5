using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Node.Stored;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Gives a record's share of the <see cref="RecordTotals"/>. Its hash is the one that a replica in memory computes.</summary>
internal sealed class RecordScale
{
    private const int ScratchBytes = 64 << 10;

    private ArrayBufferWriter<byte> _item = new();

    /// <exception cref="InvalidFrameException">It is no record.</exception>
    public RecordTotals Weigh(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        long bytes = (long)key.Length + value.Length;
        return value.IsEmpty ? default : key switch
        {
            [RecordSpace.States, .. var name] => new RecordTotals(1, 0, 0, bytes, HashState(name, value)),
            [RecordSpace.Results, .. { Length: PackedResults.KeyBytes } id] => new RecordTotals(0, 1, value.Length, bytes, HashResult(id, value)),
            [RecordSpace.ResultIds, ..] => new RecordTotals(0, 0, 0, bytes, 0),
            _ => throw new InvalidFrameException("a record is of no known kind"),
        };
    }

    /// <summary>Begins the hash of a large state, whose bytes the caller appends.</summary>
    public static XxHash128 BeginState(ReadOnlySpan<byte> key, int length)
    {
        var head = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(head);
        writer.Bytes(PackedKey.Utf8Of(key));
        writer.Int32(length);
        var hash = new XxHash128((long)SnapshotSection.States);
        hash.Append(head.WrittenSpan);
        return hash;
    }

    public static UInt128 EndState(XxHash128 hash, long changed)
    {
        Span<byte> slot = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(slot, changed);
        hash.Append(slot);
        return hash.GetCurrentHashAsUInt128();
    }

    private UInt128 HashState(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> state = value[RecordSlot.Read(value, out long changed)..];
        if (value.Length <= ScratchBytes / 4)
        {
            WireWriter writer = Begin();
            writer.Bytes(PackedKey.Utf8Of(key));
            writer.Bytes(state);
            writer.Int64(changed);
            return Hash(SnapshotSection.States);
        }

        // A large state is hashed where it is.
        XxHash128 hash = BeginState(key, state.Length);
        hash.Append(state);
        return EndState(hash, changed);
    }

    private UInt128 HashResult(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        PackedResults.Unpack(key, value).Write(Begin(), hasMessages: false);
        return Hash(SnapshotSection.Idempotency);
    }

    private UInt128 Hash(SnapshotSection section)
    {
        UInt128 hash = StateHash.Of(_item.WrittenSpan, section);
        _item = _item.Capacity > ScratchBytes ? new() : _item;
        return hash;
    }

    private WireWriter Begin()
    {
        _item.ResetWrittenCount();
        return new WireWriter(_item);
    }
}
