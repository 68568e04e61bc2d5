using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>A command that is to run later, as the replicated state keeps it.</summary>
/// <param name="Id">Its name and its turn.</param>
/// <param name="Key">The key it runs on: that of the command that has set it.</param>
/// <param name="Method">The number of the command.</param>
/// <param name="Arguments">The serialized arguments.</param>
internal sealed record PendingTimer(TimerId Id, string Key, uint Method, ReadOnlyMemory<byte> Arguments) : HeldCommand(Key, Method, Arguments)
{
    /// <summary>Null unless it is a schedule.</summary>
    public Recurrence? Every { get; init; }

    /// <summary>If not 0, it is not due to run, but to get a <see cref="PlanSchedule"/> with its first time after this one.</summary>
    public long PlansAfter { get; init; }

    public override DateTimeOffset? DueAt => new DateTimeOffset(Id.Due, TimeSpan.Zero);

    /// <summary>The timer that a command on a key has asked for, as the one with this number among those of its slot.</summary>
    public static PendingTimer Of(in TimerRequest wanted, string key, in ApplyContext at, int ordinal, IdSecret? origin) =>
        new(new TimerId(at.LogTime + wanted.Call.Delay.Ticks, at.Slot, ordinal), key, wanted.Method, wanted.Arguments)
        {
            Every = wanted.Every,
            IdOrigin = origin,
            PlansAfter = wanted.Every is { IsCron: true } ? at.LogTime : 0,
        };

    public override IdSecret? OriginOfRun() => Every is null ? IdOrigin : IdOrigin?.OriginOfRun(Id.Due);

    /// <summary>Whether a cancellation of this call means it.</summary>
    public bool IsNamedBy(HeldCommand call, CallEquality calls) =>
        Every is { IgnoresArguments: true } ? Key == call.Key && Method == call.Method : calls.AreEqual(this, call);

    /// <summary>The schedule after a run at a log time. It passes all times that were missed, and a period keeps its phase.</summary>
    public PendingTimer Repeated(long logTime)
    {
        Invariant.Require(Every is not null && PlansAfter == 0 && Id.Due <= logTime, $"{Id} repeats at {logTime}");
        return Every.IsCron
            ? this with { Id = Id with { Due = logTime }, PlansAfter = logTime }
            : this with { Id = Id with { Due = logTime + Every.Period - ((logTime - Id.Due) % Every.Period) } };
    }

    /// <summary>No caller can have this id, because the sessions of callers have a start.</summary>
    protected override CommandId IdAt(GroupId group, Slot slot, ulong timerSalt) => new(0, (ulong)group.Value ^ timerSalt, (ulong)slot.Value);
}
