using System.Text.RegularExpressions;
using Dike.Sql.Engine;
using Dike.Sql.Tables;

namespace Dike.Sql.Tool;

/// <summary>What to do about the errors of DuckDB that Dike's tables provoke.</summary>
internal static class Hints
{
    public static IEnumerable<string> For(SqlException error, string statement, Catalog catalog, Database database)
    {
        if (Says("Parser Error"))
        {
            return Unquoted(error, statement, catalog, database);
        }

        if (Says("INSTALL ") && Says("LOAD "))
        {
            return ["dike sql loads no extension. Write Parquet, and read that with DuckDB itself."];
        }

        if (catalog.IsPartial && Says("Table with name"))
        {
            return ["Only the rings that --ring names are tables."];
        }

        if (Says("Overflow in HUGEINT") || (Says("Overflow in") && Says("of DECIMAL")) || Says("Needed scale"))
        {
            return ["A DECIMAL has 38 digits, and a product has the places of all its factors. Round a factor first, as in round(price * rate, 4)."];
        }

        if (Says("'sum(INTERVAL)'"))
        {
            return ["Sum the microseconds, as in to_microseconds(sum(epoch_us(took))::bigint)."];
        }

        return Says("to DECIMAL(38,0)") ? ["Parquet has no number of more than 38 digits. Cast it to VARCHAR."] : [];

        bool Says(string words) => error.Message.Contains(words, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The parser stops at a table whose name is a keyword, but often only after such a column.</summary>
    private static string[] Unquoted(SqlException error, string statement, Catalog catalog, Database database)
    {
        var keywords = new HashSet<string>(
            database.ReadTexts("select keyword_name from duckdb_keywords() where keyword_category in ('reserved', 'type_function')"),
            StringComparer.OrdinalIgnoreCase);
        IEnumerable<string> tables = catalog.Tables.Select(table => table.Name).Where(name => MayBeTheCause(name) && IsUnquoted(name));
        IEnumerable<string> columns = catalog.Rings.Where(ring => statement.Contains(ring, StringComparison.OrdinalIgnoreCase))
            .SelectMany(catalog.ColumnsOf).Distinct().Where(name => keywords.Contains(name) && IsUnquoted(name));
        return
        [
            .. tables.Select(name => $"If you mean the table {name}, write it as {SqlText.Name(name)}."),
            .. columns.Select(name => $"If you mean the column {name}, write it as {SqlText.Name(name)}."),
        ];

        bool MayBeTheCause(string name) => (keywords.Contains(name) && error.Message.Contains($"\"{name}\"", StringComparison.OrdinalIgnoreCase))
            || !name.All(letter => char.IsLetterOrDigit(letter) || letter == '_');

        bool IsUnquoted(string name) =>
            Regex.IsMatch(statement, $"""(?<![\w"']){Regex.Escape(name)}(?![\w"'])""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
    }
}
