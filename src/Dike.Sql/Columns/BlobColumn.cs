using System.Buffers.Binary;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>An array or list of bytes.</summary>
internal sealed class BlobColumn() : Column("BLOB")
{
    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        if (count < 0)
        {
            target.SetNull(row);
            return sizeof(int);
        }

        target.SetBytes(row, bytes.Slice(sizeof(int), count));
        return sizeof(int) + count;
    }
}
