namespace Dike;

/// <summary>
/// Marks a static async method of a state machine as an effect: a call to the outside world that a command starts with
/// <see cref="CommandContext.Start{T}(T)"/>. It runs at least once, on the leader, and is retried until it returns or gives up.
/// </summary>
/// <remarks>Durations are written as in settings: <c>500ms</c>, <c>30s</c>, <c>5m</c>, <c>1h</c>, <c>7d</c>.</remarks>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class EffectAttribute : Attribute
{
    private readonly string? _timeout;

    /// <summary>Uses the method name as the wire name.</summary>
    public EffectAttribute()
    {
    }

    /// <summary>Keeps <paramref name="name"/> as the wire name, whatever the method is called.</summary>
    /// <param name="name">The wire name, unique among the machine's commands, queries and effects.</param>
    public EffectAttribute(string name) => Name = name;

    /// <summary>The wire name, or null for the method name.</summary>
    public string? Name { get; }

    /// <summary>
    /// The internal command that gets the <see cref="EffectResult{T}"/>, exactly once. Without one, an effect that gives up becomes a dead letter.
    /// </summary>
    public string? Result { get; init; }

    /// <summary>How long one attempt may take. Default: 30s, or 30m on local nodes in Development.</summary>
    public string Timeout { get => _timeout ?? "30s"; init => _timeout = value; }

    internal bool IsTimeoutSet => _timeout is not null;

    /// <summary>The wait after the first failed attempt. It doubles after each further one. Default: 1s.</summary>
    public string RetryDelay { get; init; } = "1s";

    /// <summary>Where the doubling stops. Default: 5m.</summary>
    public string MaxRetryDelay { get; init; } = "5m";

    /// <summary>An attempt that fails this long after the command is the last. Default: never.</summary>
    /// <remarks>After an outage or a pause, the effect is still retried for this long, up to 5 minutes.</remarks>
    public string? GiveUpAfter { get; init; }

    /// <summary>The most attempts that run, on all leaders together. Default: 0, which sets no limit.</summary>
    /// <remarks>The leader logs each attempt before it begins. One that a crash interrupts counts, and the effect then may have happened.</remarks>
    public int MaxAttempts { get; init; }

    /// <summary>An attempt fails if it calls no <see cref="EffectContext.Heartbeat()"/> for this long. Default: never.</summary>
    /// <remarks>With it, <see cref="Timeout"/> is 24 days unless you set it.</remarks>
    public string? HeartbeatTimeout { get; init; }

    /// <summary>How many attempts of this effect a node runs at once. 1 to 65,536. Default: 64.</summary>
    /// <remarks>One key gets at most half of what the other keys leave, rounded up.</remarks>
    public int MaxConcurrency { get; init; } = 64;

    /// <summary>How many attempts of this effect a node starts, evenly spaced: <c>10/s</c>, <c>100/5m</c>. Default: no limit.</summary>
    /// <remarks>It spans all keys and partitions of one node, and counts retries. Three nodes can start three times as many.</remarks>
    public string? RateLimitPerNode { get; init; }
}
