using System.Globalization;
using System.Text.RegularExpressions;
using Dike.Json;

namespace Dike.Import;

/// <summary>Rewrites numbers, dates and booleans as people type them for the <see cref="ScalarWriter"/>, unless they have two meanings.</summary>
/// <param name="options">What settles an ambiguity.</param>
/// <param name="separator">The separator of cells, or null for JSON.</param>
internal sealed partial class CellText(DikeImportOptions options, char? separator)
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly string[] Times = ["H:mm", "H:mm:ss.FFFFFFF", "h:mm tt", "h:mm:ss tt"];
    private static readonly string[] ClearDates =
        WithTimes("yyyy-M-d", "yyyy/M/d", "yyyy.M.d", "d MMM yyyy", "d-MMM-yyyy", "d MMMM yyyy", "MMM d, yyyy", "MMMM d, yyyy");

    private static readonly string[] DayFirst = WithTimes("d/M/yyyy", "d.M.yyyy", "d-M-yyyy");
    private static readonly string[] MonthFirst = WithTimes("M/d/yyyy", "M.d.yyyy", "M-d-yyyy");

    public static bool IsRounded(string text) => Scientific().IsMatch(text);

    /// <exception cref="FormatException">The text is ambiguous.</exception>
    public string Normalize(string scalar, string text) => scalar switch
    {
        "String" or "Char" or "Uri" => text,
        "Boolean" => text.Trim().ToUpperInvariant() switch { "1" or "YES" => "true", "0" or "NO" => "false", _ => text },
        "DateOnly" or "DateTime" => Date(text.Trim()),
        "DateTimeOffset" => WithOffset(Date(text.Trim())),
        _ when WebJson.IsNumber(scalar) && separator is not null => Number(scalar, text.Trim().Replace('\u2212', '-')),

        // Data frames write whole numbers as 12.0. A longer one may have been rounded as a double.
        _ when WebJson.IsNumber(scalar) && scalar != "Decimal" && text is [.., '.', '0'] and { Length: <= 17 } => text[..^2],
        _ => text.Trim(),
    };

    private static string[] WithTimes(params string[] dates) => [.. dates, .. from date in dates from time in Times select $"{date} {time}"];

    private static DateTime? ParseDate(string text, string[] formats) =>
        DateTime.TryParseExact(text, formats, Invariant, DateTimeStyles.None, out DateTime date) ? date : null;

    [GeneratedRegex(@"^-?[0-9]([.,][0-9]+)?E\+[1-9][0-9]$")]
    private static partial Regex Scientific();

    [GeneratedRegex(@"^[+-]?([0-9]*|[1-9][0-9]{0,2}([,'\u2019 \u00a0\u202f])[0-9]{3}(\2[0-9]{3})*)(\.[0-9]+)?([eE][+-]?[0-9]+)?$")]
    private static partial Regex Grouped();

    /// <summary>The number without its grouping, or null if it cannot have a decimal point.</summary>
    private static string? Ungroup(string text) =>
        Grouped().IsMatch(text) ? string.Concat(text.Where(one => char.IsAsciiLetterOrDigit(one) || one is '.' or '-' or '+')) : null;

    private string Number(string scalar, string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange('0', '9'))
        {
            return text;
        }

        if (!WebJson.IsReal(scalar) && IsRounded(text))
        {
            throw new FormatException($"'{text}' looks like a number that a spreadsheet has rounded. Write all its digits.");
        }

        bool isWhole = !WebJson.IsReal(scalar) && scalar != "Decimal";
        string? byPoint = Ungroup(text);
        string? byComma = Ungroup(string.Concat(text.Select(one => one switch { '.' => ',', ',' => '.', _ => one })));
        string? number = options.DecimalSeparator switch
        {
            '.' => byPoint,
            ',' => byComma,
            _ when byPoint == byComma || byComma is null => byPoint,

            // Between commas, 1.234 has a decimal point. That is safe because such a file gets no decimal comma without the option.
            _ when separator == ',' && byPoint is not null && !isWhole && !text.Contains(',') => byPoint,
            _ when separator != ',' && byPoint is null => byComma,
            _ => throw new FormatException($"'{text}' is ambiguous. Give --decimal point or --decimal comma (DecimalSeparator)."),
        };
        if (number is null)
        {
            string form = options.DecimalSeparator is { } mark ? $" with '{mark}' as decimal separator" : "";
            throw new FormatException($"expected a number{form}, but got '{ErrorText.ShortKey(text)}'.");
        }

        return isWhole && number.Split('.') is [string whole, string fraction] && fraction.All(digit => digit == '0') ? whole : number;
    }

    private string Date(string text)
    {
        if (text is [_, _, _, _, '-', _, _, '-', _, _] or [_, _, _, _, '-', _, _, '-', _, _, 'T', ..])
        {
            return text;
        }

        DateTime? byDay = options.DayFirst == false ? null : ParseDate(text, DayFirst);
        DateTime? byMonth = options.DayFirst == true ? null : ParseDate(text, MonthFirst);
        if (byDay is not null && byMonth is not null && byDay != byMonth)
        {
            throw new FormatException($"'{text}' is ambiguous. Give --dates dmy or --dates mdy (DayFirst).");
        }

        DateTime? date = byDay ?? byMonth ?? ParseDate(text, ClearDates);
        return date?.ToString(date.Value.TimeOfDay == TimeSpan.Zero ? "yyyy-MM-dd" : "O", Invariant) ?? text;
    }

    private string WithOffset(string text)
    {
        if (ScalarWriter.Warning("DateTimeOffset", text) is null)
        {
            return text;
        }

        TimeZoneInfo zone = options.TimeZone ?? throw new FormatException($"'{text}' has no offset. Give --time-zone (TimeZone), such as UTC.");
        var time = DateTime.Parse(text, Invariant);
        return zone.IsAmbiguousTime(time) || zone.IsInvalidTime(time)
            ? throw new FormatException($"the clocks of {zone.Id} repeat or skip '{text}'. Add its offset, such as +02:00.")
            : new DateTimeOffset(time, zone.GetUtcOffset(time)).ToString("O");
    }
}
