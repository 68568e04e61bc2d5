namespace Dike.Testing.Workloads;

/// <summary>A list of unique numbers. Each command returns its own id, so that its caller can send a late duplicate.</summary>
[StateMachine]
internal sealed partial class Guestbook
{
    /// <summary>Large enough that a few results are worth a release.</summary>
    private const int ReceiptLength = 2_000;

    private readonly List<int> _entries = [];
    private readonly List<Deferred<bool>> _waiting = [];

    [Command]
    public string Sign(int entry, CommandContext context) => Add(entry, context.CommandId);

    [Command(TicketLapses = false)]
    public Reply<string> SignLater(int entry, int delayMs, CommandContext context)
    {
        Reply<string> reply = Reply.Defer(out Deferred<string> ticket);
        context.After(this, TimeSpan.FromMilliseconds(delayMs)).Finish(entry, ticket);
        return reply;
    }

    [Command]
    public void Finish(int entry, Deferred<string> ticket, CommandContext context) => context.Complete(ticket, Add(entry, ticket.CommandId));

    [Command]
    public Reply<string> SignAndCompute(int entry, CommandContext context)
    {
        string receipt = Add(entry, context.CommandId);
        return Reply.From(_ => receipt);
    }

    [Command]
    public Reply<bool> Wait()
    {
        Reply<bool> reply = Reply.Defer(out Deferred<bool> ticket);
        _waiting.Add(ticket);
        return reply;
    }

    /// <returns>How many tickets were open.</returns>
    [Command]
    public int Admit(CommandContext context) => _waiting.Count(ticket => context.Complete(ticket, true));

    [Query]
    public int[] Entries() => [.. _entries];

    private string Add(int entry, CommandId id)
    {
        _entries.Add(entry);
        return id.ToString().PadRight(ReceiptLength);
    }
}
