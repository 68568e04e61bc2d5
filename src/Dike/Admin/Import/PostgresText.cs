using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using static System.FormattableString;

namespace Dike.Import;

/// <summary>Rewrites values as PostgreSQL prints them. Text of another form is returned as it is.</summary>
internal static partial class PostgresText
{
    public const string Null = @"\N";

    private const string Letters = "bfnrtv\\";
    private const string Controls = "\b\f\n\r\t\v\\";

    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Whether the text has backslashes, and only such as COPY writes.</summary>
    public static bool HasEscapes(string text)
    {
        int at = text.IndexOf('\\', StringComparison.Ordinal);
        bool hasAny = at >= 0;
        while (at >= 0 && at + 1 < text.Length && Letters.Contains(text[at + 1], StringComparison.Ordinal))
        {
            at = text.IndexOf('\\', at + 2);
        }

        return hasAny && at < 0;
    }

    public static string Escape(string text)
    {
        var escaped = new StringBuilder();
        foreach (char next in text)
        {
            if (Controls.IndexOf(next, StringComparison.Ordinal) is >= 0 and int known)
            {
                escaped.Append('\\').Append(Letters[known]);
            }
            else if (next < ' ')
            {
                escaped.Append(Culture, $"\\x{(int)next:x2}");
            }
            else
            {
                escaped.Append(next);
            }
        }

        return escaped.ToString();
    }

    /// <exception cref="FormatException">A backslash begins no escape.</exception>
    public static string Unescape(string text)
    {
        if (!text.Contains('\\', StringComparison.Ordinal))
        {
            return text;
        }

        var plain = new StringBuilder(text.Length);
        for (int at = 0; at < text.Length; at++)
        {
            if (text[at] != '\\')
            {
                plain.Append(text[at]);
            }
            else if (at + 1 < text.Length && Letters.IndexOf(text[at + 1], StringComparison.Ordinal) is >= 0 and int known)
            {
                plain.Append(Controls[known]);
                at++;
            }
            else if (text.AsSpan(at + 1) is ['x', >= '0' and <= '7', char low, ..] && char.IsAsciiHexDigit(low))
            {
                plain.Append((char)byte.Parse(text.AsSpan(at + 2, 2), NumberStyles.AllowHexSpecifier, Culture));
                at += 3;
            }
            else
            {
                throw new FormatException(Invariant($"the backslash at character {at + 1} begins no escape. Write a backslash twice."));
            }
        }

        return plain.ToString();
    }

    /// <summary>Turns <c>\x6869</c> into Base64.</summary>
    /// <param name="text">The cell.</param>
    /// <param name="mustBeHex">Whether PostgreSQL wrote it, whose other form of bytes could pass for Base64.</param>
    public static string Bytes(string text, bool mustBeHex)
    {
        if (!text.StartsWith(@"\x", StringComparison.Ordinal))
        {
            if (mustBeHex)
            {
                throw new FormatException(@"expected bytes that begin with \x. Run SET bytea_output = 'hex', and copy the table again.");
            }

            return text;
        }

        try
        {
            return Convert.ToBase64String(Convert.FromHexString(text.AsSpan(2)));
        }
        catch (FormatException error)
        {
            throw new FormatException(@"expected two hexadecimal digits for each byte after \x.", error);
        }
    }

    /// <summary>Completes the offset <c>+00</c>. An offset with seconds, as zones had before 1970, becomes UTC.</summary>
    public static string Timestamp(string text)
    {
        if (OddOffset().Match(text) is not { Success: true } match)
        {
            return text;
        }

        if (!match.Groups["rest"].Success)
        {
            return text + ":00";
        }

        const string Form = "yyyy-MM-dd HH:mm:ss.FFFFFFF";
        bool isTime = DateTime.TryParseExact(match.Groups["time"].Value, Form, Culture, DateTimeStyles.None, out DateTime time);
        return isTime ? (time - TimeSpan.Parse(match.Groups["offset"].Value.TrimStart('+'), Culture)).ToString("O", Culture) + "Z" : text;
    }

    /// <summary>Reads <c>-1 days +02:30:00</c>, where each part has its own sign, and <c>36:00:00</c>, which .NET would read as days.</summary>
    /// <exception cref="FormatException">It has months or years, or is too long.</exception>
    public static string Interval(string text)
    {
        if (Months().IsMatch(text))
        {
            throw new FormatException($"'{text}' has months or years, which have no fixed length. Write it in days, or import it as a string.");
        }

        if (DaysAndTime().Match(text) is not { Success: true } match)
        {
            return text;
        }

        decimal seconds = (Part("hours") * 3600) + (Part("minutes") * 60) + Part("seconds");
        decimal ticks = (Part("days") * TimeSpan.TicksPerDay) + ((match.Groups["sign"].Value == "-" ? -seconds : seconds) * TimeSpan.TicksPerSecond);
        return ticks is >= long.MinValue and <= long.MaxValue
            ? new TimeSpan((long)ticks).ToString()
            : throw new FormatException($"'{text}' is too long for a TimeSpan.");

        decimal Part(string name) => match.Groups[name].Success ? decimal.Parse(match.Groups[name].Value, Culture) : 0;
    }

    /// <summary>Turns <c>-$1,234.50</c> into a number.</summary>
    public static string Money(string text) => Dollars().IsMatch(text) ? string.Concat(text.Where(one => one is not ('$' or ','))) : text;

    [GeneratedRegex(@"^(?<time>[0-9]{4}-[0-9]{2}-[0-9]{2}[ T][0-9:.]+)(?<offset>[+-][01][0-9](?<rest>:[0-5][0-9]:[0-5][0-9])?)\z")]
    private static partial Regex OddOffset();

    [GeneratedRegex(@"[0-9] (mon|year)")]
    private static partial Regex Months();

    [GeneratedRegex(
        @"^((?<days>[+-]?[0-9]{1,10}) days?(\z|,? ))?"
            + @"((?<sign>[+-])?(?<hours>[0-9]{1,10}):(?<minutes>[0-5][0-9]):(?<seconds>[0-5][0-9](\.[0-9]{1,7})?))?(?<=.)\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex DaysAndTime();

    [GeneratedRegex(@"^-?\$[0-9]{1,3}(,[0-9]{3})*\.[0-9]{2}\z")]
    private static partial Regex Dollars();
}
