using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Proofs;

/// <summary>Where a proof ends, and why.</summary>
/// <param name="Site">The place in the source; null if it is a member as a whole.</param>
/// <param name="Why">One of the <see cref="Flaws"/>.</param>
internal sealed record Flaw(SyntaxNode? Site, string Why);

/// <summary>
/// That a value is <em>owned</em>, which is in no place of the state and known to one variable alone, if the arguments for some parameters were. Where a value is not owned there is no claim.
/// </summary>
/// <param name="Parameters">A bit for each of those parameters, by its ordinal.</param>
internal readonly record struct Claim(ulong Parameters)
{
    public static Claim? Outright => default(Claim);

    public static Claim? Of(IParameterSymbol parameter) => parameter is { RefKind: RefKind.None, Ordinal: < 64 } ? new Claim(1ul << parameter.Ordinal) : null;

    /// <summary>Both at once; lifted, so that there is none if either is missing.</summary>
    public static Claim operator &(Claim one, Claim other) => new(one.Parameters | other.Parameters);

    public bool Needs(IParameterSymbol? parameter) => parameter is not null && Of(parameter) is { } bit && (Parameters & bit.Parameters) != 0;
}

/// <summary>What one body does with unique values, whoever calls it.</summary>
/// <param name="Flaw">The first thing that may spoil a state whatever its arguments are; null if there is none.</param>
/// <param name="Stored">The parameters whose values it stores.</param>
/// <param name="Result">Whether what it returns is owned.</param>
internal sealed record BodyProof(Flaw? Flaw, Claim Stored, Claim? Result)
{
    /// <summary>What is assumed of a body while it calls itself.</summary>
    public static readonly BodyProof Idle = new(null, default, null);

    /// <summary>Where it moves items about in a way that only a failure of the command may interrupt; null if it does not.</summary>
    public SyntaxNode? Moves { get; init; }

    /// <summary>Where it <see cref="ForeignCode.Shifts"/> items.</summary>
    public IOperation[] Shifts { get; init; } = [];

    /// <summary>Whether an exception may end in it, be it in a task, or in a library that it gives a delegate.</summary>
    public bool Catches { get; init; }
}
