using nietras.SeparatedValues;

namespace Dike.Import;

/// <summary>Reads the rows below the header of a CSV file.</summary>
internal sealed class CsvRows : IRowSource
{
    private readonly SourceText _source;
    private readonly ImportFaults _faults;
    private readonly SkippedLines _skipped;
    private readonly CsvHeader _header;
    private readonly ColumnMap _columns;
    private readonly CsvCellReader _cells;
    private readonly CsvRejects _rejects;
    private readonly FalseRows? _falseRows;
    private readonly int _leastCells;

    public CsvRows(SourceText source, ColumnMatcher matcher, DikeImportOptions options, ImportFaults faults, SkippedLines skipped)
    {
        _source = source;
        _faults = faults;
        _skipped = skipped;

        // Rejected rows are imported with the options of their source, but have a format of their own.
        DikeImportFormat format = source.IsRejects ? DikeImportFormat.Csv : options.Format;
        int? headerLine = source.IsRejects ? null : options.HeaderLine;
        _header = CsvHeader.Find(source, matcher, format, headerLine);
        using (StreamReader rows = OpenAtHeader())
        {
            source.Limits.Check(rows, _header.Line, _header.Syntax, faults);
        }

        _columns = matcher.Match(_header.Line, _header.Names)!;
        faults.ThrowIfAny();
        _leastCells = 1 + Array.FindLastIndex(_columns.Names, name => name.Length > 0);
        _cells = new CsvCellReader(_header, _columns, format, options.Null);
        _rejects = new CsvRejects(_header, _columns, _cells, options.Null);
        _falseRows = options.AllRows ? null : new FalseRows(_header, _columns, _cells, matcher, faults);
        SkipTitle(matcher, isHeaderGiven: headerLine is not null);
    }

    public char Separator => _header.Syntax.Separator;

    public string RejectsHeader => _rejects.Header;

    public string Rejected(string text, string origin, string error) => _rejects.Row(text, origin, error);

    public IEnumerable<SourceRow> Read()
    {
        using StreamReader text = OpenAtHeader();
        using SepReader? reader = Start(text);
        long next = _header.Line + 1;
        bool followsGap = false;
        while (reader is not null && MoveNext(reader, next))
        {
            long line = _header.Line - 1 + reader.Current.LineNumberFrom;
            next = _header.Line - 1 + reader.Current.LineNumberToExcl;
            string[] raw = reader.Current[..].ToStringsArray();
            if (!_cells.IsFromDatabase && Array.TrueForAll(raw, CsvSyntax.IsBlank))
            {
                _skipped.AddEmpty(line);
                followsGap = true;
            }
            else if (Parse(line, raw) is { } cells)
            {
                long before = _faults.Count;
                _falseRows?.Add(line, raw, followsGap);
                followsGap = false;
                if (_faults.Count == before)
                {
                    yield return new SourceRow(line, _columns, cells, string.Join(Separator, raw));
                }
            }
        }

        _falseRows?.End();
    }

    private StreamReader OpenAtHeader()
    {
        StreamReader text = _source.Open();
        for (int line = 1; line < _header.Line && !text.EndOfStream; line++)
        {
            text.ReadLine();
        }

        return text;
    }

    private void SkipTitle(ColumnMatcher matcher, bool isHeaderGiven)
    {
        IEnumerable<(int Index, string Line)> above = _source.Lines().Take(_header.Line - 1).Index();
        int lastEmpty = above.Where(one => IsEmpty(one.Line)).Select(one => one.Index).LastOrDefault();
        foreach ((int index, string line) in above)
        {
            if (IsEmpty(line))
            {
                _skipped.AddEmpty(index + 1);
            }
            else if (isHeaderGiven || _header.IsTitle(line, isSetApart: index < lastEmpty, matcher, _columns))
            {
                _skipped.AddTitle(index + 1, line);
            }
            else
            {
                _faults.Add(index + 1, null, $"it looks like a row or a header, but the header is in line {_header.Line}. Move it down, "
                    + $"or into a file of its own. To skip all lines above the header, give --header-line {_header.Line} (HeaderLine).");
            }
        }

        bool IsEmpty(string line) => line.All(one => one == Separator || one == '"' || char.IsWhiteSpace(one));
    }

    /// <summary>A reader after the header, or null if a quote in the header would swallow rows.</summary>
    private SepReader? Start(TextReader text)
    {
        if (_header.Syntax.HasQuotes && _header.Cells.Sum(cell => cell.AsSpan().Count('"')) % 2 != 0)
        {
            _faults.Add(_header.Line, null, "the header must be one line, or " + CsvSyntax.QuoteAdvice);
            return null;
        }

        SepReader reader = _header.Syntax.Options.From(text);
        reader.MoveNext();
        return reader;
    }

    private bool MoveNext(SepReader reader, long line)
    {
        try
        {
            return reader.MoveNext();
        }
        catch (NotSupportedException)
        {
            _faults.Add(line, null, "the row is too long, or " + CsvSyntax.QuoteAdvice);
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
            if (name.Length == 0 && !CsvSyntax.IsBlank(raw[index]) && !(index < names.Length && _columns.IgnoresUnnamed))
            {
                _faults.Add(line, $"column {index + 1}", $"it has no header. Name it, or put a value with '{Separator}' in quotes.");
                continue;
            }

            try
            {
                cells[index] = _cells.Read(raw[index], index);
            }
            catch (FormatException error)
            {
                _faults.Add(line, ImportFaults.Column(index, name), error.Message);
            }
        }

        if (_faults.Count == before && raw.Length < _leastCells)
        {
            _faults.Add(line, ImportFaults.Column(raw.Length, names[raw.Length]), "the row ends before it. Complete the row, or delete it.");
        }

        if (_faults.Count == before && _columns.Check >= 0 && CsvRejects.FindDamage(cells[_columns.Check].Text ?? "", cells) is { } damage)
        {
            _faults.Add(line, ImportFaults.Column(_columns.Check, ColumnMatcher.Check), damage);
        }

        return _faults.Count == before ? cells : null;
    }
}
