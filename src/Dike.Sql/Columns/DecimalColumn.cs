using System.Buffers.Binary;
using System.Numerics;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A <c>decimal</c>. Its type has room for any <c>long</c>, and leaves room within DuckDB's 38 digits for a product of three.</summary>
internal sealed class DecimalColumn() : Column($"{new DecimalType(Width, Scale)}")
{
    public const int Scale = 9;

    private const int Width = 28;

    private static readonly UInt128[] PowersOfTen =
        [.. Enumerable.Range(0, Width + 1).Select(exponent => (UInt128)BigInteger.Pow(10, exponent))];

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        var digits = new UInt128(BinaryPrimitives.ReadUInt32LittleEndian(bytes[sizeof(ulong)..]), BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        (byte scale, bool isNegative) = (bytes[sizeof(decimal) - 2], (sbyte)bytes[sizeof(decimal) - 1] < 0);
        (UInt128 scaled, UInt128 rest) = scale <= Scale
            ? (digits * PowersOfTen[Scale - scale], UInt128.Zero)
            : UInt128.DivRem(digits, PowersOfTen[scale - Scale]);
        if (rest != 0 || scaled >= PowersOfTen[Width])
        {
            var value = new decimal((int)digits, (int)(digits >> 32), (int)(digits >> 64), isNegative, scale);
            throw new OverflowException(
                FormattableString.Invariant($"{value} does not fit {Type}, with {Width - Scale} digits before the point and {Scale} after it."));
        }

        target.Set(row, isNegative ? -(Int128)scaled : (Int128)scaled);
        return sizeof(decimal);
    }
}
