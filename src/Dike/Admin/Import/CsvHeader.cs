namespace Dike.Import;

/// <summary>The header of a CSV file, and what it says about the cells below it.</summary>
internal sealed class CsvHeader
{
    private const int MostTitleLines = 50;

    private CsvHeader(int line, CsvSyntax syntax, string[] cells)
    {
        Line = line;
        Syntax = syntax;
        Cells = cells;
        Names = Array.ConvertAll(cells, NameOf);
        IsRejects = Array.Exists(Names, name => name.StartsWith(CsvRejects.KeyMark, StringComparison.Ordinal));
        if (IsRejects)
        {
            Names = Array.ConvertAll(cells, CsvRejects.NameOf);
        }
    }

    public int Line { get; }

    public CsvSyntax Syntax { get; }

    /// <summary>As they are in the file.</summary>
    public string[] Cells { get; }

    public string[] Names { get; }

    /// <summary>Whether <see cref="CsvRejects"/> wrote it. The rejected rows of release 0.4 are plain CSV.</summary>
    public bool IsRejects { get; }

    /// <summary>Whether a leading apostrophe only protects a cell from spreadsheets.</summary>
    public bool IsProtected => IsRejects || Names.Contains(ColumnMatcher.ExportedKey);

    /// <summary>Whether a bar begins and ends it, as in the tables of Markdown and MySQL.</summary>
    public bool IsFramed => Syntax.Separator == '|' && Names is ["", _, .., ""];

    public static string NameOf(string cell) => cell.Trim().Trim('"').Trim();

    /// <summary>The first line and separator that fit the command best.</summary>
    public static CsvHeader Find(SourceText source, ColumnMatcher matcher, DikeImportFormat format, int? givenLine)
    {
        int? onlyLine = givenLine ?? (format is DikeImportFormat.Postgres or DikeImportFormat.PostgresText ? 1 : null);
        CsvSyntax[] syntaxes = format == DikeImportFormat.PostgresText
            ? [new('\t', HasQuotes: false)]
            : [.. CsvSyntax.Separators.Select(separator => new CsvSyntax(separator))];
        IEnumerable<CsvHeader> candidates =
            from line in source.Lines().Take(onlyLine ?? MostTitleLines).Index()
            where line.Index + 1 >= (onlyLine ?? 1)
            from syntax in syntaxes
            select new CsvHeader(line.Index + 1, syntax, HasTooManyCells(line.Item, syntax) ? [] : syntax.Split(line.Item));
        return candidates.MaxBy(one => matcher.Score(one.Names)) ?? new CsvHeader(onlyLine ?? 1, syntaxes[0], []);
    }

    /// <summary>Whether a line above the header cannot be data. A sort or a join of two files can put rows there.</summary>
    /// <param name="line">Is not empty.</param>
    /// <param name="isSetApart">Whether an empty line lies between it and the header, which no sort leaves there.</param>
    /// <param name="matcher">Knows the command.</param>
    /// <param name="columns">This header's.</param>
    /// <param name="isValid">Whether cells would be a valid row.</param>
    public bool IsTitle(string line, bool isSetApart, ColumnMatcher matcher, ColumnMap columns, Func<string[], bool> isValid) =>
        line is ['s', 'e', 'p', '=', _] || (IsFramed && RowLabels.Rule().IsMatch(line.Trim()))
        || IsOneCell(line, isSetApart, matcher, columns) || IsPreamble(line, isSetApart, matcher, isValid);

    /// <summary>A line of several cells needs two of three signs: it is set apart, it reads like a title, and it is no valid row.</summary>
    private bool IsPreamble(string line, bool isSetApart, ColumnMatcher matcher, Func<string[], bool> isValid)
    {
        CsvSyntax[] syntaxes = [.. CsvSyntax.Separators.Select(separator => new CsvSyntax(separator))];
        if (line.AsSpan().Count('"') % 2 != 0 || Array.Exists(syntaxes, syntax => HasTooManyCells(line, syntax)))
        {
            return false;
        }

        // A joined file can have another separator, and fewer or more columns.
        string[][] splits = Array.ConvertAll(syntaxes, syntax => syntax.Split(line));
        if (Array.Exists(splits, cells => matcher.KeyOf(Array.ConvertAll(cells, NameOf)) >= 0))
        {
            return false;
        }

        string first = NameOf(Syntax.Split(line).FirstOrDefault(""));
        bool isProse = line.Contains($"{Syntax.Separator} ", StringComparison.Ordinal) && !Array.Exists(Cells, cell => cell.StartsWith(' '));
        bool isLabelled = isProse || (first.Length <= RowLabels.Longest && RowLabels.Note().IsMatch(first));
        bool isRow = splits.Where(cells => cells.Length > 1 || !line.AsSpan().ContainsAny(CsvSyntax.Separators))
            .Any(cells => isValid([.. cells.Concat(Enumerable.Repeat("", Cells.Length)).Take(Cells.Length)]));
        return isRow ? isSetApart && isLabelled : isSetApart || isLabelled || NamesGroups(line);
    }

    /// <summary>Cells that a sheet has merged above several columns leave gaps between their names.</summary>
    private bool NamesGroups(string line)
    {
        string[] cells = Syntax.Split(line);
        return !line.Any(char.IsDigit) && cells.Count(CsvSyntax.IsBlank) * 2 >= cells.Length;
    }

    private bool IsOneCell(string line, bool isSetApart, ColumnMatcher matcher, ColumnMap columns)
    {
        // The second line of a quoted value would look like one cell.
        bool hasQuotes = line.AsSpan().Count('"') % 2 == 0;
        foreach (CsvSyntax syntax in CsvSyntax.Separators.Select(separator => new CsvSyntax(separator, hasQuotes)))
        {
            // In a file with another separator, "Deposits, March" is one cell.
            string text = syntax.Separator == Syntax.Separator ? line : line.Replace($"{syntax.Separator} ", " ", StringComparison.Ordinal);
            if (HasTooManyCells(text, syntax) || syntax.Split(text).Count(cell => !CsvSyntax.IsBlank(cell)) > 1)
            {
                return false;
            }
        }

        string[] cells = Array.ConvertAll(Syntax.Split(line), NameOf);
        if (matcher.KeyOf(cells) >= 0)
        {
            return false;
        }

        if (isSetApart && Cells.Length > 1)
        {
            return true;
        }

        if (cells.Length < Cells.Length)
        {
            return matcher.NeedsMoreThanKey(columns, hasEmptyCells: false);
        }

        return cells[columns.Key].Length == 0 || matcher.NeedsMoreThanKey(columns, hasEmptyCells: true);
    }

    private static bool HasTooManyCells(string line, CsvSyntax syntax) => line.AsSpan().Count(syntax.Separator) >= RowLimits.Columns;
}
