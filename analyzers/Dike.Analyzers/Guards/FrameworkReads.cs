using System.Collections.Immutable;
using Dike.Analyzers.Engine;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Dike.Analyzers.Guards;

/// <summary>
/// A method of .NET reaches a state only through what it is given. So any may be called with inert values, through which nothing can be changed and no code of the user runs;
/// and those that are known to read may be given collections of .NET, their items, and lambdas that only read.
/// </summary>
/// <param name="command">The command. Whatever is behind an interface in its arguments was made without a sight of the state.</param>
internal sealed class FrameworkReads(IMethodSymbol command)
{
    /// <summary>What a command does through its context is dropped if it rejects.</summary>
    private static readonly ImmutableHashSet<string> InertTypes =
    [
        KnownNames.CommandContext, KnownNames.Rejection, KnownNames.DeferredOfT, "Dike.RejectionMessage", "System.Runtime.CompilerServices.DefaultInterpolatedStringHandler",
        "System.Index", "System.Range", "System.Globalization.CultureInfo", "System.StringComparer", "System.Text.Encoding", "System.Text.RegularExpressions.Regex",
    ];

    private static readonly ImmutableHashSet<string> Readers =
    [
        "Contains", "ContainsKey", "ContainsValue", "TryGetValue", "GetValueOrDefault", "Peek", "TryPeek", "IndexOf", "Exists", "Find", "FindIndex", "FindLast", "TrueForAll",
        "Overlaps", "IsSubsetOf", "IsSupersetOf", "SetEquals", "SequenceEqual", "ToArray", "AsSpan", "GetAt", "GetKeyAtIndex", "GetValueAtIndex", "IndexOfKey",
    ];

    public static bool IsOfReply(IMethodSymbol method) => method.ContainingType.Is(KnownNames.Reply) || method.ContainingType.Is(KnownNames.ReplyOfT);

    public static bool IsInert(ITypeSymbol? type) => type switch
    {
        { TypeKind: TypeKind.Enum } => true,
        INamedTypeSymbol named when !named.IsOfFramework() => IsRecordOfScalars(named),
        INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } or { IsTupleType: true } => type.Parts().All(IsInert),
        INamedTypeSymbol named => ScalarTypes.NameOf(named) is not null || InertTypes.Contains(SymbolNames.MetadataNameOf(named))
            || (named.Is("System.ReadOnlySpan`1") && IsInert(named.TypeArguments[0])),
        _ => false,
    };

    /// <summary>Also where it is boxed, or is the <c>params</c> of such values.</summary>
    public static bool IsInert(IOperation value) => value.ConstantValue.HasValue || IsInert(value.Type) || value switch
    {
        IConversionOperation { OperatorMethod: null } conversion => IsInert(conversion.Operand),
        IArrayCreationOperation { Initializer: { } items } => items.ElementValues.All(IsInert),
        ICollectionExpressionOperation items => IsFilledByFramework(items) && items.Elements.All(IsInert),

        // It stands for another argument of the call whose string is being built, and counts there.
        _ => value is IInterpolatedStringHandlerArgumentPlaceholderOperation,
    };

    public static bool IsPartial(ITypeSymbol? type) => type.Parts().Any(IsPartial)
        || type?.DeclaringSyntaxReferences.Any(part => part.GetSyntax() is TypeDeclarationSyntax declared && declared.Modifiers.Any(SyntaxKind.PartialKeyword)) == true;

    /// <summary>The <c>Add</c> of a queue or a stack is an extension of the user's, and is not in the tree.</summary>
    public static bool IsFilledByFramework(ICollectionExpressionOperation items) => IsOfCollections(items.Type)
        && !CollectionExpressions.HasUnknownPart(items.Syntax)
        && (items.Elements.IsEmpty || items.ConstructMethod is not { MethodKind: MethodKind.Constructor } || items.Type!.Name is "List" or "HashSet");

    /// <summary>An array, a span or memory, or a type of .NET's generic or immutable collections, which may be an interface.</summary>
    public static bool IsOfCollections(ITypeSymbol? type) => type is IArrayTypeSymbol || (type is INamedTypeSymbol && type.IsOfFramework() && SymbolNames.NameOf(type.ContainingNamespace) switch
    {
        "System.Collections.Generic" or "System.Collections.Immutable" or "System.Collections.Frozen" => true,
        "Dike" => StateCollectionRules.Is(type),
        "System" => type.Name is "Span" or "ReadOnlySpan" or "Memory" or "ReadOnlyMemory",
        _ => false,
    });

    /// <summary>Whether the value can be looked through without code of the user, other than lambdas that were looked at where they stand. Behind an interface may be a cache that counts its hits.</summary>
    public bool IsCollection(IOperation value) => value switch
    {
        { Type.SpecialType: SpecialType.System_String } => true,
        { Type.TypeKind: not TypeKind.Interface } when IsOfCollections(value.Type) => true,
        IConversionOperation { OperatorMethod: null } conversion => IsCollection(conversion.Operand),
        _ when IsSent(value) => IsOfCollections(value.Type),
        IInvocationOperation { TargetMethod: var method } => IsQueryOperator(method) && method.OriginalDefinition.ReturnType.TypeKind == TypeKind.Interface,
        _ => false,
    };

    public bool OnlyReads(IMethodSymbol method, IOperation use, Func<IAnonymousFunctionOperation, bool> isReading) => method switch
    {
        _ when IsOfReply(method) => method.Name != "RunAsync",
        { ContainingType.SpecialType: SpecialType.System_Object, MethodKind: MethodKind.Constructor } => true,
        { ContainingType.Name: nameof(ArgumentNullException), Name: "ThrowIfNull" } => true,
        { ContainingType.OriginalDefinition.SpecialType: SpecialType.System_Nullable_T, Name: "get_HasValue" or "get_Value" or "GetValueOrDefault" } => true,
        { ContainingType.SpecialType: SpecialType.System_String, Name: "Join" or "Concat" } => OperandsOf(use).All(one => IsInert(one) || (IsCollection(one) && HasInertItems(one))),
        _ when IsReader(method) => TakesCollections(use, isReading),
        _ => OperandsOf(use).All(IsInert),
    };

    public bool WritesOnlyIfTrue(IInvocationOperation call) =>
        call.TargetMethod is { ReturnType.SpecialType: SpecialType.System_Boolean, Name: "Add" or "TryAdd" or "Remove" or "TryDequeue" or "TryPop" } method
        && IsOfCollections(method.ContainingType) && TakesCollections(call, static _ => false);

    /// <summary><c>SelectMany</c> looks through whatever its lambda gives, and a constraint is there to call the items' own code.</summary>
    private static bool IsQueryOperator(IMethodSymbol method) =>
        method.IsOfFramework() && method.ContainingType.Is("System.Linq.Enumerable") && method.Name != "SelectMany" && method.TypeParameters.All(item => item.ConstraintTypes.IsEmpty);

    /// <summary><c>record struct OrderId(Guid Value)</c>: the compiler writes all that can be called on it.</summary>
    private static bool IsRecordOfScalars(INamedTypeSymbol type) =>
        type is { IsRecord: true, IsSealed: true, BaseType.SpecialType: SpecialType.System_Object or SpecialType.System_ValueType } && !IsPartial(type) && type.GetMembers().All(member =>
            member is { IsImplicitlyDeclared: true } or { IsStatic: true } or IMethodSymbol { MethodKind: MethodKind.Constructor }
            || (member is IPropertySymbol property && property.DeclaringSyntaxReferences.Any(part => part.GetSyntax() is ParameterSyntax) && ScalarTypes.NameOf(property.Type) is not null));

    private static bool IsReader(IMethodSymbol method) => IsQueryOperator(method) || Readers.Contains(method.Name)
        || (StateCollectionRules.Is(method.ContainingType)
            && method.Name is "ElementAt" or "Last" or "GetViewBetween" or "GetViewFrom" or "GetViewTo")
        || (method.MethodKind is MethodKind.PropertyGet or MethodKind.Constructor && (IsOfCollections(method.ContainingType) || method.ContainingType.SpecialType == SpecialType.System_Array));

    /// <summary>Its receiver and arguments, or the operands of an operator. What stands for <c>out</c> is not read.</summary>
    private static IEnumerable<IOperation> OperandsOf(IOperation use) =>
        use.ChildOperations.Where(one => one is not (IObjectOrCollectionInitializerOperation or IArgumentOperation { Parameter.RefKind: RefKind.Out })).Select(one => (one as IArgumentOperation)?.Value ?? one);

    private static bool HasInertItems(IOperation collection) => collection.Type.Parts() is { Length: > 0 } parts && parts.All(IsInert);

    private bool IsSent(IOperation? value) => value switch
    {
        IParameterReferenceOperation parameter => parameter.Parameter.ContainingSymbol.IsSame(command),
        IMemberReferenceOperation member => member.Member.IsStored() && IsSent(member.Instance),
        _ => false,
    };

    /// <summary>An argument for a type parameter is an item or a key, which is compared and no more.</summary>
    private bool TakesCollections(IOperation use, Func<IAnonymousFunctionOperation, bool> isReading) => OperandsOf(use).All(one =>
        one.Parent is IArgumentOperation { Parameter.OriginalDefinition.Type: ITypeParameterSymbol }
        || (one is IDelegateCreationOperation creation ? creation.Target is IAnonymousFunctionOperation lambda && isReading(lambda) : IsInert(one) || IsCollection(one)));
}
