namespace Dike;

internal enum RequestKind
{
    Timer,
    Cancellation,
    Message,
    Effect,
    Event,
    EffectCancellation,
    EffectStop,
    Erasure,
}

/// <summary>A message, effect, event or cancellation of timers. The context buffers it, and it counts only if the command succeeds.</summary>
/// <param name="Kind">Which of them.</param>
/// <param name="Machine">The machine that has the method. Null with <see cref="NoMethod"/>.</param>
/// <param name="Method">The command or effect.</param>
/// <param name="Arguments">The serialized arguments.</param>
/// <param name="Values">The arguments as they were given, for unit tests.</param>
internal sealed record CommandRequest(RequestKind Kind, MachineContract? Machine, MethodContract Method, byte[] Arguments, object? Values)
{
    /// <summary>The most of one command. Constants, because they decide its result.</summary>
    public const int MaxCount = 10_000, MaxBytes = 4 << 20;

    /// <summary>The method of a request that cancels effects or erases the key.</summary>
    public static MethodContract NoMethod { get; } = new(0, "", IsQuery: false, Consistency.Linearizable, "");

    /// <summary>Where a message goes.</summary>
    public (string Ring, string Key) To { get; init; }

    /// <summary>The id of an effect, a request or a workflow's step. In a cancellation, an empty one stands for all.</summary>
    public Guid Id { get; init; }

    /// <summary>The origin of a message or effect, in place of the one that its command would derive. No other request may have it.</summary>
    public IdSecret? Origin { get; init; }

    /// <summary>The options of one call of an effect, or null.</summary>
    public DikeEffectOptions? Options { get; init; }

    /// <summary>What a <see cref="RequestKind.EffectStop"/> stops.</summary>
    public EffectStop Stop { get; init; }

    /// <summary>The wire name of the command that gets the outcome of a message. Null unless it was asked for.</summary>
    public string? ReplyCommand { get; init; }

    /// <summary>How long the <see cref="ReplyCommand"/> waits, or null.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The number of the <see cref="ReplyCommand"/>. 0 in a unit test.</summary>
    public uint ReplyTag { get; init; }

    public SentCall AsSent() => new(To.Ring, To.Key, Method.Name, Values);
}

/// <summary>Rolls back a command that made a <see cref="CommandRequest"/> before its group has logged the feature level for that.</summary>
internal sealed class OutboxNotActiveException : Exception;
