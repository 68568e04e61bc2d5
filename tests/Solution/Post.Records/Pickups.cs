using NodaTime;

namespace Post;

public static class Pickups
{
    private static readonly LocalTime Daily = new(17, 0);

    /// <summary>The van comes at the same local time each day, in summer and in winter.</summary>
    public static DateTimeOffset NextAfter(DateTimeOffset time, string timeZone)
    {
        ZonedDateTime now = Instant.FromDateTimeOffset(time).InZone(DateTimeZoneProviders.Tzdb[timeZone]);
        LocalDate day = now.TimeOfDay < Daily ? now.Date : now.Date.PlusDays(1);
        return day.At(Daily).InZoneLeniently(now.Zone).ToDateTimeOffset();
    }
}
