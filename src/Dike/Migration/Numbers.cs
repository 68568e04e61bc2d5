using System.Buffers.Binary;
using System.Numerics;
using Dike.Compatibility;

namespace Dike.Migration;

/// <summary>Converts between numeric types, for values that the target holds exactly.</summary>
internal static class Numbers
{
    private const int MaxSize = 16;

    /// <summary>False if the value is no integer.</summary>
    public delegate bool IntegerReader(ReadOnlySpan<byte> value, out BigInteger number);

    /// <summary>False if the number does not fit.</summary>
    public delegate bool IntegerWriter(BigInteger number, List<byte> output);

    /// <summary>Null if the types are not numbers, or if one is decimal and the other a binary fraction.</summary>
    public static Conversion? Plan(string from, string to, Site site, ConversionPlanner planner) =>
        Plan(from, to, site) is not { } exact ? null
        : site.KeepsUnit(from, to) || !planner.DoubtsUnit(from, to, IsInteger(from) != IsInteger(to)) ? exact
        : Conversion.Refusing(site.Refusal($"changes from {Site.Spell(from)} to {Site.Spell(to)}, which may change its unit. "
            + $"If the numbers keep their meaning, add [SameUnitAs(typeof({Site.Spell(from)}))] to it"));

    public static IntegerReader? ReaderOf(string type)
    {
        (bool isUnsigned, int start) = (IsUnsigned(type), type == "BigInteger" ? sizeof(int) : 0);
        return type == "Decimal" ? TryReadDecimal : IsFloat(type) ? TryReadFloat : IsInteger(type) ? Read : null;

        bool Read(ReadOnlySpan<byte> value, out BigInteger number)
        {
            number = new BigInteger(value[start..], isUnsigned);
            return true;
        }
    }

    public static IntegerWriter? WriterOf(string type)
    {
        (bool isUnsigned, int size) = (IsUnsigned(type), WireType.SizeOf(type) ?? 0);
        return type switch
        {
            "BigInteger" => WriteBigInteger,
            "Decimal" => TryWriteDecimal,
            _ when IsFloat(type) => (number, output) =>
                double.IsFinite((double)number) && new BigInteger((double)number) == number && TryWriteFloat((double)number, size, output),
            _ when IsInteger(type) => (number, output) => TryWriteInteger(number, size, isUnsigned, output),
            _ => null,
        };
    }

    private static Conversion? Plan(string from, string to, Site site)
    {
        string refusal = site.Refusal($"holds a value of type {Site.Spell(from)} that does not fit {Site.Spell(to)}");
        if (IsFloat(from) && IsFloat(to))
        {
            int size = WireType.SizeOf(to)!.Value;
            var floats = Conversion.Of((value, output) => Require(TryWriteFloat(ReadFloat(value), size, output), refusal));
            floats.Limit = size < WireType.SizeOf(from) ? refusal : null;
            return floats;
        }

        if (!(IsInteger(from) || IsInteger(to)) || ReaderOf(from) is not { } read || WriterOf(to) is not { } write)
        {
            return null;
        }

        var conversion = Conversion.Of((value, output) => Require(read(value, out BigInteger number) && write(number, output), refusal));
        conversion.Limit = TakesAll(from, write) ? null : refusal;
        return conversion;
    }

    /// <summary>The largest integer of a type has all its bits set, so a target that holds both extremes holds every value between.</summary>
    private static bool TakesAll(string from, IntegerWriter write)
    {
        if (!IsInteger(from) || from == "BigInteger")
        {
            return false;
        }

        int bits = 8 * WireType.SizeOf(from)!.Value;
        BigInteger end = BigInteger.One << (IsUnsigned(from) ? bits : bits - 1);
        return write(end - 1, []) && (IsUnsigned(from) || write(-end, []));
    }

    private static bool IsFloat(string type) => type is "Half" or "Single" or "Double";

    private static bool IsUnsigned(string type) => type is "Byte" or "UInt16" or "UInt32" or "UInt64" or "UInt128";

    private static bool IsInteger(string type) => IsUnsigned(type) || type is "SByte" or "Int16" or "Int32" or "Int64" or "Int128" or "BigInteger";

    private static void Require(bool fits, string refusal)
    {
        if (!fits)
        {
            throw new MigrationException(refusal);
        }
    }

    private static bool TryWriteInteger(BigInteger number, int size, bool isUnsigned, List<byte> output)
    {
        Span<byte> bytes = stackalloc byte[MaxSize];
        bytes.Fill(number.Sign < 0 ? byte.MaxValue : byte.MinValue);
        bool fits = (!isUnsigned || number.Sign >= 0) && number.TryWriteBytes(bytes[..size], out _, isUnsigned);
        output.AddRange(bytes[..size]);
        return fits;
    }

    private static bool WriteBigInteger(BigInteger number, List<byte> output)
    {
        TryWriteInteger(number.GetByteCount(), sizeof(int), isUnsigned: false, output);
        output.AddRange(number.ToByteArray());
        return true;
    }

    /// <summary>A decimal is a magnitude of 12 bytes, two zeros, the scale and the sign.</summary>
    private static bool TryWriteDecimal(BigInteger number, List<byte> output)
    {
        bool fits = TryWriteInteger(BigInteger.Abs(number), 12, isUnsigned: true, output);
        output.AddRange(number.Sign < 0 ? [0, 0, 0, 0x80] : (ReadOnlySpan<byte>)[0, 0, 0, 0]);
        return fits;
    }

    private static bool TryReadDecimal(ReadOnlySpan<byte> value, out BigInteger number)
    {
        (number, BigInteger fraction) = BigInteger.DivRem(new BigInteger(value[..12], isUnsigned: true), BigInteger.Pow(10, value[14]));
        number = value[15] == 0 ? number : -number;
        return fraction.IsZero;
    }

    private static bool TryReadFloat(ReadOnlySpan<byte> value, out BigInteger number)
    {
        double read = ReadFloat(value);
        number = double.IsInteger(read) ? new BigInteger(read) : default;
        return double.IsInteger(read);
    }

    private static double ReadFloat(ReadOnlySpan<byte> value) => value.Length switch
    {
        sizeof(double) => BinaryPrimitives.ReadDoubleLittleEndian(value),
        sizeof(float) => BinaryPrimitives.ReadSingleLittleEndian(value),
        _ => (double)BinaryPrimitives.ReadHalfLittleEndian(value),
    };

    private static bool TryWriteFloat(double number, int size, List<byte> output)
    {
        // Processors differ in the bits of a converted NaN.
        bool isNaN = double.IsNaN(number);
        Span<byte> bytes = stackalloc byte[sizeof(double)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, size switch
        {
            sizeof(double) => BitConverter.DoubleToUInt64Bits(isNaN ? double.NaN : number),
            sizeof(float) => BitConverter.SingleToUInt32Bits(isNaN ? float.NaN : (float)number),
            _ => BitConverter.HalfToUInt16Bits(isNaN ? Half.NaN : (Half)number),
        });
        output.AddRange(bytes[..size]);
        return ReadFloat(bytes[..size]).Equals(number);
    }
}
