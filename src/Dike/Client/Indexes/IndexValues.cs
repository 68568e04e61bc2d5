using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.IO.Hashing;
using System.Numerics;
using Dike.Json;
using Dike.Settings;
using Dike.Wire;

namespace Dike.Client;

/// <summary>Encodes what a caller compares a member with: a value of the member's type, its text, or null.</summary>
internal static class IndexValues
{
    private const int UsualBytes = 32;

    private static readonly EqualityComparer<byte[]> SameBytes = EqualityComparer<byte[]>.Create(
        static (one, other) => one.AsSpan().SequenceEqual(other), static bytes => (int)XxHash3.HashToUInt64(bytes));

    /// <exception cref="ArgumentException">It is no value of the member.</exception>
    public static byte[] Encode(IndexMember member, object? value) => Encode(member, value, new ArrayBufferWriter<byte>(UsualBytes));

    /// <summary>Values that the index takes for equal come once.</summary>
    /// <exception cref="ArgumentException">One is no value of the member, or they are too many.</exception>
    public static ImmutableArray<byte[]> EncodeAll(IndexMember member, IEnumerable<object?> values)
    {
        var output = new ArrayBufferWriter<byte>(UsualBytes);
        ImmutableArray<byte[]> all = [.. values.Select(value => Encode(member, value, output)).Distinct(SameBytes).Take(IndexChoice.MostValues + 1)];
        return all.Length <= IndexChoice.MostValues ? all : throw PageErrors.Mark(new ArgumentException(
            $"A look-up may have at most {IndexChoice.MostValues} values for {member.Name}. Split it into several. Nothing was sent.",
            nameof(values)));
    }

    private static byte[] Encode(IndexMember member, object? value, ArrayBufferWriter<byte> output)
    {
        output.ResetWrittenCount();
        if (value is not null && member.Scalar == "String")
        {
            IndexEncoding.WriteText(output, member, (string)value);
        }
        else
        {
            IndexEncoding.WriteValue(output, member, value is null ? [] : Store(member, value));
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
