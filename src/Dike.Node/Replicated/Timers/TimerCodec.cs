using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>A timer as bytes. The same go into the state hash and into snapshots. A schedule has its ordinal inverted.</summary>
internal static class TimerCodec
{
    public static void Write(WireWriter writer, PendingTimer timer)
    {
        writer.Int64(timer.Id.Due);
        writer.Int64(timer.Id.Slot.Value);
        writer.Int32(timer.Every is null ? timer.Id.Ordinal : ~timer.Id.Ordinal);
        writer.String(timer.Key);
        writer.UInt32(timer.Method);
        writer.Bytes(timer.Arguments.Span);
        WriteSchedule(writer, timer);
    }

    /// <summary>Writes nothing for a plain timer.</summary>
    public static void WriteSchedule(WireWriter writer, PendingTimer timer)
    {
        if (timer.Every is { } every)
        {
            writer.Int64(every.IgnoresArguments ? ~every.Period : every.Period);
            writer.String(every.Cron);
            writer.String(every.Zone);
            writer.Int64(timer.PlansAfter);
        }
    }

    /// <exception cref="InvalidFrameException">The bytes are no schedule.</exception>
    public static PendingTimer ReadSchedule(ref WireReader reader, PendingTimer timer)
    {
        var every = new Recurrence(reader.Int64(), reader.String(Recurrence.MaxLength), reader.String(Recurrence.MaxLength));
        if (every.Period < 0)
        {
            every = every with { Period = ~every.Period, IgnoresArguments = true };
        }

        long plansAfter = reader.Int64();
        return every.IsCron == (every.Cron.Length > 0) && plansAfter >= 0 && (every.IsCron || plansAfter == 0)
            ? timer with { Every = every, PlansAfter = plansAfter }
            : throw new InvalidFrameException("a schedule has no valid times");
    }

    /// <exception cref="InvalidFrameException">The bytes are no timer.</exception>
    public static PendingTimer Read(ref WireReader reader)
    {
        var id = new TimerId(reader.Int64(), new Slot(reader.Int64()), reader.Int32());
        var timer = new PendingTimer(id, reader.String(KeyRing.MaxKeyBytes), reader.UInt32(), reader.Bytes(int.MaxValue));
        return id.Ordinal >= 0 ? timer : ReadSchedule(ref reader, timer with { Id = id with { Ordinal = ~id.Ordinal } });
    }
}
