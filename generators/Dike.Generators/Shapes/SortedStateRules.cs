using Dike.Generators.Parsing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.Generators.Shapes;

/// <summary>No node checks the order of a sorted state collection after a command, so a stored key must be unable to change its place.</summary>
internal static class SortedStateRules
{
    /// <summary>Why a sorted member could not be a state collection, or null. Its type arguments must be serializable.</summary>
    public static string? FindProblem(LevelField field, TypeClassifier types) => types.Classify(field.Type) switch
    {
        var shape when !CollectionForms.IsSorted(shape.Form) => null,
        var shape when !StateCollectionRules.IsImmutable(shape.Arguments[0], types)
            || types.Reach([shape.Arguments[0]]).Any(part => part.Scalar == "JsonElement") =>
            "its keys must be immutable; sort by a tuple such as (Score, Id), and keep the objects as values of a dictionary",

        // An editor has the source of another project and a build does not, but both must generate the same code.
        _ when !SymbolEqualityComparer.Default.Equals(field.Level.ContainingAssembly, types.Compilation.Assembly) => null,
        _ when Rankings.GetsComparerInConstructor(field) =>
            "a comparer made in a constructor could read other state; pass it in the field's initializer, and put all it compares into the key",
        var shape when ObjectMember.InitializerOf(field.Declared) is EqualsValueClauseSyntax made && Rankings.HasNoComparer(made.Value) =>
            FindIncomparable([.. ElementsOf(shape.Arguments[0])]),
        _ => null,
    };

    /// <summary>The types that the default order compares: the key itself, or the elements of a tuple.</summary>
    public static IEnumerable<ITypeSymbol> ElementsOf(ITypeSymbol key) =>
        key is INamedTypeSymbol named and ({ IsTupleType: true } or { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T })
            ? named.TypeArguments.SelectMany(ElementsOf)
            : [key];

    public static bool IsComparable(ITypeSymbol type, bool isBoxed = false) =>
        type.AllInterfaces.Any(role => role.Name == nameof(IComparable) && (!isBoxed || role.Arity == 0));

    private static string? FindIncomparable(ITypeSymbol[] elements)
    {
        // The elements of a tuple with a string are compared as objects.
        bool isBoxed = Array.Exists(elements, element => element.SpecialType == SpecialType.System_String);
        return Array.Find(elements, element => !IsComparable(element, isBoxed)) is { Name: var name }
            ? $"its keys have no order; pass a comparer, or implement {(isBoxed ? "the non-generic IComparable" : $"IComparable<{name}>")} on {name}"
            : null;
    }
}
