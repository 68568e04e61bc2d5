using Dike.Analyzers.Engine;
using Dike.Analyzers.Faults;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Proofs;

/// <summary>
/// What code whose body cannot be read may do to a state, judged by its signature and, for the collections of .NET, by its name. Whatever is not listed here is taken to do the worst.
/// </summary>
internal sealed class ForeignCode(StateGraph state)
{
    private static readonly HashSet<string> Storing = ["Add", "TryAdd", "Insert", "Enqueue", "Push"];

    private static readonly HashSet<string> NotStoring =
    [
        "Contains", "ContainsKey", "ContainsValue", "TryGetValue", "GetValueOrDefault", "Remove", "RemoveAt", "RemoveAll", "RemoveRange", "RemoveWhere", "Clear", "Dequeue", "TryDequeue", "Pop", "TryPop",
        "Peek", "TryPeek", "GetEnumerator", "Find", "FindAll", "FindIndex", "FindLast", "FindLastIndex", "IndexOf", "LastIndexOf", "Exists", "TrueForAll", "ForEach", "Sort", "Reverse", "BinarySearch",
        "ToArray", "GetRange", "Slice", "ConvertAll", "AsReadOnly", "EnsureCapacity", "TrimExcess", "AsSpan", "op_Implicit", "GetValueRefOrAddDefault", "GetValueRefOrNullRef",
        "GetAt", "GetKeyAtIndex", "GetValueAtIndex", "IndexOfKey", "IndexOfValue",
    ];

    private static readonly HashSet<string> Removing = ["Remove", "Dequeue", "TryDequeue", "Pop", "TryPop"];

    private static readonly HashSet<string> Shifting = ["Remove", "RemoveAt", "RemoveAll", "RemoveRange", "Clear", "Sort", "Reverse", "EnsureCapacity", "TrimExcess"];

    private static readonly HashSet<string> Copying =
        ["ToArray", "ToList", "ToHashSet", "ToDictionary", "GetRange", "FindAll", "ConvertAll", "GetBytes", "ToByteArray", "ToCharArray", "Split", "HashData", "FromBase64String", "FromHexString"];

    private static readonly HashSet<string> Comparing =
    [
        "Contains", "ContainsKey", "ContainsValue", "TryGetValue", "Remove", "IndexOf", "LastIndexOf", "Replace", "Equals", "SequenceEqual", "ToHashSet", "ToDictionary",
        "ToLookup", "GroupBy", "Join", "Distinct", "DistinctBy", "Except", "ExceptBy", "Intersect", "IntersectBy", "Union", "UnionBy", "CountBy", "AggregateBy",
        "GroupJoin", "LeftJoin", "RightJoin", "IndexOfValue",
    ];

    /// <summary>Nearly all else that can be done with a span compares its items.</summary>
    private static readonly HashSet<string> NotComparingSpans = ["AsSpan", "AsMemory", "CopyTo", "Reverse", "Sort", "BinarySearch", "Overlaps"];

    /// <summary>Of the generic types outside the collections, those that only pass on what they were given.</summary>
    private static readonly HashSet<string> Carriers =
    [
        "Array", "MemoryExtensions", "CollectionsMarshal", "Span", "ReadOnlySpan", "Memory", "ReadOnlyMemory", "Nullable", "ValueTuple", "Func", "Action", "Predicate", "Comparison",
        "DefaultInterpolatedStringHandler", "ArgumentOutOfRangeException",
    ];

    /// <summary>What cannot be written to through its type, although it has items.</summary>
    private static readonly HashSet<string> Views =
    [
        "IEnumerable", "IEnumerator", "Enumerator", "IOrderedEnumerable", "IGrouping", "ILookup", "IReadOnlyCollection", "IReadOnlyList", "IReadOnlySet", "IReadOnlyDictionary", "ReadOnlySpan",
        "KeyCollection", "ValueCollection", "KeyValuePair", "Nullable", "ValueTuple", "IComparer", "Comparer", "IEqualityComparer", "EqualityComparer", "IComparable", "IEquatable",
    ];

    private static readonly HashSet<string> KeepingKind = ["Date", "Subtract", "op_Addition", "op_Subtraction", "ToUniversalTime", "MinValue", "MaxValue", "UnixEpoch", "UtcDateTime", "DateTime"];

    /// <summary>Whether it puts its arguments into a collection, and does nothing else to it.</summary>
    public static bool Stores(IMethodSymbol method) => Storing.Contains(method.Name) && IsOfCollections(method) && !IsImmutable(method.ContainingType);

    /// <summary>Whether what it gives, as result or by <c>out</c>, is no longer in its collection.</summary>
    public static bool Removes(IMethodSymbol method) => Removing.Contains(method.Name) && IsOfCollections(method) && method.ContainingType.Name is "Dictionary" or "OrderedDictionary" or "Queue" or "Stack";

    /// <summary>Whether what a use of .NET gives is in no other place, nor is anything in it.</summary>
    public bool MakesAnew(ISymbol member, IOperation use)
    {
        bool isCollection = state.ShapeOf(use.Type!).Form is var form && (CollectionForms.IsRefilled(form) || form is TypeForm.Array or TypeForm.RawArray);
        bool hasPlainItems = !use.Type.Parts().Any(state.IsUnique);
        return member.IsOfFramework() && (member is { Name: "Empty", IsStatic: true } and not { ContainingType.Name: "Enumerable" }
            || (isCollection && member is IMethodSymbol { MethodKind: MethodKind.Constructor } made && (hasPlainItems || made.Parameters.All(one => one.Type.IsValueType || IsComparer(one.Type))))
            || (isCollection && hasPlainItems && Copying.Contains(member.Name)));
    }

    /// <summary>Why a use of the member may spoil a state; null if it cannot.</summary>
    /// <param name="member">What is used.</param>
    /// <param name="use">Null if the source only implies it.</param>
    public string? Flaw(ISymbol member, IOperation? use)
    {
        IParameterSymbol[] parameters = [.. (member as IMethodSymbol)?.Parameters ?? (member as IPropertySymbol)?.Parameters ?? []];
        ITypeSymbol? result = member is IMethodSymbol method ? method.MethodKind == MethodKind.Constructor ? member.ContainingType : method.ReturnType : use?.Type;
        if (!member.IsOfFramework())
        {
            return member.IsStored() && !member.IsStatic && state.ShapeOf(member.ContainingType).Form == TypeForm.Object ? null
                : parameters.Any(one => HasSlots(one.Type)) || (IsOnObject(member) && HasSlots(member.ContainingType)) ? Flaws.Foreign
                : MayMakeWatched(member, result, parameters) || (IsOnObject(member) && MayGetWatched(member.ContainingType)) ? Flaws.Unwritable
                : null;
        }

        if (member is IMethodSymbol { Name: var name } called && !Stores(called) && !(NotStoring.Contains(name) && IsCarrier(member)) && Exposes(called, use))
        {
            return Flaws.Items;
        }

        bool isWritable = IsCarrier(member) ? KeepsComparer(member, result, use) : IsNoLocalTime(member, use) || !MayMakeWatched(member, result, parameters);
        return isWritable ? null : Flaws.Unwritable;
    }

    /// <summary>Whether it moves unique items about while it calls back.</summary>
    public bool MovesInPlace(ISymbol? used, IOperation operation) => used?.Kind == SymbolKind.Method && used is IMethodSymbol { Name: "Sort" or "RemoveAll" } method && method.IsOfFramework() && Exposes(method, operation);

    /// <summary>Whether it shifts the unique items of a list or an array, or gives them another buffer: if that is being sorted or thinned out just then, one of them may be in it twice.</summary>
    public bool Shifts(ISymbol? used, IOperation operation) =>
        used is { Kind: SymbolKind.Method or SymbolKind.Property, ContainingType.Name: not ("Dictionary" or "SortedDictionary" or "Queue" or "Stack") } member && member.IsOfFramework()
        && (member is IMethodSymbol method ? (Storing.Contains(method.Name) || Shifting.Contains(method.Name)) && Exposes(method, operation) : member.Name == "Capacity" && operation.Assignment() is not null);

    /// <summary>Whether it compares what is one object on a replica that never stopped, and may be two on an import.</summary>
    public bool ComparesByChance(IOperation operation) => operation.Kind switch
    {
        OperationKind.Binary when operation is IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals } test =>
            !test.LeftOperand.IsNull() && !test.RightOperand.IsNull() && state.IsEqualByChance(test.LeftOperand.Unconverted().Type),
        OperationKind.TupleBinary => operation.Descendants().Any(part => part.Parent.Receiver() != part && state.IsEqualByChance(part.Type)),
        OperationKind.Invocation when operation is IInvocationOperation { TargetMethod: { Name: nameof(ReferenceEquals), ContainingType.SpecialType: SpecialType.System_Object } } => true,
        OperationKind.Invocation when state.IsEqualByChance(FrameworkCalls.ValueComparedBy(((IInvocationOperation)operation).TargetMethod)) => true,
        OperationKind.Invocation when operation is IInvocationOperation { TargetMethod: var method } call && (method.IsOfFramework() || method.IsImplicitlyDeclared)
            && (Comparing.Contains(method.Name) || (method.ContainingType.Name == nameof(MemoryExtensions) && !NotComparingSpans.Contains(method.Name))) =>
            state.IsEqualByChance(method.Name is "Equals" or "ContainsValue" or "IndexOfValue" ? call.Arguments.FirstOrDefault()?.Value.Unconverted().Type : FrameworkCalls.KeyOf(method)),
        _ => operation.Type is { Name: "HashSet" or "Dictionary" or "OrderedDictionary" or "ImmutableHashSet" or "ImmutableDictionary" or "FrozenSet" or "FrozenDictionary" } and INamedTypeSymbol { Arity: > 0 } hashed
            && state.IsEqualByChance(hashed.TypeArguments[0]),
    };

    /// <summary>Whether a collection that gets no comparer has the one that an import gives it: only texts are sorted in another way.</summary>
    public bool HasRightDefault(ITypeSymbol collection) =>
        !CollectionForms.IsSorted(state.ShapeOf(collection).Form) || collection.Parts()[0] is { SpecialType: not SpecialType.System_String } and not ITypeParameterSymbol;

    private static bool IsOnObject(ISymbol member) => !member.IsStatic && member is not IMethodSymbol { MethodKind: MethodKind.Constructor };

    private static bool IsOfCollections(ISymbol member) => member.IsOfFramework() && SymbolNames.NameOf(member.ContainingNamespace).StartsWith("System.Collections", StringComparison.Ordinal);

    private static bool IsImmutable(ITypeSymbol type) => type.ContainingNamespace?.Name is "Immutable" or "Frozen";

    private static bool IsComparer(ITypeSymbol type) => type.Name is "IComparer" or "IEqualityComparer";

    /// <summary>Whether it makes no values of its type arguments by itself.</summary>
    private static bool IsCarrier(ISymbol member) =>
        IsOfCollections(member) || Carriers.Contains(member.ContainingType.Name) || SymbolNames.NameOf(member.ContainingNamespace) is "System.Linq" or "Dike";

    private static bool IsNoLocalTime(ISymbol member, IOperation? use) => use is not IMethodReferenceOperation && member.ContainingType.Name is "DateTime" or "DateTimeOffset" or "DateOnly"
        && (KeepingKind.Contains(member.Name) || member.Name is ".ctor" or "SpecifyKind" or "ToDateTime" || member.Name.StartsWith("Add", StringComparison.Ordinal))
        && use.Given(nameof(DateTimeKind)) is null or { ConstantValue.Value: (int)DateTimeKind.Utc or (int)DateTimeKind.Unspecified };

    /// <summary>Whether whoever has a value of the type can put something unique into it.</summary>
    private bool HasSlots(ITypeSymbol type) => state.ShapeOf(type) switch
    {
        { Type: INamedTypeSymbol { DelegateInvokeMethod: { } invoke } } => state.IsUnique(invoke.ReturnType) || invoke.Parameters.Any(one => one.RefKind != RefKind.None),
        { Form: TypeForm.Unsupported } => type.IsReferenceType || type is ITypeParameterSymbol || type.Parts().Any(state.IsUnique),
        var shape => shape.Arguments.Any(state.IsUnique),
    };

    /// <summary>A parameter that may be of any type is one into which generic code cannot reach.</summary>
    private bool Exposes(IMethodSymbol method, IOperation? use) => (IsOnObject(method) && IsWritable(method.ContainingType, use.Receiver()))
        || method.Parameters.Any(parameter => parameter.OriginalDefinition.Type is not ITypeParameterSymbol
            && IsWritable(parameter.Type, use.Arguments().FirstOrDefault(argument => argument.Parameter?.Ordinal == parameter.Ordinal)?.Value));

    private bool IsWritable(ITypeSymbol type, IOperation? value) => type.Name is "Array" or "IList" or "IDictionary" && type.Parts().IsEmpty
        ? value?.Unconverted().Type is not IArrayTypeSymbol array || state.IsUnique(array.ElementType)
        : type.TypeKind != TypeKind.Delegate && !Views.Contains(type.Name) && !IsImmutable(type) && type.ContainingAssembly?.Name != "Dike" && type.Parts().Any(state.IsUnique);

    /// <summary>A constructor makes an object of its own class, whatever heirs that has.</summary>
    private bool MayMakeWatched(ISymbol member, ITypeSymbol? result, IParameterSymbol[] parameters) => state.WatchesAny && member is not { Name: ".ctor", ContainingType: { SpecialType: SpecialType.System_Object } or { IsAbstract: true } }
        && ((member.Name == ".ctor" && state.ShapeOf(result!) is { Form: TypeForm.Object } made ? state.HoldsHeir(made.Type) || made.Arguments.Any(state.HoldsWatched) : MayHoldWatched(result))
            || parameters.Any(one => (one.RefKind is RefKind.Ref or RefKind.Out && MayHoldWatched(one.Type)) || (state.IsUnique(one.Type) && state.HoldsWatched(one.Type)))
            || parameters.SelectMany(one => (one.Type as INamedTypeSymbol)?.DelegateInvokeMethod?.Parameters ?? []).Any(given => MayHoldWatched(given.Type)));

    /// <summary>Whether a method can put something that cannot be written into its own object.</summary>
    private bool MayGetWatched(INamedTypeSymbol receiver) => state.HoldsWatched(receiver) && (state.IsUnique(receiver) || receiver is { IsValueType: true, IsReadOnly: false });

    /// <summary>Also after a cast.</summary>
    private bool MayHoldWatched(ITypeSymbol? type) => type is not null
        && (state.HoldsWatched(type) || type.TypeKind == TypeKind.Interface || type.SpecialType is SpecialType.System_Object or SpecialType.System_ValueType or SpecialType.System_Array
            || (type is { IsSealed: false, TypeKind: TypeKind.Class } && !type.IsOfFramework()) || type.Parts().Any(MayHoldWatched));

    private bool KeepsComparer(ISymbol member, ITypeSymbol? result, IOperation? use)
    {
        ITypeSymbol? declared = member.OriginalDefinition switch
        {
            IMethodSymbol { MethodKind: not MethodKind.Constructor } method => method.ReturnType,
            IPropertySymbol property => property.Type,
            IFieldSymbol field => field.Type,
            _ => result,
        };
        if (result is null || declared is ITypeParameterSymbol || !state.IsWatched(result) || !state.HasComparer(result))
        {
            return true;
        }

        IOperation[] comparers = [.. use.Arguments().Where(argument => IsComparer(argument.Parameter!.Type)).Select(argument => argument.Value)];
        bool isChosen = comparers.Length > 0 || member.Name.StartsWith("WithComparer", StringComparison.Ordinal);
        return IsOnObject(member) && !isChosen
            ? member.ContainingType.OriginalDefinition.IsSame(result.OriginalDefinition)
            : use is IInvocationOperation or IObjectCreationOperation or IFieldReferenceOperation or IPropertyReferenceOperation
                && use.Given("Builder") is null && comparers.All(one => one.IsNull() || one.Unconverted().Symbol() is { Name: "Ordinal", ContainingType.Name: "StringComparer" } ordinal && ordinal.IsOfFramework())
                && (HasRightDefault(result) || use.Given("IComparer") is not null);
    }
}
