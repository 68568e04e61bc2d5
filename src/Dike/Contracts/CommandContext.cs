namespace Dike;

/// <summary>
/// What a command may know besides its state and arguments. Every member is equal on every replica that applies the command.
/// Declare it as a parameter of the handler; it is not part of the wire arguments.
/// </summary>
/// <remarks>A context captured by a reply delegate stays readable but is frozen: its <see cref="Random"/> and <see cref="NewGuid"/> throw there.</remarks>
public sealed partial class CommandContext
{
    private readonly TicketDesk? _desk;
    private readonly ulong _seed;
    private readonly int _timersLeft;
    private List<Completion>? _completions;
    private List<TimerRequest>? _timers;
    private DeterministicRandom? _random;
    private bool _frozen;

    internal CommandContext(
        string kind, int partition, string key, long index, int version, DateTimeOffset time, ulong seed, CommandId commandId, TicketDesk? desk = null, int timersLeft = int.MaxValue)
    {
        Kind = kind;
        Partition = partition;
        Key = key;
        Index = index;
        Version = version;
        Time = time;
        CommandId = commandId;
        _seed = seed;
        _desk = desk;
        _timersLeft = timersLeft;
    }

    /// <summary>The longest delay that <see cref="After{T}"/> takes: 3,650 days.</summary>
    public static TimeSpan LongestDelay { get; } = TimeSpan.FromDays(3_650);

    /// <summary>The wire name of the state machine.</summary>
    public string Kind { get; }

    /// <summary>The partition that owns the key, from 0.</summary>
    public int Partition { get; }

    /// <summary>The key the command was sent to.</summary>
    public string Key { get; }

    /// <summary>The slot of the command in its group's log, from 1. After a backup is restored, it continues above those of the backup.</summary>
    /// <remarks>The commands of a transaction share it if their keys are in one partition, so it is no id.</remarks>
    public long Index { get; }

    /// <summary>The version of the machine under which the command was decided.</summary>
    public int Version { get; }

    /// <summary>Log time: never goes back within a group, nor from a message to its receiver.</summary>
    /// <remarks>Each partition of a transaction has its own time. If the commands need the same one, pass it as an argument.</remarks>
    public DateTimeOffset Time { get; }

    /// <summary>The identity under which the caller sent the command. One that was scheduled has an identity of its own, which no caller can have.</summary>
    /// <remarks>All commands of a transaction share it. For an id of one command, use <see cref="NewGuid"/>.</remarks>
    public CommandId CommandId { get; }

    /// <summary>Random numbers, independent of those of other commands. They can be predicted, unlike <see cref="NewGuid"/>.</summary>
    public DeterministicRandom Random => _random ??= CreateRandom();

    /// <summary>The commands that this one has scheduled so far, in its order, for unit tests.</summary>
    public IReadOnlyList<ScheduledCall> Scheduled => [.. Timers.Select(timer => timer.Call)];

    internal bool IsForgotten { get; private set; }

    /// <summary>Whether the command deletes its key even if that owes work.</summary>
    internal bool DropsWork { get; private set; }

    /// <summary>The timers that this command sets, in its order.</summary>
    internal IReadOnlyList<TimerRequest> Timers => _timers ?? (IReadOnlyList<TimerRequest>)[];

    /// <summary>The answers that this command gave to tickets, in its order.</summary>
    internal IReadOnlyList<Completion> Completions => _completions ?? (IReadOnlyList<Completion>)[];

    /// <summary>A context with the given values, for unit tests of handlers.</summary>
    /// <param name="key">The key. Default: "key".</param>
    /// <param name="time">Log time. Default: the Unix epoch.</param>
    /// <param name="seed">The seed of <see cref="Random"/> and <see cref="NewGuid"/>. Default: 1.</param>
    /// <param name="index">The slot, 1 or more. Default: 1.</param>
    /// <param name="partition">The partition, 0 or more. Default: 0.</param>
    /// <param name="version">The machine version, 1 or more. Default: 1.</param>
    /// <param name="kind">The wire name of the machine. Default: "Test".</param>
    /// <param name="commandId">The caller's command id. Default: <see cref="Dike.CommandId.None"/>.</param>
    /// <returns>A context that behaves as in a replica.</returns>
    /// <exception cref="ArgumentOutOfRangeException">A number is below its range.</exception>
    public static CommandContext ForTest(
        string key = "key",
        DateTimeOffset? time = null,
        ulong seed = 1,
        long index = 1,
        int partition = 0,
        int version = 1,
        string kind = "Test",
        CommandId commandId = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(kind);
        ArgumentOutOfRangeException.ThrowIfLessThan(index, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        return new CommandContext(kind, partition, key, index, version, time ?? DateTimeOffset.UnixEpoch, seed, commandId);
    }

    /// <summary>
    /// Drops the key's state after this command, and ends its schedules. The next command on the key starts from the initial state.
    /// The command is rejected with the code <c>owed-work</c> if the key has a timer, a request or a workflow that has neither ended nor been
    /// cancelled. Its messages and effects still run, and the result of an effect becomes a dead letter.
    /// </summary>
    /// <remarks>With one state per partition, all pending work continues, and nothing is rejected.</remarks>
    /// <exception cref="InvalidOperationException">The command has already been applied.</exception>
    public void Forget()
    {
        if (_frozen)
        {
            throw new InvalidOperationException("The command has been applied: Forget() belongs into the handler, not into its reply delegate.");
        }

        IsForgotten = true;
    }

    /// <summary>As <see cref="Forget()"/>, and can delete a key that still owes work.</summary>
    /// <param name="dropWork">Whether to drop the key's timers, its waits for replies, and its workflow without compensation.</param>
    /// <exception cref="InvalidOperationException">The command has already been applied.</exception>
    public void Forget(bool dropWork)
    {
        Forget();
        DropsWork |= dropWork;
    }

    /// <summary>
    /// Has a command of this machine run later, on the same key: <c>context.After(this, TimeSpan.FromSeconds(30)).Expire(lease)</c>. It is scheduled once this command has succeeded;
    /// one that throws or rejects schedules nothing. It then runs once, at one slot on all replicas, when <see cref="Time"/> has gone on by <paramref name="delay"/>, never earlier. Nobody gets its reply.
    /// </summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <param name="delay">How much later, 0 to <see cref="LongestDelay"/>.</param>
    /// <returns>What has the machine's commands as methods. By itself it schedules nothing.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="delay"/> lies outside its range.</exception>
    public Schedule<T> After<T>(T machine, TimeSpan delay)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(machine);
        if (delay < TimeSpan.Zero)
        {
            throw new ArgumentOutOfRangeException(nameof(delay), delay, "The delay is negative. For a time that may have passed, use context.At.");
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, LongestDelay);
        return new Schedule<T>(this, delay);
    }

    /// <summary>
    /// Answers the caller that waits behind <paramref name="ticket"/>, once this command has succeeded; a command that throws or rejects answers nobody.
    /// The value is written now, so later changes of the state do not reach the caller.
    /// </summary>
    /// <typeparam name="T">The value's type.</typeparam>
    /// <param name="ticket">The ticket, from a command of the same key, or of the same partition with <see cref="StateScope.Partition"/>.</param>
    /// <param name="value">What the caller gets.</param>
    /// <returns>
    /// False if no caller gets the value: the ticket was answered, has lapsed or expired, is another key's, or is the running command's own.
    /// </returns>
    /// <exception cref="InvalidOperationException">The command has already been applied.</exception>
    public bool Complete<T>(Deferred<T> ticket, T value)
    {
        if (!IsOpen(ticket))
        {
            return false;
        }

        (_completions ??= []).Add(new Completion<T>(ticket, Reply.With(value), _desk?.Encode(value, Level)));
        return true;
    }

    /// <inheritdoc cref="Reject{T}(Deferred{T}, string, string?)"/>
    /// <remarks>An interpolated string that stands here is written in the invariant culture.</remarks>
    public bool Reject<T>(Deferred<T> ticket, string code, ref RejectionMessage message) => Reject(ticket, code, message.Take());

    /// <summary>Refuses the caller that waits behind <paramref name="ticket"/>, as <see cref="Complete{T}"/> answers it; it gets a <see cref="CommandRejectedException"/>.</summary>
    /// <remarks>What the deferring command changed stays changed: a machine that refuses later takes back itself what is to be taken back.</remarks>
    /// <typeparam name="T">The value's type.</typeparam>
    /// <param name="ticket">The ticket.</param>
    /// <param name="code">A code for programs, not empty.</param>
    /// <param name="message">An explanation for people.</param>
    /// <returns>As for <see cref="Complete{T}"/>.</returns>
    /// <exception cref="ArgumentException"><paramref name="code"/> is empty.</exception>
    /// <exception cref="InvalidOperationException">The command has already been applied.</exception>
    public bool Reject<T>(Deferred<T> ticket, string code, string? message = null)
    {
        Reply<T> rejection = Reply.Reject<T>(code, message);
        if (!IsOpen(ticket))
        {
            return false;
        }

        (_completions ??= []).Add(new Completion<T>(ticket, rejection, null));
        return true;
    }

    /// <summary>What this command has answered a ticket with so far, for unit tests.</summary>
    /// <typeparam name="T">The value's type.</typeparam>
    /// <param name="ticket">The ticket.</param>
    /// <param name="answer">The value or the rejection.</param>
    /// <returns>False if this command has not answered the ticket.</returns>
    public bool TryGetAnswer<T>(Deferred<T> ticket, out Reply<T> answer)
    {
        Completion? completion = FindCompletion(ticket);
        answer = completion is Completion<T> typed ? typed.Answer : default;
        return completion is not null;
    }

    internal void SetTimer<TArguments>(
        MachineContract machine, MethodContract method, TArguments arguments, Encode<TArguments> encode, TimeSpan delay, Recurrence? every)
    {
        if (_frozen)
        {
            throw new InvalidOperationException("The command has been applied: another one is scheduled by the handler, not by its reply delegate.");
        }

        if (_desk is not null && machine.Name != Kind)
        {
            throw new InvalidOperationException(
                $"A command of '{Kind}' schedules commands of its own machine only, not '{method.Name}' of '{machine.Name}'. "
                + "Schedule a command that sends that machine a message.");
        }

        if (Timers.Count >= _timersLeft)
        {
            _desk?.RanOutOfTimers(_timersLeft);
            throw new InvalidOperationException($"'{method.Name}' cannot be scheduled: the group has as many timers as Dike:Limits:MaxTimers allows. Wait until some have run, or raise the limit on all nodes.");
        }

        var call = new ScheduledCall(method.Name, arguments is ValueTuple ? null : arguments, delay) { Repeats = every?.Text };
        var request = new TimerRequest(call, method.Tag, EncodedArguments.Of(arguments, encode), every);
        if (machine.Check(method.Tag, request.Arguments) == Fit.No)
        {
            // No leader checks a timer, and arguments that cannot be read halt the replica that finds them.
            throw new ArgumentException($"'{method.Name}' cannot be scheduled: an argument is null whose type does not allow it.", nameof(arguments));
        }

        if (every is not null)
        {
            _neededLevel = Math.Max(_neededLevel, Wire.FeatureLevels.Background);
        }

        (_timers ??= []).Add(request);
    }

    internal void Freeze()
    {
        _frozen = true;
        (_logger as HandlerLogger)?.IsFrozen = true;
        _random?.Freeze();
    }

    private Completion? FindCompletion<T>(Deferred<T> ticket) =>
        _completions?.Find(completion => completion.Slot == ticket.Slot && completion.CommandId == ticket.CommandId);

    private bool IsOpen<T>(Deferred<T> ticket)
    {
        if (_frozen)
        {
            throw new InvalidOperationException("The command has been applied: a ticket is answered by the handler, not by its reply delegate.");
        }

        if (_desk?.IsOfOtherKey(ticket.Slot, ticket.CommandId, this) == true)
        {
            // It does not throw, because the same key in another partition would not know the ticket, and would get false.
            TicketLog.OfOtherKey(Logger);
            return false;
        }

        return ticket.Slot > 0 && FindCompletion(ticket) is null && _desk?.IsOpen(ticket.Slot, ticket.CommandId) != false;
    }

    private DeterministicRandom CreateRandom()
    {
        var random = new DeterministicRandom(_seed, (ulong)Index);
        if (_frozen)
        {
            random.Freeze();
        }

        return random;
    }
}
