using Dike.Compatibility;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Parsing;

/// <summary>Notes the names of tuple elements. The contract has none, so two elements of one type could swap unnoticed.</summary>
internal static class TupleNotes
{
    /// <summary>The names that a type argument brings are noted where that argument is given, because one codec serves all of them.</summary>
    public static IEnumerable<SchemaNote> Of(StoredPlace place, TypeClassifier types)
    {
        ISymbol declared = place.Symbol.OriginalDefinition;
        ITypeSymbol? open = place.Owner.Length == 0 ? null : (declared as IPropertySymbol)?.Type ?? (declared as IFieldSymbol)?.Type;
        return NamesIn(open ?? place.Type).Any() ? Of(place.Type, place.Place, types) : [];
    }

    public static IEnumerable<SchemaNote> Of(ITypeSymbol type, string place, TypeClassifier types)
    {
        if (!NamesIn(type).Any())
        {
            return [];
        }

        TypeShape shape = types.Classify(type);
        if (shape.Form is TypeForm.Object or TypeForm.Union or TypeForm.Packable or TypeForm.Converted)
        {
            return [new(SchemaNote.Generic, place, string.Join(",", NamesIn(type)))];
        }

        string parent = shape.Form == TypeForm.Grid ? place + "/0" : place;
        IEnumerable<SchemaNote> inner =
            shape.Arguments.SelectMany((part, index) => Of(part, FormattableString.Invariant($"{parent}/{index}"), types));
        return type is INamedTypeSymbol { IsTupleType: true } tuple
            ? inner.Prepend(new(SchemaNote.Tuple, place, string.Join(",", tuple.TupleElements.Select(element => element.Name))))
            : inner;
    }

    public static IEnumerable<string> NamesIn(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => NamesIn(array.ElementType),
        INamedTypeSymbol { IsTupleType: true } tuple =>
            tuple.TupleElements.SelectMany(one => one.IsExplicitlyNamedTupleElement ? NamesIn(one.Type).Prepend(one.Name) : NamesIn(one.Type)),
        INamedTypeSymbol named => named.TypeArguments.SelectMany(NamesIn),
        _ => [],
    };
}
