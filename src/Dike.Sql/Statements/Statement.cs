using System.Globalization;
using System.Text.Json;
using Dike.Sql.Columns;
using Dike.Sql.Engine;
using Dike.Sql.Tables;

namespace Dike.Sql.Statements;

/// <summary>One statement that only reads, by the syntax tree of DuckDB's own parser. Nothing is bound or run to find that out.</summary>
internal sealed class Statement
{
    /// <summary>The other table functions read files, change settings, or run SQL from a string, whose tables the tree lacks.</summary>
    private static readonly HashSet<string> DataFunctions = new(StringComparer.OrdinalIgnoreCase)
    {
        "unnest", "range", "generate_series", "repeat", "repeat_row", "json_each", "json_tree", "pg_timezone_names", "pragma_version",
        "duckdb_functions", "duckdb_keywords", "duckdb_memory", "duckdb_settings", "duckdb_temporary_files", "duckdb_types",
    };

    /// <summary>What describes the columns of all tables. The last is <c>show all tables</c>.</summary>
    private static readonly HashSet<string> CatalogNames = new(StringComparer.OrdinalIgnoreCase)
    {
        "information_schema", "pg_catalog", "pg_attribute", "pg_class", "pg_tables", "sqlite_master", "sqlite_schema",
        "duckdb_columns", "duckdb_tables", "duckdb_views", "pragma_table_info", "__show_tables_expanded",
    };

    private readonly (string Schema, string Name)[] _tables;
    private readonly bool _readsCatalog;
    private readonly bool _onlyDescribes;

    private Statement(JsonElement tree, string[] tableFunctions)
    {
        _tables = [.. tree.Objects().Select(node => (node.Text("schema_name"), Name: node.Text("table_name"))).Where(table => table.Name != "")];
        _readsCatalog = CatalogNames.Overlaps(_tables.SelectMany(table => new[] { table.Schema, table.Name }).Concat(tableFunctions));
        JsonElement source = tree.At("node", "from_table");
        _onlyDescribes = source.Text("show_type") == "DESCRIBE" && source.Objects().Count(IsTable) == tree.Objects().Count(IsTable);

        static bool IsTable(JsonElement node) => node.Text("type") == "BASE_TABLE";
    }

    /// <returns>Null if the text has only comments.</returns>
    /// <exception cref="SqlException">It has a syntax error, does more than read, or has several statements.</exception>
    public static Statement? Parse(Database database, string text)
    {
        if (text.Contains('\0', StringComparison.Ordinal))
        {
            throw new SqlException("The statement has a NUL character. Write it as chr(0), and save scripts as UTF-8.");
        }

        JsonElement tree = JsonTree.SyntaxOf(database, text);
        if (tree.Text("error_type") == "parser")
        {
            throw new SqlException($"Parser Error: {tree.Text("error_message")}", OffsetOf(tree.Text("position"), text));
        }

        if (tree.Text("error_type") != "")
        {
            throw new SqlException(
                "dike sql only reads: it runs select, show, describe and summarize. To change data, select the new values and give them to "
                + "'dike import'. A pivot needs its list of values, as in 'on year in (2025, 2026)'.");
        }

        JsonElement[] statements = tree.At("statements").Items();
        if (statements is [_, _, ..])
        {
            throw new SqlException("Give one statement. For several over one copy, pass them on standard input.");
        }

        string[] functions = [.. tree.Objects().Select(node => node.Text("function", "function_name")).Where(name => name != "")];
        if (Array.Find(functions, name => !DataFunctions.Contains(name) && !CatalogNames.Contains(name)) is { } other)
        {
            throw new SqlException($"dike sql only reads the rings, so it has no table function {other}. To join with files, write Parquet first.");
        }

        return statements is [] ? null : new Statement(statements[0], functions);
    }

    /// <summary>Whether it needs the table's columns.</summary>
    public bool Needs(TableDefinition table) => Names(table) || (_readsCatalog && !table.IsText);

    /// <summary>Whether it also needs the rows.</summary>
    public bool Reads(TableDefinition table) => Names(table) && !_onlyDescribes;

    /// <summary>The parser counts characters, and the rest of DuckDB counts bytes.</summary>
    private static int? OffsetOf(string position, string text) => position == ""
        ? null
        : text.EnumerateRunes().Take(int.Parse(position, CultureInfo.InvariantCulture)).Sum(rune => rune.Utf8SequenceLength);

    private bool Names(TableDefinition table) => _tables.Any(named => named.Name.Equals(table.Name, StringComparison.OrdinalIgnoreCase)
        && named.Schema.Equals(RowColumns.TextSchema, StringComparison.OrdinalIgnoreCase) == table.IsText);
}
