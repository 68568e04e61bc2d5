using System.Text;
using System.Text.Json;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A column of a table. One that cannot be read has a fault.</summary>
internal sealed record TableColumn(string Name, string Type, string? Fault);

/// <summary>A column has just got its fault. The rows that were written are unusable, and must be written again without it.</summary>
internal sealed class ColumnRefusedException() : Exception("A column cannot be read.");

/// <summary>The columns of a table: the key, and the members of a value. A member that SQL cannot have does not spoil the others.</summary>
internal sealed class RowColumns
{
    public const string Key = "key";

    /// <summary>Has the text form of each table.</summary>
    public const string TextSchema = "as_text";

    private readonly string _table;
    private readonly LayoutMember[] _all;
    private readonly StoredMembers _members;

    /// <summary>Null for a member that is hidden.</summary>
    private readonly TableColumn?[] _shown;

    /// <summary>Null for a member that is hidden or has a fault.</summary>
    private readonly Column?[] _writers;

    /// <summary>How many members can be found. After one whose length is unknown, none can.</summary>
    private int _found;

    public RowColumns(string table, Layout type, Predicate<string> isHidden, ColumnPlanner planner)
    {
        _table = table;
        _all = type.Members;
        _members = new StoredMembers(type);
        _found = _all.Length;
        _shown = new TableColumn?[_all.Length];
        _writers = new Column?[_all.Length];
        int[] shown = [.. Enumerable.Range(0, _all.Length).Where(index => !isHidden(_all[index].Name))];
        foreach ((int index, string name) in shown.Zip(planner.NamesOf(shown.Select(index => _all[index]), table, Key)))
        {
            Column column = _writers[index] = planner.Plan(_all[index].Layout, $"{table}.{name}");
            _shown[index] = new TableColumn(name, column.Type, null);
        }
    }

    public TableColumn[] All => [new(Key, "VARCHAR", null), .. _shown.OfType<TableColumn>()];

    /// <summary>Writes a row of the columns that have no fault. The key is in UTF-8, and the value has the stored members.</summary>
    /// <exception cref="ColumnRefusedException">A column cannot have its value.</exception>
    public void Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ValueVector[] targets, int row)
    {
        targets[0].SetBytes(row, key);
        if (_members.IsNull(value))
        {
            Array.ForEach(targets[1..], target => target.SetNull(row));
            return;
        }

        int at = _members.Start;
        for (int index = 0, next = 1; index < _found; index++)
        {
            try
            {
                if (_members.IsStored(value, at, index))
                {
                    at += _writers[index]?.Write(value[at..], targets[next++], row) ?? _all[index].Layout.Measure(value[at..]);
                }
                else
                {
                    _writers[index]?.Write(_members.InitialOf(index), targets[next++], row);
                }
            }
            catch (Exception error) when (IsFault(error))
            {
                Refuse(index, Encoding.UTF8.GetString(key), error);
                throw new ColumnRefusedException();
            }
        }

        if (_found == _all.Length && at != value.Length)
        {
            throw new InvalidDataException(
                $"The state of the key '{Encoding.UTF8.GetString(key)}' is not as its contract describes it. Export a query of that ring instead.");
        }
    }

    private static bool IsFault(Exception error) => error is OverflowException or InvalidDataException or MigrationException or FormatException
        or JsonException or ArgumentException or IndexOutOfRangeException;

    private void Refuse(int index, string key, Exception error)
    {
        const string Advice = "Leave out this column, or export a query that returns it.";
        if (_writers[index] is null)
        {
            // Not even its length can be read.
            for (; _found > index; _found--)
            {
                Refuse(_found - 1, $"because it is stored after {_all[index].Name}, whose length only your code can tell. {Advice}");
            }

            return;
        }

        string asText = $"Select from {TextSchema}.{SqlText.Name(_table)}, which has such values whole, as strings. "
            + "There, a cast such as value::decimal(28, 9) rounds a decimal.";
        Refuse(index, $"for the key '{key}': {error.Message} {(error is OverflowException ? asText : Advice)}");
    }

    private void Refuse(int index, string fault)
    {
        if (_writers[index] is not null)
        {
            _writers[index] = null;
            _shown[index] = _shown[index]! with { Fault = PlainText.Escape($"{_table}.{_shown[index]!.Name} cannot be read {fault}") };
        }
    }
}
