using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.State;

internal enum EffectKind
{
    Write,

    /// <summary>Of a field or automatic property of <c>this</c>.</summary>
    Read,

    /// <summary>By a reply delegate, which runs when the state has moved on.</summary>
    Capture,

    /// <summary>Of a member of <c>CommandContext</c> that changes what is replicated.</summary>
    ContextUse,
}

/// <summary>Something that a body does to an object that it did not make. Whether that is a fault depends on whose object it is, and who runs the body.</summary>
/// <param name="Kind">What.</param>
/// <param name="Target">To which object.</param>
/// <param name="Step">Where.</param>
/// <param name="Operation">The same as an operation; null in another assembly.</param>
internal sealed record Effect(EffectKind Kind, Alias Target, Step Step, IOperation? Operation = null);

/// <summary>An effect on the object that a search has started from.</summary>
/// <param name="Visit">The body that has it.</param>
/// <param name="Effect">The effect.</param>
/// <param name="Target">Its object, from where the search has started.</param>
/// <param name="IsTransient">Whether that object is left out of the state.</param>
internal sealed record ReachedEffect(Visit Visit, Effect Effect, Alias Target, bool IsTransient)
{
    public Finding As(Fault fault, Verdict verdict, string advice) => Visit.Lead(new Finding(fault, verdict, advice, [Effect.Step]));
}
