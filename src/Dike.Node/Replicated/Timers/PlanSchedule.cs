using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>From the group's leader: the next time of a cron schedule. It is logged because hosts may have different zone data.</summary>
/// <param name="Schedule">The schedule, which waits for this.</param>
/// <param name="Next">Its next run, or 0 if the leader finds none, as when its host lacks the zone.</param>
internal sealed record PlanSchedule(TimerId Schedule, long Next) : SystemCommand(SystemCommandKind.PlanSchedule)
{
    /// <summary>When a schedule without its zone is planned again. A constant, because it is applied.</summary>
    public const long RetryTicks = TimeSpan.TicksPerMinute;

    public static PlanSchedule? TryRead(ref WireReader reader) => reader.Byte() == (byte)SystemCommandKind.PlanSchedule
        ? new(new TimerId(reader.Int64(), new Slot(reader.Int64()), reader.Int32()), reader.Int64())
        : null;

    /// <returns>False if no schedule waits for it.</returns>
    public bool Apply(TimerTable table, long logTime)
    {
        if (table.Find(Schedule) is not { PlansAfter: > 0 } schedule)
        {
            return false;
        }

        table.Take(Schedule, Schedule.Due);
        table.Add(Next > schedule.PlansAfter
            ? schedule with { Id = Schedule with { Due = Next }, PlansAfter = 0 }
            : schedule with { Id = Schedule with { Due = logTime + RetryTicks } });
        return true;
    }

    protected override void Write(WireWriter writer)
    {
        writer.Int64(Schedule.Due);
        writer.Int64(Schedule.Slot.Value);
        writer.Int32(Schedule.Ordinal);
        writer.Int64(Next);
    }
}
