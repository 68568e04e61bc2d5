namespace Dike;

/// <summary>
/// Options for one call of an effect: <c>flow.Start(new() { MaxAttempts = 3 }).Charge(cents)</c>. Each that is set replaces that of the
/// <see cref="EffectAttribute"/>. They are stored with the call, so a deploy does not change them.
/// </summary>
public sealed record DikeEffectOptions
{
    /// <summary>The longest that a timer of .NET waits, in whole days.</summary>
    internal static readonly TimeSpan LongestTimeout = TimeSpan.FromDays(24);

    /// <summary>The most attempts that run, on all leaders together. 1 or more.</summary>
    public int? MaxAttempts
    {
        get;
        init => field = value is null or > 0 ? value : throw new ArgumentOutOfRangeException(nameof(value), "MaxAttempts must be 1 or more.");
    }

    /// <summary>How long one attempt may take. Above zero, and at most 24 days.</summary>
    public TimeSpan? Timeout
    {
        get;
        init => field = Checked(value, LongestTimeout, "Timeout must be above zero, and at most 24 days.");
    }

    /// <summary>An attempt that fails this long after the call is the last. Above zero, and at most 3,650 days.</summary>
    public TimeSpan? GiveUpAfter
    {
        get;
        init => field = Checked(value, CommandContext.LongestDelay, "GiveUpAfter must be above zero, and at most 3,650 days.");
    }

    private static TimeSpan? Checked(TimeSpan? value, TimeSpan longest, string rule) =>
        value <= TimeSpan.Zero || value > longest ? throw new ArgumentOutOfRangeException(nameof(value), rule) : value;
}
