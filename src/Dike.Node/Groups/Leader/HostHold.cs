using Dike.Node.Replicated;

namespace Dike.Node.Groups;

/// <summary>
/// Which work waits while the host starts or stops. The host itself may be waiting for some: the effects of a key with a deferred reply, and
/// at a start whatever follows a call.
/// </summary>
internal sealed class HostHold(AppliedRing applier, Responder responder, IWorkHost? host)
{
    private SortedSet<string>? _polledKeys;
    private long _firstCallTicks = long.MaxValue;

    public HostPhase Phase => host?.Phase ?? HostPhase.Running;

    /// <summary>Sequences of events follow log time.</summary>
    public bool HoldsConsumers => Phase == HostPhase.Starting && applier.Events.Last < _firstCallTicks;

    /// <summary>The keys on which a caller waits for a deferred reply.</summary>
    public IEnumerable<string> AwaitedKeys => responder.AwaitedKeys.Concat(_polledKeys ?? []);

    public void NoteCommand(in IncomingCall call)
    {
        _firstCallTicks = Math.Min(_firstCallTicks, call.Now.UtcTicks);

        // A repeat under an idempotency key polls for its deferred reply, so the responder does not know it.
        if (call.Stamp is { } stamp && Phase != HostPhase.Running && applier.Sessions.Idempotency.Find(stamp.Id) is { Result.IsDeferred: true })
        {
            _polledKeys ??= new(StringComparer.Ordinal);
            _polledKeys.Add(call.Call.Key);
        }
    }

    public bool Holds(OutboxItem effect) => effect.Since < _firstCallTicks && Phase == HostPhase.Starting;
}
