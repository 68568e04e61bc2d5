using System.Buffers;
using System.Buffers.Binary;
using LightningDB;

namespace Dike.Storage.Lmdb;

/// <summary>
/// How a record lies in its table: in pieces that fit one page each. LMDB puts a larger value into neighbouring pages, so a file whose free pages lie apart would be full for it
/// while it has room. The first piece stands under the record's position, each further one under the position and its number.
/// </summary>
internal static class RecordPieces
{
    /// <summary>The smallest page, less room for its header.</summary>
    private const int PieceBytes = 4_096 - 32;

    /// <summary>The key of a piece, in an order of bytes that sorts as the numbers do.</summary>
    public static byte[] Key(long position, int piece = 0)
    {
        Span<byte> key = stackalloc byte[sizeof(long) + sizeof(int)];
        BinaryPrimitives.WriteInt64BigEndian(key, position);
        BinaryPrimitives.WriteInt32BigEndian(key[sizeof(long)..], piece);
        return [.. piece == 0 ? key[..sizeof(long)] : key];
    }

    /// <summary>Writes a record behind all others.</summary>
    public static MDBResultCode Append(LightningTransaction transaction, LightningDatabase table, long position, ReadOnlySpan<byte> record)
    {
        MDBResultCode result = MDBResultCode.Success;
        for (int at = 0; at < record.Length && result == MDBResultCode.Success; at += PieceBytes)
        {
            result = transaction.Put(table, Key(position, at / PieceBytes), record.Slice(at, Math.Min(PieceBytes, record.Length - at)), PutOptions.AppendData);
        }

        return result;
    }

    /// <summary>Deletes a record; <see cref="MDBResultCode.NotFound"/> if there is none.</summary>
    public static MDBResultCode Delete(LightningTransaction transaction, LightningDatabase table, long position)
    {
        for (int piece = 0; ; piece++)
        {
            if (transaction.Delete(table, Key(position, piece)) is not MDBResultCode.Success and var result)
            {
                return result == MDBResultCode.NotFound && piece > 0 ? MDBResultCode.Success : result;
            }
        }
    }

    /// <summary>Copies the record at whose first piece a cursor stands, and leaves the cursor at what comes behind it.</summary>
    /// <returns>What the last move of the cursor came to: <see cref="MDBResultCode.NotFound"/> behind the last record.</returns>
    public static MDBResultCode Read(LightningCursor cursor, long position, IBufferWriter<byte> into)
    {
        (MDBResultCode result, MDBValue key, MDBValue value) = cursor.GetCurrent();
        for (int piece = 0; result == MDBResultCode.Success && key.AsSpan().SequenceEqual(Key(position, piece)); piece++)
        {
            into.Write(value.AsSpan());
            (result, key, value) = cursor.Next();
        }

        return result;
    }
}
