using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Outboxes;

/// <summary>Takes one request about consumers to the leaders of a ring's partitions, or of all rings'.</summary>
internal sealed class ConsumerCalls(IDikeAdmin admin, string? ring, CancellationToken cancellationToken)
{
    private readonly OutboxCalls _calls =
        new(admin ?? throw new ArgumentNullException(nameof(admin)), new OutboxFilter(OutboxParts.None) { Ring = ring }, cancellationToken);

    // How many partitions of each ring have answered.
    private readonly Dictionary<string, int> _partitions = [];

    public async Task<DikeConsumerReport> ListAsync()
    {
        (ImmutableArray<DikeConsumerStatus> all, PartitionProblem[] silent) = await ReadAsync().ConfigureAwait(false);
        return new DikeConsumerReport(all, PartitionProblem.TextsOf(silent));
    }

    /// <summary>A group adds a name that it does not know, and then keeps events for it. So only rings that have the name get the order.</summary>
    public async Task<DikeConsumerChange> OrderAsync(ConsumerAction action, string name, Guid eventId = default, DateTimeOffset? from = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        bool needsOneRing = action is ConsumerAction.Remove or ConsumerAction.Rewind;
        (ImmutableArray<DikeConsumerStatus> all, PartitionProblem[] silent) = await ReadAsync().ConfigureAwait(false);
        ImmutableArray<DikeConsumerStatus> named = all.RemoveAll(one => one.Name != name);
        string[] rings = [.. named.Select(one => one.Ring).Distinct()];
        PartitionProblem[] unknown = Array.FindAll(silent, problem => !rings.Contains(problem.At.Ring));
        if (unknown is [var first, ..] && (named.IsEmpty || needsOneRing))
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

        if (needsOneRing && rings.Length > 1)
        {
            throw new DikeConfigurationException(
                $"Several rings have a consumer '{name}': {string.Join(", ", rings)}. Nothing was changed. Name one with --ring.", CommandId.None);
        }

        if (Refuse(action, named, from) is { } reason)
        {
            throw new DikeConfigurationException($"Nothing was changed, because the consumer '{name}' {reason}", CommandId.None);
        }

        var order = new ConsumerOrder(action, name, eventId, from?.UtcTicks ?? 0);
        OutboxChange change = await _calls.OrderAsync(SystemCommandKind.ConsumerOrder, order.Write, (at, _) => rings.Contains(at))
            .ConfigureAwait(false);
        return new DikeConsumerChange(named, (int)change.Entries, [.. change.Problems, .. PartitionProblem.TextsOf(unknown)]);
    }

    private string? Refuse(ConsumerAction action, ImmutableArray<DikeConsumerStatus> named, DateTimeOffset? from) => action switch
    {
        ConsumerAction.Rewind when named.Any(one => one.State != DikeConsumerState.Paused) =>
            $"is not paused. Run 'dike consumers pause {named[0].Name}' first.",
        ConsumerAction.Rewind when named.Max(one => one.TrimmedUntil) is { } trimmed && from <= trimmed => FormattableString.Invariant(
            $"cannot go back that far: only events after {trimmed:O} are all retained. Rewind to a later time, or to the oldest events."),

        // The order would add it at the oldest events.
        ConsumerAction.Pause or ConsumerAction.Resume when named.Any(one => one.IsUnstarted
            || (one.HasOwnStart && named.Where(part => part.Ring == one.Ring).Sum(part => part.Partitions) < _partitions[one.Ring])) =>
            "has not started in every partition. Finish the deploy first, or stop it with 'dike outbox pause'.",
        _ => null,
    };

    private async Task<(ImmutableArray<DikeConsumerStatus> All, PartitionProblem[] Silent)> ReadAsync()
    {
        List<DikeConsumerStatus> parts = [];
        PartitionProblem[] silent = await _calls.ReadAllAsync(0, page =>
        {
            parts.AddRange(page.Consumers);
            _partitions[page.Totals.Ring] = _partitions.GetValueOrDefault(page.Totals.Ring) + 1;
        }).ConfigureAwait(false);
        return ([.. DikeConsumerStatus.Sum(parts)], silent);
    }
}
