using System.Globalization;
using Dike.Generators.Shapes;

namespace Dike.Analyzers.Rules;

/// <summary>Checks the options of <c>[Effect]</c>.</summary>
internal static class EffectOptions
{
    private const int MaxConcurrency = 65_536;
    private const int MaxTimeoutDays = 24;

    public static string? FindFault(string option, object? value) => (option, value) switch
    {
        ("Result", _) or ("GiveUpAfter" or "RateLimitPerNode" or "HeartbeatTimeout", null) => null,
        ("RateLimitPerNode", _) => IsRate($"{value}") ? null : $"{option} is '{value}'; write a count and a period, such as 10/s or 100/5m",
        ("MaxConcurrency", _) => value is >= 1 and <= MaxConcurrency ? null : "MaxConcurrency must be 1 to 65,536",
        ("MaxAttempts", _) => value is >= 1 ? null : "MaxAttempts must be 1 or more; leave it out for no limit",
        _ => Durations.TicksOf(value as string ?? "") switch
        {
            <= 0 => $"{option} is '{value}'; write a duration above zero, such as 500ms, 30s, 5m, 1h or 7d",
            > MaxTimeoutDays * TimeSpan.TicksPerDay when option is "Timeout" or "HeartbeatTimeout" =>
                $"{option} is '{value}', but the limit is {MaxTimeoutDays} days",
            _ => null,
        },
    };

    private static bool IsRate(string text)
    {
        string[] parts = text.Split('/');
        return parts.Length == 2 && int.TryParse(parts[0], NumberStyles.Integer, CultureInfo.InvariantCulture, out int count) && count > 0
            && Durations.TicksOf(parts[1].Any(char.IsDigit) ? parts[1] : $"1{parts[1]}") > 0;
    }
}
