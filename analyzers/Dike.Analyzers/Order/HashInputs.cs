using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Order;

/// <summary>Finds, by its signature alone, a method that can enumerate a hash collection of its caller.</summary>
internal static class HashInputs
{
    /// <summary>Whether a parameter or the receiver leads to one. A constructor does not count, because most only store what they get.</summary>
    public static bool Reach(ISymbol member)
    {
        if (member is not IMethodSymbol { MethodKind: not MethodKind.Constructor } method)
        {
            return false;
        }

        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        return method.Parameters.Any(given => Holds(given.Type, seen)) || (!method.IsStatic && Holds(method.ContainingType, seen));
    }

    private static bool Holds(ITypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        if (IsHashed(type) || type.Parts().Any(part => Holds(part, seen)))
        {
            return true;
        }

        if (type is not INamedTypeSymbol || type.IsOfFramework() || !seen.Add(type.OriginalDefinition))
        {
            return false;
        }

        return type.Levels().SelectMany(level => level.GetMembers())
            .Where(member => member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol) && member.IsStored())
            .Any(member => Holds(member.TypeOfValue()!, seen));
    }

    private static bool IsHashed(ITypeSymbol type) => type.IsOfFramework()
        && (SequenceTypes.PromisesNoOrder(type) || type.Name is "Dictionary" or "HashSet" or "ImmutableDictionary" or "ImmutableHashSet"
            or "IImmutableDictionary" or "IImmutableSet" or "FrozenDictionary" or "FrozenSet" or "ConcurrentDictionary");
}
