using Dike.Wire;

namespace Dike.Client;

/// <summary>A poll waits for a change, and then has its request's timeout for the answer.</summary>
internal static class PollTimes
{
    private const int LeastWaitMs = 20_000;
    private const int SpreadMs = 9_000;
    private const long RetryGridTicks = 100 * TimeSpan.TicksPerMillisecond;

    /// <summary>The prime factor spreads polls that start together.</summary>
    public static TimeSpan Wait(long id, TimeSpan now) => TimeSpan.FromMilliseconds(LeastWaitMs + (((id * 7_919) + now.Ticks) % SpreadMs));

    /// <summary>Thousands of polls that pause in an outage share a few alarms.</summary>
    public static TimeSpan RoundUp(TimeSpan retryAt) => new(((retryAt.Ticks / RetryGridTicks) + 1) * RetryGridTicks);

    /// <summary>The extras of one attempt, with what is left of the wait.</summary>
    public static CallExtras? ExtrasOf(KeyedRequest request, int timeoutMs) => request.Extras is { Poll: { IsFirst: false } poll } extras
        ? extras with { Poll = poll with { WaitMs = Math.Max(0, timeoutMs - (int)request.Timeout.TotalMilliseconds) } }
        : request.Extras;
}
