using System.Diagnostics;
using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>One try of an effect, for the node to run. <see cref="GroupCore.EffectEnded"/> is told of each that is not cancelled.</summary>
internal sealed class EffectAttempt
{
    public required EffectPolicy Policy { get; init; }

    public required OutboxItem Effect { get; init; }

    /// <summary>From 1, under this leader.</summary>
    public required int Number { get; init; }

    /// <summary>A failure from this monotonic time on is the last.</summary>
    public required long GiveUpAtMs { get; init; }

    public required ActivityContext? Trace { get; init; }

    /// <summary>For a consumer's batch, what runs instead of the policy's handler. Such an attempt is never the last.</summary>
    public Func<EffectContext, Task>? Consume { get; init; }
}

/// <summary>How an attempt has ended.</summary>
/// <param name="Error">Null if it has succeeded.</param>
/// <param name="IsFinal">Whether no attempt follows.</param>
/// <param name="Result">The arguments of the result command. Null if there is none, or they cannot be written.</param>
internal sealed record AttemptOutcome(string? Error, bool IsFinal, byte[]? Result = null);
