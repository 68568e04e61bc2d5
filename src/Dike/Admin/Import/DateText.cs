using System.Globalization;
using System.Text.RegularExpressions;

namespace Dike.Import;

/// <summary>A date or time as people write it, in its two readings. Each is in ISO 8601, or null if the text cannot be meant so.</summary>
internal readonly partial record struct DateText(string? ByDay, string? ByMonth)
{
    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly string[] Times = ["H:mm", "H:mm:ss.FFFFFFF", "h:mm tt", "h:mm:ss tt"];
    private static readonly string[] Clear = WithTimes(
        "yyyy-M-d", "yyyy/M/d", "yyyy.M.d", "d MMM yyyy", "d-MMM-yyyy", "d MMMM yyyy", "MMM d, yyyy", "MMMM d, yyyy", "MMM d yyyy", "MMMM d yyyy",
        "ddd, d MMM yyyy", "ddd MMM d yyyy", "dddd, d MMMM yyyy", "dddd, MMMM d, yyyy");

    private static readonly string[] Compact = [.. WithTimes("yyyyMMdd"), "yyyyMMddTHHmmss", "yyyyMMddHHmmss", "yyyyMMdd HHmmss"];
    private static readonly string[] DayFirst = WithTimes("d/M/yyyy", "d.M.yyyy", "d-M-yyyy");
    private static readonly string[] MonthFirst = WithTimes("M/d/yyyy", "M.d.yyyy", "M-d-yyyy");

    public static bool HasShortYear(string text) => ShortYear().IsMatch(text);

    /// <summary>What a date says about the order in its column.</summary>
    public static Clue? ClueOf(string text) => (DayAndMonth().IsMatch(text) ? Of(text) : default) switch
    {
        (not null, null) => new Clue(Reading.Dmy),
        (null, not null) => new Clue(Reading.Mdy),
        _ => null,
    };

    public static DateText Of(string text)
    {
        text = PostgresText.Timestamp(text);
        if (text is [_, _, _, _, '-', _, _, '-', _, _] or [_, _, _, _, '-', _, _, '-', _, _, 'T', .., 'Z'])
        {
            return new(text, text);
        }

        (string local, string zone) = SplitZone(text);
        if (local is [_, _, _, _, '-', _, _, '-', _, _, 'T', ..])
        {
            return new(local + zone, local + zone);
        }

        if (DayAndMonth().IsMatch(local))
        {
            // A browser writes a comma before the time.
            local = local.Replace(", ", " ", StringComparison.Ordinal);
            return new(Parse(local, zone, DayFirst), Parse(local, zone, MonthFirst));
        }

        // With the day or month first, eight digits would have 19 or 20 in the place of the month.
        string? clear = Parse(local, zone, CompactDate().IsMatch(local) ? Compact : Clear);
        return new(clear, clear);
    }

    /// <summary>Programs without a type for dates write them as midnight.</summary>
    public static string WithoutMidnight(string iso) => iso.Length > "yyyy-MM-dd".Length ? Midnight().Replace(iso, "") : iso;

    /// <summary>
    /// Null if the zone's clocks skip or repeat the time. It asks only for the offsets of instants, because .NET misjudges such times in zones
    /// with negative daylight saving time, such as Europe/Dublin.
    /// </summary>
    public static DateTimeOffset? InZone(DateTime time, TimeZoneInfo zone)
    {
        TimeSpan[] nearby = [OffsetAt(time.Ticks - TimeSpan.TicksPerDay), OffsetAt(time.Ticks), OffsetAt(time.Ticks + TimeSpan.TicksPerDay)];
        TimeSpan[] fitting = [.. nearby.Distinct().Where(offset => OffsetAt(time.Ticks - offset.Ticks) == offset)];
        return fitting is [var only] ? new DateTimeOffset(time, only) : null;

        TimeSpan OffsetAt(long ticks) => zone.GetUtcOffset(new DateTime(Math.Clamp(ticks, 0, DateTime.MaxValue.Ticks), DateTimeKind.Utc));
    }

    private static string[] WithTimes(params string[] dates) => [.. dates, .. from date in dates from time in Times select $"{date} {time}"];

    private static string? Parse(string local, string zone, string[] formats)
    {
        // Newer culture data has a narrow space before AM and PM.
        if (!DateTime.TryParseExact(local.Replace('\u202f', ' '), formats, Invariant, DateTimeStyles.None, out DateTime time))
        {
            return null;
        }

        return time.ToString(time.TimeOfDay == TimeSpan.Zero && zone.Length == 0 ? "yyyy-MM-dd" : "O", Invariant) + zone;
    }

    /// <summary>The zone is empty, <c>Z</c> or an offset such as <c>+01:00</c>. Names other than UTC and GMT stand for several zones.</summary>
    private static (string Local, string Zone) SplitZone(string text)
    {
        if (Zone().Match(text) is not { Success: true } match)
        {
            return (text, "");
        }

        GroupCollection parts = match.Groups;
        string zone = parts["sign"].Success ? $"{parts["sign"]}{parts["hours"].Value.PadLeft(2, '0')}:{parts["minutes"].Value.PadLeft(2, '0')}" : "Z";
        return (text[..match.Index], zone);
    }

    [GeneratedRegex(
        @"(?<=:[0-9]{2}(\.[0-9]{1,9})?( [AP]M)?|T[0-9]{6}) ?(Z|UTC|GMT|(UTC|GMT)?(?<sign>[+-])"
            + @"(?<hours>[0-9]{1,2})(:?(?<minutes>[0-9]{2}))?( UTC)?)\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Zone();

    [GeneratedRegex(@"^[0-9]{1,2}[-/.][0-9]")]
    private static partial Regex DayAndMonth();

    [GeneratedRegex(@"^(19|20)[0-9]{6}")]
    private static partial Regex CompactDate();

    [GeneratedRegex(@"T00:00(:00(\.0+)?)?(Z|\+00:00)?\z")]
    private static partial Regex Midnight();

    [GeneratedRegex(@"^([0-9]{1,2}([-/. ])([0-9]{1,2}|\p{L}{3,9})\2|\p{L}{3,9} [0-9]{1,2}, )[0-9]{2}( |$)")]
    private static partial Regex ShortYear();
}
