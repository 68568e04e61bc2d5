using System.Text.RegularExpressions;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.State;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Faults;

/// <summary>Calls that every type answers in its own way, <c>GetHashCode</c> and its kin, and the methods of collections that make them for their items.</summary>
internal static class FrameworkCalls
{
    private static readonly HashSet<string> Equating =
    [
        "Contains", "ContainsKey", "IndexOf", "Remove", "TryGetValue", "TryAdd", "Distinct", "DistinctBy", "GroupBy", "Except", "Intersect", "Union", "SequenceEqual", "ToHashSet", "ToDictionary", "Equals",
        "LastIndexOf", "GetValueOrDefault", "GetValueRefOrAddDefault", "GetValueRefOrNullRef", "SetItem", "ToLookup", "CountBy", "AggregateBy", "GroupJoin", "ExceptBy", "IntersectBy", "UnionBy",
        "UnionWith", "IntersectWith", "ExceptWith", "SymmetricExceptWith", "IsSubsetOf", "IsSupersetOf", "IsProperSubsetOf", "IsProperSupersetOf", "SetEquals", "Overlaps",
        "ToFrozenSet", "ToFrozenDictionary", "ToImmutableHashSet", "ToImmutableDictionary", "LeftJoin", "RightJoin",
    ];

    /// <summary>The type argument whose values a generic member compares.</summary>
    public static ITypeSymbol? KeyOf(ISymbol member) => member is IMethodSymbol { Name: "Max" or "Min" } extreme
        ? extreme.ReturnType
        : member.TypeArguments().OrderBy(pair => pair.Parameter.Name is not ("TKey" or "TPriority")).FirstOrDefault().Argument;

    /// <summary>The type of the values, if it fills an immutable dictionary: that accepts a key once more with an equal value, and throws for another.</summary>
    public static ITypeSymbol? ValueComparedBy(IMethodSymbol method) =>
        method is { Name: "Add" or "AddRange" or "CreateRange" or "Contains" or "ToImmutableDictionary" or "ToImmutableSortedDictionary", ContainingNamespace.Name: "Immutable" } && method.IsOfFramework()
            ? method.TypeArguments().FirstOrDefault(pair => pair.Parameter.Name == "TValue").Argument ?? (method.ReturnType is INamedTypeSymbol { Arity: 2 } made ? made.TypeArguments[1] : null)
            : null;

    /// <summary>The item under a key is found by <c>Equals</c>.</summary>
    public static void AddIndexer(ISymbol indexer, IOperation use, BodyCollector body)
    {
        if (indexer.ContainingType is { Arity: 2 } keyed && keyed.IsOfFramework() && !keyed.Name.Contains("Sorted") && KeyOf(indexer) is { SpecialType: SpecialType.None } key)
        {
            body.Summary.TypeUses.Add(new TypeUse(Behaviour.Equate, key, new Step(indexer, use.Syntax)));
        }
    }

    /// <returns>Whether that is all that the call does.</returns>
    public static bool TryJudge(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        bool isOfFramework = method.IsOfFramework();
        if (!isOfFramework && !method.IsImplicitlyDeclared && !method.ContainingType.IsRecord)
        {
            return false;
        }

        AddPattern(method, call, body);
        ITypeSymbol? type = call.Receiver() is { Syntax: not Microsoft.CodeAnalysis.CSharp.Syntax.BaseExpressionSyntax } receiver ? FormattedObjects.Unboxed(receiver, body).Type : null;
        (Behaviour Behaviour, ITypeSymbol? Type) asked = (method.Name, method.Parameters.Length) switch
        {
            ("GetHashCode", 0) => (Behaviour.Hash, type),
            ("ToString", 0) when body.Engine.Catalogue.Find(method) is null && !Formatting.IsOfException(call, body) => (Behaviour.Format, type),
            ("CompareTo", 1) when type is ITypeParameterSymbol or { IsTupleType: true } => (Behaviour.Compare, type),
            ("op_Equality" or "op_Inequality" or "Equals", _) when method.IsImplicitlyDeclared || (method.Name != "Equals" && !method.IsOfFramework() && SameObjects.IsOfCompiler(method)) => (Behaviour.Equate, method.ContainingType),
            ("Equals", 2) when method.ContainingType.SpecialType == SpecialType.System_Object => (Behaviour.Equate, call.Subject()?.Unconverted().Type),
            _ when isOfFramework && (Equating.Contains(method.Name)
                || (method.Name, method.ContainingType.Name) is ("Add", "HashSet" or "Dictionary" or "StateSet" or "StateDictionary")
                or ("Add" or "Insert", "OrderedDictionary") or ("Join", "Enumerable"))
                && (method.Name, method.ContainingType.Name) is not ("GetValueOrDefault", "Nullable") and not ("SetItem", "ImmutableList" or "ImmutableArray") => (Behaviour.Equate, KeyOf(method)),
            _ => default,
        };
        if (asked.Type is null || asked is { Behaviour: Behaviour.Equate, Type.SpecialType: not SpecialType.None })
        {
            return false;
        }

        body.Summary.TypeUses.Add(new TypeUse(asked.Behaviour, asked.Type, new Step(method, call.Syntax)) { Value = asked.Behaviour == Behaviour.Format ? body.Aliases.Of(call.Receiver()) : [] });
        return asked.Behaviour != Behaviour.Equate;
    }

    /// <summary><c>(?i)</c> in a pattern is <c>IgnoreCase</c> by other means. Options that are not known here are taken to be right.</summary>
    private static void AddPattern(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        if (method.ContainingType.Name == nameof(Regex)
            && call.Arguments().FirstOrDefault(argument => argument.Parameter?.Name == "pattern")?.Value is { ConstantValue.Value: string pattern } text
            && Regex.IsMatch(Regex.Replace(pattern, @"\\.|\[(\\.|[^\]\\])+\]", "_"), @"\(\?([imnsx+-]*\+)?[mnsx]*i[imnsx+-]*[:)]", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)
            && (call.Given(nameof(RegexOptions)) is not { } given || (given.ConstantValue.Value is int options && ((RegexOptions)options & (RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)) == 0)))
        {
            body.Add(CatalogueText.Rows["F:System.Text.RegularExpressions.RegexOptions.IgnoreCase"], new Step(null, text.Syntax, "(?i)"));
        }
    }
}
