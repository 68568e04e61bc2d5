using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>How an effect without a value has ended.</summary>
/// <param name="Id">What starting the effect returned.</param>
/// <param name="Error">Why it gave up, or null. An attempt may have reached the service all the same.</param>
public readonly record struct EffectResult(Guid Id, string? Error = null)
{
    /// <summary>Whether the effect returned.</summary>
    [MemberNotNullWhen(false, nameof(Error))]
    public bool Succeeded => Error is null;
}
