using Dike.Wire;

namespace Dike.Client;

/// <summary>The rules for <see cref="DikeCallOptions.IdempotencyRetention"/>. A key must never expire sooner than its caller expects.</summary>
internal static class CallRetention
{
    /// <summary>Why a retention is too short, or null. A key that expired during its call would let a retry run again.</summary>
    public static string? FindFault(TimeSpan? retention, TimeSpan timeout)
    {
        if (retention < CallExtras.LeastRetention || retention < timeout)
        {
            return $"DikeCallOptions.IdempotencyRetention must be at least one minute, and at least the call's Timeout or MaxWait ({timeout})";
        }

        return null;
    }

    /// <summary>The error for a call that asks a node for more than its setting, or null.</summary>
    public static DikeConfigurationException? IfTooLong(PendingCall call, NodeLink link)
    {
        if (call.Request is not KeyedRequest { Extras.Retention: { } asked } || link.Limits is not { } limits)
        {
            return null;
        }

        var most = TimeSpan.FromSeconds(limits.RetentionSeconds);
        if (asked < most + TimeSpan.FromSeconds(1))
        {
            return null;
        }

        return new DikeConfigurationException(
            $"DikeCallOptions.IdempotencyRetention is {asked}, but node '{link.NodeName}' keeps idempotency keys for at most {most}, "
            + "so this attempt was not sent. Choose a shorter time, or raise Dike:Limits:IdempotencyRetention on all nodes.",
            call.RetryId,
            call.OutcomeIfNotNow);
    }
}
