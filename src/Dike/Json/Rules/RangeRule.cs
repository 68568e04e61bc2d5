using System.Globalization;
using Dike.Migration;

namespace Dike.Json;

/// <summary>
/// Makes the rule of <c>[Range]</c>. The attribute itself needs reflection and the current culture, and rounds 0.6 to 1 before it compares.
/// </summary>
internal static class RangeRule
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    /// <summary>Null if the limits cannot be compared with the type.</summary>
    public static ValueRule? Of(RuleText rule, Layout type, string name)
    {
        string? operand = rule.Arguments is [var named, _, _] ? named : nameof(Double);
        bool isNumber = WebJson.IsNumber(operand ?? "");
        bool fits = type.Kind == "String" || (isNumber ? WebJson.IsNumber(type.Kind) : type.Kind == operand);
        if (!fits || rule.Arguments is not [.., { } low, { } high])
        {
            return null;
        }

        string kind = isNumber && !WebJson.IsReal(operand!) ? nameof(Decimal) : operand!;
        if (Parse(kind, low) is not { } minimum || Parse(kind, high) is not { } maximum || minimum.CompareTo(maximum) > 0)
        {
            return null;
        }

        bool excludesLow = rule.IsSet("MinimumIsExclusive");
        bool excludesHigh = rule.IsSet("MaximumIsExclusive");
        string format = rule["ErrorMessage"]
            ?? $"The field {{0}} must be between {{1}}{(excludesLow ? " exclusive" : "")} and {{2}}{(excludesHigh ? " exclusive" : "")}.";
        return new ValueRule(string.Format(Invariant, format, name, minimum, maximum), IsWithin);

        bool IsWithin(RuleValue given)
        {
            if (Parse(kind, given.Text!) is not { } value)
            {
                return given.Length == 0;
            }

            return value.CompareTo(minimum) >= (excludesLow ? 1 : 0) && value.CompareTo(maximum) <= (excludesHigh ? -1 : 0);
        }
    }

    private static IComparable? Parse(string kind, string text) => kind switch
    {
        _ when WebJson.IsReal(kind) && double.TryParse(text, NumberStyles.Float, Invariant, out double number) => number,
        "Decimal" when decimal.TryParse(text, NumberStyles.Float, Invariant, out decimal number) => number,
        "DateTime" when DateTime.TryParse(text, Invariant, DateTimeStyles.AdjustToUniversal, out DateTime time) => time,
        "DateTimeOffset" when DateTimeOffset.TryParse(text, Invariant, DateTimeStyles.AssumeUniversal, out DateTimeOffset time) => time,
        "DateOnly" when DateOnly.TryParse(text, Invariant, out DateOnly date) => date,
        "TimeOnly" when TimeOnly.TryParse(text, Invariant, out TimeOnly time) => time,
        "TimeSpan" when TimeSpan.TryParse(text, Invariant, out TimeSpan span) => span,
        _ => null,
    };
}
