using System.Globalization;
using Dike.Json;
using Dike.Migration;

namespace Dike.Import;

/// <summary>Rewrites numbers, dates and booleans as people type them for the <see cref="ScalarWriter"/>, unless they have two meanings.</summary>
/// <param name="options">What settles an ambiguity.</param>
/// <param name="separator">The separator of cells, or null for JSON.</param>
/// <param name="settle">Chooses between two readings of a text by the rest of its column, or returns null.</param>
internal sealed class CellText(DikeImportOptions options, char? separator, Func<string, Reading, Reading, Reading?> settle)
{
    /// <summary>Bounds the work on a cell that is no string. It has room for all flags of an enum.</summary>
    private const int LongestValue = 10_000;

    private char? _currency;

    public bool IsPostgres => options.Format is DikeImportFormat.Postgres or DikeImportFormat.PostgresText;

    /// <summary>For the items of a PostgreSQL array, whose numbers have one form in any file.</summary>
    public CellText InArray => field ??= new(options with { Format = DikeImportFormat.Postgres, DecimalSeparator = null }, ',', (_, _, _) => null);

    public static bool IsDate(string scalar) => scalar is "DateOnly" or "DateTime" or "DateTimeOffset";

    /// <summary>The scalar that a cell of this type holds, also as a nullable value or a typed id.</summary>
    public static string ScalarOf(Layout type) => type switch
    {
        { Form: LayoutForm.Nullable } => ScalarOf(type.Item),
        { IsWrapper: true } => type.Members[0].Layout.Kind,
        { Form: LayoutForm.Scalar } => type.Kind,
        _ => "",
    };

    /// <summary>What a cell says about how its column writes numbers or dates.</summary>
    public static Clue? ClueOf(Layout type, string text, char? separator)
    {
        string scalar = ScalarOf(type);
        if (text.Length > LongestValue)
        {
            return null;
        }

        if (IsDate(scalar))
        {
            return DateText.ClueOf(text.Trim());
        }

        return WebJson.IsNumber(scalar) ? NumberText.Of(text.Trim()).ClueFor(scalar, separator) : null;
    }

    /// <summary>As <see cref="Normalize"/>, for a JSON number, which has one form.</summary>
    public string NormalizeJsonNumber(string scalar, string text)
    {
        if (!WebJson.IsNumber(scalar))
        {
            return Normalize(scalar, text);
        }

        // Data frames write whole numbers as 12.0. A longer one may have been rounded as a double.
        return scalar != "Decimal" && text is [.., '.', '0'] and { Length: <= 17 } ? text[..^2] : ExactNumber.Require(scalar, Short(text));
    }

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
            "Boolean" => Boolean(text),
            "DateOnly" => DateText.WithoutMidnight(Date(text)),
            "DateTime" => Date(text),
            "DateTimeOffset" => WithOffset(Date(text)),
            "TimeSpan" => PostgresText.Interval(text),
            _ when WebJson.IsNumber(scalar) => ExactNumber.Require(scalar, Number(scalar, text)),
            _ => text,
        };
    }

    /// <summary>The JSON string that stands for the value, or null if the text must be JSON itself.</summary>
    /// <inheritdoc cref="Normalize" path="/exception"/>
    public string? AsJsonString(Layout type, string text) => type switch
    {
        { Form: LayoutForm.Enum } => EnumNames(type, Short(text)),
        { IsSimple: true } => Normalize(type.Kind, text),
        { IsBytes: true } => PostgresText.Bytes(text.Trim(), mustBeHex: IsPostgres && text.Length > 0),
        { IsWrapper: true } when text is not ['{', ..] => Normalize(type.Members[0].Layout.Kind, text),
        _ => null,
    };

    private static string Short(string text) => text.Trim() is { Length: <= LongestValue } trimmed
        ? trimmed
        : throw new FormatException($"'{ErrorText.ShortKey(text)}' is too long for this type.");

    private static bool IsCurrency(char sign) => char.GetUnicodeCategory(sign) == UnicodeCategory.CurrencySymbol;

    /// <summary>Spreadsheets write true and false in the language of their user.</summary>
    private static string Boolean(string text) => text.ToUpperInvariant() switch
    {
        "1" or "1.0" or "T" or "Y" or "YES" or "ON" or "WAHR" or "JA" or "VRAI" or "OUI" or "VERDADERO" or "SÍ" or "VERO" or "WAAR" => "true",
        "0" or "0.0" or "F" or "N" or "NO" or "OFF" or "FALSCH" or "NEIN" or "FAUX" or "NON" or "FALSO" or "ONWAAR" or "NEE" => "false",
        _ => text,
    };

    /// <summary>Finds <c>FreeTrial</c> by <c>free_trial</c> or <c>Free trial</c>.</summary>
    private static string EnumNames(Layout type, string text) => string.Join(',',
        from name in type.IsFlags ? text.Split(',', StringSplitOptions.TrimEntries) : [text]
        let isOld = Array.Exists(type.Members, one => one.OldNames.Contains(name))
        select isOld ? name : Names.FindIdentifier(type.Members, one => one.Name, name.Replace(' ', '_'))?.Name ?? name);

    private string Number(string scalar, string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange('0', '9'))
        {
            return text;
        }

        if (!WebJson.IsReal(scalar) && NumberText.IsRounded(text))
        {
            throw new FormatException($"'{text}' looks like a number that a spreadsheet has rounded. Write all its digits.");
        }

        string? number = IsPostgres && options.DecimalSeparator is null ? PostgresText.Money(text) : Choose(scalar, text);
        if (number is null)
        {
            string form = options.DecimalSeparator is { } mark ? $" with '{mark}' as decimal separator" : "";
            string advice = text.Any(one => one == '%' || IsCurrency(one)) ? " Remove its unit." : "";
            throw new FormatException($"expected a number{form}, but got '{ErrorText.ShortKey(text)}'.{advice}");
        }

        if (!IsPostgres && NumberText.MayHaveCurrency(text))
        {
            CheckCurrency(scalar, text);
        }

        return NumberText.IsWhole(scalar) ? NumberText.AsWhole(number) : number;
    }

    /// <summary>A sign says nothing if its whole column has the same. But a whole number may count cents.</summary>
    private void CheckCurrency(string scalar, string text)
    {
        foreach (char sign in text.Where(IsCurrency))
        {
            if (NumberText.IsWhole(scalar))
            {
                throw new FormatException($"'{text}' has a currency sign, but the parameter is a whole number, which may count cents. Remove it.");
            }

            if (_currency is null)
            {
                _currency = sign;
                options.OnSkip?.Invoke(PlainText.Escape($"Read '{ErrorText.ShortKey(text)}' and the rest of its column without the sign {sign}."));
            }
            else if (_currency != sign)
            {
                throw new FormatException($"'{text}' has another currency than the earlier cells of its column, which have {_currency}.");
            }
        }
    }

    private string? Choose(string scalar, string text)
    {
        (string? byPoint, string? byComma) = NumberText.Of(text);
        if (options.DecimalSeparator is { } mark)
        {
            return mark == '.' ? byPoint : byComma;
        }

        // Between commas and in JSON, a point is the rule. A decimal comma counts there only if its whole column agrees.
        bool expectsPoint = separator is ',' or null;
        if (byPoint == byComma || byComma is null || (byPoint is null && !expectsPoint))
        {
            return byPoint ?? byComma;
        }

        return settle(text, Reading.Point, Reading.Comma) switch
        {
            Reading.Point => byPoint,
            Reading.Comma => byComma,
            _ when expectsPoint && !NumberText.IsWhole(scalar) && !text.Contains(',', StringComparison.Ordinal) => byPoint,
            _ => throw new FormatException(
                $"'{text}' is ambiguous, and no other cell of its column settles it. Give --decimal point or --decimal comma (DecimalSeparator)."),
        };
    }

    private string Date(string text)
    {
        if (DateText.HasShortYear(text))
        {
            throw new FormatException($"the year of '{text}' has two digits, so its century is unknown. Write the year with four digits.");
        }

        (string? byDay, string? byMonth) = DateText.Of(text);
        if (options.DayFirst is { } isDayFirst)
        {
            return (isDayFirst ? byDay : byMonth) ?? text;
        }

        if (byDay is null || byMonth is null || byDay == byMonth)
        {
            return byDay ?? byMonth ?? text;
        }

        return settle(text, Reading.Dmy, Reading.Mdy) switch
        {
            Reading.Dmy => byDay,
            Reading.Mdy => byMonth,
            _ => throw new FormatException(
                $"'{text}' is ambiguous, and no other cell of its column settles it. Give --dates dmy or --dates mdy (DayFirst)."),
        };
    }

    private string WithOffset(string text)
    {
        if (ScalarWriter.Warning("DateTimeOffset", text) is null)
        {
            return text;
        }

        TimeZoneInfo zone = options.TimeZone ?? throw new FormatException($"'{text}' has no offset. Give --time-zone (TimeZone), such as UTC.");
        return DateText.InZone(DateTime.Parse(text, CultureInfo.InvariantCulture), zone)?.ToString("O")
            ?? throw new FormatException($"the clocks of {zone.Id} repeat or skip '{text}'. Add its offset, such as +02:00.");
    }
}
