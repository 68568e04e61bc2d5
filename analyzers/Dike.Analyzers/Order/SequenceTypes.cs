using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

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

    /// <summary>It has an order as a list has, but its indexer takes a key, and appends.</summary>
    public static bool IsOrderedDictionary(ITypeSymbol? type) => type?.Name == "OrderedDictionary";

    /// <summary>Whether the type is a hash collection, or an interface that may hide one.</summary>
    public static bool IsHashed(ITypeSymbol? type) => type is INamedTypeSymbol { SpecialType: SpecialType.None } && (type.Name switch
    {
        "Builder" => IsHashed(type.ContainingType),
        "Dictionary" or "HashSet" or "ImmutableDictionary" or "ImmutableHashSet" or "IImmutableDictionary" or "IImmutableSet" or "FrozenDictionary"
            or "FrozenSet" or "ConcurrentDictionary" or "ConcurrentBag" or "Hashtable" or "ConditionalWeakTable" => type.IsOfFramework(),
        _ => type.Name != "ILookup" && PromisesNoOrder(type) ? type.IsOfFramework() : IsHashed(type.BaseType),
    });

    /// <summary>Whether it is a set or a dictionary of any kind.</summary>
    public static bool IsKeyed(ITypeSymbol? type) => type is not null && (IsHashed(type) || SortsItself(type) || IsOrderedDictionary(type));

    /// <summary>Whether its order follows from its keys alone. That of a state collection is the order of their bytes.</summary>
    public static bool SortsItself(ITypeSymbol? type) => (IsSorted(type) || type?.Name is "StateDictionary" or "StateSet") && type!.IsOfFramework();

    public static bool HasPairs(ITypeSymbol? type) => type is not null
        && type.AllInterfaces.Prepend(type).Any(role => role.Name == "IEnumerable" && role.Parts().FirstOrDefault()?.Name == "KeyValuePair");

    /// <summary>
    /// Whether the value is the result of a call or a property of .NET that is made of its operands, rather than taken out of them.
    /// </summary>
    public static bool IsQuery(IOperation value) => value is IInvocationOperation or IPropertyReferenceOperation && value.Symbol()!.IsOfFramework()
        && value.Symbol()!.OriginalDefinition.TypeOfValue() is not ITypeParameterSymbol && value.Symbol() is not { Name: "Dictionary" or "Set" };

    /// <summary>Whether the value is an object that was just made, and is no view of another.</summary>
    public static bool IsNew(IOperation value) => value.Unconverted() switch
    {
        { Type: var type } when Mutability.IsWindow(type) => false,
        IInvocationOperation call =>
            IsQuery(call) && call.Type is { TypeKind: TypeKind.Class or TypeKind.Array } && call.TargetMethod.Name != "AsReadOnly",
        var made => made is IObjectCreationOperation or IArrayCreationOperation or ICollectionExpressionOperation or IWithOperation
            or IAnonymousObjectCreationOperation,
    };

    public static bool IsSorted(ITypeSymbol? type) => type?.Name.Contains("Sorted") == true;

    public static bool IsCollection(ITypeSymbol? type) => type is { SpecialType: not (>= SpecialType.System_Void and <= SpecialType.System_String) } && (IsEnumerable(type) || type.OriginalDefinition.AllInterfaces.Any(IsEnumerable));

    private static bool IsEnumerable(ITypeSymbol type) => type.SpecialType == SpecialType.System_Collections_IEnumerable;

    /// <summary>Values of up to 32 bits, each of which has another hash code.</summary>
    private static bool HasHashCodeOfItsOwn(ITypeSymbol key) =>
        ((key as INamedTypeSymbol)?.EnumUnderlyingType ?? key).SpecialType is >= SpecialType.System_Boolean and <= SpecialType.System_UInt32 or SpecialType.System_Single;

    private static bool HasHashCodeOfItsValue(ITypeSymbol key) =>
        key.TypeKind == TypeKind.Enum || key.SpecialType is >= SpecialType.System_Boolean and <= SpecialType.System_Double || key.Is("System.Guid");
}
