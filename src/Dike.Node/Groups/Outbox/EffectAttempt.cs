using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>One try of an effect.</summary>
internal sealed class EffectAttempt(EffectPolicy policy, OutboxItem effect) : WorkAttempt(effect.EffectId, effect.Key)
{
    public override EffectPolicy Policy => policy;

    public OutboxItem Effect => effect;

    public required EffectPulse Pulse { get; init; }

    /// <summary>A failure from this monotonic time on is the last.</summary>
    public required long GiveUpAtMs { get; init; }

    /// <summary>If set, the effect does not give up until so long after this attempt has started.</summary>
    public long? GraceMs { get; init; }

    /// <summary>Whether the group has <see cref="Dike.Wire.FeatureLevels.CertainFailures"/>.</summary>
    public bool MayFailCertainly { get; init; }

    /// <summary>Whether a workflow waits for it, and so must hear of a success whose value cannot be stored.</summary>
    public bool FailsIfUnstored { get; init; }

    public long GiveUpAt(long startMs) => Math.Max(GiveUpAtMs, (startMs + GraceMs) ?? GiveUpAtMs);
}
