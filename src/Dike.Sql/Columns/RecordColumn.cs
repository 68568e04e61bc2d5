using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A class, struct or tuple, as a STRUCT.</summary>
/// <param name="type">Its layout.</param>
/// <param name="names">The SQL name of each member.</param>
/// <param name="fields">A column for each member.</param>
internal sealed class RecordColumn(Layout type, string[] names, Column[] fields)
    : Column(SqlText.Struct(names.Zip(fields, (name, field) => (name, field.Type))))
{
    private readonly StoredMembers _members = new(type);

    /// <summary>SQL has no struct without fields.</summary>
    public bool IsEmpty => fields.Length == 0;

    /// <summary>The length of a value, if the record <see cref="IsEmpty"/>.</summary>
    public int HeaderLength => _members.Start;

    /// <summary>The type of a dictionary whose pairs these records are.</summary>
    public string MapType => $"MAP({string.Join(", ", fields.Select(one => one.Type))})";

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int at = _members.Start;
        if (_members.IsNull(bytes))
        {
            target.SetNull(row);
            return at;
        }

        for (int index = 0; index < fields.Length; index++)
        {
            if (_members.IsStored(bytes, at, index))
            {
                at += fields[index].Write(bytes[at..], target.Children[index], row);
            }
            else
            {
                fields[index].Write(_members.InitialOf(index), target.Children[index], row);
            }
        }

        return at;
    }
}
