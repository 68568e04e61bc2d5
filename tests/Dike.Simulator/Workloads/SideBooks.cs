namespace Dike.Testing.Workloads;

#pragma warning disable CA1822 // A command is an instance method.

/// <summary>A <see cref="Logbook"/> of another machine, for a log that has several.</summary>
internal abstract class SideBook
{
    private readonly List<int> _entries = [];

    [Command]
    public int Append(int entry)
    {
        _entries.Add(entry);
        return _entries.Count;
    }

    [Command]
    public void Finish(int entry, Deferred<int> ticket, CommandContext context) => context.Complete(ticket, Append(entry));

    [Query]
    public int Count() => _entries.Count;

    [Query]
    public int[] Entries() => [.. _entries];
}

/// <summary>Every build has it, unchanged.</summary>
[StateMachine]
internal sealed partial class Daybook : SideBook
{
    [Command(TicketLapses = false)]
    public Reply<int> AppendLater(int entry, int delayMs, CommandContext context)
    {
        Reply<int> reply = Reply.Defer(out Deferred<int> ticket);
        context.After(this, TimeSpan.FromMilliseconds(delayMs)).Finish(entry, ticket);
        return reply;
    }
}

/// <summary>Deploys add and drop it.</summary>
[StateMachine]
internal sealed partial class Visitbook : SideBook
{
    [Command(TicketLapses = false)]
    public Reply<int> AppendLater(int entry, int delayMs, CommandContext context)
    {
        Reply<int> reply = Reply.Defer(out Deferred<int> ticket);
        context.After(this, TimeSpan.FromMilliseconds(delayMs)).Finish(entry, ticket);
        return reply;
    }
}
