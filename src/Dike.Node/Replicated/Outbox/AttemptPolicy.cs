using System.Globalization;
using Dike.Settings;

namespace Dike.Node.Replicated;

/// <summary>How an effect or a consumer is timed out and retried. Only leaders use it, so builds may differ in it.</summary>
internal abstract class AttemptPolicy
{
    private const long LongestMs = int.MaxValue;

    private readonly long _firstDelayMs;
    private readonly long _longestDelayMs;

    /// <exception cref="DikeConfigurationException">An option is invalid.</exception>
    protected AttemptPolicy(MachineContract machine, MethodContract method, EffectAttribute options)
    {
        Machine = machine;
        Method = method;
        Options = options;
        Name = $"{machine.Name}.{method.Name}";
        HeartbeatTimeout = options.HeartbeatTimeout is null ? null : TimeSpan.FromMilliseconds(Math.Min(LongestMs, Parse(options.HeartbeatTimeout)));

        // An effect that sends heartbeats is a long one, which the default would cut off.
        TimeoutText = HeartbeatTimeout is null || options.IsTimeoutSet ? options.Timeout : "24d";
        Timeout = TimeSpan.FromMilliseconds(Math.Min(LongestMs, Parse(TimeoutText)));
        IsTimeoutSet = options.IsTimeoutSet || HeartbeatTimeout is not null;
        MaxAttempts = options.MaxAttempts >= 0 ? options.MaxAttempts : throw Invalid("MaxAttempts must be 1 or more");
        _firstDelayMs = Parse(options.RetryDelay);
        _longestDelayMs = Math.Max(_firstDelayMs, Parse(options.MaxRetryDelay));
        GiveUpAfterMs = options.GiveUpAfter is null ? null : Parse(options.GiveUpAfter);
        MaxConcurrency = options.MaxConcurrency > 0 ? options.MaxConcurrency : throw Invalid("MaxConcurrency must be 1 or more");
        SpacingMs = options.RateLimitPerNode is null ? 0 : ParseSpacing(options.RateLimitPerNode);
    }

    public MachineContract Machine { get; }

    public MethodContract Method { get; }

    public EffectAttribute Options { get; }

    public string Name { get; }

    public TimeSpan Timeout { get; }

    /// <summary>Whether the application has chosen <see cref="Timeout"/>, which then holds in Development too.</summary>
    public bool IsTimeoutSet { get; init; }

    public string TimeoutText { get; }

    public TimeSpan? HeartbeatTimeout { get; }

    public long? GiveUpAfterMs { get; }

    /// <summary>0 without a limit.</summary>
    public int MaxAttempts { get; }

    public int MaxConcurrency { get; }

    /// <summary>The time between two starts on one node; 0 without a rate limit.</summary>
    public double SpacingMs { get; }

    /// <summary>Exponential, and up to a quarter shorter by <paramref name="random"/>, so that effects which failed together spread out.</summary>
    public long DelayMs(int failures, ulong random) =>
        (long)Math.Ceiling(Math.Min(_longestDelayMs, Math.ScaleB(_firstDelayMs, failures - 1)) * (1 - (random % 251 / 1_000.0)));

    private long Parse(string text) => SettingText.TryParseDuration(text, out TimeSpan duration) && duration > TimeSpan.Zero
        ? (long)Math.Ceiling(duration.TotalMilliseconds)
        : throw Invalid($"{SettingText.Quote(text)} is not a positive duration. Write it like 30s, 5m or 1h");

    private double ParseSpacing(string rate) =>
        rate.Split('/') is [string number, string period] && int.TryParse(number, CultureInfo.InvariantCulture, out int count) && count > 0
            ? (double)Parse(period.Any(char.IsDigit) ? period : $"1{period}") / count
            : throw Invalid($"{SettingText.Quote(rate)} is not a rate. Write it like 10/s or 100/5m");

    private DikeConfigurationException Invalid(string problem) => new($"The effect {Name} has an invalid option: {problem}.", CommandId.None);
}

/// <summary>An effect of this build.</summary>
internal sealed class EffectPolicy(MachineContract machine, EffectHandler handler) : AttemptPolicy(machine, handler.Method, handler.Options)
{
    public EffectHandler Handler => handler;

    /// <summary>0 without a limit.</summary>
    public int MaxAttemptsOf(OutboxItem effect) => effect.Control?.Options.MaxAttempts ?? MaxAttempts;

    public long? GiveUpAfterMsOf(OutboxItem effect) =>
        effect.Control?.Options.GiveUpAfter is { } time ? (long)Math.Ceiling(time.TotalMilliseconds) : GiveUpAfterMs;
}
