using System.Globalization;
using Dike.Generators.Models;
using Dike.Generators.Shapes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Parsing;

/// <summary>Spells the default value of a parameter so that interface and client can repeat it.</summary>
internal static class DefaultValues
{
    /// <summary>The value as source text, or null if the parameter has no default.</summary>
    public static string? Of(IParameterSymbol parameter)
    {
        if (!parameter.HasExplicitDefaultValue)
        {
            return null;
        }

        if (parameter.ExplicitDefaultValue is not { } value)
        {
            return "default";
        }

        ITypeSymbol type = parameter.Type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? nullable.TypeArguments[0]
            : parameter.Type;
        return type.TypeKind == TypeKind.Enum ? $"({TypeNames.ForCodec(type)})({Literal(value)})" : Literal(value);
    }

    /// <summary>What a member of a class is if it is not given: as in C#. Null where that is not known without making the object, or would be a null that its type excludes.</summary>
    public static string? OfMember(ObjectShape shape, int index)
    {
        ObjectMember member = shape.Members[index];
        if (shape.ConstructorMembers.IndexOf(index) is >= 0 and int parameter)
        {
            return Of(shape.Constructor.Parameters[parameter]);
        }

        if (shape.IsMadeOfNothing)
        {
            return CodecPart.Initial;
        }

        return member.Initializer is not null || member.IsRequired || TypeNames.ExcludesNull(member.Type) ? null : "default";
    }

    /// <summary>A constant as source text.</summary>
    public static string Literal(object value) => value switch
    {
        float number when float.IsNaN(number) => "float.NaN",
        float number when float.IsInfinity(number) => number > 0 ? "float.PositiveInfinity" : "float.NegativeInfinity",
        double number when double.IsNaN(number) => "double.NaN",
        double number when double.IsInfinity(number) => number > 0 ? "double.PositiveInfinity" : "double.NegativeInfinity",
        float number => number.ToString("R", CultureInfo.InvariantCulture) + "f",
        double number => number.ToString("R", CultureInfo.InvariantCulture) + "d",
        decimal number => number.ToString(CultureInfo.InvariantCulture) + "m",
        string or char or bool => SymbolDisplay.FormatPrimitive(value, quoteStrings: true, useHexadecimalNumbers: false)!,
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => "default",
    };
}
