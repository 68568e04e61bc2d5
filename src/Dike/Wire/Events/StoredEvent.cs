using System.Buffers.Binary;
using System.IO.Hashing;

namespace Dike.Wire;

/// <summary>An event as groups keep it and as it travels.</summary>
/// <param name="Sequence">Its place in its partition.</param>
/// <param name="Salt">Random. It keeps ids apart where partitions, or two restores of one backup, have the same sequence.</param>
/// <param name="Time">The log time of the commit.</param>
/// <param name="Key">The key that published it.</param>
/// <param name="Type">The tag of its <see cref="EventContract.Method"/>.</param>
/// <param name="Data">In the layout of the group's revision.</param>
internal readonly record struct StoredEvent(long Sequence, ulong Salt, long Time, string Key, uint Type, ReadOnlyMemory<byte> Data)
{
    /// <summary>The <see cref="Type"/> of the entry, without data, that follows the last event of a deleted key.</summary>
    public const uint DeletionType = uint.MaxValue;

    /// <summary>The <see cref="Bytes"/> without a key and data.</summary>
    public const int PlaceBytes = 200;

    /// <summary>About how much memory it takes. It decides what is trimmed, so it is part of the format.</summary>
    public int Bytes => PlaceBytes + Data.Length + (sizeof(char) * Key.Length);

    /// <summary>Whether it only marks the place of an erased event, so that cursors which point there stay valid.</summary>
    public bool IsErased => Key.Length == 0;

    public bool IsDeletion => Type == DeletionType;

    /// <summary>Whether a command has published it, and it is still there. Consumers get no others.</summary>
    public bool IsPublished => !IsErased && !IsDeletion;

    public Guid Id
    {
        get
        {
            Span<byte> id = stackalloc byte[16];
            BinaryPrimitives.WriteUInt128BigEndian(id, new UInt128(Salt, unchecked((ulong)Sequence)));
            BinaryPrimitives.WriteUInt128BigEndian(id, XxHash128.HashToUInt128(id));

            // Some services take only version 4 as an idempotency key.
            (id[6], id[8]) = ((byte)((id[6] & 0x0F) | 0x40), (byte)((id[8] & 0x3F) | 0x80));
            return new Guid(id, bigEndian: true);
        }
    }

    public static StoredEvent Read(ref WireReader reader) =>
        new(reader.Int64(), reader.UInt64(), reader.Int64(), reader.String(KeyRing.MaxKeyBytes), reader.UInt32(), reader.Bytes(int.MaxValue));

    /// <summary>The form that <see cref="IsErased"/>.</summary>
    public StoredEvent ToPlace() => this with { Key = "", Type = 0, Data = default };

    public void Write(WireWriter writer)
    {
        writer.Int64(Sequence);
        writer.UInt64(Salt);
        writer.Int64(Time);
        writer.String(Key);
        writer.UInt32(Type);
        writer.Bytes(Data.Span);
    }

    public DikeEvent ToEvent(string ring, string type, object? data, Func<long, string>? cursorAfter = null) => new(Key, data)
    {
        Ring = ring,
        Type = type,
        Id = Id,
        Sequence = Sequence,
        Time = new DateTimeOffset(Time, TimeSpan.Zero),
        CursorAfter = cursorAfter,
    };
}
