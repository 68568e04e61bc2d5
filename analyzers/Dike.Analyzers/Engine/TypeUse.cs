using Dike.Analyzers.Faults;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Engine;

/// <summary>What is asked of a value without naming the code that does it.</summary>
internal enum Behaviour
{
    /// <summary>The method of the step.</summary>
    Call,
    Create,
    Format,
    Compare,
    Equate,
    Hash,
}

/// <summary>A value is formatted, compared or hashed in the way of its type.</summary>
/// <param name="Behaviour">What is asked.</param>
/// <param name="Type">Of which type; may be a type parameter.</param>
/// <param name="Step">Where, and by whom.</param>
internal sealed record TypeUse(Behaviour Behaviour, ITypeSymbol Type, Step Step)
{
    /// <summary>The format; <see cref="Formatting.AnyFormat"/> if it is not a constant.</summary>
    public string Format { get; init; } = "";

    /// <summary>Whether a culture is given. Records and tuples do not hand it to their members.</summary>
    public bool HasCulture { get; init; }

    /// <summary>What the value is or holds: a <c>ToString</c> can change it.</summary>
    public Alias[] Value { get; init; } = [];
}
