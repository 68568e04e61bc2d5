using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Dike.Json;

namespace Dike.Import;

/// <summary>A number as people write it, in its two readings. Each is in the invariant culture, or null if the text cannot be meant so.</summary>
internal readonly partial record struct NumberText(string? ByPoint, string? ByComma)
{
    public static bool IsRounded(string text) => Scientific().IsMatch(text);

    public static bool IsWhole(string scalar) => !WebJson.IsReal(scalar) && scalar != "Decimal";

    public static bool MayHaveCurrency(string text) => text.Contains('$', StringComparison.Ordinal) || !Ascii.IsValid(text);

    public static NumberText Of(string text)
    {
        text = WithLeadingSign(MayHaveCurrency(text) ? Currency().Replace(text, "") : text);
        ReadOnlySpan<char> unsigned = text.AsSpan().TrimStart('-');
        int mark = unsigned.IndexOfAnyExceptInRange('0', '9');
        if (mark < 0)
        {
            return new(text, text);
        }

        // Most fractions cannot be a group of thousands, and need no pattern.
        ReadOnlySpan<char> fraction = unsigned[(mark + 1)..];
        if (unsigned[mark] == '.' && fraction.Length is not (0 or 3) && !fraction.ContainsAnyExceptInRange('0', '9'))
        {
            return new(text, null);
        }

        return new(Ungroup(text), Ungroup(string.Create(text.Length, text, SwapMarks)));
    }

    public static double? ValueOf(string? number) => double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out double value)
        ? value
        : null;

    /// <summary>Removes a fraction of zeros.</summary>
    public static string AsWhole(string number) =>
        number.IndexOf('.', StringComparison.Ordinal) is >= 0 and int point && !number.AsSpan(point + 1).ContainsAnyExcept('0')
            ? number[..point]
            : number;

    /// <summary>What the number says about the decimal separator of its column.</summary>
    public Clue? ClueFor(string scalar, char? separator)
    {
        if (ByPoint == ByComma)
        {
            return null;
        }

        if (ByPoint is null || ByComma is null)
        {
            return new Clue(ByPoint is null ? Reading.Comma : Reading.Point);
        }

        // 1,500 is no whole number with a decimal comma. But semicolons between cells suggest that one, and other separators a point.
        Reading usual = separator == ';' ? Reading.Comma : Reading.Point;
        string unusual = separator == ';' ? ByPoint : ByComma;
        return IsWhole(scalar) && AsWhole(unusual).Contains('.', StringComparison.Ordinal) ? new Clue(usual, IsWeak: true) : null;
    }

    /// <summary>Also reads the minus of typographers, brackets as accountants write them, and full-width digits.</summary>
    private static string WithLeadingSign(string text)
    {
        if (!Ascii.IsValid(text))
        {
            text = string.Concat(text.Select(one => one switch
            {
                '\u2212' => '-',
                >= '\uff0b' and <= '\uff19' => (char)(one - '\uff10' + '0'),
                _ => one,
            }));
        }

        return text switch
        {
            ['(', >= '0' and <= '9', .., ')'] => "-" + text[1..^1],
            [>= '0' and <= '9', .., '-'] => "-" + text[..^1],
            _ => text,
        };
    }

    private static void SwapMarks(Span<char> swapped, string text)
    {
        for (int index = 0; index < text.Length; index++)
        {
            swapped[index] = text[index] switch { '.' => ',', ',' => '.', var other => other };
        }
    }

    /// <summary>The number without its grouping, or null if it cannot have a decimal point.</summary>
    private static string? Ungroup(string text) => Grouped().IsMatch(text) ? GroupMark().Replace(text, "") : null;

    [GeneratedRegex(@"^-?[0-9]([.,][0-9]+)?E\+[1-9][0-9]$")]
    private static partial Regex Scientific();

    [GeneratedRegex(@"(?<=^[-(\u2212]?)\p{Sc}\s?|\s?\p{Sc}(?=[-)]?\z)")]
    private static partial Regex Currency();

    /// <summary>The last form of the whole part is India's, as in 12,34,567.</summary>
    [GeneratedRegex(
        @"^[+-]?([0-9]*|[1-9][0-9]{0,2}([,'\u2019 \u00a0\u202f])[0-9]{3}(\2[0-9]{3})*|[1-9][0-9]?(,[0-9]{2})+,[0-9]{3})"
            + @"(\.[0-9]+)?([eE][+-]?[0-9]+)?$")]
    private static partial Regex Grouped();

    [GeneratedRegex(@"[,'\u2019 \u00a0\u202f]")]
    private static partial Regex GroupMark();
}
