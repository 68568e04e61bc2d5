using System.Buffers.Binary;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A collection, with its items in their stored order.</summary>
/// <remarks>Both Dike and DuckDB store a dictionary as a list of pairs.</remarks>
internal sealed class ListColumn(Column item, string? mapType = null) : Column(mapType ?? item.Type + "[]")
{
    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int at = sizeof(int);
        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        if (count < 0)
        {
            target.SetNull(row);
            return at;
        }

        int first = target.SetList(row, count);
        ValueVector items = target.Children[0];
        for (int index = first; index < first + count; index++)
        {
            at += item.Write(bytes[at..], items, index);
        }

        return at;
    }
}
