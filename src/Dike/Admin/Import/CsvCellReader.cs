using System.Text.Json;

namespace Dike.Import;

/// <summary>Takes the quotes, escapes and protection off the cells of one file, and tells null from text.</summary>
internal sealed class CsvCellReader
{
    private static readonly Cell Null = new(null, JsonElement.Parse("null"));

    private readonly CsvHeader _header;
    private readonly int _key;
    private readonly HashSet<int> _used;
    private readonly bool _isProtected;
    private readonly bool _isPadded;
    private readonly bool _mayHaveEscapes;
    private readonly bool _isNullUnknown;
    private readonly string? _null;

    public CsvCellReader(CsvHeader header, ColumnMap columns, DikeImportFormat format, string? nullText)
    {
        _header = header;
        _key = columns.Key;
        _used = [_key, .. columns.OfMembers];
        _isProtected = header.IsProtected;
        IsFromDatabase = format is DikeImportFormat.Postgres or DikeImportFormat.PostgresText;
        QuotesAll = !IsFromDatabase && header.Cells[columns.Key].Contains('"', StringComparison.Ordinal);
        string[] own = [.. header.Cells.Where((_, index) => !columns.IsAdded(index))];
        _isPadded = !IsFromDatabase && (header.IsFramed || (own.Length > 1 && own.Skip(1).All(cell => cell.StartsWith(' '))));
        _mayHaveEscapes = format == DikeImportFormat.Detect && !_isProtected && (header.Syntax.Separator == '\t' || nullText == PostgresText.Null);
        _isNullUnknown = nullText is null && !IsFromDatabase && !_isProtected;
        _null = format switch
        {
            DikeImportFormat.Postgres => nullText ?? "",
            DikeImportFormat.PostgresText => nullText ?? PostgresText.Null,
            _ => nullText is "" ? null : nullText,
        };
    }

    /// <summary>Whether a database wrote the file, so that it has no padding, empty lines or totals.</summary>
    public bool IsFromDatabase { get; }

    /// <summary>Whether the header is in quotes, so that quotes say nothing about a cell.</summary>
    public bool QuotesAll { get; }

    /// <summary>Whether it is a table for people to read, with bars and padding between its cells.</summary>
    public bool IsDrawn => _isPadded && _header.Syntax.Separator == '|';

    /// <exception cref="FormatException">The cell is damaged, or has two meanings.</exception>
    public Cell Read(string raw, int column)
    {
        if (raw.Contains(SourceText.Undecodable, StringComparison.Ordinal))
        {
            throw new FormatException(SourceText.EncodingAdvice);
        }

        if (!_header.Syntax.HasQuotes)
        {
            return raw == _null ? Null : new Cell(PostgresText.Unescape(raw));
        }

        string trimmed = raw.Trim();
        if (IsQuoted(trimmed))
        {
            string inner = trimmed[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal);
            return inner.Length == 0 && QuotesAll ? Empty() : Unprotected(inner);
        }

        if (trimmed.StartsWith('"') || raw.AsSpan().ContainsAny(_header.Syntax.Separator, '\r', '\n'))
        {
            throw new FormatException(CsvSyntax.QuoteAdvice);
        }

        string text = _isPadded ? trimmed : raw;
        if (text == _null)
        {
            return Null;
        }

        if (_used.Contains(column))
        {
            RefuseAmbiguous(text, isKey: column == _key);
        }

        return text.Length == 0 ? Empty() : Unprotected(text);
    }

    private static bool IsQuoted(string cell) =>
        cell is ['"', .., '"'] && cell.AsSpan(1, cell.Length - 2).Count('"') == 2 * cell.AsSpan(1, cell.Length - 2).Count("\"\"");

    /// <summary>A file that has a word for null means an empty string by an empty cell.</summary>
    private Cell Empty() => _null is null || _isProtected ? default : new Cell("");

    private Cell Unprotected(string text) => new(_isProtected ? SpreadsheetText.Unprotect(text) : text);

    private void RefuseAmbiguous(string text, bool isKey)
    {
        if (_mayHaveEscapes && (PostgresText.HasEscapes(text) || (text == PostgresText.Null && _isNullUnknown)))
        {
            throw new FormatException(
                "it looks like PostgreSQL's text format. Give --format postgres-text, or --format csv to keep backslashes (Format).");
        }

        if (_isNullUnknown && text is "NULL" or PostgresText.Null)
        {
            throw new FormatException($"{text} can be null or text. Give --null '{text}', or --null '' if it is text (Null).");
        }

        if (!isKey || IsFromDatabase)
        {
            return;
        }

        if (!_isProtected && (text.AsSpan().Trim().Length < text.Length || text.StartsWith('\ufeff')))
        {
            throw new FormatException("the key begins or ends with a space or a byte-order mark. Remove it, or put the key in quotes.");
        }

        if (NumberText.IsRounded(text))
        {
            throw new FormatException(
                $"the key '{text}' looks like a number that a spreadsheet has rounded. Restore its digits, or put it in quotes.");
        }
    }
}
