using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

internal sealed class NullableColumn(Column value) : Column(value.Type)
{
    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        if (bytes[0] != 0)
        {
            return 1 + value.Write(bytes[1..], target, row);
        }

        target.SetNull(row);
        return 1;
    }
}
