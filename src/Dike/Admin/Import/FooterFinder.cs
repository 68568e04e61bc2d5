using System.Globalization;

namespace Dike.Import;

/// <summary>
/// Recognizes a footer that fills its cells as a row would. That takes two signs, because data can have any one of them:
/// a page number, a count of the rows, a word that reports use, or a key unlike the others.
/// </summary>
/// <param name="above">Knows the keys of the rows so far.</param>
internal sealed class FooterFinder(TotalsFinder above)
{
    /// <summary>After this many rows, it is unlikely that a key differs from all of them by chance.</summary>
    private const int ManyRows = 10;

    private string[] _previous = [];
    private long _pageBreaks;
    private long _rowsOfEarlierPages;

    public void AddRow(string[] raw) => _previous = raw;

    /// <summary>A repeated header lies ahead, so the next lines end a page.</summary>
    public void ExpectPageBreak() => _pageBreaks++;

    public void BeginPage() => _rowsOfEarlierPages = above.Rows;

    /// <summary>Whether a line has a sign of a footer, whatever the rows above it are.</summary>
    public static bool HasSign(string label, string[] raw) =>
        RowLabels.PageWord().IsMatch(label) || RowLabels.Trailer().IsMatch(label) || HasPageNumber(raw) || HasBarePageNumber(raw);

    /// <param name="label">The line's key, or else its first cell.</param>
    /// <param name="raw">Its cells.</param>
    /// <param name="isAtEnd">Whether it ends the file or a page.</param>
    public Suspicion? Find(string label, string[] raw, bool isAtEnd)
    {
        if (label.Length == 0 || above.Rows == 0)
        {
            return null;
        }

        if (FindPageNumber(label, raw, isAtEnd) is { } page)
        {
            _pageBreaks++;
            return page;
        }

        return isAtEnd ? FindCount(label, raw) ?? FindOddKey(label) : null;
    }

    private static IEnumerable<string> TextsOf(string[] raw) =>
        raw.Where(cell => cell.Length <= RowLabels.Longest && !CsvSyntax.IsBlank(cell)).Select(CsvHeader.NameOf);

    private static bool HasPageNumber(string[] raw) => TextsOf(raw).Any(RowLabels.PageNumber().IsMatch);

    private static bool HasBarePageNumber(string[] raw) => TextsOf(raw).Any(RowLabels.BarePageNumber().IsMatch);

    private static long? IntegerOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : null;

    private Suspicion? FindPageNumber(string label, string[] raw, bool isAtEnd)
    {
        const string Kind = "a page footer, because it has a page number";
        bool isUnusual = above.IsUnusual(label);
        if (RowLabels.PageWord().IsMatch(label))
        {
            // Page is also a name, so a lone number after it must be one that this page can have.
            string[] texts = [.. TextsOf(raw)];
            bool isSpread = RowLabels.Page().IsMatch(string.Join(' ', texts));
            bool isThisPage = texts is [_, string number] && IntegerOf(number) is > 0 and long page && page <= _pageBreaks + 1;
            if (isSpread || (isThisPage && (isUnusual || (isAtEnd && _pageBreaks > 0))))
            {
                return new(Kind, MayBeSkipped: isSpread);
            }
        }

        // If the row above has such a cell too, it is a column of the data.
        if ((isUnusual || isAtEnd) && HasPageNumber(raw) && !HasPageNumber(_previous) && (isUnusual || !TotalsFinder.IsId(label)))
        {
            return new(Kind, MayBeSkipped: isUnusual && isAtEnd);
        }

        if (!isUnusual || !HasBarePageNumber(raw) || HasBarePageNumber(_previous))
        {
            return null;
        }

        bool isStamp = !label.Any(char.IsLetter) && !label.All(char.IsDigit);
        return isStamp || (isAtEnd && above.IsUnusualPhrase(label)) ? new(Kind, MayBeSkipped: false) : null;
    }

    private Suspicion? FindCount(string label, string[] raw)
    {
        bool isNamed = RowLabels.Trailer().IsMatch(label) || RowLabels.Count().IsMatch(label);
        bool standsOut = above.IsUnusual(label) && !TotalsFinder.IsId(label) && (above.HasOnlyIds || above.Rows >= ManyRows);
        bool hasCount = TextsOf(raw).Select(IntegerOf).Any(number => number == above.Rows || number == above.Rows - _rowsOfEarlierPages);
        return hasCount && (isNamed || standsOut)
            ? new("a footer, because it has the number of rows above it", MayBeSkipped: RowLabels.Trailer().IsMatch(label))
            : null;
    }

    private Suspicion? FindOddKey(string label)
    {
        if (!above.IsUnusual(label) || TotalsFinder.IsId(label))
        {
            return null;
        }

        // One word among ids can be an id too, such as "guest".
        bool isLabel = RowLabels.Whole().IsMatch(label) || RowLabels.PageWord().IsMatch(label) || above.IsUnusualPhrase(label)
            || (above.Rows >= ManyRows && char.IsUpper(label[0]));
        return RowLabels.Trailer().IsMatch(label) || (above.HasOnlyIds && isLabel)
            ? new("a footer or totals, because its key is unlike all those above it", MayBeSkipped: false)
            : null;
    }
}
