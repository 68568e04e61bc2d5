using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Groups;

/// <summary>One try of a consumer on the next events of a partition.</summary>
internal sealed class ConsumerBatch(ConsumerPolicy policy, string ring, MachineType machine, ConsumerPage page)
    : WorkAttempt(page.First.Id, page.First.Key)
{
    public override ConsumerPolicy Policy => policy;

    public ConsumerPage Page => page;

    /// <summary>The sequence of the dead letter that it retries, or 0.</summary>
    public long Letter { get; init; }

    /// <summary>Whether the consumer has said that one of the events is bad.</summary>
    public bool HasBadEvent { get; set; }

    /// <summary>Whether its failure makes a dead letter. A retry gets one attempt, so that it cannot hold up the partition.</summary>
    public bool Parks => Letter != 0 || (HasBadEvent && page.IsOneEvent);

    /// <summary>Runs off the group's thread, so it reads only what never changes.</summary>
    public DikeEvent[] ToEvents() => [.. page.Events.Select(Decode), .. page.States.Select(Import)];

    private DikeEvent Import(StoredEvent state) => page.ExportFailure is { } failure
        ? throw new InvalidOperationException($"The state of '{ErrorText.ShortKey(page.States[^1].Key)}' cannot be exported.", failure)
        : state.ToEvent(ring, policy.Machine.Name, machine.Import(state.Data.Span));

    private DikeEvent Decode(StoredEvent stored)
    {
        EventContract type = machine.Contract.FindEvent(stored.Type) ?? throw new InvalidOperationException(
            $"This build of {policy.Machine.Name} declares no event with the number {stored.Type:x8}.");
        return stored.ToEvent(ring, type.Name, type.Decode(stored.Data.Span));
    }
}
