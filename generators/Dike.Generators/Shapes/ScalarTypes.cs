using Dike.Compatibility;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Shapes;

/// <summary>The types with a codec of their own, and the smallest number of bytes each takes on the wire.</summary>
internal static class ScalarTypes
{
    /// <summary>The scalar's name, or null for other types.</summary>
    public static string? NameOf(ITypeSymbol type)
    {
        string space = SymbolNames.NameOf(type.ContainingNamespace);
        bool known = type.ContainingType is null
            && (space == "System" || (space == "System.Numerics" && type.Name == "BigInteger"))
            && type is INamedTypeSymbol { Arity: 0 }
            && WireType.SizeOf(type.Name) is not null;
        return known ? type.Name : null;
    }

    public static int MinimumSizeOf(string scalar) => WireType.SizeOf(scalar)!.Value;

    /// <summary>Integers and characters: every bit pattern is a value of its own, so arrays of them can be copied as they lie in memory.</summary>
    public static bool IsRaw(ITypeSymbol type) => type.SpecialType is
        SpecialType.System_Byte or SpecialType.System_SByte or SpecialType.System_Int16 or SpecialType.System_UInt16 or SpecialType.System_Char
        or SpecialType.System_Int32 or SpecialType.System_UInt32 or SpecialType.System_Int64 or SpecialType.System_UInt64;
}
