using Cronos;

namespace Dike;

/// <summary>
/// Finds the matches of a cron expression in a time zone. Cronos sees only local times, and the zone is only asked for the offset of an instant,
/// because .NET misjudges skipped and repeated times in zones with negative daylight saving time, such as Europe/Dublin.
/// </summary>
/// <param name="cron">The expression, with one space between its fields.</param>
/// <param name="zone">The zone.</param>
/// <exception cref="FormatException">The expression is invalid.</exception>
internal sealed class ZonedCron(string cron, TimeZoneInfo zone)
{
    /// <summary>No zone changes its clocks twice within this time, or by more.</summary>
    private const long Step = TimeSpan.TicksPerDay;

    private readonly CronExpression _expression = CronExpression.Parse(cron);
    private readonly bool _isInterval = IsInterval(cron);

    /// <summary>The first match after an instant, or null if there is none. A skipped time matches at the instant of the change.</summary>
    public long? FindNext(long afterTicks)
    {
        long from = afterTicks;
        long offset = OffsetAt(from);
        long passed = from + offset;
        if (!_isInterval && FindChange(from - Step, from) is { } recent)
        {
            // The search may begin in the second pass through a repeated hour.
            passed = Math.Max(passed, recent - 1 + OffsetAt(recent - 1));
        }

        while (_expression.GetNextOccurrence(new DateTime(passed, DateTimeKind.Utc))?.Ticks is { } local)
        {
            if (FindChange(from, local - offset) is not { } change)
            {
                return local - offset;
            }

            long newOffset = OffsetAt(change);
            if (local < change + newOffset)
            {
                return change;
            }

            passed = _isInterval ? change - 1 + newOffset : Math.Max(passed, change - 1 + Math.Max(offset, newOffset));
            from = change;
            offset = newOffset;
        }

        return null;
    }

    /// <summary>Whether it runs in both passes through a repeated hour: its minute or hour is a wildcard, a range or a step, as in Cronos.</summary>
    private static bool IsInterval(string cron)
    {
        if (cron.StartsWith('@'))
        {
            return cron.StartsWith("@every", StringComparison.OrdinalIgnoreCase) || cron.Equals("@hourly", StringComparison.OrdinalIgnoreCase);
        }

        return cron.Split(' ').Take(2).Any(field => field.AsSpan().ContainsAny("*?-/"));
    }

    /// <summary>The first instant after <paramref name="from"/>, up to <paramref name="through"/>, that has another offset.</summary>
    private long? FindChange(long from, long through)
    {
        long offset = OffsetAt(from);
        for (long before = from; before < through; before += Step)
        {
            long after = Math.Min(before + Step, through);
            if (OffsetAt(after) != offset)
            {
                return Bisect(before, after, offset);
            }
        }

        return null;
    }

    private long Bisect(long before, long after, long offset)
    {
        while (after - before > 1)
        {
            long middle = before + ((after - before) / 2);
            if (OffsetAt(middle) == offset)
            {
                before = middle;
            }
            else
            {
                after = middle;
            }
        }

        return after;
    }

    /// <summary>Clocks change at whole seconds. .NET ends some of its rules a millisecond early, so it is asked about no other instant.</summary>
    private long OffsetAt(long ticks) =>
        zone.GetUtcOffset(new DateTime(Math.Max(0, ticks - (ticks % TimeSpan.TicksPerSecond)), DateTimeKind.Utc)).Ticks;
}
