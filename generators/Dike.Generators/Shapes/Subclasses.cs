using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>Finds the classes that a member of a base class or interface can hold: those in the machine's project and in that of the base.</summary>
internal static class Subclasses
{
    /// <summary>From here on a tag begins with the byte 250, which no member count is. So a concrete base class keeps its own bytes.</summary>
    public const int FirstTag = 250;

    private static readonly ConditionalWeakTable<IAssemblySymbol, ILookup<ISymbol?, INamedTypeSymbol>> ByBase = new();

    /// <summary>The name in the contract. It has no namespace, so that a class can move.</summary>
    public static string NameOf(ITypeSymbol type) => type.ContainingType is { } outer ? $"{NameOf(outer)}_{type.Name}" : type.Name;

    /// <summary>It depends on the name alone, so adding a class changes no other tag.</summary>
    public static int TagOf(ITypeSymbol type) => FirstTag + (int)(WireNames.TagOf(NameOf(type)) % (ushort.MaxValue + 1 - FirstTag));

    /// <summary>The concrete classes and structs, as they are declared.</summary>
    public static IEnumerable<INamedTypeSymbol> DeclaredFor(ITypeSymbol type, IAssemblySymbol own) =>
        type is not INamedTypeSymbol { IsSealed: false, TypeKind: TypeKind.Class or TypeKind.Interface } named || IsOfPlatform(named) ? []
        : new[] { own, type.ContainingAssembly }.Distinct<IAssemblySymbol>(SymbolEqualityComparer.Default)
            .SelectMany(assembly => ByBase.GetValue(assembly, Index)[type.OriginalDefinition]);

    /// <summary>An abstract class or interface as a union; null if nothing implements it.</summary>
    public static TypeShape? UnionOf(INamedTypeSymbol type, Compilation compilation)
    {
        INamedTypeSymbol[] classes = Of(type, compilation);
        return classes.Length == 0 ? null
            : classes.Select(one => FindProblem(one, type, classes, compilation)).FirstOrDefault(found => found is not null) is { } problem
            ? TypeShape.Unsupported(type, problem)
            : TypeShape.OfUnion(type, [.. classes.Select(one => (TagOf(one), (ITypeSymbol)one))]);
    }

    /// <summary>Those of a concrete class that can be stored. Another one is no build error, because the machine may never meet it.</summary>
    public static ImmutableArray<ITypeSymbol> OfConcrete(INamedTypeSymbol type, TypeClassifier types)
    {
        INamedTypeSymbol[] classes = [.. Of(type, types.Compilation).Where(one => !one.IsGenericType)];
        return
        [
            .. classes.Where(one => FindProblem(one, type, classes, types.Compilation) is null
                && types.FindProblem(one, inState: true) is null && types.Classify(one).Form == TypeForm.Object),
        ];
    }

    private static INamedTypeSymbol[] Of(INamedTypeSymbol type, Compilation compilation) =>
    [
        .. DeclaredFor(type, compilation.Assembly).Select(one => WithArgumentsOf(type, one))
            .Where(one => IsOpen(one) || BasesOf(one).Contains(type, SymbolEqualityComparer.Default))
            .OrderBy(TagOf).ThenBy(one => one, SymbolNames.ByDisplay),
    ];

    private static string? FindProblem(INamedTypeSymbol one, INamedTypeSymbol type, INamedTypeSymbol[] all, Compilation compilation) => one switch
    {
        _ when IsOpen(one) => $"the type arguments of {one.ToDisplayString()} do not follow from it; make that abstract, with a subclass for each",
        { IsValueType: true, IsReadOnly: false } => $"the struct {one.Name} could change inside its box; make it a readonly struct or a class",
        _ when SymbolNames.IsVisibleIn(compilation, type) && !SymbolNames.IsVisibleIn(compilation, one) =>
            $"generated code cannot name its implementation {one.Name}; make that public",
        _ when IsSingleton(one, type) => $"a restored {one.Name} would equal none of its static instances; make it a record, or store an enum",
        _ when Array.Find(all, other => !ReferenceEquals(other, one) && TagOf(other) == TagOf(one)) is { } twin =>
            $"{one.ToDisplayString()} and {twin.ToDisplayString()} get the same tag from their names; rename the newer one",
        _ => null,
    };

    private static bool IsSingleton(INamedTypeSymbol one, INamedTypeSymbol type) =>
        one is { IsRecord: false, IsReferenceType: true } && !ClosedTypes.Overrides(one, nameof(Equals))
        && one.GetMembers().Concat(type.GetMembers()).Where(member => member.IsStatic)
            .Select(member => (member as IFieldSymbol)?.Type ?? (member as IPropertySymbol)?.Type)
            .Any(held => SymbolEqualityComparer.Default.Equals(held, one) || SymbolEqualityComparer.Default.Equals(held, type));

    /// <summary>For <c>Result&lt;int&gt;</c>, turns <c>Ok&lt;T&gt;</c> into <c>Ok&lt;int&gt;</c>, and likewise a nested class.</summary>
    private static INamedTypeSymbol WithArgumentsOf(INamedTypeSymbol type, INamedTypeSymbol declared)
    {
        if (SymbolEqualityComparer.Default.Equals(declared.ContainingType, type.OriginalDefinition))
        {
            return type.GetTypeMembers(declared.Name, declared.Arity)[0];
        }

        ImmutableArray<ITypeSymbol> passed = BasesOf(declared)
            .First(above => SymbolEqualityComparer.Default.Equals(above.OriginalDefinition, type.OriginalDefinition)).TypeArguments;
        int[] places = [.. declared.TypeParameters.Select(parameter => passed.IndexOf(parameter, 0, SymbolEqualityComparer.Default))];
        return places.Length == 0 || places.Contains(-1) ? declared : declared.Construct([.. places.Select(place => type.TypeArguments[place])]);
    }

    private static bool IsOpen(INamedTypeSymbol? type) =>
        type is not null && (type.TypeArguments.Any(argument => argument is ITypeParameterSymbol) || IsOpen(type.ContainingType));

    private static bool IsOfPlatform(INamedTypeSymbol type) => ObjectShapes.IsOfBaseLibrary(type) || type.ContainingAssembly.Name == "Dike"
        || type.ContainingAssembly.Name.StartsWith("Microsoft.", StringComparison.Ordinal);

    private static ILookup<ISymbol?, INamedTypeSymbol> Index(IAssemblySymbol assembly) => TypesIn(assembly.GlobalNamespace)
        .Where(type => type is { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false, IsStatic: false, CanBeReferencedByName: true })
        .SelectMany(
            type => BasesOf(type).Select(above => above.OriginalDefinition).Distinct(SymbolEqualityComparer.Default), (type, above) => (type, above))
        .ToLookup(pair => pair.above, pair => pair.type, SymbolEqualityComparer.Default);

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol container) => container.GetTypeMembers()
        .SelectMany(type => TypesIn(type).Prepend(type))
        .Concat((container as INamespaceSymbol)?.GetNamespaceMembers().SelectMany(TypesIn) ?? []);

    private static IEnumerable<INamedTypeSymbol> BasesOf(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? above = type.BaseType; above is not null; above = above.BaseType)
        {
            yield return above;
        }

        foreach (INamedTypeSymbol role in type.AllInterfaces)
        {
            yield return role;
        }
    }
}
