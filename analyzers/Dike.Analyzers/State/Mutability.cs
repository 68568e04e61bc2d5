using Dike.Analyzers.Engine;
using Dike.Analyzers.Order;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.State;

/// <summary>Which values can change behind the back of whoever holds them.</summary>
internal static class Mutability
{
    /// <summary>Numbers, texts and their like: nothing can be reached through them.</summary>
    public static bool IsPlain(ITypeSymbol? type) =>
        type is null or { SpecialType: >= SpecialType.System_Void and <= SpecialType.System_UIntPtr } or { TypeKind: TypeKind.Enum or TypeKind.Error } || (type.IsValueType && type.IsUnmanagedType && !IsWindow(type));

    /// <summary>A struct that shows memory of somebody else.</summary>
    public static bool IsWindow(ITypeSymbol? type) => type is { IsValueType: true, Name: "Span" or "ReadOnlySpan" or "Memory" or "ReadOnlyMemory" or "ArraySegment" } || IsAlternateLookup(type);

    /// <summary>A collection that cannot be changed through this type, but perhaps through another.</summary>
    public static bool MayBeView(ITypeSymbol? type) => SequenceTypes.IsCollection(type) && (type!.TypeKind == TypeKind.Interface || type.Name.StartsWith("ReadOnly", StringComparison.Ordinal));

    /// <summary>Whether anything that a value of the type leads to can be changed in place.</summary>
    public static bool CanChange(ITypeSymbol? type) => !IsPlain(type) && CanChange(type!, new(SymbolEqualityComparer.Default), doArraysCount: true);

    /// <summary>The same if arrays are only read.</summary>
    public static bool CanChangeBesideArrays(ITypeSymbol? type) => !IsPlain(type) && CanChange(type!, new(SymbolEqualityComparer.Default), doArraysCount: false);

    /// <summary>Whether the framework's type has methods that change its objects.</summary>
    public static bool IsChangedInPlace(ITypeSymbol type) =>
        type is IArrayTypeSymbol or { Name: "StringBuilder" or "Random" or "Stream" or "MemoryStream" or "Span" or "Memory" or "Builder" or "PriorityQueue" } || IsAlternateLookup(type) || IsHasher(type)
        || (SequenceTypes.IsCollection(type) && type.ContainingNamespace?.Name is not ("Immutable" or "Frozen") && type.Name is not ("IEnumerable" or "IOrderedEnumerable") && !type.Name.Contains("ReadOnly"));

    /// <summary>Whether what is made of a member or variable here depends on when it is read. Of an object that can change, a member that is set for good does not.</summary>
    public static bool SeesChanges(IOperation? use) =>
        use is null || (use is IMemberReferenceOperation reference && !reference.Member.IsFixed()) || (use.IsThis() && use.Parent.Receiver() != use) || (CanChange(use.Type) && !IsOnlyAskedWhatStays(use));

    public static bool IsOnlyAskedWhatStays(IOperation use) => use.User() switch
    {
        IMemberReferenceOperation part => (use.Type is IArrayTypeSymbol && !part.Member.IsOfExtensionBlock()) || (part.Member.IsStored() && !SeesChanges(part)),
        IConditionalAccessOperation { WhenNotNull: IMemberReferenceOperation { Instance: IConditionalAccessInstanceOperation receiver } } access when access.Operation == use => IsOnlyAskedWhatStays(receiver),
        _ => use.IsTestedForNull(),
    };

    /// <summary>Such an object keeps what it has read so far, also within one call.</summary>
    public static bool IsHasher(ITypeSymbol type) => type.Levels().Any(level => level.Name is "HashAlgorithm" or "IncrementalHash" or "NonCryptographicHashAlgorithm");

    private static bool IsAlternateLookup(ITypeSymbol? type) => type is { Name: "AlternateLookup", ContainingType.Name: "Dictionary" or "HashSet" };

    private static bool CanChange(ITypeSymbol type, HashSet<ITypeSymbol> seen, bool doArraysCount)
    {
        if (IsPlain(type) || type is ITypeParameterSymbol or { TypeKind: TypeKind.Delegate } || type.Is(KnownNames.DeferredOfT))
        {
            return false;
        }

        if (type.Parts().Any(part => CanChange(part, seen, doArraysCount)))
        {
            return true;
        }

        return type is IArrayTypeSymbol ? doArraysCount : type.IsOfFramework() ? IsChangedInPlace(type) : seen.Add(type.OriginalDefinition) && type.Levels().SelectMany(level => level.GetMembers()).Any(member =>
            member is { IsStatic: false } and (IFieldSymbol or IPropertySymbol) && member.IsStored()
            && ((type.IsReferenceType && !member.IsFixed()) || CanChange(member.TypeOfValue()!, seen, doArraysCount)));
    }
}
