using Microsoft.Extensions.Time.Testing;

namespace Dike.Tests.Client;

/// <summary>
/// The clock of a client whose deadline is to pass while its sockets are real. It stands still unless the test moves it, so a busy machine cannot make
/// the deadline come before what the test waits for. A pause, such as that between two looks at the routing table, passes at once.
/// </summary>
internal sealed class ClientClock : FakeTimeProvider
{
    /// <summary>The least that the client's alarm comes after what it is set for.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime != Timeout.InfiniteTimeSpan)
        {
            Advance(dueTime);
        }

        return timer;
    }

    /// <summary>Lets deadlines pass until the call ends. Once is not enough: another thread may be setting the alarm from the time before.</summary>
    public async Task RunOutAsync(Task call)
    {
        using var bound = new CancellationTokenSource(Bound.Time);
        while (!call.IsCompleted)
        {
            bound.Token.ThrowIfCancellationRequested();
            Advance(TimeSpan.FromHours(1));
            await Task.Yield();
        }

        await call;
    }
}
