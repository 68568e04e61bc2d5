using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dike.Import;
using Dike.Migration;
using static System.FormattableString;

namespace Dike.Cli.Export;

/// <summary>Writes what PostgreSQL's <c>COPY FROM</c> reads with <c>CSV HEADER</c>. Enum values are in snake case.</summary>
/// <param name="keyColumn">The column of the keys.</param>
/// <param name="columns">The table's columns in their order. COPY goes by position, so any other order could swap two of them unnoticed.</param>
internal sealed partial class PostgresCells(string keyColumn, string[] columns) : ICsvFormat
{
    private readonly int _key = IndexOf(columns, keyColumn);

    /// <summary>The member for each column, or -1 for the key's.</summary>
    private int[] _members = [];

    public string Header(string[] members)
    {
        _members = Array.ConvertAll(columns, column => IndexOf(members, column));
        if (columns.Where((_, index) => _members[index] < 0 && index != _key).FirstOrDefault() is { } unknown)
        {
            throw new UsageException($"--columns: '{unknown}' is not --key, and none of ({string.Join(", ", members.Select(SnakeCase))}).");
        }

        return Line(columns);
    }

    public string Row(string key, ExportedCell[] cells)
    {
        string?[] texts = Array.ConvertAll(_members, member => member < 0 ? key : TextOf(cells[member]));
        if (_key >= 0 && texts[_key] is null)
        {
            throw new InvalidDataException($"The query returns null for the key '{key}', or for its member '{keyColumn}'. Make it return a row.");
        }

        if (_key >= 0 && texts[_key] != key)
        {
            throw new InvalidDataException($"The key '{key}' differs from its member '{keyColumn}'. Give --key another column, or leave it out.");
        }

        return Line(texts);
    }

    private static int IndexOf(string[] names, string name) => Array.FindIndex(names, one => ColumnMatcher.Fold(one) == ColumnMatcher.Fold(name));

    private static string? TextOf(ExportedCell cell) => cell.IsJsonNull ? "null" : TextOf(cell.Type, cell.Value);

    private static string SnakeCase(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);

    private static string? TextOf(Layout type, JsonNode? value) => value is null ? null : type switch
    {
        { Form: LayoutForm.Nullable } => TextOf(type.Item, value),
        { Form: LayoutForm.Enum } => string.Join(',', value.ToString().Split(", ").Select(SnakeCase)),
        { Kind: "TimeSpan" } => Interval(TimeSpan.Parse(value.ToString(), CultureInfo.InvariantCulture)),
        { IsSimple: true } => value.ToString(),
        { IsBytes: true } => @"\x" + Convert.ToHexStringLower(Convert.FromBase64String(value.ToString())),
        { IsWrapper: true } => TextOf(type.Members[0].Layout, value.AsObject().GetAt(0).Value),
        _ when PostgresArray.IsList(type) => $"{{{string.Join(',', value.AsArray().Select(item => ItemOf(type.Item, item)))}}}",
        _ => value.ToJsonString(RowWriter.Compact),
    };

    private static string ItemOf(Layout type, JsonNode? value)
    {
        if (TextOf(type, value) is not { } text)
        {
            return type.Kind == "JsonElement" ? "\"null\"" : "NULL";
        }

        if (PostgresArray.IsList(type.Form == LayoutForm.Nullable ? type.Item : type))
        {
            return text;
        }

        return $"\"{text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
    }

    /// <summary>Both parts have the sign, so that every IntervalStyle reads them alike.</summary>
    private static string Interval(TimeSpan span)
    {
        var time = new TimeSpan(span.Ticks % TimeSpan.TicksPerDay);
        return span.Days == 0 ? time.ToString() : Invariant($"{span.Days} days {time}");
    }

    /// <summary>Quotes tell an empty string from NULL, and <c>\.</c> from the end of the data.</summary>
    private static string Cell(string? text) => text switch
    {
        null => "",
        "" or @"\." => CsvSyntax.Quote(text),
        _ => text.AsSpan().ContainsAny("\",\r\n") ? EndOfData().Replace(CsvSyntax.Quote(text), "\"$0\"") : text,
    };

    /// <summary>psql stops at this line even within quotes. PostgreSQL lets a value leave and enter quotes, which hides the line.</summary>
    [GeneratedRegex(@"(?<=\n)\\\.(?=\r?\n)")]
    private static partial Regex EndOfData();

    private static string Line(IEnumerable<string?> texts) => string.Join(',', texts.Select(Cell)) + "\n";
}
