using System.ComponentModel;

namespace Dike;

/// <summary>
/// Carries out <see cref="StateMachineAttribute.ExpireAfter"/> for generated code. A key stores when it was last used and has one timer,
/// which sets itself for the rest of the period. So a busy key sets no timers, and a deploy that raises the period forgets nothing early.
/// </summary>
/// <typeparam name="T">The machine's class.</typeparam>
/// <param name="period">In ticks.</param>
/// <param name="hasCommand">Whether the machine has an <see cref="StateMachineAttribute.OnExpiry"/>.</param>
/// <param name="timer">Names the command behind <see cref="Expires"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly struct DikeKeyExpiry<T>(long period, bool hasCommand, Action<Schedule<T>, bool> timer)
    where T : class
{
    /// <summary>Follows each command that has not rejected.</summary>
    public void NoteUse(T machine, CommandContext context, ref (long UsedAt, long DueAt) times)
    {
        long now = context.Time.UtcTicks;
        times.UsedAt = now;
        if (context.IsForgotten || (times.DueAt > now && times.DueAt <= now + period))
        {
            return;
        }

        // The timer is late, has failed, or was set for a longer period.
        if (times.DueAt > 0)
        {
            timer(context.Cancel(machine), false);
        }

        times.DueAt = Set(machine, context, period);
    }

    /// <summary>Runs as the timer, and returns whether it has forgotten the key.</summary>
    public bool Expires(T machine, CommandContext context, ref (long UsedAt, long DueAt) times, bool isFinal)
    {
        if (context.ExpiryProbe is { } probe)
        {
            probe.Deadline = times.UsedAt + period;
            probe.HasCommand = hasCommand;

            // The node drops this context. Generated code does not check the state of a forgotten key, so the machine stays untouched.
            context.Forget();
            return false;
        }

        long left = times.UsedAt + period - context.Time.UtcTicks;
        if (left <= 0 && (isFinal || !hasCommand))
        {
            context.DueAt = new DateTimeOffset(times.UsedAt + period, TimeSpan.Zero);
            context.Forget();
            return true;
        }

        if (!isFinal)
        {
            times.DueAt = Set(machine, context, left > 0 ? left : period);
        }

        // The user's command gets a timer of its own, so that its failure does not roll back the next one.
        if (left <= 0)
        {
            timer(context.After(machine, TimeSpan.Zero), true);
        }

        return false;
    }

    private long Set(T machine, CommandContext context, long delay)
    {
        timer(context.After(machine, TimeSpan.FromTicks(delay)), false);
        return context.Time.UtcTicks + delay;
    }
}
