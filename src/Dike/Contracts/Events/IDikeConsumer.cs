namespace Dike;

/// <summary>
/// Gets all events of a machine, at least once and in order for each key. Register it with <c>AddConsumer</c>. Each partition's leader
/// creates it for one batch at a time, in a scope of the host's services.
/// </summary>
public interface IDikeConsumer
{
    /// <summary>Handles a batch. If it throws, its events come again after a pause, and later ones of the partition wait.</summary>
    /// <param name="events">One or more events of one partition.</param>
    /// <param name="cancellationToken">Cancelled at the timeout, at a pause, and when the node stops leading.</param>
    /// <returns>A task that ends when the events are safely handled.</returns>
    /// <exception cref="PermanentEffectException">Throw it for a bad event, which then becomes a dead letter while later ones continue.</exception>
    Task ConsumeAsync(IReadOnlyList<DikeEvent> events, CancellationToken cancellationToken);
}
