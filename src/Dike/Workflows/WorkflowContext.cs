using Microsoft.Extensions.Logging;

namespace Dike.Workflows;

/// <summary>What a workflow may know and wait for. Every member gives the same again when the method is replayed.</summary>
public class WorkflowContext
{
    internal WorkflowContext(WorkflowReplay replay, string key)
    {
        Replay = replay;
        Key = key;
    }

    /// <summary>The key of this instance.</summary>
    public string Key { get; }

    /// <summary>The log time at which the workflow started, or last resumed.</summary>
    public DateTimeOffset Time => new(Replay.Time, TimeSpan.Zero);

    /// <summary>Random numbers. They are not for secrets.</summary>
    public DeterministicRandom Random => Chance.Random;

    /// <summary>A text of your choice, which callers see in the status.</summary>
    public string? Progress { get; set; }

    /// <summary>A logger of the machine's category. One node writes each line once, and a replay of earlier steps writes nothing.</summary>
    /// <remarks><see cref="ILogger.IsEnabled"/> is true for every level, also in a replay. The host's filters apply afterwards.</remarks>
    public ILogger Logger => field ??= new WorkflowLogger(Replay);

    /// <summary>While this is false, a cancel waits. Set it at a point of no return. Default: true.</summary>
    /// <remarks>It also holds up a <c>Within</c> or a cancel of the helper that sets it, or of that helper's callers.</remarks>
    public bool IsCancellable
    {
        get;
        set
        {
            field = value;
            foreach (TaskScope scope in Replay.Runner.Running?.Path ?? [])
            {
                scope.IsUncancellable = !value;
            }
        }
    } = true;

    internal WorkflowReplay Replay { get; }

    private CommandContext Chance => field ??= new("", 0, Key, (long)(Replay.History.Seed >> 64), 1, default, (ulong)Replay.History.Seed, default)
    {
        Secret = Replay.History.Secret,
    };

    /// <summary>A new GUID, which no other instance or round gets. It cannot be computed from other ids, so it may go into a link.</summary>
    /// <returns>122 bits of a keyed hash, whose key only this round's history holds.</returns>
    public Guid NewGuid() => Chance.NewGuid();

    /// <summary>
    /// Chooses between new and old code, so that an edit needs no retired copy: <c>if (flow.Patched("check")) await flow.Start().Check();</c>
    /// Use it as the condition of an <c>if</c> or of <c>?:</c>. The first answer for a name holds until the workflow starts over.
    /// </summary>
    /// <param name="name">A constant of 1 to 100 ASCII letters, digits, dots, hyphens and underscores.</param>
    /// <returns>False if this instance had passed this point before the patch was deployed, and otherwise true.</returns>
    public bool Patched(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Replay.Patched(name);
    }

    /// <summary>Sleeps.</summary>
    /// <param name="delay">0 to <see cref="CommandContext.LongestDelay"/>.</param>
    /// <returns>What to await.</returns>
    public WorkflowTask Delay(TimeSpan delay) => Replay.Wait(new WorkflowTask(), WorkflowStepType.Delay, Checked(delay));

    /// <summary>Sleeps until a time, which may have passed.</summary>
    /// <param name="time">At most <see cref="CommandContext.LongestDelay"/> ahead.</param>
    /// <returns>What to await.</returns>
    public WorkflowTask DelayUntil(DateTimeOffset time) =>
        Replay.Wait(new WorkflowTask(), WorkflowStepType.Delay, Checked(time > Time ? time - Time : TimeSpan.Zero), Replay.Time);

    /// <summary>Takes the oldest unread signal of a type, or waits for one. It takes none while nothing awaits it.</summary>
    /// <typeparam name="TSignal">A type that the machine declares with <see cref="AwaitsAttribute{TSignal}"/>.</typeparam>
    /// <returns>The signal.</returns>
    public WorkflowTask<TSignal> Signal<TSignal>()
        where TSignal : class => Replay.Wait(new WorkflowTask<TSignal>(), Replay.Catalog.SignalOf(typeof(TSignal)), null);

    /// <inheritdoc cref="Signal{TSignal}()"/>
    /// <param name="timeout">0 to <see cref="CommandContext.LongestDelay"/>.</param>
    /// <returns>The signal, or null if none came in time.</returns>
    public WorkflowTask<TSignal?> Signal<TSignal>(TimeSpan timeout)
        where TSignal : class => Replay.Wait(new WorkflowTask<TSignal?>(), Replay.Catalog.SignalOf(typeof(TSignal)), Checked(timeout));

    internal static TimeSpan Checked(TimeSpan delay)
    {
        if (delay < TimeSpan.Zero || delay > CommandContext.LongestDelay)
        {
            throw new ArgumentOutOfRangeException(nameof(delay), "A wait lasts 0 to 3,650 days. For a time that may have passed, use DelayUntil.");
        }

        return delay;
    }
}
