using System.Globalization;

namespace Dike.Settings;

/// <summary>Parses lists, durations and sizes, the same way for settings and command-line options and in every culture.</summary>
internal static class SettingText
{
    /// <summary>
    /// Splits at commas, semicolons and white space; one trailing comma is allowed. Other empty items are returned for the caller to refuse:
    /// <c>$A,$B,$C</c> with two variables unset must not become a list of one.
    /// </summary>
    public static string[] SplitList(string? text)
    {
        string[] parts = (text ?? "").Split([',', ';'], StringSplitOptions.TrimEntries);
        if (parts is [_, .., ""])
        {
            parts = parts[..^1];
        }

        return [.. parts.SelectMany(part => part.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).DefaultIfEmpty(""))];
    }

    /// <summary>Parses <c>500ms</c>, <c>1.5 s</c> or <c>00:00:05</c>. Only zero needs no unit.</summary>
    public static bool TryParseDuration(string? text, out TimeSpan duration)
    {
        // TimeSpan reads a bare number as days.
        if (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out duration))
        {
            return duration == TimeSpan.Zero || text.Contains(':', StringComparison.Ordinal);
        }

        bool isValid = TryParseQuantity(text, TicksPer, out long ticks);
        duration = TimeSpan.FromTicks(ticks);
        return isValid;
    }

    /// <summary>The rest of a warning about a duration such as <c>48:00:00</c>, whose first number .NET reads as days; otherwise null.</summary>
    public static string? DurationWarning(string text) =>
        text.Trim().Split(':') is [string first, _, _] && !first.Contains('.', StringComparison.Ordinal)
        && TryParseDuration(text, out TimeSpan duration) && duration.Days != 0
            ? $"is {Quote(text)}, which means {first} days, not hours. Write {first}h or {first}d"
            : null;

    /// <summary>Parses <c>4096</c>, <c>16MB</c> or <c>16 MiB</c>. All units are powers of 1024, as all limits and defaults are.</summary>
    public static bool TryParseSize(string? text, out long bytes) => TryParseQuantity(text, BytesPer, out bytes);

    /// <summary>Quotes a value for a message, with its line ends made visible.</summary>
    public static string Quote(string? text) =>
        $"'{text}'".Replace("\r", "\\r", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);

    private static long? TicksPer(string unit) => unit switch
    {
        "MS" or "MSEC" or "MILLISECOND" or "MILLISECONDS" => TimeSpan.TicksPerMillisecond,
        "S" or "SEC" or "SECOND" or "SECONDS" => TimeSpan.TicksPerSecond,
        "M" or "MIN" or "MINUTE" or "MINUTES" => TimeSpan.TicksPerMinute,
        "H" or "HOUR" or "HOURS" => TimeSpan.TicksPerHour,
        "D" or "DAY" or "DAYS" => TimeSpan.TicksPerDay,
        _ => null,
    };

    private static long? BytesPer(string unit) => unit switch
    {
        "" or "B" or "BYTES" => 1,
        "K" or "KB" or "KI" or "KIB" => 1 << 10,
        "M" or "MB" or "MI" or "MIB" => 1 << 20,
        "G" or "GB" or "GI" or "GIB" => 1 << 30,
        _ => null,
    };

    private static bool TryParseQuantity(string? text, Func<string, long?> factorOf, out long value)
    {
        value = 0;
        text = text?.Trim() ?? "";
        int length = text.TakeWhile(character => char.IsAsciiDigit(character) || character == '.').Count();
        if (factorOf(text[length..].TrimStart().ToUpperInvariant()) is not { } factor)
        {
            return false;
        }

        // In "65.000" bytes the point can only be a thousands separator.
        NumberStyles style = factor == 1 ? NumberStyles.None : NumberStyles.AllowDecimalPoint;
        if (!decimal.TryParse(text.AsSpan(0, length), style, CultureInfo.InvariantCulture, out decimal number) || number > long.MaxValue / factor)
        {
            return false;
        }

        value = (long)decimal.Ceiling(number * factor);
        return true;
    }
}
