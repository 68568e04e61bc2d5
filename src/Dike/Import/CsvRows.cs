using nietras.SeparatedValues;

namespace Dike.Import;

/// <summary>Finds the header and the separator of a CSV file, and reads the rows below it.</summary>
internal sealed class CsvRows : IRowSource
{
    private const int MostTitleLines = 50;
    private const string QuoteAdvice = "a quote is stray or not closed. Put the whole value in quotes, and double each quote within it.";

    private readonly SourceText _source;
    private readonly ImportFaults _faults;
    private readonly int _headerLine;
    private readonly string[] _header;
    private readonly ColumnMap _columns;
    private readonly bool _isExport;
    private readonly bool _isPadded;
    private readonly bool _quotesAll;

    public CsvRows(SourceText source, ColumnMatcher matcher, ImportFaults faults)
    {
        _source = source;
        _faults = faults;
        using StreamReader reader = source.Open();
        string[] lines = [.. Enumerable.Range(0, MostTitleLines).Select(_ => reader.ReadLine() ?? "")];
        (_headerLine, Separator, _header) = (
            from line in lines.Index()
            from separator in ",;\t|"
            select (Line: line.Index + 1, Separator: separator, Cells: Split(line.Item, separator)))
            .MaxBy(one => matcher.Score(NamesOf(one.Cells)));
        _columns = matcher.Match(_headerLine, NamesOf(_header))!;
        faults.ThrowIfAny();
        _isExport = _columns.Names.Contains(ColumnMatcher.ExportedKey);
        _isPadded = _header.Length > 1 && Own(_header).Skip(1).DefaultIfEmpty("").All(cell => cell.StartsWith(' '));
        _quotesAll = _header[_columns.Key].Contains('"');
        for (int line = 1; line < _headerLine; line++)
        {
            // A sort can move the header below rows, which must not pass for a title.
            string[] cells = NamesOf(Split(lines[line - 1], Separator));
            if (cells.Length >= _header.Length && cells[_columns.Key].Length > 0 && Filled(cells) > Filled(_columns.Names) / 2)
            {
                faults.Add(line, null, $"it looks like a row, but the header is in line {_headerLine}. Move it down, or delete it.");
            }
        }

        static int Filled(string[] cells) => cells.Count(cell => cell.Length > 0);
    }

    public char Separator { get; }

    public string RejectsHeader => "\ufeff" + Rejected(string.Join(Separator, Own(_header)), ColumnMatcher.Origin, ColumnMatcher.Error);

    public static string Quote(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public string Rejected(string text, string origin, string error) => $"{Quote(origin)}{Separator}{Quote(error)}{Separator}{text}\r\n";

    public IEnumerable<SourceRow> Read()
    {
        using StreamReader text = _source.Open();
        for (int line = 1; line < _headerLine; line++)
        {
            text.ReadLine();
        }

        using SepReader reader = OptionsOf(Separator).From(text);
        reader.MoveNext();
        long next = _headerLine + 1;
        (long Line, string Key) last = (0, "");
        while (MoveNext(reader, next))
        {
            long line = _headerLine - 1 + reader.Current.LineNumberFrom;
            next = _headerLine - 1 + reader.Current.LineNumberToExcl;
            string[] raw = CellsOf(reader);
            if (!Array.TrueForAll(raw, IsBlank) && Parse(line, raw) is { } cells)
            {
                last = (line, raw[_columns.Key].TrimEnd(':'));
                yield return new SourceRow(line, _columns, cells, string.Join(Separator, Own(raw)));
            }
        }

        if (!_isExport && _columns.Origin < 0 && last.Key is "Total" or "TOTAL" or "Totals" or "Grand Total" or "Sum" or "Summe" or "Gesamt")
        {
            _faults.Add(last.Line, null, $"it looks like a row of totals. Delete it, or put the key '{last.Key}' in quotes.");
        }
    }

    // Cells keep their quotes, which tell an empty string from null, and show a quote that has swallowed other rows.
    private static SepReaderOptions OptionsOf(char separator) => new(new Sep(separator)) { HasHeader = false, DisableColCountCheck = true };

    private static bool IsBlank(string cell) => cell.AsSpan().Trim() is "" or "\"\"" or "\u001a";

    private static string[] CellsOf(SepReader reader) => reader.Current[..].ToStringsArray();

    private static string[] NamesOf(string[] cells) => Array.ConvertAll(cells, cell => cell.Trim().Trim('"').Trim());

    private static string[] Split(string line, char separator)
    {
        using SepReader reader = OptionsOf(separator).FromText(line[..Math.Min(line.Length, 1 << 20)]);
        return reader.MoveNext() ? CellsOf(reader) : [];
    }

    private IEnumerable<string> Own(string[] cells) => cells.Where((_, index) => index != _columns.Origin && index != _columns.Error);

    private bool MoveNext(SepReader reader, long line)
    {
        try
        {
            return reader.MoveNext();
        }
        catch (NotSupportedException)
        {
            _faults.Add(line, null, "the row is too long, or " + QuoteAdvice);
            return false;
        }
    }

    private Cell[]? Parse(long line, string[] raw)
    {
        long before = _faults.Count;
        string[] names = _columns.Names;
        var cells = new Cell[raw.Length];
        for (int index = 0; index < raw.Length; index++)
        {
            string name = index < names.Length ? names[index] : "";
            if (name.Length == 0 && !IsBlank(raw[index]) && !(index < names.Length && _columns.IgnoresUnnamed))
            {
                _faults.Add(line, $"column {index + 1}", $"it has no header. Name it, or put a value with '{Separator}' in quotes.");
            }
            else if (Unquote(raw[index], index == _columns.Key, out cells[index]) is { } problem)
            {
                _faults.Add(line, ImportFaults.Column(index, name), problem);
            }
        }

        if (_faults.Count == before && raw.Length <= Array.FindLastIndex(names, name => name.Length > 0))
        {
            _faults.Add(line, ImportFaults.Column(raw.Length, names[raw.Length]), "the row ends before it. Complete the row, or delete it.");
        }
        else if (raw.AsSpan(1).SequenceEqual(_header.AsSpan(1)) && raw[0].TrimStart('\ufeff') == _header[0])
        {
            _faults.Add(line, null, "it repeats the header. Delete it.");
        }

        return _faults.Count == before ? cells : null;
    }

    /// <summary>Returns what is wrong with the cell, or null.</summary>
    private string? Unquote(string raw, bool isKey, out Cell cell)
    {
        cell = default;
        string trimmed = raw.Trim();
        string text = _isPadded ? trimmed : raw;
        bool isQuoted = trimmed is ['"', .., '"'] && !trimmed[1..^1].Replace("\"\"", "", StringComparison.Ordinal).Contains('"');
        if (isQuoted)
        {
            text = trimmed[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal);
        }
        else if (trimmed.StartsWith('"') || raw.AsSpan().ContainsAny(Separator, '\r', '\n'))
        {
            return QuoteAdvice;
        }
        else if (isKey && text != trimmed && !_isExport)
        {
            return "the key begins or ends with a space. Remove it, or put the key in quotes.";
        }
        else if (isKey && CellText.IsRounded(text))
        {
            return $"the key '{text}' looks like a number that a spreadsheet has rounded. Restore its digits, or put it in quotes.";
        }

        if (text.Length > 0 || (isQuoted && !_quotesAll))
        {
            cell = new Cell(_isExport && text.StartsWith('\'') ? text[1..] : text);
        }

        return text.Contains(SourceText.Undecodable, StringComparison.Ordinal) ? SourceText.EncodingAdvice : null;
    }
}
