using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text;
using Dike.Migration;

namespace Dike.Divergence;

/// <summary>Formats the serialized key of a dictionary, or item of a set, for a member path.</summary>
internal static class KeyText
{
    private const string Unknown = "?";
    private const int MaxDepth = 3;

    public static string Of(Layout layout, ReadOnlySpan<byte> bytes, int depth = 0) => layout.Form switch
    {
        _ when !layout.Null.IsEmpty && bytes.StartsWith(layout.Null) => "null",
        LayoutForm.Scalar => OfScalar(layout.Kind, bytes[..layout.Measure(bytes)]),
        LayoutForm.Enum => OfEnum(layout, OfScalar(layout.Kind, bytes[..layout.Measure(bytes)])),
        LayoutForm.Nullable => Of(layout.Parts[0], bytes[1..], depth),
        _ when layout.HasMembers && layout.IsPlain(bytes) && depth < MaxDepth => OfMembers(layout, bytes, depth),
        _ => Unknown,
    };

    private static string OfEnum(Layout layout, string number) => Array.Find(layout.Members, value => Format(value.Id) == number)?.Name ?? number;

    private static string OfMembers(Layout layout, ReadOnlySpan<byte> bytes, int depth)
    {
        var ranges = new Range[layout.Members.Length];
        byte[] value = bytes[..layout.Split(bytes, ranges)].ToArray();
        IEnumerable<Range> present = ranges.TakeWhile(range => range.End.Value > 0);
        return $"({string.Join(", ", present.Zip(layout.Members, (range, member) => Of(member.Layout, value.AsSpan(range), depth + 1)))})";
    }

    private static string OfScalar(string kind, ReadOnlySpan<byte> value) => kind switch
    {
        "String" => Quote((BinaryPrimitives.ReadInt32LittleEndian(value) < 0 ? Encoding.Unicode : Encoding.UTF8).GetString(value[sizeof(int)..])),
        "Char" => Quote(Encoding.Unicode.GetString(value)),
        "Boolean" => value[0] == 0 ? "false" : "true",
        "SByte" or "Int16" or "Int32" or "Int64" or "Int128" => Format(new BigInteger(value)),
        "Byte" or "UInt16" or "UInt32" or "UInt64" or "UInt128" => Format(new BigInteger(value, isUnsigned: true)),
        "Double" => Format(BinaryPrimitives.ReadDoubleLittleEndian(value)),
        "Decimal" => Format(new decimal([.. value.ToArray().Chunk(sizeof(int)).Select(part => BinaryPrimitives.ReadInt32LittleEndian(part))])),
        "Guid" => new Guid(value).ToString(),
        "DateOnly" => Format(DateOnly.FromDayNumber(BinaryPrimitives.ReadInt32LittleEndian(value)), "O"),
        "DateTime" or "DateTimeOffset" => Format(new DateTime(BinaryPrimitives.ReadInt64LittleEndian(value), DateTimeKind.Utc), "O"),
        "TimeSpan" or "TimeOnly" => Format(new TimeSpan(BinaryPrimitives.ReadInt64LittleEndian(value))),
        _ => Unknown,
    };

    private static string Quote(string text) => $"\"{PlainText.Escape(ErrorText.ShortKey(text))}\"";

    private static string Format(IFormattable value, string? format = null) => value.ToString(format, CultureInfo.InvariantCulture);
}
