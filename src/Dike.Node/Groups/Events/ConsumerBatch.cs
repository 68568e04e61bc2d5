using System.Collections.Immutable;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>One try of a consumer on the next events of a partition.</summary>
internal sealed class ConsumerBatch(ConsumerPolicy policy, string ring, ImmutableArray<StoredEvent> events) : WorkAttempt(events[0].Id, events[0].Key)
{
    public override ConsumerPolicy Policy => policy;

    /// <summary>The sequence of the last event.</summary>
    public long Through => events[^1].Sequence;

    public override Task RunAsync(EffectContext context) => policy.ConsumeAsync([.. events.Select(Decode)], context);

    private DikeEvent Decode(StoredEvent stored)
    {
        EventContract type = policy.Machine.FindEvent(stored.Type) ?? throw new InvalidOperationException(
            $"This build of {policy.Machine.Name} declares no event with the number {stored.Type:x8}.");
        return stored.ToEvent(ring, type.Name, type.Decode(stored.Data.Span));
    }
}
