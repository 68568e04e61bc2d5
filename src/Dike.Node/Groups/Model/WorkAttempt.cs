using System.Diagnostics;
using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>One try of user code outside the log, for the node to run. The group hears of the end of each that is not cancelled.</summary>
internal abstract class WorkAttempt(Guid id, string key)
{
    public abstract AttemptPolicy Policy { get; }

    /// <summary>The id of the effect, or of a batch's first event.</summary>
    public Guid Id => id;

    public string Key => key;

    /// <summary>From 1. Under this leader, unless the effect's attempts are limited.</summary>
    public required int Number { get; init; }

    /// <summary>How many attempts its effect may have, or 0 for any number. With a limit, it must not begin before the log has counted it.</summary>
    public int MaxAttempts { get; init; }

    /// <summary>The timeout that its call has chosen, or null.</summary>
    public TimeSpan? OwnTimeout { get; init; }

    public ActivityContext? Trace { get; init; }

    /// <summary>Only the <see cref="IWorkHost"/> changes it, under its lock.</summary>
    public AttemptPhase Phase { get; set; }
}

internal enum AttemptPhase
{
    Waiting,

    /// <summary>It will never begin.</summary>
    Withdrawn,

    /// <summary>It has a place, and waits until the log has counted it.</summary>
    Uncounted,

    Begun,

    /// <summary>It has begun, and its effect was stopped since.</summary>
    Last,
}

/// <summary>How an attempt has ended.</summary>
/// <param name="Error">Null if it has succeeded.</param>
/// <param name="IsFinal">Whether no attempt follows.</param>
/// <param name="Result">The arguments of the result command. Null if there is none, or they cannot be written.</param>
internal sealed record AttemptOutcome(string? Error, bool IsFinal, byte[]? Result = null)
{
    /// <summary>The monotonic time that a <see cref="RetryEffectException"/> has asked for, or null.</summary>
    public long? RetryAtMs { get; init; }

    /// <summary>When an effect that has run and failed gives up, in monotonic time; otherwise null.</summary>
    public long? GiveUpAtMs { get; init; }

    /// <summary>How long a consumer's successful batch has run, without its wait for a place.</summary>
    public TimeSpan Elapsed { get; init; }
}
