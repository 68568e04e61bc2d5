using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>The types that SQL lacks: enums and <c>Version</c>. Each is added to the database once, so all tables share it.</summary>
internal sealed class NamedTypes(Database database)
{
    /// <summary>The cost of the cast that lets <c>like</c> and other functions of strings take a named type.</summary>
    public const int TextCost = 110;

    private readonly Dictionary<string, Column> _columns = [];
    private HashSet<string>? _taken;

    public Column Of(Layout type)
    {
        string definition = FormattableString.Invariant(
            $"{type.Type} {type.Kind} {type.IsFlags} {string.Join(", ", type.Members.Select(member => (member.Name, member.Id)))}");
        if (!_columns.TryGetValue(definition, out Column? column))
        {
            string name = NameOf(type);
            _columns[definition] = column = type is { Form: LayoutForm.Enum, IsFlags: false }
                ? new EnumColumn(type, name, database.Functions)
                : new RankedColumn(type, name, database.Functions);
        }

        return column;
    }

    public static SqlException Unknown(string text, Layout type, string name) => new(
        $"'{text}' is no value of {name}, whose names are {string.Join(", ", type.Members.Select(member => member.Name).DefaultIfEmpty("none"))}. "
        + "To use the value as a string, cast it, as in value::varchar.");

    /// <summary>The short name, unless DuckDB or another enum has it.</summary>
    private string NameOf(Layout type)
    {
        _taken ??= new(database.ReadTexts("select type_name from duckdb_types()"), StringComparer.OrdinalIgnoreCase);
        string full = type.Type.Trim('{', '}');
        IEnumerable<string> numbered = Enumerable.Range(1, int.MaxValue).Select(number => FormattableString.Invariant($"{full}#{number}"));
        return numbered.Prepend(full).Prepend(type.Form == LayoutForm.Enum ? type.Label : type.Kind).First(_taken.Add);
    }
}
