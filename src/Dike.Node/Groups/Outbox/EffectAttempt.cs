using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>One try of an effect.</summary>
internal sealed class EffectAttempt(EffectPolicy policy, OutboxItem effect) : WorkAttempt(effect.EffectId, effect.Key)
{
    private Progress _progress;

    private enum Progress
    {
        Waiting,
        Begun,
        Withdrawn,
    }

    public override EffectPolicy Policy => policy;

    public OutboxItem Effect => effect;

    /// <summary>A failure from this monotonic time on is the last.</summary>
    public required long GiveUpAtMs { get; init; }

    /// <summary>If set, the effect does not give up until so long after this attempt has started.</summary>
    public long? GraceMs { get; init; }

    /// <summary>Whether the group has <see cref="Dike.Wire.FeatureLevels.CertainFailures"/>.</summary>
    public bool MayFailCertainly { get; init; }

    /// <summary>Whether the effect was stopped while this attempt ran, so that its outcome is final. Thread-safe.</summary>
    public bool IsLast { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Completed to cancel the attempt's token, while the node still waits for its end.</summary>
    public TaskCompletionSource Interruption { get; } = new();

    /// <summary>For the node, right before it calls the effect. False if the group has withdrawn the attempt. Thread-safe.</summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _progress, Progress.Begun, Progress.Waiting) == Progress.Waiting;

    /// <summary>For the group. True if the attempt has not begun, and now never will, in whichever queue it waits. Thread-safe.</summary>
    public bool TryWithdraw() => Interlocked.CompareExchange(ref _progress, Progress.Withdrawn, Progress.Waiting) != Progress.Begun;

    public long GiveUpAt(long startMs) => Math.Max(GiveUpAtMs, (startMs + GraceMs) ?? GiveUpAtMs);
}
