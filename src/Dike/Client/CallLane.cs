namespace Dike.Client;

/// <summary>The calls that share one turn in a burst. Each method has its own lane, so a lock's release never queues after its waiters.</summary>
internal readonly record struct CallLane(string Ring, string Key, uint Method)
{
    public static CallLane Of(PendingCall call) => call.Request is KeyedRequest keyed
        ? new(keyed.Ring, keyed.Key, keyed.Method.Tag)
        : new("", "", (uint)call.Request.AnswerKind);
}
