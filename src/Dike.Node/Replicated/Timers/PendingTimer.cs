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
    /// <summary>The timer that a command on a key has asked for, as the one with this number among those of its slot.</summary>
    public static PendingTimer Of(in TimerRequest wanted, string key, in Occasion at, int ordinal) =>
        new(new TimerId(at.LogTime + wanted.Call.Delay.Ticks, at.Slot, ordinal), key, wanted.Method, wanted.Arguments);

    /// <summary>No caller can have this id, because the sessions of callers have a start.</summary>
    protected override CommandId IdAt(GroupId group, Slot slot) => new(0, (ulong)group.Value, (ulong)slot.Value);
}
