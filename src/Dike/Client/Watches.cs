using Dike.Wire;

namespace Dike.Client;

/// <summary>
/// What sets the polls of watches and event readers apart from other calls. A poll waits for a change, and then has its request's timeout for
/// the answer. Owned by <see cref="CallFlow"/>.
/// </summary>
internal sealed class Watches(ClientSettings settings, IClientShell shell, LinkTable links)
{
    private const int LeastWaitMs = 20_000;
    private const int SpreadMs = 9_000;
    private const long RetryGridTicks = 100 * TimeSpan.TicksPerMillisecond;

    private bool _isStopped;

    /// <summary>How long the call waits for a change before its timeout begins. The prime factor spreads polls that start together.</summary>
    public static TimeSpan WaitOf(long id, CallRequest request, TimeSpan now) =>
        request.AwaitsChange ? TimeSpan.FromMilliseconds(LeastWaitMs + (((id * 7_919) + now.Ticks) % SpreadMs)) : TimeSpan.Zero;

    /// <summary>The extras of one attempt, with what is left of the wait.</summary>
    public static CallExtras? ExtrasOf(KeyedRequest request, int timeoutMs) => request.Extras is { Poll: { IsFirst: false } poll } extras
        ? extras with { Poll = poll with { WaitMs = Math.Max(0, timeoutMs - (int)request.Timeout.TotalMilliseconds) } }
        : request.Extras;

    /// <summary>Whether a poll's wait has ended without a change, so that it starts over.</summary>
    public static bool IsUnchanged(PendingCall call, Frame answer) =>
        call.Request.AwaitsChange && answer is CallResult { Status: CallStatus.Done, Code: Poll.UnchangedCode };

    /// <summary>From now on, polls end instead of waiting for a change.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Whether a call that starts now must end at once.</summary>
    public bool IsStopped(PendingCall call) => _isStopped && call.Request.AwaitsChange;

    /// <summary>Whether a call may wait longer than the client's timeout.</summary>
    public bool WaitsLong(PendingCall? call) => call?.Request is KeyedRequest request && (request.AwaitsChange || request.Timeout > settings.Timeout);

    /// <summary>When a poll's next round begins. It is rounded up, so that thousands of polls that pause in an outage share a few alarms.</summary>
    public TimeSpan RetryAt(PendingCall poll, TimeSpan now)
    {
        TimeSpan earliest = now + links.Pause(Math.Min(poll.Rounds - 1, 5));
        return new TimeSpan(((earliest.Ticks / RetryGridTicks) + 1) * RetryGridTicks);
    }

    /// <summary>If the call is a poll in flight, tells its node to drop it. If that is lost, the node drops it when its wait ends.</summary>
    public void Withdraw(PendingCall call)
    {
        if (call is { Request.Poll: not null, Link: { State: LinkState.Ready } link })
        {
            shell.Send(link.Id, new CancelPoll(call.Correlation));
        }
    }
}
