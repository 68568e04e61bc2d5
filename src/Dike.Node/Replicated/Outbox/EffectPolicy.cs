using Dike.Settings;

namespace Dike.Node.Replicated;

/// <summary>An effect of this build with its parsed options. Only leaders use it, so builds may differ in it.</summary>
internal sealed class EffectPolicy
{
    private const long LongestMs = int.MaxValue;

    private readonly long _firstDelayMs;
    private readonly long _longestDelayMs;

    /// <exception cref="DikeConfigurationException">An option is invalid.</exception>
    public EffectPolicy(MachineContract machine, EffectHandler handler)
    {
        (Machine, Handler, Name) = (machine, handler, $"{machine.Name}.{handler.Method.Name}");
        EffectAttribute options = handler.Options;
        Timeout = TimeSpan.FromMilliseconds(Math.Min(LongestMs, Parse(options.Timeout)));
        _firstDelayMs = Parse(options.RetryDelay);
        _longestDelayMs = Math.Max(_firstDelayMs, Parse(options.MaxRetryDelay));
        GiveUpAfterMs = options.GiveUpAfter is null ? null : Parse(options.GiveUpAfter);
        MaxConcurrency = options.MaxConcurrency > 0 ? options.MaxConcurrency : throw Invalid("MaxConcurrency must be 1 or more");
    }

    public MachineContract Machine { get; }

    public EffectHandler Handler { get; }

    public string Name { get; }

    public TimeSpan Timeout { get; }

    public long? GiveUpAfterMs { get; }

    public int MaxConcurrency { get; }

    /// <summary>Exponential, and up to a quarter shorter by <paramref name="random"/>, so that effects which failed together spread out.</summary>
    public long DelayMs(int failures, ulong random) =>
        (long)Math.Ceiling(Math.Min(_longestDelayMs, Math.ScaleB(_firstDelayMs, failures - 1)) * (1 - (random % 251 / 1_000.0)));

    private long Parse(string text) => SettingText.TryParseDuration(text, out TimeSpan duration) && duration > TimeSpan.Zero
        ? (long)Math.Ceiling(duration.TotalMilliseconds)
        : throw Invalid($"{SettingText.Quote(text)} is not a positive duration. Write it like 30s, 5m or 1h");

    private DikeConfigurationException Invalid(string problem) => new($"The effect {Name} has an invalid option: {problem}.", CommandId.None);
}
