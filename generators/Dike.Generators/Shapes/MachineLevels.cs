using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// The classes that a machine is made of: its own and its base classes, whose fields are state and whose handlers are handlers as well. Of a class in another
/// assembly the compiler may not show the private fields, so a machine that derives from one is refused rather than kept in part.
/// </summary>
internal static class MachineLevels
{
    /// <summary>The machine's own class first, then its base classes, as far as they are in the same assembly.</summary>
    public static IEnumerable<INamedTypeSymbol> Of(INamedTypeSymbol machine)
    {
        for (INamedTypeSymbol? level = machine; level is not null && IsBeside(level, machine); level = level.BaseType)
        {
            yield return level;
        }
    }

    /// <summary>The base classes that are generic, with the type arguments that the machine gives them.</summary>
    public static IEnumerable<INamedTypeSymbol> GenericOf(INamedTypeSymbol machine) => Of(machine).Skip(1).Where(level => level.IsGenericType);

    /// <summary>The method that runs behind a restore: the machine's own, or else the one that it inherits. Null if there is none.</summary>
    public static IMethodSymbol? OnRestoredOf(INamedTypeSymbol machine) => Of(machine).SelectMany(level => level.GetMembers(KnownNames.OnRestored)).OfType<IMethodSymbol>().FirstOrDefault(method =>
        method is { Parameters.IsEmpty: true, Arity: 0, IsStatic: false } && (method.DeclaredAccessibility != Accessibility.Private || SymbolEqualityComparer.Default.Equals(method.ContainingType, machine)));

    /// <summary>Why a machine cannot derive from what it does; null if it can.</summary>
    public static string? FindProblem(INamedTypeSymbol machine)
    {
        for (INamedTypeSymbol? level = machine.BaseType; level is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) }; level = level.BaseType)
        {
            if (!IsBeside(level, machine))
            {
                return $"its base class {level.Name} is in another assembly, whose private fields cannot be seen from here and would be lost; move the class into this project, or use a member instead";
            }

            if (level.TypeParameters.Where((open, place) => open.ConstraintTypes.Any(ClosedTypes.IsCollection) && IsHashed(level.TypeArguments[place])).FirstOrDefault() is { } items)
            {
                return $"its base class {level.Name} can enumerate {items.Name}, a hash collection, without the check of order seeing it; give it a sorted collection, or make the items the type parameter";
            }

            if (!level.IsAbstract)
            {
                return $"its base class {level.Name} is not abstract; a machine derives from nothing, or from an abstract class";
            }
        }

        return null;
    }

    private static bool IsHashed(ITypeSymbol type) =>
        type.Name is "HashSet" or "Dictionary" or "ImmutableHashSet" or "ImmutableDictionary" or "FrozenSet" or "FrozenDictionary" && ObjectShapes.IsOfBaseLibrary((INamedTypeSymbol)type);

    private static bool IsBeside(INamedTypeSymbol level, INamedTypeSymbol machine) =>
        SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, machine.ContainingAssembly);
}
