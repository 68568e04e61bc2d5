using System.Globalization;
using Cronos;
using Dike.Node.Replicated;
using Dike.Paxos;

namespace Dike.Node.Tests.Groups.Timers;

public sealed class ZonedCronTests
{
    private const long Quarter = 15 * TimeSpan.TicksPerMinute;
    private const long Day = TimeSpan.TicksPerDay;
    private static readonly long Start = new DateTime(2027, 1, 1).Ticks;
    private static readonly long End = new DateTime(2030, 2, 1).Ticks;

    [Theory]
    [InlineData("*/30 * * * *", "2027-03-28T00:15Z", "00:30 01:00 01:30 02:00")]
    [InlineData("0 * * * *", "2027-10-30T23:30Z", "00:00 01:00 02:00 03:00")]
    [InlineData("30 1 * * *", "2027-03-27T00:00Z", "01:30 01:00 00:30")]
    [InlineData("30 1 * * *", "2027-10-30T00:00Z", "00:30 00:30 01:30")]
    [InlineData("30 1 * * *", "2027-10-31T01:10Z", "01:30")]
    public void Dublin_RunsLikeLondon(string cron, string from, string expected)
    {
        long start = DateTimeOffset.Parse(from, CultureInfo.InvariantCulture).UtcTicks;
        long[] runs = [.. Runs(cron, TimeZoneInfo.FindSystemTimeZoneById("Europe/Dublin"), start).Take(expected.Split(' ').Length)];

        Assert.Equal(expected, string.Join(' ', runs.Select(run => new DateTime(run).ToString("HH:mm", CultureInfo.InvariantCulture))));
        Assert.Equal(Runs(cron, TimeZoneInfo.FindSystemTimeZoneById("Europe/London"), start).Take(runs.Length), runs);
    }

    /// <summary>Release 0.4 asked for the time after this run again and again, and never got a later one.</summary>
    [Fact]
    public void ScheduleThatWasStuck_RunsOnce_AndContinuesFromThePresent()
    {
        var lastRun = new DateTimeOffset(2027, 3, 28, 0, 45, 0, TimeSpan.Zero);
        var machine = new AppliedMachine<Reminders> { Now = lastRun.AddDays(10) };
        TimerTable timers = machine.AppliedRing.Timers;
        timers.Add(new PendingTimer(new(machine.Now.UtcTicks, Slot.First, 0), "key", AppliedMachine<Reminders>.TagOf("Price"), new byte[16])
        {
            Every = new Recurrence(0, "*/15 * * * *", "Europe/Dublin"),
            PlansAfter = lastRun.UtcTicks,
        });

        Plan();
        machine.Fire(most: 1);
        Plan();

        Assert.Equal((1, machine.Now.UtcTicks + Quarter), (machine.State()!.Runs, timers.NextDue!.Value));

        void Plan()
        {
            PendingTimer schedule = timers.All.Single();
            machine.Apply(LogEntry.OfLeader(new PlanSchedule(schedule.Id, schedule.Every!.FindNext(schedule.PlansAfter)!.Value), default));
        }
    }

    [SlowFact]
    public void EveryZone_RunsThroughEachChangeOfThreeYears()
    {
        int changes = 0;
        foreach (TimeZoneInfo zone in TimeZoneInfo.GetSystemTimeZones(skipSorting: true))
        {
            Assert.Equal(37, Runs("0 12 15 * *", zone, Start).TakeWhile(run => run < End).Count());
            for (long day = Start; day < End; day += Day)
            {
                if (Local(zone, day + Day) - Local(zone, day) != Day)
                {
                    changes++;
                    CheckChange(zone, day - Day, day + (2 * Day));
                }
            }
        }

        Assert.InRange(changes, 200, int.MaxValue);
    }

    /// <summary>Schedules that earlier releases have planned keep their times.</summary>
    [Theory]
    [InlineData("30 2 * * *")]
    [InlineData("0,30 1,2 * * *")]
    [InlineData("30 1-3 * * *")]
    [InlineData("20 */2 * * *")]
    [InlineData("10/25 2 * * SUN")]
    [InlineData("@hourly")]
    [InlineData("@daily")]
    public void OrdinaryZones_HaveTheTimesOfCronos(string cron)
    {
        var expression = CronExpression.Parse(cron);
        foreach (TimeZoneInfo zone in ((string[])["Europe/Berlin", "America/New_York", "UTC"]).Select(TimeZoneInfo.FindSystemTimeZoneById))
        {
            var from = new DateTime(Start, DateTimeKind.Utc);
            long[] expected = [.. expression.GetOccurrences(from, from.AddYears(1), zone, fromInclusive: false).Select(time => time.Ticks)];
            Assert.Equal(expected, Runs(cron, zone, Start).Take(expected.Length));
        }
    }

    /// <summary>The model looks at the local clock every quarter of an hour. A time of day runs when that clock first reaches it.</summary>
    private static void CheckChange(TimeZoneInfo zone, long from, long to)
    {
        long[] instants = [.. Enumerable.Range(1, (int)((to - from) / Quarter)).Select(index => from + (index * Quarter))];
        long[] shown = [Local(zone, from), .. instants.Select(instant => Local(zone, instant))];
        Assert.True(instants.SequenceEqual(Runs("*/15 * * * *", zone, from).Take(instants.Length)), $"{zone.Id} from {new DateTime(from):s}");
        foreach (int minute in (int[])[0, 30, 90, 135, 150, 180, 210, (23 * 60) + 30])
        {
            var expected = new List<long>();
            long reached = shown[0];
            for (int index = 0; index < instants.Length; index++)
            {
                long offset = minute * TimeSpan.TicksPerMinute;
                if ((shown[index + 1] - offset) / Day > (reached - offset) / Day)
                {
                    expected.Add(instants[index]);
                }

                reached = Math.Max(reached, shown[index + 1]);
            }

            string cron = $"{minute % 60} {minute / 60} * * *";
            Assert.True(expected.SequenceEqual(Runs(cron, zone, from).TakeWhile(run => run <= to)), $"{cron} {zone.Id} from {new DateTime(from):s}");
        }
    }

    private static long Local(TimeZoneInfo zone, long ticks) => ticks + zone.GetUtcOffset(new DateTime(ticks, DateTimeKind.Utc)).Ticks;

    private static IEnumerable<long> Runs(string cron, TimeZoneInfo zone, long after)
    {
        var times = new ZonedCron(cron, zone);
        while (true)
        {
            long next = times.FindNext(after)!.Value;
            Assert.True(next > after);
            yield return after = next;
        }
    }
}
