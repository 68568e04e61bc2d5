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
    public static bool IsRaw(string? scalar) => scalar is "Byte" or "SByte" or "Int16" or "UInt16" or "Char" or "Int32" or "UInt32" or "Int64" or "UInt64";

    public static bool IsRaw(ITypeSymbol type) => IsRaw(NameOf(type));
}
