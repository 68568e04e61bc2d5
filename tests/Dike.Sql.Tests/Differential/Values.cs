using System.Globalization;
using System.Numerics;
using System.Text.Json;

namespace Dike.Sql.Tests.Differential;

/// <summary>C#'s side of a value. An exact number is a <see cref="BigInteger"/> of 36 places, and a time has whole microseconds.</summary>
internal static class Values
{
    private const int Places = 36;

    public static readonly BigInteger One = BigInteger.Pow(10, Places);

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    public static object? Of(object? value) => value switch
    {
        sbyte or byte or short or ushort or int or uint or long or ulong or Int128 or UInt128 or BigInteger or decimal =>
            Number(string.Format(Invariant, "{0}", value)),
        Half half => (float)half,
        char letter => $"{letter}",
        Uri link => link.OriginalString,
        DateTime clock => new DateTimeOffset(Coarse(clock.Ticks), TimeSpan.Zero),
        DateTimeOffset moment => new DateTimeOffset(Coarse(moment.Ticks), moment.Offset),
        TimeOnly time => new TimeOnly(Coarse(time.Ticks)),
        TimeSpan span => new TimeSpan(Coarse(span.Ticks)),
        _ => value,
    };

    /// <summary>Null is last.</summary>
    public static int Compare(object? left, object? right) => (left, right) switch
    {
        (null, _) or (_, null) => (left is null).CompareTo(right is null),
        (string first, string second) => string.CompareOrdinal(first, second),
        _ => ((IComparable)left).CompareTo(right),
    };

    /// <summary>Rounded to four places, with a half away from zero.</summary>
    public static BigInteger Divide(BigInteger dividend, BigInteger divisor)
    {
        BigInteger halves = BigInteger.Abs(dividend) * 20_000 / BigInteger.Abs(divisor);
        return (halves + 1) / 2 * dividend.Sign * divisor.Sign * One / 10_000;
    }

    /// <summary>All but numbers and truth values are strings, whose type SQL takes from what they meet.</summary>
    public static string Literal(object? value) => value switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        BigInteger number => $"({Digits(number)})",
        TimeSpan span => FormattableString.Invariant($"'{span.Days} days {span.Ticks % TimeSpan.TicksPerDay / 10} microseconds'"),
        DateTimeOffset moment => moment.ToString(@"\'yyyy-MM-dd HH:mm:ss.ffffffzzz\'", Invariant),
        DateTime or DateOnly or TimeOnly => string.Format(Invariant, "'{0:O}'", value),
        _ => $"'{string.Format(Invariant, "{0}", value).Replace("'", "''", StringComparison.Ordinal)}'",
    };

    /// <summary>Reads a cell of either database as a value of the expected type.</summary>
    public static object? Read(JsonElement cell, object? expected)
    {
        string text = cell.ToString();
        return cell.ValueKind == JsonValueKind.Null ? null : expected switch
        {
            BigInteger => Number(text),
            TimeSpan => new TimeSpan((long)(Number(text) / One) * TimeSpan.TicksPerMicrosecond),
            bool => cell.GetBoolean(),
            float => float.Parse(text, Invariant),
            double => double.Parse(text, Invariant),
            Enum => Enum.Parse(expected.GetType(), text),
            Version => Version.Parse(text),
            Guid => Guid.Parse(text),
            DateTimeOffset => DateTimeOffset.Parse(text, Invariant),
            DateTime => DateTime.Parse(text, Invariant),
            DateOnly => DateOnly.Parse(text, Invariant),
            TimeOnly => TimeOnly.Parse(text, Invariant),
            _ => text,
        };
    }

    private static long Coarse(long ticks) => ticks - (ticks % TimeSpan.TicksPerMicrosecond);

    private static BigInteger Number(string text)
    {
        string[] parts = text.Split('.');
        return BigInteger.Parse(parts[0] + parts.ElementAtOrDefault(1)?.TrimEnd('0').PadRight(Places, '0'), Invariant) * (parts is [_] ? One : 1);
    }

    private static string Digits(BigInteger number)
    {
        string digits = BigInteger.Abs(number).ToString(Invariant).PadLeft(Places + 1, '0');
        return $"{(number.Sign < 0 ? "-" : "")}{digits[..^Places]}.{digits[^Places..]}".TrimEnd('0').TrimEnd('.');
    }
}
