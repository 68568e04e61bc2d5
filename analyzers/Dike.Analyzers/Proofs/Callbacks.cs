using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Proofs;

/// <summary>Code of the user's that .NET calls in the middle of its own work.</summary>
internal static class Callbacks
{
    /// <summary>The methods of a type that may run without a call in the source: a hash code that a set asks for, or what a base class of somebody else's leaves to its heirs.</summary>
    public static IEnumerable<IMethodSymbol> Of(ITypeSymbol type, BodyProofs bodies) =>
        from level in type.Levels().Where(bodies.HasBody)
        from method in level.GetMembers().OfType<IMethodSymbol>()
        where method is { IsImplicitlyDeclared: false, IsAbstract: false, IsStatic: false } && (IsForeignOverride(method, bodies) || IsComparison(method))
        select method;

    /// <summary>Whether a link may be taken while .NET waits for it: from a lambda or local function, through a delegate, or without a call in the source.</summary>
    public static bool MayBeCalledBack(Link link) => link.Edge.Call is null or { Kind: OperationKind.MethodReference } || link.Edge.Call.Function() is not null;

    private static bool IsForeignOverride(IMethodSymbol method, BodyProofs bodies) =>
        method.OverriddenMethod is { } overridden && (!bodies.HasBody(overridden) || IsForeignOverride(overridden, bodies));

    private static bool IsComparison(IMethodSymbol method) => method.ExplicitInterfaceImplementations.Prepend(method).Any(named => named.Name is nameof(Equals) or "CompareTo" or nameof(GetHashCode));
}
