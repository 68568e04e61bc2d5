using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace Dike.Sql.Engine;

/// <summary>A number from a string, with the fewest places that keep it.</summary>
internal readonly partial record struct DecimalText(BigInteger Digits, int Scale)
{
    public int Width => Math.Max(Scale, BigInteger.Abs(Digits).ToString(CultureInfo.InvariantCulture).Length);

    /// <returns>Null if it is no number.</returns>
    public static DecimalText? Parse(string text)
    {
        if (Number().Match(text.Replace("_", "", StringComparison.Ordinal)) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var digits = BigInteger.Parse(parts["whole"].Value + parts["places"].Value, CultureInfo.InvariantCulture);
        int scale = parts["places"].Length - (parts["power"].Success ? int.Parse(parts["power"].Value, CultureInfo.InvariantCulture) : 0);
        while (scale > 0 && (digits % 10).IsZero)
        {
            (digits, scale) = (digits / 10, scale - 1);
        }

        return new DecimalText(digits * BigInteger.Pow(10, Math.Max(0, -scale)), Math.Max(0, scale));
    }

    [GeneratedRegex(@"^\s*(?<whole>[+-]?(?=\.?[0-9])[0-9]*)(\.(?<places>[0-9]*))?([eE](?<power>[+-]?[0-9]{1,4}))?\s*$")]
    private static partial Regex Number();
}
