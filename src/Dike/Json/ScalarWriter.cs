using System.Globalization;
using System.Numerics;
using System.Text;
using Dike.Compatibility;
using Dike.Settings;

namespace Dike.Json;

/// <summary>Turns the text of a scalar into its bytes. No format depends on the culture, the time zone or today's date.</summary>
internal static class ScalarWriter
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly string[] Instants =
    [
        "yyyy-MM-dd", "yyyy-MM-ddTHH:mmK", "yyyy-MM-ddTHH:mm:ss.FFFFFFFK",
        "yyyy-MM-dd H:mmK", "yyyy-MM-dd H:mm:ss.FFFFFFFK", "yyyy-MM-dd H:mm K", "yyyy-MM-dd H:mm:ss.FFFFFFF K",
    ];

    /// <exception cref="FormatException">The text is no such value.</exception>
    public static byte[] Encode(string scalar, string text)
    {
        try
        {
            return Parse(scalar, text);
        }
        catch (Exception error) when (error is FormatException or OverflowException or ArgumentException)
        {
            string example = scalar switch
            {
                "DateTime" or "DateTimeOffset" => ", such as 2025-01-31T09:30:00Z",
                "DateOnly" => ", such as 2025-01-31",
                "TimeSpan" => ", such as 30s or 00:00:30",
                _ => "",
            };
            throw new FormatException($"expected {scalar}{example}, but got {SettingText.Quote(text)}.", error);
        }
    }

    /// <summary>The rest of a warning about a text that the user may mean differently, or null.</summary>
    public static string? Warning(string scalar, string text) => scalar switch
    {
        "TimeSpan" => SettingText.DurationWarning(text),
        "DateTimeOffset" when DateTime.TryParseExact(text, Instants, Invariant, DateTimeStyles.AdjustToUniversal, out DateTime time)
            && time.Kind == DateTimeKind.Unspecified => "has no offset, so it is read as UTC. End the time with Z or an offset such as +02:00",
        _ => null,
    };

    /// <summary>Whether two words look like one time that the shell has split.</summary>
    public static bool IsSplitTime(string first, string second) =>
        DateTime.TryParseExact($"{first} {second}", Instants, Invariant, DateTimeStyles.AdjustToUniversal, out _);

    public static byte[] Bytes<T>(T number)
        where T : IBinaryInteger<T>
    {
        byte[] bytes = new byte[number.GetByteCount()];
        number.WriteLittleEndian(bytes);
        return bytes;
    }

    public static byte[] WithLength(byte[] bytes) => [.. Bytes(bytes.Length), .. bytes];

    /// <summary>Whether a number differs from zero, whatever its exponent.</summary>
    public static bool HasNonZeroDigit(string number) => number.Split('e', 'E')[0].AsSpan().ContainsAnyInRange('1', '9');

    private static byte[] Parse(string scalar, string text) => scalar switch
    {
        "Boolean" => [bool.Parse(text) ? (byte)1 : (byte)0],
        "Char" => Bytes(char.Parse(text)),
        "String" => WithLength(Encoding.UTF8.GetBytes(text)),
        "Uri" => Parse("String", new Uri(text, UriKind.RelativeOrAbsolute).OriginalString),
        "Version" => Parse("String", Version.Parse(text).ToString()),
        "Guid" => Guid.Parse(text).ToByteArray(),
        "Half" => Bytes(BitConverter.HalfToInt16Bits(Real<Half>(text))),
        "Single" => Bytes(BitConverter.SingleToInt32Bits(Real<float>(text))),
        "Double" => Bytes(BitConverter.DoubleToInt64Bits(Real<double>(text))),
        "Decimal" => [.. decimal.GetBits(Decimal(text)).SelectMany(Bytes)],
        "BigInteger" => WithLength(BigInteger.Parse(text, Invariant).ToByteArray()),
        "DateTime" => Instant(DateTime.ParseExact(text, Instants, Invariant, DateTimeStyles.AdjustToUniversal)),
        "DateTimeOffset" => Instant(DateTimeOffset.ParseExact(text, Instants, Invariant, DateTimeStyles.AssumeUniversal)),
        "DateOnly" => Bytes(DateOnly.ParseExact(text, "O", Invariant).DayNumber),
        "TimeOnly" => Bytes(TimeOnly.Parse(text, Invariant).Ticks),
        "TimeSpan" => SettingText.TryParseDuration(text, out TimeSpan duration) ? Bytes(duration.Ticks) : throw new FormatException(),
        _ => Integer(scalar, BigInteger.Parse(text, Invariant)),
    };

    // The parser turns a number that is too large into infinity.
    private static T Real<T>(string text)
        where T : INumber<T> =>
        T.Parse(text, NumberStyles.Float, Invariant) is var value && T.IsInfinity(value) && text.Any(char.IsAsciiDigit)
            ? throw new OverflowException()
            : value;

    // The parser turns a number that is too small into zero.
    private static decimal Decimal(string text) =>
        Real<decimal>(text) is var value && value == 0 && HasNonZeroDigit(text) ? throw new OverflowException() : value;

    private static byte[] Instant(DateTime time) => [.. Bytes(time.Ticks), (byte)time.Kind];

    private static byte[] Instant(DateTimeOffset time) => [.. Bytes(time.UtcTicks), .. Bytes((short)time.TotalOffsetMinutes)];

    private static byte[] Integer(string scalar, BigInteger number)
    {
        byte[] bytes = [.. Enumerable.Repeat(number.Sign < 0 ? byte.MaxValue : byte.MinValue, WireType.SizeOf(scalar)!.Value)];
        return number.TryWriteBytes(bytes, out _, JsonScalars.IsUnsigned(scalar)) ? bytes : throw new OverflowException();
    }
}
