using Dike.Client;
using Dike.Outboxes;
using Dike.Wire;

namespace Dike;

/// <summary>Administration of pending messages, effects and dead letters. The client needs the admin role.</summary>
public static class DikeOutboxAdmin
{
    private static readonly OutboxFilter Everything = new(OutboxParts.All);

    /// <summary>Asks the leader of every partition for its outbox.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="filter">Selects the entries. Default: all.</param>
    /// <param name="maxEntries">0 to 10,000. A partition gives no more than fit into one frame.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Totals, entries, and the partitions that did not answer within the client's timeout.</returns>
    public static Task<OutboxReport> GetOutboxAsync(
        this IDikeAdmin admin, OutboxFilter? filter = null, int maxEntries = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxEntries);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxEntries, ListOutbox.MostItems);
        return Calls(admin, filter ?? Everything, cancellationToken).ListAsync(maxEntries);
    }

    /// <summary>Runs a dead letter again. For a pending entry, ends the backoff of all pending work in its partition.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="id">An <see cref="DikeOutboxEntry.Id"/>.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    public static Task<OutboxChange> RetryOutboxEntryAsync(this IDikeAdmin admin, string id, CancellationToken cancellationToken = default) =>
        Calls(admin, Everything, cancellationToken).OrderAsync(OutboxAction.Retry, Parse(id));

    /// <summary>Does <see cref="RetryOutboxEntryAsync"/> for all selected entries.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="filter">Selects the entries.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    public static Task<OutboxChange> RetryAllOutboxEntriesAsync(
        this IDikeAdmin admin, OutboxFilter filter, CancellationToken cancellationToken = default) =>
        Calls(admin, filter, cancellationToken).OrderAsync(OutboxAction.Retry);

    /// <summary><b>Deletes an entry</b>. Only an asker or a workflow is told. A message or an attempt under way may still take effect.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="id">An <see cref="DikeOutboxEntry.Id"/>.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    public static Task<OutboxChange> DiscardOutboxEntryAsync(this IDikeAdmin admin, string id, CancellationToken cancellationToken = default) =>
        Calls(admin, Everything, cancellationToken).OrderAsync(OutboxAction.Discard, Parse(id));

    /// <summary><b>Deletes all selected entries</b>, also those that are new and have not failed.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="filter">Selects the entries.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    public static Task<OutboxChange> DiscardAllOutboxEntriesAsync(
        this IDikeAdmin admin, OutboxFilter filter, CancellationToken cancellationToken = default) =>
        Calls(admin, filter, cancellationToken).OrderAsync(OutboxAction.Discard);

    /// <summary>Cancels running effects and consumers, and starts no more. Commands can still add effects, and messages continue.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="ring">The ring. Default: all that exist now.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    public static Task<OutboxChange> PauseEffectsAsync(this IDikeAdmin admin, string? ring = null, CancellationToken cancellationToken = default) =>
        Calls(admin, Everything with { Ring = ring }, cancellationToken).OrderAsync(OutboxAction.Pause);

    /// <summary>Lets effects and consumers run again after a pause or a restore.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="ring">The ring. Default: all that exist now.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    public static Task<OutboxChange> ResumeEffectsAsync(this IDikeAdmin admin, string? ring = null, CancellationToken cancellationToken = default) =>
        Calls(admin, Everything with { Ring = ring }, cancellationToken).OrderAsync(OutboxAction.Resume);

    /// <summary>
    /// Ends the loops of messages that run now. A message whose command has run before in its chain becomes a dead letter, so nothing is lost.
    /// </summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="ring">The ring whose commands end. Default: all that exist now.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>How many messages of loops were pending, and the partitions that did not confirm the order.</returns>
    public static Task<OutboxChange> StopMessageLoopsAsync(
        this IDikeAdmin admin, string? ring = null, CancellationToken cancellationToken = default) =>
        Calls(admin, Everything with { Ring = ring }, cancellationToken).OrderAsync(OutboxAction.StopLoops);

    private static OutboxEntryId Parse(string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return OutboxEntryId.Parse(id) ?? throw new ArgumentException($"'{id}' is not the id of an outbox entry.", nameof(id));
    }

    private static OutboxCalls Calls(IDikeAdmin admin, OutboxFilter filter, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentNullException.ThrowIfNull(filter);
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)filter.Parts, (uint)OutboxParts.All, nameof(filter));
        if (filter.PeerRing is not null)
        {
            // On the wire, an empty name selects every ring.
            AdminClient.CheckName(filter.PeerRing, nameof(filter));
        }

        return new OutboxCalls(admin, filter, cancellationToken);
    }
}
