using Dike.Analyzers.Engine;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Faults;

/// <summary>Calls that every type answers in its own way, <c>GetHashCode</c> and its kin, and the methods of collections that make them for their items.</summary>
internal static class FrameworkCalls
{
    private static readonly HashSet<string> Equating =
    [
        "Contains", "ContainsKey", "IndexOf", "Remove", "TryGetValue", "TryAdd", "Distinct", "DistinctBy", "GroupBy", "Except", "Intersect", "Union", "SequenceEqual", "ToHashSet", "ToDictionary", "Equals",
    ];

    /// <summary>The type argument whose values a generic member compares.</summary>
    public static ITypeSymbol? KeyOf(ISymbol member) => member is IMethodSymbol { Name: "Max" or "Min" } extreme
        ? extreme.ReturnType
        : member.TypeArguments().OrderBy(pair => pair.Parameter.Name is not ("TKey" or "TPriority")).FirstOrDefault().Argument;

    /// <returns>Whether that is all that the call does.</returns>
    public static bool TryJudge(IMethodSymbol method, IOperation call, BodyCollector body)
    {
        bool isOfFramework = method.IsOfFramework();
        if (!isOfFramework && !method.IsImplicitlyDeclared && !method.ContainingType.IsRecord)
        {
            return false;
        }

        ITypeSymbol? type = call.Receiver() is { Syntax: not Microsoft.CodeAnalysis.CSharp.Syntax.BaseExpressionSyntax } receiver ? receiver.Type : null;
        (Behaviour Behaviour, ITypeSymbol? Type) asked = (method.Name, method.Parameters.Length) switch
        {
            ("GetHashCode", 0) => (Behaviour.Hash, type),
            ("ToString", 0) when body.Engine.Catalogue.Find(method) is null && !Formatting.IsOfException(call, body) => (Behaviour.Format, type),
            ("CompareTo", 1) when type is ITypeParameterSymbol or { IsTupleType: true } => (Behaviour.Compare, type),
            ("op_Equality" or "op_Inequality" or "Equals", _) when method.IsImplicitlyDeclared => (Behaviour.Equate, method.ContainingType),
            _ when isOfFramework && (Equating.Contains(method.Name) || method is { Name: "Add", ContainingType.Name: "HashSet" or "Dictionary" }) => (Behaviour.Equate, KeyOf(method)),
            _ => default,
        };
        if (asked.Type is null || asked is { Behaviour: Behaviour.Equate, Type.SpecialType: not SpecialType.None })
        {
            return false;
        }

        body.Summary.TypeUses.Add(new TypeUse(asked.Behaviour, asked.Type, new Step(method, call.Syntax)) { Value = asked.Behaviour == Behaviour.Format ? body.Aliases.Of(call.Receiver()) : [] });
        return asked.Behaviour != Behaviour.Equate;
    }
}
