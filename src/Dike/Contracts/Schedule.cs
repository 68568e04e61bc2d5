using System.ComponentModel;

namespace Dike;

/// <summary>
/// When a command is to run that another one schedules; made by <see cref="CommandContext.After{T}"/>. The generator gives it every command of the machine as a method, with the
/// arguments of the client's method: <c>context.After(this, TimeSpan.FromSeconds(30)).Expire(lease)</c>.
/// <see cref="CommandContext.Send{T}"/> and <see cref="CommandContext.Cancel{T}"/> name their commands the same way.
/// </summary>
/// <typeparam name="T">The state machine.</typeparam>
public readonly struct Schedule<T>
    where T : class
{
    private readonly CommandContext? _context;
    private readonly TimeSpan _delay;
    private readonly Recurrence? _every;
    private readonly RequestKind _kind;
    private readonly (string? Ring, string Key) _to;

    internal Schedule(CommandContext context, TimeSpan delay, Recurrence? every = null)
    {
        _context = context;
        _delay = delay;
        _every = every;
    }

    internal Schedule(CommandContext context, RequestKind kind, (string? Ring, string Key) to) => (_context, _kind, _to) = (context, kind, to);

    /// <summary>Whether other arguments make another schedule; null if the caller has not said.</summary>
    internal bool? PerArguments { get; init; }

    /// <summary>Who gets the outcome of a message, if anybody.</summary>
    internal (string? Command, TimeSpan? Timeout) Reply { get; init; }

    /// <summary>Schedules, sends or cancels one command. Called by generated code.</summary>
    /// <typeparam name="TArguments">The arguments: nothing (<see cref="ValueTuple"/>), the one parameter's type, or a tuple of all.</typeparam>
    /// <param name="machine">The machine's contract.</param>
    /// <param name="method">The command.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="encode">Writes the arguments.</param>
    /// <exception cref="InvalidOperationException">The command that schedules has been applied already, or is of another machine, or its group has as many timers as it may have.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void SetTimer<TArguments>(MachineContract machine, MethodContract method, TArguments arguments, Encode<TArguments> encode)
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(encode);
        if (_context is null)
        {
            throw new InvalidOperationException("A schedule is made by CommandContext.After; this one is empty.");
        }

        if (_kind == RequestKind.Timer)
        {
            _context.SetTimer(machine, method, arguments, encode, _delay, arguments is ValueTuple ? _every : EveryWithArguments(method));
        }
        else if (Reply.Command is { } reply)
        {
            _context.Ask(machine, method, EncodedArguments.Of(arguments, encode, machine.HasPackables), _to, reply, Reply.Timeout);
            _context.ShowArguments(arguments);
        }
        else
        {
            _context.Request(_kind, machine, method, arguments, encode, _to);
        }
    }

    /// <summary>A change of plan and a second reminder are the same calls, so either default would silently break one of them.</summary>
    private Recurrence? EveryWithArguments(MethodContract method)
    {
        if (_every is not null && PerArguments is null)
        {
            throw new InvalidOperationException(
                $"'{method.Name}' cannot be scheduled: it has arguments, so Every needs perArguments. "
                + "Pass 'perArguments: false' if other arguments replace this schedule, or 'perArguments: true' if they add another.");
        }

        return PerArguments == false ? _every! with { IgnoresArguments = true } : _every;
    }
}
