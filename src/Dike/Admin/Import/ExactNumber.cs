using System.Globalization;
using Dike.Json;

namespace Dike.Import;

/// <summary>Refuses the numbers that .NET would change in silence. Rounding to the nearest binary fraction is no change.</summary>
internal static class ExactNumber
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <summary>Returns the text, also if it is no number.</summary>
    /// <exception cref="FormatException">A decimal would lose digits, or another number would become zero.</exception>
    public static string Require(string scalar, string text)
    {
        bool isChanged = scalar switch
        {
            "Decimal" => decimal.TryParse(text, NumberStyles.Float, Invariant, out decimal exact)
                && Digits(text) != Digits(exact.ToString(Invariant)),
            "Double" => double.TryParse(text, Invariant, out double wide) && wide == 0 && ScalarWriter.HasNonZeroDigit(text),
            "Single" => float.TryParse(text, Invariant, out float narrow) && narrow == 0 && ScalarWriter.HasNonZeroDigit(text),
            "Half" => Half.TryParse(text, Invariant, out Half half) && half == Half.Zero && ScalarWriter.HasNonZeroDigit(text),
            _ => false,
        };
        return isChanged ? throw new FormatException($"'{text}' has more decimal places than a {scalar} can hold. Round it.") : text;
    }

    /// <summary>The significant digits.</summary>
    private static string Digits(string number) => string.Concat(number.Split('e', 'E')[0].Where(char.IsAsciiDigit)).Trim('0');
}
