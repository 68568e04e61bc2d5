namespace Dike.Testing.Simulation;

/// <summary>
/// What the clients of a simulation call: one number per key, and every way in which a command can end. The checkers hold it against
/// <see cref="Checkers.SequentialModel"/>, which knows the same methods and shares no code with it.
/// </summary>
[StateMachine("simulated", Version = 2)]
internal sealed partial class SimulatedMachine
{
    /// <summary>The longest time after which a timer answers, in milliseconds: before the caller gives up.</summary>
    private const int LongestTimerMs = 1_500;

    private readonly List<Deferred<long>> _waiting = [];
    private readonly SortedDictionary<long, Timed> _timed = [];
    private readonly List<long> _ledger = [];
    private long _value;
    private ulong _draws;

    /// <summary>The newest version that the build knows, which runs it: no part of the state.</summary>
    [Transient]
    internal int KnownVersion { get; set; } = 2;

    /// <summary>Adds <paramref name="n"/>; returns the new value, also to all who wait for it.</summary>
    [Command]
    public Reply<long> Add(long n, CommandContext context)
    {
        // What a machine draws must be equal on all replicas: it is part of the state, so a difference shows in the state's hash.
        _draws = (_draws * 31) ^ (ulong)context.Random.NextInt64(long.MaxValue) ^ (ulong)context.Time.UtcTicks;
        _draws ^= BitConverter.ToUInt64(context.NewGuid().ToByteArray());
        _value = unchecked(_value + n);
        AnswerAll(context);
        return Reply.With(_value);
    }

    /// <summary>As <see cref="Add"/>, but whoever calls it waits for a later command: <see cref="Add"/> tells it the value, <see cref="Swap"/> and <see cref="Drop"/> refuse it.</summary>
    [Command(TicketLapses = false)]
    public Reply<long> AddLater(long n)
    {
        _value = unchecked(_value + n);
        Reply<long> later = Reply.Defer<long>(out Deferred<long> ticket);
        _waiting.Add(ticket);
        return later;
    }

    /// <summary>As <see cref="Add"/>, but a timer answers, with the value of now.</summary>
    [Command(TicketLapses = false)]
    public Reply<long> AddTimed(long n, CommandContext context)
    {
        _value = unchecked(_value + n);
        Reply<long> later = Reply.Defer<long>(out Deferred<long> ticket);
        var delay = TimeSpan.FromMilliseconds(context.Random.Next(LongestTimerMs));
        _timed.Add(context.Index, new Timed(ticket, _value, context.Time + delay));
        context.After(this, delay).Answer(context.Index);
        return later;
    }

    /// <summary>
    /// What timers run, and nobody else. One that runs twice, early, or although its command has failed or its key was dropped, changes the value: whoever reads it from then on gets what
    /// no order of the calls explains.
    /// </summary>
    [Command]
    public Reply Answer(long slot, CommandContext context)
    {
        if (_timed.Remove(slot, out Timed timed) && context.Time >= timed.Due)
        {
            context.Complete(timed.Ticket, timed.Value);
        }
        else
        {
            _value = unchecked((_value * 7) + 1);
        }

        return Reply.Done.Then(static reply => Report(reply));
    }

    /// <summary>Puts <paramref name="n"/> in place; returns the previous value.</summary>
    [Command]
    public Reply<long> Swap(long n, CommandContext context)
    {
        long previous = _value;
        _value = n;
        RefuseAll(context);
        return Reply.With(previous);
    }

    /// <summary>Forgets the key; returns what <see cref="Add"/> would have.</summary>
    [Command]
    public Reply<long> Drop(long n, CommandContext context)
    {
        RefuseAll(context);
        foreach (Timed timed in _timed.Values)
        {
            context.Complete(timed.Ticket, timed.Value);
        }

        context.Forget(dropWork: true);
        return Reply.With(unchecked(_value + n));
    }

    /// <summary>Changes the value, answers all who wait, sets a timer, then rejects; from version 2 on it only changes the value, and returns it.</summary>
    [Command]
    public Reply<long> RejectAfterWrite(long n, CommandContext context)
    {
        if (context.Version >= 2 && KnownVersion >= 2)
        {
            _value = unchecked(_value + n);
            return Reply.With(_value);
        }

        _value = unchecked(_value * 3 + n);
        AnswerAll(context);
        context.After(this, TimeSpan.Zero).Answer(context.Index);
        return Reply.Reject<long>("refused-on-purpose");
    }

    /// <summary>As <see cref="RejectAfterWrite"/> to its callers, but it rejects before it has changed anything.</summary>
    [Command]
    public Reply<long> RejectFirst(long n, CommandContext context) => context.Version >= 2 && KnownVersion >= 2 ? Reply.With(_value = unchecked(_value + n)) : Reply.Reject<long>("refused-on-purpose");

    /// <summary>Changes the value, answers all who wait, sets a timer, then throws.</summary>
    [Command]
    public Reply<long> ThrowAfterWrite(long n, CommandContext context)
    {
        _value = unchecked(_value * 5 + n);
        AnswerAll(context);
        context.After(this, TimeSpan.Zero).Answer(context.Index);
        throw new InvalidOperationException("thrown on purpose");
    }

    /// <summary>Adds <paramref name="n"/> and returns the new value; <paramref name="padding"/> only makes the log longer.</summary>
    [Command]
    public Reply<long> AddPadded(byte[] padding, long n)
    {
        ArgumentNullException.ThrowIfNull(padding);
        _value = unchecked(_value + n);
        return Reply.With(_value);
    }

    /// <summary>As <see cref="AddPadded"/>, with work to be done after the answer.</summary>
    [Command]
    public Reply<long> AddWithThen(long n)
    {
        _value = unchecked(_value + n);
        return Reply.With(_value).Then(static reply => Report(reply));
    }

    /// <summary>As <see cref="AddPadded"/>; the answer is computed by a delegate.</summary>
    [Command]
    public Reply<long> AddFrom(long n)
    {
        _value = unchecked(_value + n);
        long result = _value;
        return Reply.From(reply =>
        {
            NoteStarted(reply);
            return result;
        });
    }

    /// <summary>Returns the value.</summary>
    [Query]
    public long Read() => _value;

    /// <summary>Appends <paramref name="n"/> to the key's ledger; returns its length. A negative number is appended, then rejected.</summary>
    [Command]
    public Reply<long> Append(long n)
    {
        _ledger.Add(n);
        return n < 0 ? Reply.Reject<long>("refused-on-purpose") : Reply.With((long)_ledger.Count);
    }

    /// <summary>Returns the ledger's length.</summary>
    [Query]
    public long Length() => _ledger.Count;

    internal long[] CopyLedger() => [.. _ledger];

    private static ValueTask Report(ReplyContext reply)
    {
        NoteStarted(reply);
        return ValueTask.CompletedTask;
    }

    private static void NoteStarted(ReplyContext reply)
    {
        if (reply.Services.GetService(typeof(SimulatedWorld)) is SimulatedWorld world)
        {
            world.Observer.ReplyStarted(world.GroupOf(reply.Key), reply.CommandId);
        }
    }

    private void AnswerAll(CommandContext context)
    {
        foreach (Deferred<long> ticket in _waiting)
        {
            context.Complete(ticket, _value);
        }

        _waiting.Clear();
    }

    private void RefuseAll(CommandContext context)
    {
        foreach (Deferred<long> ticket in _waiting)
        {
            context.Reject(ticket, "refused-later");
        }

        _waiting.Clear();
    }

    /// <summary>What a timer is to answer.</summary>
    /// <param name="Ticket">Who waits.</param>
    /// <param name="Value">The answer.</param>
    /// <param name="Due">Not before this log time.</param>
    private readonly record struct Timed(Deferred<long> Ticket, long Value, DateTimeOffset Due);
}
