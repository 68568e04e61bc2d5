using System.Globalization;
using Spectre.Console;

namespace Dike.Cli.Log;

/// <summary>Tables of bounded length: of long ones the last rows are shown, and how many were left out.</summary>
/// <param name="terminal">The streams.</param>
/// <param name="most">How many rows a table has at most.</param>
internal sealed class RowTables(Terminal terminal, int most)
{
    /// <summary>Writes how many rows there are, and the table.</summary>
    /// <param name="title">What the rows are.</param>
    /// <param name="rows">The rows.</param>
    /// <param name="columns">The names of the columns.</param>
    /// <param name="cells">The cells of a row; null for nothing.</param>
    /// <param name="found">How many rows there are, if <paramref name="rows"/> has only the last.</param>
    public void Write<T>(string title, IReadOnlyCollection<T> rows, string[] columns, Func<T, string?[]> cells, long? found = null)
    {
        long all = found ?? rows.Count;
        int shown = Math.Min(rows.Count, most);
        terminal.Output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{all:N0} {title}{(shown < all ? $", the last {shown} of them (--rows COUNT shows more)" : "")}"));
        if (shown == 0)
        {
            return;
        }

        var table = new Table();
        foreach (string column in columns)
        {
            table.AddColumn(new TableColumn(column).RightAligned());
        }

        foreach (T row in rows.Skip(rows.Count - shown))
        {
            table.AddRow([.. cells(row).Select(cell => Markup.Escape(PlainText.Escape(cell ?? "-", keepsLayout: true)))]);
        }

        terminal.Results.Write(table);
    }
}
