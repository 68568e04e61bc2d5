using System.Buffers;
using System.Globalization;
using System.Numerics;
using Dike.Json;
using Dike.Settings;

namespace Dike.Client;

/// <summary>Encodes what a caller compares a member with: a value of the member's type, its text, or null.</summary>
internal static class IndexValues
{
    private const int UsualBytes = 32;

    /// <exception cref="ArgumentException">It is no value of the member.</exception>
    public static byte[] Encode(IndexMember member, object? value)
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes);
        if (value is null)
        {
            output.Write([IndexEncoding.Null]);
        }
        else if (member.Scalar == "String")
        {
            output.Write([IndexEncoding.NotNull]);
            IndexEncoding.WriteString(output, (string)value);
        }
        else
        {
            IndexEncoding.WriteValue(output, member.Scalar, Store(member, value));
        }

        return output.WrittenSpan.ToArray();
    }

    private static byte[] Store(IndexMember member, object value)
    {
        try
        {
            return (value, member.Scalar) switch
            {
                (TimeSpan span, _) => ScalarWriter.Bytes(span.Ticks),
                (long number, "Int64") => ScalarWriter.Bytes(number),
                (int number, "Int32") => ScalarWriter.Bytes(number),
                _ => ScalarWriter.Encode(member.Scalar, TextOf(member, value)),
            };
        }
        catch (FormatException error)
        {
            throw new ArgumentException($"The look-up has a wrong value for {member.Path}: {error.Message} Nothing was sent.", error);
        }
    }

    /// <summary>Each of these formats gives the exact value back, so typed callers and tools share one parser.</summary>
    private static string TextOf(IndexMember member, object value) => value switch
    {
        string names when member.Values is { } values => names.Split([',', '|'], StringSplitOptions.TrimEntries)
            .Aggregate(BigInteger.Zero, (all, name) => all | NumberOf(values, name)).ToString(CultureInfo.InvariantCulture),
        Enum named => named.ToString("D"),
        DateTime { Kind: DateTimeKind.Local } => throw new FormatException("a DateTime of kind Local depends on the host, so pass one of kind Utc."),
        DateTime or DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private static BigInteger NumberOf(string[] values, string name) =>
        BigInteger.TryParse(
            Names.FindIdentifier(values, value => value.Split('=')[0], name)?.Split('=')[^1] ?? name,
            CultureInfo.InvariantCulture,
            out BigInteger number)
            ? number
            : throw new FormatException($"expected one of {string.Join(", ", values)}, but got {SettingText.Quote(name)}.");
}
