using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Order;

/// <summary>Which collections have an order of their own, and which one that comes of their history or of hash codes. The catalogue names the latter.</summary>
internal static class SequenceTypes
{
    /// <summary>The interfaces of hashed and sorted collections: the order in which something comes into them is lost.</summary>
    public static bool PromisesNoOrder(ITypeSymbol type) => type.Name is "IDictionary" or "IReadOnlyDictionary" or "ISet" or "IReadOnlySet" or "ILookup" or "ReadOnlyDictionary" or "ReadOnlySet";

    /// <summary>What the order of a collection with a row depends on: <see cref="Condition.ByHistory"/>, <see cref="Condition.ByProcess"/>, or null for neither.</summary>
    public static Condition? OrderOf(ITypeSymbol type, Condition row) => row switch
    {
        // The hash codes of numbers and their like come of the value, so only keys that share one are in the order of their arrival. Those of texts are seeded anew in each process.
        Condition.ByHashCode when type.Parts().FirstOrDefault() is { } key => HasHashCodeOfItsOwn(key) ? null : HasHashCodeOfItsValue(key) ? Condition.ByHistory : Condition.ByProcess,
        Condition.Ties => type.Parts().LastOrDefault() is { IsTupleType: false } priority && priority.IsOfFramework() ? Condition.ByHistory : null,
        Condition.ByHistory or Condition.ByProcess => row,
        _ => null,
    };

    /// <summary>Whether the type keeps items in the order in which they come: arrays, lists, queues, and the interfaces behind which they may be.</summary>
    public static bool KeepsOrderOfArrival(ITypeSymbol? type) =>
        Mutability.IsWindow(type) || (type is { Name: not ("Dictionary" or "HashSet") } && IsCollection(type) && (IsOrderedDictionary(type) || !type.OriginalDefinition.AllInterfaces.Prepend(type).Any(PromisesNoOrder)));

    /// <summary>A generic type of the user's around such a collection, as a result is.</summary>
    public static bool WrapsAList(ITypeSymbol? type) =>
        type is INamedTypeSymbol { Arity: > 0 } && !type.IsOfFramework() && type.Parts().Any(KeepsOrderOfArrival) && !IsCollection(type) && type.Parameterless("GetEnumerator") is null;

    /// <summary>It has an order as a list has, but its indexer takes a key, and appends.</summary>
    public static bool IsOrderedDictionary(ITypeSymbol? type) => type?.Name == "OrderedDictionary";

    /// <summary>It shows its order to whoever gets it from a method, but travels as any set.</summary>
    public static bool IsSentSorted(ITypeSymbol? type) => type?.Name == "IImmutableSet";

    public static bool IsSorted(ITypeSymbol? type) => type?.Name.Contains("Sorted") == true;

    public static bool IsCollection(ITypeSymbol? type) => type is { SpecialType: not (>= SpecialType.System_Void and <= SpecialType.System_String) } && (IsEnumerable(type) || type.OriginalDefinition.AllInterfaces.Any(IsEnumerable));

    private static bool IsEnumerable(ITypeSymbol type) => type.SpecialType == SpecialType.System_Collections_IEnumerable;

    /// <summary>Values of up to 32 bits, each of which has another hash code.</summary>
    private static bool HasHashCodeOfItsOwn(ITypeSymbol key) =>
        ((key as INamedTypeSymbol)?.EnumUnderlyingType ?? key).SpecialType is >= SpecialType.System_Boolean and <= SpecialType.System_UInt32 or SpecialType.System_Single;

    private static bool HasHashCodeOfItsValue(ITypeSymbol key) =>
        key.TypeKind == TypeKind.Enum || key.SpecialType is >= SpecialType.System_Boolean and <= SpecialType.System_Double || key.Is("System.Guid");
}
