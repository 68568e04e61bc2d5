namespace Dike;

// Timers for a point in time, and timers that repeat.
public sealed partial class CommandContext
{
    /// <summary>
    /// When the timer or schedule that runs this command was due, in UTC; null for other commands.
    /// After an outage, <see cref="Time"/> is much later.
    /// </summary>
    /// <remarks>
    /// A schedule that has missed several times gets the first of them. A timer that was set for the past was due when it was set.
    /// In <see cref="StateMachineAttribute.OnExpiry"/> it is the end of the idle period.
    /// </remarks>
    public DateTimeOffset? DueAt { get; internal set; }

    /// <summary>Null unless a node only asks when the key expires.</summary>
    internal ExpiryProbe? ExpiryProbe { get; set; }

    /// <summary>A context for unit tests of a command that a timer or schedule runs.</summary>
    /// <param name="dueAt">Its <see cref="DueAt"/>.</param>
    /// <param name="key">The key.</param>
    /// <param name="time">Log time. Default: <paramref name="dueAt"/>.</param>
    /// <returns>A context with the defaults of <see cref="ForTest"/> otherwise.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is before <paramref name="dueAt"/>. No timer fires early.</exception>
    public static CommandContext ForTestTimer(DateTimeOffset dueAt, string key = "key", DateTimeOffset? time = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time ?? dueAt, dueAt, nameof(time));
        CommandContext context = ForTest(key, (time ?? dueAt).ToUniversalTime());
        context.DueAt = dueAt.ToUniversalTime();
        return context;
    }

    /// <summary>Like <see cref="After{T}"/>, for a point in time: <c>context.At(this, due).Remind()</c>. A time in the past fires at once.</summary>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <param name="time">At most <see cref="LongestDelay"/> after <see cref="Time"/>.</param>
    /// <returns>What has the machine's commands as methods. By itself it schedules nothing.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is too far away.</exception>
    public Schedule<T> At<T>(T machine, DateTimeOffset time)
        where T : class
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, Time + LongestDelay);
        return After(machine, time > Time ? time - Time : TimeSpan.Zero);
    }

    /// <summary>
    /// Runs a command on this key after each period, until it is cancelled: <c>context.Every(this, TimeSpan.FromHours(1)).Sweep()</c>.
    /// It does not drift, runs once for all times that an outage has missed, and goes on after a run that fails.
    /// </summary>
    /// <remarks>Setting a schedule again replaces it. If the times are the same, its next run stays where it is.</remarks>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <param name="period">1 ms to <see cref="LongestDelay"/>.</param>
    /// <param name="perArguments">
    /// Required if the command has arguments. With false the key has one schedule of the command, which is replaced or cancelled whatever its
    /// arguments are. With true it has one for each set of arguments, compared as in <see cref="Cancel{T}"/>.
    /// </param>
    /// <returns>What has the machine's commands as methods. By itself it schedules nothing.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="period"/> lies outside its range.</exception>
    public Schedule<T> Every<T>(T machine, TimeSpan period, bool? perArguments = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(machine);
        ArgumentOutOfRangeException.ThrowIfLessThan(period, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(period, LongestDelay);
        return new Schedule<T>(this, period, new Recurrence(period.Ticks, "", "")) { PerArguments = perArguments };
    }

    /// <summary>Like <see cref="Every{T}(T, TimeSpan, bool?)"/>, by a calendar: <c>context.Every(this, "0 9 1 * *", "UTC").Bill()</c>.</summary>
    /// <remarks>A time of day that a change of the clocks skips or repeats runs once.</remarks>
    /// <typeparam name="T">The machine's class.</typeparam>
    /// <param name="machine">The machine whose command this is: <c>this</c>.</param>
    /// <param name="cron">Minute, hour, day of the month, month and day of the week.</param>
    /// <param name="timeZone">An IANA name, or "UTC". If the leader's host lacks the zone, the schedule waits and <c>dike status</c> warns.</param>
    /// <param name="perArguments">Required if the command has arguments: whether other arguments add a schedule, or replace this one.</param>
    /// <returns>What has the machine's commands as methods. By itself it schedules nothing.</returns>
    /// <exception cref="ArgumentException">The expression is invalid or never matches, or <paramref name="timeZone"/> is no zone's name.</exception>
    public Schedule<T> Every<T>(T machine, string cron, string timeZone, bool? perArguments = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(machine);
        var every = Recurrence.OfCron(cron, timeZone, Time);

        // Only a unit test may read the host's zones here, because replicas could disagree about them.
        if (_desk is null && !TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out _))
        {
            throw new ArgumentException($"This host has no time zone '{timeZone}'.", nameof(timeZone));
        }

        return new Schedule<T>(this, TimeSpan.Zero, every) { PerArguments = perArguments };
    }
}
