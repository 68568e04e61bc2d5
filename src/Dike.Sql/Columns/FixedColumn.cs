using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using Dike.Sql.Engine;

namespace Dike.Sql.Columns;

/// <summary>A scalar of a fixed length.</summary>
/// <param name="type">The SQL type.</param>
/// <param name="size">The length of a stored value.</param>
/// <param name="convert">Null if DuckDB has the same bytes.</param>
internal sealed class FixedColumn(string type, int size, FixedColumn.Conversion? convert = null) : Column(type)
{
    private static readonly int EpochDay = DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    public delegate void Conversion(ReadOnlySpan<byte> value, ValueVector target, int row);

    /// <summary>Signed and wide, so that a negation, a difference or a product does not wrap around.</summary>
    public static FixedColumn OfInteger<T>(int size)
        where T : struct, IBinaryInteger<T> =>
        new("BIGINT", size, static (value, target, row) => target.Set(row, long.CreateChecked(MemoryMarshal.Read<T>(value))));

    public static void FromUInt64(ReadOnlySpan<byte> value, ValueVector target, int row) =>
        target.Set(row, (Int128)BinaryPrimitives.ReadUInt64LittleEndian(value));

    public static void FromHalf(ReadOnlySpan<byte> value, ValueVector target, int row) =>
        target.Set(row, (float)BinaryPrimitives.ReadHalfLittleEndian(value));

    public static void FromDate(ReadOnlySpan<byte> value, ValueVector target, int row) =>
        target.Set(row, BinaryPrimitives.ReadInt32LittleEndian(value) - EpochDay);

    /// <summary>Takes the ticks that a <c>DateTime</c> or <c>DateTimeOffset</c> begins with. Those of the latter are in UTC.</summary>
    public static void FromInstant(ReadOnlySpan<byte> value, ValueVector target, int row) =>
        target.Set(row, MicrosecondsOf(value) - (DateTime.UnixEpoch.Ticks / TimeSpan.TicksPerMicrosecond));

    public static void FromTime(ReadOnlySpan<byte> value, ValueVector target, int row) => target.Set(row, MicrosecondsOf(value));

    public static void FromDuration(ReadOnlySpan<byte> value, ValueVector target, int row)
    {
        (long days, long rest) = Math.DivRem(MicrosecondsOf(value), TimeSpan.MicrosecondsPerDay);
        target.Set(row, new Interval(0, (int)days, rest));
    }

    /// <summary>DuckDB keeps a UUID as a signed number with its first bit inverted, so that it sorts as its digits do.</summary>
    public static void FromGuid(ReadOnlySpan<byte> value, ValueVector target, int row)
    {
        Span<byte> digits = stackalloc byte[value.Length];
        new Guid(value).TryWriteBytes(digits, bigEndian: true, out _);
        target.Set(row, BinaryPrimitives.ReadInt128BigEndian(digits) ^ Int128.MinValue);
    }

    public override int Write(ReadOnlySpan<byte> bytes, ValueVector target, int row)
    {
        if (convert is null)
        {
            bytes[..size].CopyTo(target.Slot(row, size));
        }
        else
        {
            convert(bytes[..size], target, row);
        }

        return size;
    }

    private static long MicrosecondsOf(ReadOnlySpan<byte> ticks) => BinaryPrimitives.ReadInt64LittleEndian(ticks) / TimeSpan.TicksPerMicrosecond;

    private readonly record struct Interval(int Months, int Days, long Microseconds);
}
