using System.Text.RegularExpressions;

namespace Dike.Import;

/// <summary>Reports lines below the header that would pass for rows: another header, a rule, totals or a footer. It never skips one.</summary>
internal sealed partial class FalseRows(CsvHeader header, ColumnMap columns, CsvCellReader cells, ColumnMatcher matcher, ImportFaults faults)
{
    private const string Advice = "Delete it. If it is data, give --all-rows (AllRows).";
    private const int LongestLabel = 100;

    private readonly bool _quotesOrProtectsAll = cells.QuotesAll || header.IsProtected;
    private (long Line, string[] Cells, bool FollowsGap)? _last;

    /// <summary>Whether a last row with this key is refused.</summary>
    public static bool IsFooter(string key) => key.Length <= LongestLabel && Footer().IsMatch(key.Trim());

    public void Add(long line, string[] raw, bool followsGap)
    {
        bool isFirst = _last is null;
        _last = (line, raw, followsGap);
        if (WasRejected(raw))
        {
            return;
        }

        if (IsHeader(raw))
        {
            faults.Add(line, null, "it repeats the header, or is that of another file. " + Advice);
        }
        else if (!cells.IsFromDatabase && isFirst && Rule().IsMatch(Label(raw[columns.Key])))
        {
            faults.Add(line, null, "it looks like a line below the header. " + Advice);
        }
        else if (!cells.IsFromDatabase && !_quotesOrProtectsAll && Total().IsMatch(Label(raw[columns.Key])))
        {
            faults.Add(line, null, "it looks like a row of totals. " + Advice);
        }
        else
        {
            return;
        }

        // The line has its fault, also if it is the last.
        _last = (line, [], false);
    }

    public void End()
    {
        if (cells.IsFromDatabase || _last is not (long line, [_, ..] raw, bool followsGap) || WasRejected(raw))
        {
            return;
        }

        bool isNote = followsGap && raw.Length > 1 && raw.Count(cell => !CsvSyntax.IsBlank(cell)) == 1;
        if (isNote || IsFooter(Label(raw[columns.Key])) || IsFooter(Label(raw[0])))
        {
            faults.Add(line, null, "it looks like a row of totals, or a footer. " + Advice);
        }
    }

    /// <summary>What no list of keys is likely to have, so it counts in any row.</summary>
    [GeneratedRegex(@"^(Totals?|TOTALS?|(?i:(grand |sub-? ?)totals?|zwischensumme|gesamtergebnis)):?$", RegexOptions.CultureInvariant)]
    private static partial Regex Total();

    [GeneratedRegex(
        @"^((grand |sub-? ?)?totals?([ :].*)?|.+ total:?"
            + @"|(sum|summe|gesamt(summe|ergebnis)?|total[et]|totaal|summa|suma|soma|somme|razem|average|итого|всего|合計|合计|总计|総計|합계) ?:?"
            + @"|\([0-9]+ \p{L}[\p{L} ()]*\)|[0-9]+ (row|record)s?\b.*|end of (file|report)|\\\.)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Footer();

    [GeneratedRegex("^[-=+:]{2,}$")]
    private static partial Regex Rule();

    private static ReadOnlySpan<char> Bare(string cell) => cell.AsSpan().Trim("\ufeff\" ");

    private bool WasRejected(string[] raw) => columns.Origin >= 0 && Bare(raw[columns.Origin]).StartsWith("line ", StringComparison.Ordinal);

    /// <summary>Quotes mark a cell as data, unless all cells have them.</summary>
    private string Label(string cell) =>
        cell.Length > LongestLabel || (cell.Contains('"', StringComparison.Ordinal) && !cells.QuotesAll) ? "" : CsvHeader.NameOf(cell);

    private bool IsHeader(string[] raw)
    {
        if (raw.AsSpan(1).SequenceEqual(header.Cells.AsSpan(1)) && raw[0].TrimStart('\ufeff') == header.Cells[0])
        {
            return true;
        }

        // The header of a joined file can have other columns, and another order, case or quoting.
        string keyName = columns.Names[columns.Key];
        if (!cells.IsFromDatabase && !header.IsProtected && Label(raw[columns.Key]).Equals(keyName, StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        int key = Array.FindIndex(raw, cell => Bare(cell).Equals(keyName, StringComparison.OrdinalIgnoreCase));
        return key >= 0 && raw.Where((_, index) => index != key).Any(cell => matcher.IsKnown(columns.Owner, Bare(cell).ToString()));
    }
}
