using System.Numerics;
using Dike.Migration;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A <c>UInt128</c> or a <c>BigInteger</c>, whose bytes follow their count.</summary>
internal sealed class HugeColumn(Layout type) : Column("HUGEINT")
{
    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        int length = type.Measure(bytes);
        BigInteger value = type.Size > 0 ? new(bytes[..length], isUnsigned: true) : new(bytes[sizeof(int)..length]);
        if (value < Int128.MinValue || value > Int128.MaxValue)
        {
            throw new OverflowException("A number is outside the range of HUGEINT, which is that of Int128.");
        }

        target.Set(row, (Int128)value);
        return length;
    }
}
