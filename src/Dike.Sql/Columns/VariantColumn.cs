using Dike.Json;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A value of one of several classes: a STRUCT of <c>$type</c> and of a field for each class that has members.</summary>
/// <param name="type">Its layout.</param>
/// <param name="classes">The layout's cases in their order, and then the type itself if it is not abstract.</param>
/// <param name="names">The SQL name of each class that has members.</param>
internal sealed class VariantColumn(Layout type, (string Name, RecordColumn Record)[] classes, string[] names) : Column(TypeOf(classes, names))
{
    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        if (Find(bytes, out int length) is not { } chosen)
        {
            target.SetNull(row);
            return length;
        }

        target.Children[0].SetText(row, classes[chosen].Name);
        int field = 1;
        for (int index = 0; index < classes.Length; index++)
        {
            RecordColumn record = classes[index].Record;
            if (index == chosen)
            {
                length += record.IsEmpty ? record.HeaderLength : record.Write(bytes[length..], target.Children[field++], row);
            }
            else if (!record.IsEmpty)
            {
                target.Children[field++].SetNull(row);
            }
        }

        return length;
    }

    private static string TypeOf((string Name, RecordColumn Record)[] classes, string[] names) => SqlText.Struct(
        [(JsonRenderer.CaseProperty, "VARCHAR"), .. names.Zip(classes.Where(one => !one.Record.IsEmpty), (name, one) => (name, one.Record.Type))]);

    /// <summary>The index of the value's class, or null for null.</summary>
    private int? Find(ReadOnlySpan<byte> bytes, out int header)
    {
        if (type.IsPlain(bytes))
        {
            header = 0;
            return classes.Length - 1;
        }

        header = 1;
        return bytes[0] == Layout.NullHeader ? null : type.CaseOf(bytes, out header);
    }
}
