using Dike.Generators.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>How types are spelled for callers and in codecs.</summary>
internal static class TypeNames
{
    private static readonly SymbolDisplayFormat ClientFormat =
        SymbolDisplayFormat.FullyQualifiedFormat.AddMiscellaneousOptions(SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    private static readonly SymbolDisplayFormat CodecFormat =
        SymbolDisplayFormat.FullyQualifiedFormat.AddMiscellaneousOptions(SymbolDisplayMiscellaneousOptions.ExpandValueTuple);

    /// <summary>With nullability and tuple names.</summary>
    public static string ForClient(ITypeSymbol type) => type.ToDisplayString(ClientFormat);

    /// <summary>Without nullability and tuple names, so that types with the same bytes share a codec.</summary>
    public static string ForCodec(ITypeSymbol type) => type.ToDisplayString(CodecFormat);

    /// <summary>Whether the type, as it is declared, has no place for null.</summary>
    public static bool ExcludesNull(ITypeSymbol type) => type is { IsReferenceType: true, NullableAnnotation: NullableAnnotation.NotAnnotated };

    /// <summary>The name as an identifier, escaped where it is a keyword somewhere.</summary>
    public static string Identifier(string name) =>
        SyntaxFacts.GetKeywordKind(name) != SyntaxKind.None || SyntaxFacts.GetContextualKeywordKind(name) != SyntaxKind.None ? "@" + name : name;

    /// <summary>A readable part of a method name for a type, as <c>ListOfInt64</c>. Different types may get the same one.</summary>
    public static string ForMethod(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => "ArrayOf" + ForMethod(array.ElementType),
        INamedTypeSymbol { IsTupleType: true } tuple => "TupleOf" + string.Join("And", tuple.TupleElements.Select(element => ForMethod(element.Type))),
        INamedTypeSymbol { TypeArguments.Length: > 0 } named => named.Name + "Of" + string.Join("And", named.TypeArguments.Select(ForMethod)),
        _ => type.Name,
    };

    /// <summary>Declares type parameters once more.</summary>
    public static GenericsModel Declare(IReadOnlyCollection<ITypeParameterSymbol> parameters) =>
        parameters.Count == 0 ? GenericsModel.None : new(InBrackets(parameters), string.Concat(parameters.Select(ConstraintsOf)));

    /// <summary>A list of type arguments; empty for none.</summary>
    public static string InBrackets(IReadOnlyCollection<ITypeSymbol> types) => types.Count == 0 ? "" : $"<{string.Join(", ", types.Select(ForCodec))}>";

    private static string ConstraintsOf(ITypeParameterSymbol parameter)
    {
        string[] kind = parameter switch
        {
            { HasUnmanagedTypeConstraint: true } => ["unmanaged"],
            { HasValueTypeConstraint: true } => ["struct"],
            { HasReferenceTypeConstraint: true } => [parameter.ReferenceTypeConstraintNullableAnnotation == NullableAnnotation.Annotated ? "class?" : "class"],
            { HasNotNullConstraint: true } => ["notnull"],
            _ => [],
        };
        string[] all = [.. kind, .. parameter.ConstraintTypes.Select(ForClient), .. parameter.HasConstructorConstraint ? ["new()"] : Array.Empty<string>(), .. parameter.AllowsRefLikeType ? ["allows ref struct"] : Array.Empty<string>()];
        return all.Length == 0 ? "" : $" where {ForCodec(parameter)} : {string.Join(", ", all)}";
    }
}
