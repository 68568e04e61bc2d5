using Dike.Outboxes;
using Dike.Wire;

namespace Dike;

/// <summary>Administration of the consumers of events. The client needs the admin role.</summary>
public static class DikeConsumerAdmin
{
    /// <summary>Asks the leader of every partition for its consumers.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="ring">The ring. Default: all.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The consumers, and the partitions that did not answer within the client's timeout.</returns>
    public static Task<DikeConsumerReport> GetConsumersAsync(
        this IDikeAdmin admin, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).ListAsync();

    /// <summary>Cancels a consumer's running batches, and starts no more. Its events are kept. A removed consumer stays removed.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="name">The consumer.</param>
    /// <param name="ring">The ring. Default: all that have the consumer now.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    /// <exception cref="DikeConfigurationException">There is no such ring or consumer.</exception>
    public static Task<DikeConsumerChange> PauseConsumerAsync(
        this IDikeAdmin admin, string name, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).OrderAsync(ConsumerAction.Pause, name);

    /// <summary>Lets a paused or removed consumer continue, at the oldest retained events that it has not handled.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="name">The consumer.</param>
    /// <param name="ring">The ring. Default: all that have the consumer now.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    /// <exception cref="DikeConfigurationException">There is no such ring or consumer.</exception>
    public static Task<DikeConsumerChange> ResumeConsumerAsync(
        this IDikeAdmin admin, string name, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).OrderAsync(ConsumerAction.Resume, name);

    /// <summary>Stops a consumer, and keeps no more events for it. <b>It may lose those that it has not handled.</b></summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="name">The consumer.</param>
    /// <param name="ring">The ring. Required if several have a consumer of that name.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    /// <exception cref="DikeConfigurationException">There is no such ring or consumer.</exception>
    public static Task<DikeConsumerChange> RemoveConsumerAsync(
        this IDikeAdmin admin, string name, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).OrderAsync(ConsumerAction.Remove, name);

    /// <summary><b>Makes a consumer pass over one event for good.</b> Other consumers and readers still get it.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="name">The consumer.</param>
    /// <param name="eventId">A <see cref="DikeFailingEvent.Id"/>. Nothing changes unless it is the consumer's next in its partition.</param>
    /// <param name="ring">The ring. Default: all that have the consumer now.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    /// <exception cref="DikeConfigurationException">There is no such ring or consumer.</exception>
    public static Task<DikeConsumerChange> SkipConsumerEventAsync(
        this IDikeAdmin admin, string name, Guid eventId, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).OrderAsync(ConsumerAction.Skip, name, eventId);

    /// <summary>Moves a paused consumer back, so that it gets retained events again when it is resumed. It never moves forward.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="name">The consumer.</param>
    /// <param name="from">The <see cref="DikeEvent.Time"/> from which events come again, or null for all that are retained.</param>
    /// <param name="ring">The ring. Required if several have a consumer of that name.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>What was done, and the partitions that did not confirm it.</returns>
    /// <exception cref="DikeConfigurationException">The consumer is unknown or not paused, or events since that time were dropped.</exception>
    public static Task<DikeConsumerChange> RewindConsumerAsync(
        this IDikeAdmin admin, string name, DateTimeOffset? from, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).OrderAsync(ConsumerAction.Rewind, name, from: from);

    /// <summary>Lets a consumer continue without the events that it has missed, and clears <see cref="DikeConsumerStatus.MissedUntil"/>.</summary>
    /// <inheritdoc cref="PauseConsumerAsync"/>
    public static Task<DikeConsumerChange> AcceptConsumerGapAsync(
        this IDikeAdmin admin, string name, string? ring = null, CancellationToken cancellationToken = default) =>
        new ConsumerCalls(admin, ring, cancellationToken).OrderAsync(ConsumerAction.AcceptGap, name);
}
