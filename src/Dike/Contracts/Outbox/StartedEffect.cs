namespace Dike;

/// <summary>An effect as <see cref="CommandContext.Started"/> shows it to unit tests.</summary>
/// <param name="Id">What starting it returned.</param>
/// <param name="Effect">Its wire name.</param>
/// <param name="Arguments">Its arguments: null for none, the one there is, or a tuple of all.</param>
public sealed record StartedEffect(Guid Id, string Effect, object? Arguments)
{
    /// <summary>The options of this call, or null.</summary>
    public DikeEffectOptions? Options { get; init; }
}
