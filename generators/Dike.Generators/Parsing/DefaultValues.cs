using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>Spells the default value of a parameter so that interface and client can repeat it.</summary>
internal static class DefaultValues
{
    /// <summary>Whether it has a default that can stand behind an equals sign. Attributes can give others: a date, or a constant that an operator converts.</summary>
    public static bool Has(IParameterSymbol parameter) => parameter.HasExplicitDefaultValue
        && (parameter.ExplicitDefaultValue is null || WithoutNullable(parameter.Type) is { TypeKind: TypeKind.Enum } or { SpecialType: not (SpecialType.None or SpecialType.System_DateTime) });

    /// <summary>The value as source text, or null if the parameter has no such default.</summary>
    public static string? Of(IParameterSymbol parameter)
    {
        if (!Has(parameter))
        {
            return null;
        }

        if (parameter.ExplicitDefaultValue is not { } value)
        {
            return "default";
        }

        return Of(value, parameter.Type);
    }

    /// <summary>A constant as source text for a value of this type.</summary>
    public static string Of(object value, ITypeSymbol type) =>
        WithoutNullable(type) is { TypeKind: TypeKind.Enum } names ? $"({TypeNames.ForCodec(names)})({Literal(value)})" : Literal(value);

    public static ITypeSymbol WithoutNullable(ITypeSymbol type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable ? nullable.TypeArguments[0] : type;

    /// <summary>A constant as source text.</summary>
    public static string Literal(object value) => value switch
    {
        float number when float.IsNaN(number) => "float.NaN",
        float number when float.IsInfinity(number) => number > 0 ? "float.PositiveInfinity" : "float.NegativeInfinity",
        double number when double.IsNaN(number) => "double.NaN",
        double number when double.IsInfinity(number) => number > 0 ? "double.PositiveInfinity" : "double.NegativeInfinity",
        float number => number.ToString("R", CultureInfo.InvariantCulture) + "f",
        double number => number.ToString("R", CultureInfo.InvariantCulture) + "d",
        decimal number when number == 0 && decimal.GetBits(number)[3] < 0 => $"-{Literal(Math.Abs(number))}",
        decimal number => number.ToString(CultureInfo.InvariantCulture) + "m",
        string or char or bool => SymbolDisplay.FormatPrimitive(value, quoteStrings: true, useHexadecimalNumbers: false)!,
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => "default",
    };
}
