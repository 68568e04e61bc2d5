using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>Carries <c>[Obsolete]</c> and <c>[Experimental]</c> over to what callers see, and finds the uses that the former makes errors: no pragma silences those.</summary>
internal static class Obsolescence
{
    /// <summary>The attributes of a type, or of the nearest one around it, as source text; empty for none.</summary>
    public static string CaveatsOf(INamedTypeSymbol type) => TextOf(Nearest(type, KnownNames.Obsolete)) + TextOf(Nearest(type, KnownNames.Experimental));

    public static string CaveatsOf(HandlerShape handler) => TextOf(handler.Obsolete) + TextOf(handler.Experimental);

    /// <summary>Whether the machine's generated code names anything whose use is an error.</summary>
    public static bool HasError(MachineShape machine, IEnumerable<TypeShape> written) =>
        machine.Handlers.Any(handler => IsError(handler.Obsolete))
        || IsError(machine.Type)
        || machine.Type.InstanceConstructors.Any(IsError)
        || machine.State.Any(member => IsError(member.Field.Symbol))
        || written.Any(shape => shape.Form is TypeForm.Object or TypeForm.Enum or TypeForm.Packable or TypeForm.Union or TypeForm.Converted && HasError(shape));

    private static AttributeData? Nearest(INamedTypeSymbol? type, string attribute) => type is null ? null : SymbolNames.FindAttribute(type, attribute) ?? Nearest(type.ContainingType, attribute);

    private static string TextOf(AttributeData? attribute)
    {
        if (attribute is null)
        {
            return "";
        }

        IEnumerable<string> positional = attribute.ConstructorArguments.Select(argument => Literal(argument.Value));
        IEnumerable<string> named = attribute.NamedArguments
            .OrderBy(argument => argument.Key, StringComparer.Ordinal)
            .Select(argument => $"{argument.Key} = {Literal(argument.Value.Value)}");
        return $"[global::{SymbolNames.MetadataNameOf(attribute.AttributeClass!)}({string.Join(", ", positional.Concat(named))})]";
    }

    private static bool HasError(TypeShape shape) => IsError(shape.Type) || IsError(shape.Converter?.Class)
        || (shape.Object is { } parts && (IsError(parts.Constructor) || parts.Members.Any(member => IsError(member.Symbol))));

    private static bool IsError(ISymbol? symbol) => symbol is not null && (IsError(SymbolNames.FindAttribute(symbol, KnownNames.Obsolete)) || symbol switch
    {
        INamedTypeSymbol type => IsError(type.ContainingType) || type.TypeArguments.Any(IsError),
        IPropertySymbol property => IsError(property.GetMethod) || IsError(property.SetMethod),
        _ => false,
    });

    private static bool IsError(AttributeData? attribute) => attribute is not null && attribute.ConstructorArguments.Any(argument => argument.Value is true);

    private static string Literal(object? value) =>
        value is null ? "null" : SymbolDisplay.FormatPrimitive(value, quoteStrings: true, useHexadecimalNumbers: false)!;
}
