using System.Globalization;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Dike.Client;

/// <summary>Reads the value of an indexed member from the bytes that a state has for it. An enum gives its integer.</summary>
internal static class StoredScalars
{
    public static object Read(string scalar, ReadOnlySpan<byte> stored) => scalar switch
    {
        "String" => IndexEncoding.ReadStoredString(stored),
        "Boolean" => stored[0] != 0,
        "Char" => (char)ReadUInt16LittleEndian(stored),
        "Byte" => stored[0],
        "SByte" => (sbyte)stored[0],
        "Int16" => ReadInt16LittleEndian(stored),
        "UInt16" => ReadUInt16LittleEndian(stored),
        "Int32" => ReadInt32LittleEndian(stored),
        "UInt32" => ReadUInt32LittleEndian(stored),
        "Int64" => ReadInt64LittleEndian(stored),
        "UInt64" => ReadUInt64LittleEndian(stored),
        "Int128" => ReadInt128LittleEndian(stored),
        "UInt128" => ReadUInt128LittleEndian(stored),
        "Half" => ReadHalfLittleEndian(stored),
        "Single" => ReadSingleLittleEndian(stored),
        "Double" => ReadDoubleLittleEndian(stored),
        "Decimal" => new decimal(
            ReadInt32LittleEndian(stored), ReadInt32LittleEndian(stored[4..]), ReadInt32LittleEndian(stored[8..]), stored[15] != 0, stored[14]),
        "Guid" => new Guid(stored),
        "DateTime" => new DateTime(ReadInt64LittleEndian(stored), (DateTimeKind)stored[8]),
        "DateTimeOffset" => new DateTimeOffset(ReadInt64LittleEndian(stored), TimeSpan.Zero)
            .ToOffset(TimeSpan.FromMinutes(ReadInt16LittleEndian(stored[8..]))),
        "DateOnly" => DateOnly.FromDayNumber(ReadInt32LittleEndian(stored)),
        "TimeOnly" => new TimeOnly(ReadInt64LittleEndian(stored)),
        "TimeSpan" => new TimeSpan(ReadInt64LittleEndian(stored)),
        _ => throw new InvalidOperationException($"An index has no member of the type {scalar}."),
    };

    /// <summary>As an operator would type it into a look-up.</summary>
    public static string TextOf(IndexMember member, ReadOnlySpan<byte> stored)
    {
        object value = Read(member.Scalar, stored);
        string? format = value is DateTime or DateTimeOffset or DateOnly or TimeOnly ? "O" : null;
        string text = (value as IFormattable)?.ToString(format, CultureInfo.InvariantCulture) ?? $"{value}";
        return Array.Find(member.Values ?? [], named => named.EndsWith("=" + text, StringComparison.Ordinal))?.Split('=')[0] ?? text;
    }
}
