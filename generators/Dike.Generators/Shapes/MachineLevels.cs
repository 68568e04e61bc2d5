using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>
/// The classes that a machine is made of: its own and its base classes, whose fields are state and whose handlers are handlers as well. Where not all of one can be seen and called,
/// the machine is refused rather than kept in part.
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

    /// <summary>The base classes behind those, which stand in other projects.</summary>
    public static IEnumerable<INamedTypeSymbol> ForeignOf(INamedTypeSymbol machine)
    {
        for (INamedTypeSymbol? level = machine.BaseType; level is { SpecialType: SpecialType.None, TypeKind: TypeKind.Class }; level = level.BaseType)
        {
            if (!IsBeside(level, machine))
            {
                yield return level;
            }
        }
    }

    /// <summary>The type's own class first, then its base classes of whichever project.</summary>
    public static IEnumerable<INamedTypeSymbol> AllOf(INamedTypeSymbol type) => Of(type).Concat(ForeignOf(type));

    /// <summary>The members of all levels; of those in other projects only what the machine can name, for an editor sees more than a build.</summary>
    public static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol machine) =>
        Of(machine).SelectMany(level => level.GetMembers()).Concat(ForeignOf(machine).SelectMany(level => level.GetMembers()).Where(member => IsInherited(member, machine)));

    /// <summary>The fields of the levels in the type's own assembly: those of its objects, or the static ones.</summary>
    public static IEnumerable<IFieldSymbol> FieldsOf(INamedTypeSymbol type, bool areStatic = false) => Of(type).SelectMany(level => level.GetMembers()).OfType<IFieldSymbol>().Where(field => field.IsStatic == areStatic);

    /// <summary>The base classes of the same assembly that are generic, with the type arguments that the machine gives them.</summary>
    public static IEnumerable<INamedTypeSymbol> GenericOf(INamedTypeSymbol machine) => Of(machine).Skip(1).Where(level => level.IsGenericType);

    /// <summary>The method that runs behind a restore: the machine's own, or else the one that it inherits. Null if there is none.</summary>
    public static IMethodSymbol? OnRestoredOf(INamedTypeSymbol machine) => AllOf(machine)
        .SelectMany(level => level.GetMembers(KnownNames.OnRestored)).OfType<IMethodSymbol>()
        .FirstOrDefault(method => IsOnRestored(method) && (SymbolEqualityComparer.Default.Equals(method.ContainingType, machine) || IsInherited(method, machine)));

    /// <summary>Why a machine cannot derive from what it does; null if it can.</summary>
    public static string? FindProblem(INamedTypeSymbol machine, Compilation compilation)
    {
        for (INamedTypeSymbol? level = machine.BaseType; level is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) }; level = level.BaseType)
        {
            if (!IsBeside(level, machine) && FindUnseen(level, machine, compilation) is { } unseen)
            {
                return $"its base class {level.Name} {unseen}";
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

    private static string? FindUnseen(INamedTypeSymbol level, INamedTypeSymbol machine, Compilation compilation)
    {
        if (level.TypeKind == TypeKind.Error || ObjectShapes.IsOfBaseLibrary(level) || SymbolNames.IsBehindAlias(compilation, level))
        {
            return "belongs to .NET, is unknown or stands behind an extern alias; use a member instead";
        }

        if (!WholeTypes.IsSeen(level))
        {
            return "is in a reference assembly, whose private fields cannot be seen and would be lost; set CompileUsingReferenceAssemblies to false, or move the class into this project";
        }

        ImmutableArray<ISymbol> members = WholeTypes.Of(level, compilation).GetMembers();
        if (members.Any(member => member is IFieldSymbol { IsStatic: false }) && !WholeTypes.IsChecked(level, compilation))
        {
            return $"has fields, and no facts say what its code does with them; {WholeTypes.HowToCheck(level)}";
        }

        return members.Select(member => member switch
        {
            IMethodSymbol method when DeclaredAttributes.HandlerMarkOn(method) is not null && !IsOpen(method) =>
                $"has the handler {method.Name}, which cannot be called from this project; make it public",
            IMethodSymbol method when IsOnRestored(method) && !IsOpen(method) && method.DeclaredAccessibility is not (Accessibility.Protected or Accessibility.ProtectedOrInternal) =>
                $"has an {KnownNames.OnRestored} that cannot be called from this project; make it protected",
            IEventSymbol subscribed when HiddenFields.HasField(subscribed) => $"has the event {subscribed.Name}, whose subscribers a restore would lose; give it accessors and a [Transient] field",
            _ => null,
        }).FirstOrDefault(found => found is not null);

        bool IsOpen(ISymbol member) => member.DeclaredAccessibility == Accessibility.Public
            || (member.DeclaredAccessibility is Accessibility.Internal or Accessibility.ProtectedOrInternal && level.ContainingAssembly.GivesAccessTo(machine.ContainingAssembly));
    }

    private static bool IsOnRestored(IMethodSymbol method) => method is { Name: KnownNames.OnRestored, Parameters.IsEmpty: true, Arity: 0, IsStatic: false };

    public static bool IsInherited(ISymbol member, INamedTypeSymbol machine) => member.DeclaredAccessibility switch
    {
        Accessibility.Private => false,
        Accessibility.Internal or Accessibility.ProtectedAndInternal => member.ContainingAssembly.GivesAccessTo(machine.ContainingAssembly),
        _ => true,
    };

    private static bool IsHashed(ITypeSymbol type) =>
        type.Name is "HashSet" or "Dictionary" or "ImmutableHashSet" or "ImmutableDictionary" or "FrozenSet" or "FrozenDictionary" && ObjectShapes.IsOfBaseLibrary((INamedTypeSymbol)type);

    private static bool IsBeside(INamedTypeSymbol level, INamedTypeSymbol machine) =>
        SymbolEqualityComparer.Default.Equals(level.ContainingAssembly, machine.ContainingAssembly);
}
