using Dike.Json;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A scalar or an enum as the string of an export, which has all of its digits, and which an import reads back.</summary>
internal sealed class ExportedColumn(Layout type) : Column("VARCHAR")
{
    public static string? TextOf(Layout type, ReadOnlySpan<byte> value)
    {
        using var input = new BinaryReader(new MemoryStream(value.ToArray()));
        var scalars = new JsonScalars(input);
        return type.Form == LayoutForm.Enum ? scalars.EnumNames(type) : scalars.Scalar(type.Kind)?.ToString();
    }

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int length = type.Measure(bytes);
        if (TextOf(type, bytes[..length]) is { } text)
        {
            target.SetText(row, text);
        }
        else
        {
            target.SetNull(row);
        }

        return length;
    }
}
