using System.Globalization;
using System.Text.RegularExpressions;
using Dike.Json;
using Dike.Migration;

namespace Dike.Import;

/// <summary>Rewrites numbers, dates and booleans as people type them for the <see cref="ScalarWriter"/>, unless they have two meanings.</summary>
/// <param name="options">What settles an ambiguity.</param>
/// <param name="separator">The separator of cells, or null for JSON.</param>
internal sealed partial class CellText(DikeImportOptions options, char? separator)
{
    /// <summary>Bounds the work on a cell that is no string. It has room for all flags of an enum.</summary>
    private const int LongestValue = 10_000;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly string[] Times = ["H:mm", "H:mm:ss.FFFFFFF", "h:mm tt", "h:mm:ss tt"];
    private static readonly string[] ClearDates =
        WithTimes("yyyy-M-d", "yyyy/M/d", "yyyy.M.d", "d MMM yyyy", "d-MMM-yyyy", "d MMMM yyyy", "MMM d, yyyy", "MMMM d, yyyy");

    private static readonly string[] DayFirst = WithTimes("d/M/yyyy", "d.M.yyyy", "d-M-yyyy");
    private static readonly string[] MonthFirst = WithTimes("M/d/yyyy", "M.d.yyyy", "M-d-yyyy");

    public static bool IsRounded(string text) => Scientific().IsMatch(text);

    public bool IsPostgres => options.Format is DikeImportFormat.Postgres or DikeImportFormat.PostgresText;

    /// <summary>For the items of a PostgreSQL array, whose numbers have one form in any file.</summary>
    public CellText InArray => field ??= new(options with { Format = DikeImportFormat.Postgres, DecimalSeparator = null }, ',');

    /// <exception cref="FormatException">The text is ambiguous, or the type would change its value.</exception>
    public string Normalize(string scalar, string text)
    {
        if (scalar is "String" or "Char" or "Uri")
        {
            return text;
        }

        text = Short(text);
        return scalar switch
        {
            "Boolean" => text.ToUpperInvariant() switch { "1" or "YES" or "T" => "true", "0" or "NO" or "F" => "false", _ => text },
            "DateOnly" or "DateTime" => Date(text),
            "DateTimeOffset" => WithOffset(Date(text)),
            "TimeSpan" => PostgresText.Interval(text),
            _ when WebJson.IsNumber(scalar) && separator is not null => ExactNumber.Require(scalar, Number(scalar, text.Replace('\u2212', '-'))),

            // Data frames write whole numbers as 12.0. A longer one may have been rounded as a double.
            _ when WebJson.IsNumber(scalar) && scalar != "Decimal" && text is [.., '.', '0'] and { Length: <= 17 } => text[..^2],
            _ => ExactNumber.Require(scalar, text),
        };
    }

    /// <summary>The JSON string that stands for the value, or null if the text must be JSON itself.</summary>
    /// <inheritdoc cref="Normalize" path="/exception"/>
    public string? AsJsonString(Layout type, string text) => type switch
    {
        { Form: LayoutForm.Enum } => EnumNames(type, Short(text)),
        { IsSimple: true } => Normalize(type.Kind, text),
        { IsBytes: true } => PostgresText.Bytes(text.Trim()),
        { IsWrapper: true } when text is not ['{', ..] => Normalize(type.Members[0].Layout.Kind, text),
        _ => null,
    };

    private static string Short(string text) => text.Trim() is { Length: <= LongestValue } trimmed
        ? trimmed
        : throw new FormatException($"'{ErrorText.ShortKey(text)}' is too long for this type.");

    /// <summary>Finds <c>FreeTrial</c> by <c>free_trial</c> or <c>Free trial</c>.</summary>
    private static string EnumNames(Layout type, string text) => string.Join(',',
        from name in type.IsFlags ? text.Split(',', StringSplitOptions.TrimEntries) : [text]
        let isOld = Array.Exists(type.Members, one => one.OldNames.Contains(name))
        select isOld ? name : Names.FindIdentifier(type.Members, one => one.Name, name.Replace(' ', '_'))?.Name ?? name);

    private static string[] WithTimes(params string[] dates) => [.. dates, .. from date in dates from time in Times select $"{date} {time}"];

    private static DateTime? ParseDate(string text, string[] formats) =>
        DateTime.TryParseExact(text, formats, Invariant, DateTimeStyles.None, out DateTime date) ? date : null;

    [GeneratedRegex(@"^-?[0-9]([.,][0-9]+)?E\+[1-9][0-9]$")]
    private static partial Regex Scientific();

    [GeneratedRegex(@"^[+-]?([0-9]*|[1-9][0-9]{0,2}([,'\u2019 \u00a0\u202f])[0-9]{3}(\2[0-9]{3})*)(\.[0-9]+)?([eE][+-]?[0-9]+)?$")]
    private static partial Regex Grouped();

    [GeneratedRegex(@"^([0-9]{1,2}([-/. ])([0-9]{1,2}|\p{L}{3,9})\2|\p{L}{3,9} [0-9]{1,2}, )[0-9]{2}( |$)")]
    private static partial Regex ShortYear();

    /// <summary>The number without its grouping, or null if it cannot have a decimal point.</summary>
    private static string? Ungroup(string text) =>
        Grouped().IsMatch(text) ? string.Concat(text.Where(one => char.IsAsciiLetterOrDigit(one) || one is '.' or '-' or '+')) : null;

    private static bool IsWhole(string scalar) => !WebJson.IsReal(scalar) && scalar != "Decimal";

    private static string WithoutZeroFraction(string scalar, string number) =>
        IsWhole(scalar) && number.Split('.') is [string whole, string fraction] && fraction.All(digit => digit == '0') ? whole : number;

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

        if (IsPostgres && options.DecimalSeparator is null)
        {
            return WithoutZeroFraction(scalar, PostgresText.Money(text));
        }

        bool isWhole = IsWhole(scalar);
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

        return WithoutZeroFraction(scalar, number);
    }

    private string Date(string text)
    {
        if (ShortYear().IsMatch(text))
        {
            throw new FormatException($"the year of '{text}' has two digits, so its century is unknown. Write the year with four digits.");
        }

        text = PostgresText.Timestamp(text);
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
