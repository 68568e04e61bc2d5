using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Outboxes;

/// <summary>Takes one request about consumers to the leaders of a ring's partitions, or of all rings'.</summary>
internal sealed class ConsumerCalls(IDikeAdmin admin, string? ring, CancellationToken cancellationToken)
{
    private readonly OutboxCalls _calls =
        new(admin ?? throw new ArgumentNullException(nameof(admin)), new OutboxFilter(OutboxParts.None) { Ring = ring }, cancellationToken);

    public async Task<DikeConsumerReport> ListAsync()
    {
        (ImmutableArray<DikeConsumerStatus> all, PartitionProblem[] silent) = await ReadAsync().ConfigureAwait(false);
        return new DikeConsumerReport(all, PartitionProblem.TextsOf(silent));
    }

    /// <summary>A group adds a name that it does not know, and then keeps events for it. So only rings that have the name get the order.</summary>
    public async Task<DikeConsumerChange> OrderAsync(ConsumerAction action, string name, Guid eventId = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        (ImmutableArray<DikeConsumerStatus> all, PartitionProblem[] silent) = await ReadAsync().ConfigureAwait(false);
        ImmutableArray<DikeConsumerStatus> named = all.RemoveAll(one => one.Name != name);
        string[] rings = [.. named.Select(one => one.Ring).Distinct()];
        PartitionProblem[] unknown = Array.FindAll(silent, problem => !rings.Contains(problem.At.Ring));
        if (unknown is [var first, ..] && (named.IsEmpty || action == ConsumerAction.Remove))
        {
            throw new DikeUnavailableException(
                $"It is unknown whether ring '{first.At.Ring}' has a consumer '{name}'. Nothing was changed. "
                + $"Try again, or name another ring with --ring. {first}",
                CommandId.None);
        }

        if (named.IsEmpty)
        {
            string names = string.Join(", ", all.Select(one => one.Name).Distinct().DefaultIfEmpty("none"));
            throw new DikeConfigurationException(
                $"There is no consumer '{name}'{(ring is null ? "" : $" in ring '{ring}'")}. Nothing was changed. Consumers: {names}.",
                CommandId.None);
        }

        if (action == ConsumerAction.Remove && rings.Length > 1)
        {
            throw new DikeConfigurationException(
                $"Several rings have a consumer '{name}': {string.Join(", ", rings)}. Nothing was changed. Name one with --ring.", CommandId.None);
        }

        OutboxChange change = await _calls
            .OrderAsync(SystemCommandKind.ConsumerOrder, new ConsumerOrder(action, name, eventId).Write, (at, _) => rings.Contains(at))
            .ConfigureAwait(false);
        return new DikeConsumerChange(named, (int)change.Entries, [.. change.Problems, .. PartitionProblem.TextsOf(unknown)]);
    }

    private async Task<(ImmutableArray<DikeConsumerStatus> All, PartitionProblem[] Silent)> ReadAsync()
    {
        List<DikeConsumerStatus> parts = [];
        PartitionProblem[] silent = await _calls.ReadAllAsync(0, page => parts.AddRange(page.Consumers)).ConfigureAwait(false);
        return ([.. DikeConsumerStatus.Sum(parts)], silent);
    }
}
