using System.Text;
using Dike.Cli.Export;
using Dike.Import;
using Dike.Sql.Columns;
using Dike.Sql.Engine;
using DuckDB.NET.Native;

namespace Dike.Sql.Output;

/// <summary>The CSV of an export, which a spreadsheet neither runs nor changes. The header <c>$key</c> tells an import so.</summary>
internal sealed class CsvFormat : ITextFormat
{
    private readonly SqlField[] _columns;
    private readonly StringBuilder _output;
    private readonly CsvCells _cells;
    private readonly int _key;

    public CsvFormat(SqlField[] columns, StringBuilder output, bool hasDecimalComma)
    {
        _columns = columns;
        _output = output;
        _cells = new CsvCells(hasDecimalComma);
        _key = Array.FindIndex(columns, column => column.Name.Equals(RowColumns.Key, StringComparison.OrdinalIgnoreCase));
        _output.Append('\ufeff');
        AddLine(columns.Select((column, index) => index == _key ? ColumnMatcher.ExportedKey : _cells.OfText(column.Name)));
    }

    public void Row(ValueVector[] values, int row)
    {
        string[] cells = new string[_columns.Length];
        foreach ((int index, (_, SqlType type)) in _columns.Index())
        {
            cells[index] = new Cell(type, values[index], row).Text switch
            {
                null => "",
                string key when index == _key => Guard(_cells.OfKey(key)),
                string number when Cell.IsFinite(type, number) => _cells.OfNumber(number, type.IsReal),
                string plain when IsPlain(type, plain) => plain,
                string text => Guard(_cells.OfText(text)),
            };
        }

        AddLine(cells);

        // With another separator, a line that begins with a negative number is one formula. Quotes keep a string from being its code.
        string Guard(string cell) => cells[0] is ['-', ..] && cell[0] != '"' ? CsvSyntax.Quote(cell) : cell;
    }

    public void End()
    {
    }

    private static bool IsPlain(SqlType type, string text) => type.Id == DuckDBType.Boolean
        || (type.Id is DuckDBType.Date or DuckDBType.Timestamp or DuckDBType.TimestampNs or DuckDBType.TimestampTz && char.IsAsciiDigit(text[0]));

    private void AddLine(IEnumerable<string> cells) => _output.AppendJoin(_cells.Separator, cells).Append("\r\n");
}
