using Dike.Wire;

namespace Dike.Client;

/// <summary>Makes the frame of one attempt of a call.</summary>
internal static class CallFrames
{
    public static Frame Of(PendingCall call, CallRequest request, long correlation, int group, int timeoutMs, ReadPass pass) => request switch
    {
        KeyedRequest keyed => new Call(
            correlation,
            group,
            keyed.Machine,
            keyed.Method.Tag,
            keyed.Method.IsQuery,
            keyed.Consistency,
            call.CommandId,
            call.Session?.AnsweredUpTo ?? 0,
            call.Attempts + 1,
            timeoutMs,
            keyed.Key,
            keyed.Arguments)
        {
            MaxStalenessMs = BoundOf(keyed),
            Extras = pass == ReadPass.None ? Watches.ExtrasOf(keyed, timeoutMs) : (keyed.Extras ?? CallExtras.Empty) with { Pass = pass },
            Scan = keyed.Aim?.Scan,
        },
        CreateRingRequest ring => new CreateRing(correlation, ring.Name, ring.Machine, ring.Partitions, ring.Replicas, timeoutMs),
        ToolRequest tool => tool.Make(correlation, Math.Max(group, 0), timeoutMs),
        ClusterRequest cluster => cluster.FrameOf(call, correlation, timeoutMs),
        CompareRequest => new CompareReplicas(correlation, group, timeoutMs),
        SlotRequest slot => new OrderSlot(correlation, slot.Group, slot.Slot, slot.Action, timeoutMs),
        StatusRequest status => new GetStatus(correlation, status.FirstGroup),
        _ => new GetRoutes(correlation),
    };

    private static int BoundOf(KeyedRequest keyed) =>
        keyed is { Method.IsQuery: true, Consistency: Consistency.Stale } ? (int)Math.Min(keyed.MaxStaleness.TotalMilliseconds, int.MaxValue) : 0;
}
