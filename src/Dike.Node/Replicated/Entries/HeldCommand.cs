using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Replicated;

/// <summary>A command that the replicated state holds until an entry has it run: a timer, a message, or one that waits for a lock.</summary>
/// <param name="Key">The key it runs on.</param>
/// <param name="Method">The number of the command.</param>
/// <param name="Arguments">The serialized arguments.</param>
internal abstract record HeldCommand(string Key, uint Method, ReadOnlyMemory<byte> Arguments)
{
    /// <summary>The <see cref="CommandContext.DueAt"/> of its command.</summary>
    public virtual DateTimeOffset? DueAt => null;

    /// <summary>Whether a caller waits for its result. None does for a timer or a message.</summary>
    public virtual bool HasCaller => false;

    /// <summary>The secret from which the ids of all that it causes derive. Null below feature level 7.</summary>
    public IdSecret? IdOrigin { get; init; }

    /// <summary>The <see cref="CommandContext.HeldOrigin"/> of its command.</summary>
    public virtual IdSecret? OriginOfRun() => IdOrigin;

    /// <summary>The command, as an entry that runs at a slot.</summary>
    /// <remarks>Only a timer needs the <see cref="BatchHeader.TimerSalt"/> of the slot's batch.</remarks>
    public LogEntry ToCommand(GroupId group, Slot slot, Holder holder, ulong timerSalt = 0) =>
        new(LogEntryKind.Command, 0, IdAt(group, slot, timerSalt), 0, holder, Method, Key, Arguments);

    public bool IsSameCallAs(HeldCommand other) => Key == other.Key && Method == other.Method && Arguments.Span.SequenceEqual(other.Arguments.Span);

    protected abstract CommandId IdAt(GroupId group, Slot slot, ulong timerSalt);
}
