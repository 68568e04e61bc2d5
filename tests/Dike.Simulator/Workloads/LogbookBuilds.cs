namespace Dike.Testing.Workloads;

#pragma warning disable CA1822 // A command is an instance method.

/// <summary>A build of <see cref="Logbook"/> that puts its number into each entry and result. A replay by another build changes it.</summary>
internal interface IStamped
{
    /// <summary>A result is so many times the stamp, plus the entry's place.</summary>
    const int Unit = 1_000_000;

    IEnumerable<int> Stamps { get; }
}

/// <summary>The first build.</summary>
[StateMachine(nameof(Logbook), ClientName = nameof(FirstLogbook))]
internal sealed partial class FirstLogbook : IStamped
{
    private readonly List<int> _entries = [];
    private readonly List<byte> _stamps = [];

    public IEnumerable<int> Stamps => _stamps.Select(stamp => (int)stamp);

    [Command]
    public int Append(int entry)
    {
        _entries.Add(entry);
        _stamps.Add(1);
        return (1 * IStamped.Unit) + _entries.Count;
    }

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
    public void Clear(CommandContext context) => context.Forget();

    [Query]
    public int Count() => _entries.Count;

    [Query]
    public int[] Entries() => [.. _entries];
}

/// <summary>Only a handler is edited.</summary>
[StateMachine(nameof(Logbook), ClientName = nameof(EditedLogbook))]
internal sealed partial class EditedLogbook : IStamped
{
    private readonly List<int> _entries = [];
    private readonly List<byte> _stamps = [];

    public IEnumerable<int> Stamps => _stamps.Select(stamp => (int)stamp);

    [Command]
    public int Append(int entry)
    {
        _entries.Add(entry);
        _stamps.Add(2);
        return (2 * IStamped.Unit) + _entries.Count;
    }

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
    public void Clear(CommandContext context) => context.Forget();

    [Query]
    public int Count() => _entries.Count;

    [Query]
    public int[] Entries() => [.. _entries];
}

/// <summary>Members are renamed, reordered and widened, and so is a timer's argument.</summary>
[StateMachine(nameof(Logbook), ClientName = nameof(MigratedLogbook))]
internal sealed partial class MigratedLogbook : IStamped
{
    [RenamedFrom("_entries")]
    private readonly List<long> _values = [];
    private readonly List<short> _stamps = [];

    public IEnumerable<int> Stamps => _stamps.Select(stamp => (int)stamp);

    [Command]
    public int Append(int entry)
    {
        _values.Add(entry);
        _stamps.Add(3);
        return (3 * IStamped.Unit) + _values.Count;
    }

    [Command(TicketLapses = false)]
    public Reply<int> AppendLater(int entry, int delayMs, CommandContext context)
    {
        Reply<int> reply = Reply.Defer(out Deferred<int> ticket);
        context.After(this, TimeSpan.FromMilliseconds(delayMs)).Finish(ticket, entry);
        return reply;
    }

    [Command]
    public void Finish(Deferred<int> ticket, [RenamedFrom("entry")] long value, CommandContext context) =>
        context.Complete(ticket, Append((int)value));

    [Command]
    public void Clear(CommandContext context) => context.Forget();

    [Query]
    public int Count() => _values.Count;

    [Query]
    public int[] Entries() => [.. _values.Select(entry => (int)entry)];
}

/// <summary>The version is raised, but the edited handler does not read it.</summary>
[StateMachine(nameof(Logbook), ClientName = nameof(RaisedLogbook), Version = 2)]
internal sealed partial class RaisedLogbook : IStamped
{
    private readonly List<int> _entries = [];
    private readonly List<byte> _stamps = [];

    public IEnumerable<int> Stamps => _stamps.Select(stamp => (int)stamp);

    [Command]
    public int Append(int entry)
    {
        _entries.Add(entry);
        _stamps.Add(4);
        return (4 * IStamped.Unit) + _entries.Count;
    }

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
    public void Clear(CommandContext context) => context.Forget();

    [Query]
    public int Count() => _entries.Count;

    [Query]
    public int[] Entries() => [.. _entries];
}

/// <summary>Refuses entries that the first build took, so a replay by it can lose one half of a transaction.</summary>
[StateMachine(nameof(Logbook), ClientName = nameof(PickyLogbook))]
internal sealed partial class PickyLogbook
{
    private readonly List<int> _entries = [];
    private readonly List<byte> _stamps = [];

    [Command]
    public Reply<int> Append(int entry)
    {
        if (entry % 2 == 0)
        {
            return Reply.Reject("even", "This build takes only odd entries.");
        }

        return Add(entry);
    }

    [Command(TicketLapses = false)]
    public Reply<int> AppendLater(int entry, int delayMs, CommandContext context)
    {
        Reply<int> reply = Reply.Defer(out Deferred<int> ticket);
        context.After(this, TimeSpan.FromMilliseconds(delayMs)).Finish(entry, ticket);
        return reply;
    }

    [Command]
    public void Finish(int entry, Deferred<int> ticket, CommandContext context) => context.Complete(ticket, Add(entry));

    [Command]
    public void Clear(CommandContext context) => context.Forget();

    [Query]
    public int Count() => _entries.Count;

    [Query]
    public int[] Entries() => [.. _entries];

    private int Add(int entry)
    {
        _entries.Add(entry);
        _stamps.Add(5);
        return _entries.Count;
    }
}
