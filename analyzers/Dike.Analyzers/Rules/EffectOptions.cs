using System.Globalization;

namespace Dike.Analyzers.Rules;

/// <summary>Checks the options of <c>[Effect]</c>. Durations are read as the runtime's <c>SettingText</c> reads them.</summary>
internal static class EffectOptions
{
    private const int MaxConcurrency = 65_536;
    private const int MaxTimeoutDays = 24;

    public static string? FindFault(string option, object? value) => (option, value) switch
    {
        ("Result", _) or ("GiveUpAfter" or "RateLimitPerNode", null) => null,
        ("RateLimitPerNode", _) => IsRate($"{value}") ? null : $"{option} is '{value}'; write a count and a period, such as 10/s or 100/5m",
        ("MaxConcurrency", _) => value is >= 1 and <= MaxConcurrency ? null : "MaxConcurrency must be 1 to 65,536",
        _ => TicksOf(value as string ?? "") switch
        {
            <= 0 => $"{option} is '{value}'; write a duration above zero, such as 500ms, 30s, 5m, 1h or 7d",
            > MaxTimeoutDays * TimeSpan.TicksPerDay when option == "Timeout" => $"Timeout is '{value}', but the limit is {MaxTimeoutDays} days",
            _ => null,
        },
    };

    private static bool IsRate(string text)
    {
        string[] parts = text.Split('/');
        return parts.Length == 2 && int.TryParse(parts[0], NumberStyles.Integer, CultureInfo.InvariantCulture, out int count) && count > 0
            && TicksOf(parts[1].Any(char.IsDigit) ? parts[1] : $"1{parts[1]}") > 0;
    }

    /// <summary>Zero if it is not a duration.</summary>
    private static decimal TicksOf(string text)
    {
        // TimeSpan reads a bare number as days.
        if (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan duration))
        {
            return text.Contains(":") ? duration.Ticks : 0;
        }

        string digits = string.Concat(text.TrimStart().TakeWhile(character => character is (>= '0' and <= '9') or '.'));
        long factor = TicksPer(text.TrimStart().Substring(digits.Length).Trim().ToUpperInvariant());
        return factor > 0 && decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal number)
            && number <= long.MaxValue / factor ? number * factor : 0;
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
