using System.Globalization;

namespace Dike.Generators.Emitting;

/// <summary>
/// The bodies of the scalar codecs. Little-endian throughout, whatever the processor is. Equal values give equal bytes: a NaN is always the same one, a date keeps its kind
/// but may not be local, text is UTF-8 wherever it can be. What a reader accepts is checked: any other bytes are malformed, never a broken value.
/// </summary>
internal static class ScalarCodecs
{
    private static readonly Dictionary<string, string> Keywords = new(StringComparer.Ordinal)
    {
        ["Byte"] = "byte",
        ["SByte"] = "sbyte",
        ["Int16"] = "short",
        ["UInt16"] = "ushort",
        ["Char"] = "char",
        ["Int32"] = "int",
        ["UInt32"] = "uint",
        ["Int64"] = "long",
        ["UInt64"] = "ulong",
        ["Int128"] = "global::System.Int128",
        ["UInt128"] = "global::System.UInt128",
        ["Half"] = "global::System.Half",
        ["Single"] = "float",
        ["Double"] = "double",
    };

    public static string Write(string scalar) => scalar switch
    {
        "Boolean" => "writer.WriteUnmanaged(value ? (byte)1 : (byte)0);",
        // Which NaN a computation yields depends on the processor, so there is one NaN on the wire.
        "Half" or "Single" or "Double" => $"WriteNumber(ref writer, {Keywords[scalar]}.IsNaN(value) ? {Keywords[scalar]}.NaN : value);",
        "Decimal" => WriteDecimal,
        "String" => "WriteText(ref writer, value);",
        "DateTime" => WriteDateTime,
        "DateTimeOffset" => "WriteNumber(ref writer, value.UtcTicks);\nWriteNumber(ref writer, (short)value.TotalOffsetMinutes);",
        "TimeSpan" or "TimeOnly" => "WriteNumber(ref writer, value.Ticks);",
        "DateOnly" => "WriteNumber(ref writer, value.DayNumber);",
        "BigInteger" => "byte[] bytes = value.ToByteArray();\nWriteNumber(ref writer, bytes.Length);\nWriteBytes(ref writer, bytes);",
        "Uri" => WriteUri,
        "JsonElement" => "WriteText(ref writer, global::Dike.JsonText.Of(value));",
        "Version" => "WriteText(ref writer, value?.ToString());",
        "Guid" => WriteGuid,
        "Byte" or "SByte" => "writer.WriteUnmanaged(value);",
        _ => "WriteNumber(ref writer, value);",
    };

    public static string Read(string scalar) => scalar switch
    {
        "Boolean" => "return ReadFlag(ref reader);",
        "Half" or "Single" or "Double" => ReadFloat(Keywords[scalar]),
        "Decimal" => ReadDecimal,
        "String" => "return ReadText(ref reader);",
        "DateTime" => ReadDateTime,
        "DateTimeOffset" => ReadDateTimeOffset,
        "TimeSpan" => "return new global::System.TimeSpan(ReadNumber<long>(ref reader));",
        "DateOnly" => ReadChecked("int", "global::System.DateOnly.MaxValue.DayNumber", "uint", "global::System.DateOnly.FromDayNumber(value)", "date"),
        "TimeOnly" => ReadChecked("long", "global::System.TimeOnly.MaxValue.Ticks", "ulong", "new global::System.TimeOnly(value)", "time of day"),
        "BigInteger" => ReadBigInteger,
        "Uri" => ReadUri,
        "JsonElement" => "return global::Dike.JsonText.Parse(ReadText(ref reader));",
        "Version" => ReadVersion,
        "Guid" => ReadGuid,
        "Byte" or "SByte" => $"return reader.ReadUnmanaged<{Keywords[scalar]}>();",
        _ => $"return ReadNumber<{Keywords[scalar]}>(ref reader);",
    };

    private static string ReadFloat(string type) => $"{type} value = ReadNumber<{type}>(ref reader);\nreturn {type}.IsNaN(value) ? {type}.NaN : value;";

    private static string ReadChecked(string type, string greatest, string unsigned, string result, string what) => string.Format(
        CultureInfo.InvariantCulture,
        "{0} value = ReadNumber<{0}>(ref reader);\nreturn ({2})value <= ({2}){1} ? {3} : throw Malformed(\"{4}\");",
        type,
        greatest,
        unsigned,
        result,
        what);

    private const string WriteDecimal = """
        global::System.Span<int> parts = stackalloc int[4];
        decimal.GetBits(value, parts);
        WriteNumber(ref writer, parts[0]);
        WriteNumber(ref writer, parts[1]);
        WriteNumber(ref writer, parts[2]);
        WriteNumber(ref writer, parts[3]);
        """;

    private const string ReadDecimal = """
        int low = ReadNumber<int>(ref reader);
        int middle = ReadNumber<int>(ref reader);
        int high = ReadNumber<int>(ref reader);
        int flags = ReadNumber<int>(ref reader);
        int scale = (flags >> 16) & 0xFF;
        return (flags & 0x7F00FFFF) == 0 && scale <= 28
            ? new decimal(low, middle, high, flags < 0, (byte)scale)
            : throw Malformed("decimal");
        """;

    /// <summary>The order of a GUID's bytes is that of <c>Guid.ToByteArray</c>, on every processor.</summary>
    private const string WriteGuid = """
        value.TryWriteBytes(global::System.Runtime.InteropServices.MemoryMarshal.CreateSpan(ref writer.GetSpanReference(16), 16));
        writer.Advance(16);
        """;

    private const string ReadGuid = """
        var value = new global::System.Guid(global::System.Runtime.InteropServices.MemoryMarshal.CreateReadOnlySpan(ref reader.GetSpanReference(16), 16));
        reader.Advance(16);
        return value;
        """;

    public const string RefuseLocalTime = """
        throw new global::MemoryPack.MemoryPackSerializationException("A DateTime of kind Local means another instant on another machine; use Utc, or DateTimeOffset.");
        """;

    private const string WriteDateTime = $$"""
        if (value.Kind == global::System.DateTimeKind.Local)
        {
            {{RefuseLocalTime}}
        }

        WriteNumber(ref writer, value.Ticks);
        writer.WriteUnmanaged((byte)value.Kind);
        """;

    private const string ReadDateTime = """
        long ticks = ReadNumber<long>(ref reader);
        byte kind = reader.ReadUnmanaged<byte>();
        return (ulong)ticks <= (ulong)global::System.DateTime.MaxValue.Ticks && kind <= (byte)global::System.DateTimeKind.Utc
            ? new global::System.DateTime(ticks, (global::System.DateTimeKind)kind)
            : throw Malformed("DateTime");
        """;

    private const string ReadDateTimeOffset = """
        long ticks = ReadNumber<long>(ref reader);
        short minutes = ReadNumber<short>(ref reader);
        long local = unchecked(ticks + (minutes * global::System.TimeSpan.TicksPerMinute));
        return (ulong)ticks <= (ulong)global::System.DateTime.MaxValue.Ticks
            && (ulong)local <= (ulong)global::System.DateTime.MaxValue.Ticks
            && minutes is >= -840 and <= 840
                ? new global::System.DateTimeOffset(local, new global::System.TimeSpan(minutes * global::System.TimeSpan.TicksPerMinute))
                : throw Malformed("DateTimeOffset");
        """;

    private const string ReadBigInteger = """
        if (!TryReadLength(ref reader, 1, out int length) || length == 0)
        {
            throw Malformed("BigInteger");
        }

        byte[] bytes = new byte[length];
        ReadBytes(ref reader, bytes);
        return new global::System.Numerics.BigInteger(bytes);
        """;

    private const string WriteUri = """
        // A text that looks like the path of a file does not say of which kind it is, so a character in front does: 0 for relative, 1 for absolute. Most paths can be written so that every system reads them.
        // 2 is for a relative one whose escapes the constructor has changed, which TryCreate does not.
        WriteText(ref writer, value is null ? null : (value.IsAbsoluteUri, value.OriginalString.TrimStart()) switch
        {
            (true, ['/' or '\\', ..]) => global::System.Uri.TryCreate(value.AbsoluteUri, global::System.UriKind.Absolute, out global::System.Uri again) && again == value ? value.AbsoluteUri : "\u0001" + value.OriginalString,
            (false, _) when value.ToString() != value.OriginalString => "\u0002" + value.OriginalString,
            (false, ['\0' or '\u0001' or '\u0002' or '\\', ..] or ['/', '\\', ..] or [_, ':' or '|', ..]) => "\0" + value.OriginalString,
            _ => value.OriginalString,
        });
        """;

    private const string ReadUri = """
        string text = ReadText(ref reader);
        if (text is null)
        {
            return null;
        }

        if (text is ['\u0002', ..])
        {
            try
            {
                return new global::System.Uri(text[1..], global::System.UriKind.Relative);
            }
            catch (global::System.UriFormatException)
            {
                throw Malformed("Uri");
            }
        }

        var kind = text switch { ['\0', ..] => global::System.UriKind.Relative, ['\u0001', ..] => global::System.UriKind.Absolute, _ => global::System.UriKind.RelativeOrAbsolute };
        return global::System.Uri.TryCreate(kind == global::System.UriKind.RelativeOrAbsolute ? text : text[1..], kind, out global::System.Uri value) ? value : throw Malformed("Uri");
        """;

    private const string ReadVersion = """
        string text = ReadText(ref reader);
        if (text is null)
        {
            return null;
        }

        return global::System.Version.TryParse(text, out global::System.Version value) ? value : throw Malformed("Version");
        """;
}
