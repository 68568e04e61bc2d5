namespace Dike.Testing.Workloads;

#pragma warning disable CA1822 // A command is an instance method.

/// <summary>A list of unique numbers. Its final order shows every command that was lost, doubled or reordered.</summary>
[StateMachine]
internal sealed partial class Logbook
{
    private readonly List<int> _entries = [];

    [Command]
    public int Append(int entry)
    {
        _entries.Add(entry);
        return _entries.Count;
    }

    /// <summary>A timer appends the entry, and gives the deferred reply.</summary>
    [Command(TicketLapses = false)]
    public Reply<int> AppendLater(int entry, int delayMs, CommandContext context)
    {
        Reply<int> reply = Reply.Defer(out Deferred<int> ticket);
        context.After(this, TimeSpan.FromMilliseconds(delayMs)).Finish(entry, ticket);
        return reply;
    }

    [Command]
    public void Finish(int entry, Deferred<int> ticket, CommandContext context) => context.Complete(ticket, Append(entry));

    [Command]
    public Reply<int> AppendAndCompute(int entry)
    {
        int count = Append(entry);
        return Reply.From(_ => count);
    }

    [Command]
    public void Clear(CommandContext context) => context.Forget();

    [Query]
    public int Count() => _entries.Count;

    [Query]
    public int[] Entries() => [.. _entries];
}
