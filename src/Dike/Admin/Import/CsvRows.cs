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
    private readonly FalseRows _falseRows;
    private readonly ImportFaults _ignored = ImportFaults.Silent();
    private readonly Func<SourceRow, bool> _fits;
    private readonly int _leastCells;

    /// <summary>Reads the header. The last argument says whether a row's values fit the command, in any reading.</summary>
    public CsvRows(
        SourceText source, ColumnMatcher matcher, DikeImportOptions options, ImportFaults faults, SkippedLines skipped, Func<SourceRow, bool> fits)
    {
        _fits = fits;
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
        _falseRows = new FalseRows(_header, _columns, _cells, matcher, IsValid)
        {
            Faults = faults,
            Skipped = skipped,
            TakesAllRows = options.AllRows,
        };
        SkipTitle(matcher, isHeaderGiven: headerLine is not null);
    }

    public char Separator => _header.Syntax.Separator;

    public string RejectsHeader(string readings) => _rejects.Header(readings);

    public string Rejected(string text, string origin, string error, string readings) => _rejects.Row(text, origin, error, readings);

    public IEnumerable<SourceRow> Read()
    {
        foreach ((long line, string[] raw, _) in _falseRows.Sift(Lines()))
        {
            if (Parse(line, raw, _faults) is { } cells)
            {
                yield return new SourceRow(line, _columns, cells, string.Join(Separator, raw));
            }
        }
    }

    private bool IsValid(string[] raw) => Parse(line: 0, raw, _ignored) is { } cells && _fits(new SourceRow(0, _columns, cells, ""));

    private IEnumerable<CsvLine> Lines()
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
            else
            {
                yield return new CsvLine(line, raw, followsGap);
                followsGap = false;
            }
        }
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
            else if (isHeaderGiven || _header.IsTitle(line, isSetApart: index < lastEmpty, matcher, _columns, IsValid))
            {
                _skipped.Add(index + 1, "above the header", line);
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

    /// <summary>Names a column without a header, such as the index of a data frame, unless its value may have slipped out of another cell.</summary>
    private bool LeavesOut(int column, bool isNamed)
    {
        if (column < _columns.Names.Length && _columns.IgnoresUnnamed)
        {
            return true;
        }

        if (column >= _leastCells || !_columns.IsComplete || (column == 0 && _header.IsFramed))
        {
            return false;
        }

        if (isNamed)
        {
            _skipped.AddColumn($"column {column + 1} without a header");
        }

        return true;
    }

    private Cell[]? Parse(long line, string[] raw, ImportFaults faults)
    {
        long before = faults.Count;
        string[] names = _columns.Names;
        var cells = new Cell[raw.Length];
        for (int index = 0; index < raw.Length; index++)
        {
            string name = index < names.Length ? names[index] : "";
            if (name.Length == 0 && !CsvSyntax.IsBlank(raw[index]) && !LeavesOut(index, isNamed: faults != _ignored))
            {
                faults.Add(line, $"column {index + 1}", $"it has no header. Name it, or put a value with '{Separator}' in quotes.");
                continue;
            }

            try
            {
                cells[index] = _cells.Read(raw[index], index);
            }
            catch (FormatException error)
            {
                faults.Add(line, ImportFaults.Column(index, name), error.Message);
            }
        }

        if (faults.Count == before && raw.Length < _leastCells)
        {
            faults.Add(line, ImportFaults.Column(raw.Length, names[raw.Length]), "the row ends before it. Complete the row, or delete it.");
        }

        if (faults.Count == before && _columns.Check >= 0 && CsvRejects.FindDamage(cells[_columns.Check].Text ?? "", cells) is { } damage)
        {
            faults.Add(line, ImportFaults.Column(_columns.Check, ColumnMatcher.Check), damage);
        }

        return faults.Count == before ? cells : null;
    }
}
