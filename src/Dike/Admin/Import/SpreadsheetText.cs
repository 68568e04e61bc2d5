using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace Dike.Import;

/// <summary>Writes cells that a spreadsheet neither runs nor changes. An apostrophe or escapes protect them, and an import removes those.</summary>
internal static partial class SpreadsheetText
{
    /// <summary>Precedes a value with backslash escapes.</summary>
    private const string EscapeMark = "$escaped:";

    private const int ShortestMonth = 3;

    /// <summary>In German, French, Spanish, Italian, Portuguese, Dutch, Polish and the Nordic languages.</summary>
    private const string Months = "januar jänner februar feber märz mrz mai juni juli oktober dezember "
        + "janvier février mars avril juin juillet août septembre octobre novembre décembre "
        + "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre "
        + "gennaio febbraio aprile maggio giugno luglio settembre ottobre dicembre "
        + "janeiro fevereiro março maio junho julho setembro outubro novembro dezembro januari februari maart mrt mei augustus "
        + "styczeń luty marzec kwiecień maj czerwiec lipiec sierpień wrzesień październik listopad grudzień marts augusti desember";

    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create("\",;\t\r\n");

    private static readonly HashSet<string> MonthBeginnings = new(
        Months.Split(' ').SelectMany(month => Enumerable.Range(ShortestMonth, month.Length - ShortestMonth + 1).Select(length => month[..length])),
        StringComparer.OrdinalIgnoreCase);

    /// <param name="text">The value.</param>
    /// <param name="separator">That of the file. A spreadsheet that assumes another one overlooks the quotes, and splits the value.</param>
    public static string Protect(string text, char separator)
    {
        if (SplitFormula().IsMatch(text) && SplitFormula().IsMatch(text.Replace(separator, '.')))
        {
            return Escape(text);
        }

        bool isChanged = Special().IsMatch(text) || text.StartsWith(EscapeMark, StringComparison.Ordinal) || (HasDigit(text) && IsNumberOrDate(text));
        return isChanged ? "'" + text : text;
    }

    /// <summary>The value without line ends and tabs, and with an escape for each separator before a formula.</summary>
    public static string Escape(string text) =>
        EscapeMark + SplitFormula().Replace(PostgresText.Escape(text), match => (match.Value[0] == ',' ? @"\x2c" : @"\x3b") + match.Value[1..]);

    /// <exception cref="FormatException">An escape is damaged.</exception>
    public static string Unprotect(string cell)
    {
        if (cell.StartsWith(EscapeMark, StringComparison.Ordinal))
        {
            return PostgresText.Unescape(cell[EscapeMark.Length..]);
        }

        return cell.StartsWith('\'') ? cell[1..] : cell;
    }

    public static string QuoteIfNeeded(string text) =>
        text.Length == 0 || text.AsSpan().ContainsAny(NeedQuotes) || char.IsWhiteSpace(text[^1]) ? CsvSyntax.Quote(text) : text;

    private static bool HasDigit(string text) => Ascii.IsValid(text) ? text.AsSpan().ContainsAnyInRange('0', '9') : text.Any(char.IsDigit);

    private static bool IsNumberOrDate(string text) =>
        NumberOrDate().IsMatch(Word().Replace(text, word => MonthBeginnings.Contains(word.Value) ? "may" : word.Value));

    [GeneratedRegex(
        @"^([-=+@'#\s\p{Cc}\p{Cf}\uff0b\uff0d\uff1d\uff20]|(true|false|wahr|falsch|vrai|faux|verdadero|verdadeiro|vero|falso|waar|onwaar"
            + @"|prawda|fałsz|sant|sann|sand|usann|falskt?)\s*$)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Special();

    /// <summary>A separator or line end, what a spreadsheet may skip, and a sign that begins a formula.</summary>
    [GeneratedRegex(@"[,;\t\r\n](?>[""\s\p{Cc}\p{Cf}-[\t\r\n]]*)[-=+@\uff0b\uff0d\uff1d\uff20]")]
    private static partial Regex SplitFormula();

    [GeneratedRegex(@"\p{L}{3,}")]
    private static partial Regex Word();

    /// <summary>Its only letters are those of an exponent, a time or a month.</summary>
    [GeneratedRegex(
        @"^(?>[^\p{L}\[{]+|(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?"
            + @"|(?<=[\d.]\s*)([ap]m?|[etz]))(?!\p{L}))*$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex NumberOrDate();
}
