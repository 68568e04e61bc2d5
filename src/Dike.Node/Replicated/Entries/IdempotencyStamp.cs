using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>What a log entry says about its command's idempotency key.</summary>
/// <param name="Id">The hash of the key and its scope.</param>
/// <param name="Retention">The leader's setting or the call's shorter time, in ticks, so that all replicas drop the key at the same slot.</param>
/// <param name="IsClaim">See <see cref="CallExtras.IsClaim"/>.</param>
internal sealed record IdempotencyStamp(UInt128 Id, long Retention, bool IsClaim)
{
    /// <summary>Stands in the log in place of <see cref="LogEntryKind.Command"/>. The stamp and the command's fields follow.</summary>
    public const byte EntryKind = 9;

    public const int Bytes = 16 + sizeof(long) + sizeof(bool);

    /// <summary>Null for a call without a key.</summary>
    public static IdempotencyStamp? Of(Call call, TimeSpan retention)
    {
        if (call.Extras is not { IdempotencyKey: { } key } extras)
        {
            return null;
        }

        // Keys come from an application's users, who must not be able to make two collide. No UTF-8 holds the separator.
        string scope = call.Purpose == CallPurpose.Application ? call.Key : "";
        byte[] name = [.. Encoding.UTF8.GetBytes(scope), 0xFF, .. Encoding.UTF8.GetBytes(key)];
        UInt128 id = BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(name));
        return new IdempotencyStamp(id, RetentionOf(extras, retention).Ticks, extras.IsClaim);
    }

    /// <summary>A client refuses to ask for more than the setting.</summary>
    public static TimeSpan RetentionOf(CallExtras extras, TimeSpan setting) => extras.Retention < setting ? extras.Retention.Value : setting;

    public static IdempotencyStamp Read(ref WireReader reader)
    {
        var stamp = new IdempotencyStamp(new UInt128(reader.UInt64(), reader.UInt64()), reader.Int64(), reader.Bool());
        return stamp.Retention > 0 && stamp.Retention <= DateTime.MaxValue.Ticks
            ? stamp
            : throw new InvalidFrameException($"an idempotency key is kept for {stamp.Retention} ticks");
    }

    /// <summary>The same key in the scope of one owner. The first byte, which no UTF-8 holds, keeps it apart from all shared keys.</summary>
    public IdempotencyStamp OwnedBy(UInt128 owner)
    {
        Span<byte> name = stackalloc byte[1 + 16 + 16];
        name[0] = 0xFE;
        BinaryPrimitives.WriteUInt128BigEndian(name[1..], Id);
        BinaryPrimitives.WriteUInt128BigEndian(name[17..], owner);
        return this with { Id = BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(name)) };
    }

    public void Write(WireWriter writer)
    {
        writer.UInt64((ulong)(Id >> 64));
        writer.UInt64((ulong)Id);
        writer.Int64(Retention);
        writer.Bool(IsClaim);
    }
}
