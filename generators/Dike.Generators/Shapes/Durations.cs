using System.Globalization;

namespace Dike.Generators.Shapes;

/// <summary>Reads the durations in attributes as the runtime's <c>SettingText</c> reads them.</summary>
internal static class Durations
{
    /// <summary>Why a text cannot be the delay of a timer, or null.</summary>
    public static string? FindFaultOfDelay(string option, string? text) => text is null || TicksOf(text) is > 0 and <= 3_650 * TimeSpan.TicksPerDay
        ? null
        : $"{option} is '{text}'; write a duration above zero and up to 3650d, such as 30m, 12h or 30d";

    /// <summary>Zero if it is not a duration.</summary>
    public static decimal TicksOf(string text)
    {
        // TimeSpan reads a bare number as days.
        if (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan duration))
        {
            return text.Contains(":") && !HidesDays(text, duration) ? duration.Ticks : 0;
        }

        string digits = string.Concat(text.TrimStart().TakeWhile(character => character is (>= '0' and <= '9') or '.'));
        long factor = TicksPer(text.TrimStart().Substring(digits.Length).Trim().ToUpperInvariant());
        return factor > 0 && decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal number)
            && number <= long.MaxValue / factor ? number * factor : 0;
    }

    /// <summary>TimeSpan reads <c>48:00:00</c> as 48 days, where its author has probably meant hours.</summary>
    private static bool HidesDays(string text, TimeSpan duration)
    {
        string[] parts = text.Split(':');
        return parts.Length == 3 && !parts[0].Contains(".") && duration.Days != 0;
    }

    private static long TicksPer(string unit) => unit switch
    {
        "MS" or "MSEC" or "MILLISECOND" or "MILLISECONDS" => TimeSpan.TicksPerMillisecond,
        "S" or "SEC" or "SECOND" or "SECONDS" => TimeSpan.TicksPerSecond,
        "M" or "MIN" or "MINUTE" or "MINUTES" => TimeSpan.TicksPerMinute,
        "H" or "HOUR" or "HOURS" => TimeSpan.TicksPerHour,
        "D" or "DAY" or "DAYS" => TimeSpan.TicksPerDay,
        _ => 0,
    };
}
