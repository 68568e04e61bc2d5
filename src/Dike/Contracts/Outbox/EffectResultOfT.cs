using System.Diagnostics.CodeAnalysis;

namespace Dike;

/// <summary>How an effect has ended.</summary>
/// <typeparam name="T">The type of its value.</typeparam>
/// <param name="Id">What starting the effect returned.</param>
/// <param name="Value">What it returned, or the default if it gave up.</param>
/// <param name="Error">Why it gave up, or null. An attempt may have reached the service all the same.</param>
public readonly record struct EffectResult<T>(Guid Id, T? Value, string? Error = null)
{
    /// <summary>What the effect returned, or the default if it gave up.</summary>
    public T? Value { get; } = Error is null ? Value : default;

    /// <summary>Why it gave up, or null. An attempt may have reached the service all the same.</summary>
    public string? Error { get; } = Error;

    /// <summary>Whether the effect returned.</summary>
    [MemberNotNullWhen(true, nameof(Value))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool Succeeded => Error is null;
}
