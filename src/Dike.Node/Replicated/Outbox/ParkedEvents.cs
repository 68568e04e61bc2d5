using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// An index of the dead letters that are parked events, by consumer. Such a letter stays among the dead letters until its consumer has handled
/// it. An operator's retry only clears its failure.
/// </summary>
internal sealed class ParkedEvents
{
    /// <summary>Stands before a consumer's name where that of a ring or a method is expected.</summary>
    public const string Prefix = "consumer:";

    private readonly Dictionary<string, (HashSet<Guid> Events, SortedSet<long> Retried)> _byConsumer = new(StringComparer.Ordinal);

    /// <summary>The peer ring lets an operator's filter select one consumer.</summary>
    public static OutboxItem ToLetter(StoredEvent parked, string consumer) => new(WorkKind.ParkedEvent, parked.Key, parked.Type, parked.Data)
    {
        PeerRing = Prefix + consumer,
        PeerKey = consumer,
        EffectId = parked.Id,
        Source = (parked.Salt, parked.Sequence),
        Time = parked.Time,
    };

    public static StoredEvent ToEvent(OutboxItem letter) =>
        new(letter.Source.Sequence, letter.Source.Outbox, letter.Time, letter.Key, letter.Method, letter.Arguments);

    public int CountOf(string consumer) => _byConsumer.GetValueOrDefault(consumer).Events?.Count ?? 0;

    public bool Contains(string consumer, Guid id) => _byConsumer.GetValueOrDefault(consumer).Events?.Contains(id) ?? false;

    /// <summary>The sequence of the first letter after another that waits for its retry, or 0.</summary>
    public long NextRetry(string consumer, long after) =>
        _byConsumer.GetValueOrDefault(consumer).Retried is { Count: > 0 } retried ? retried.FirstOrDefault(sequence => sequence > after) : 0;

    public void Note(OutboxItem letter, bool isAdded)
    {
        _byConsumer.TryAdd(letter.PeerKey, ([], []));
        (HashSet<Guid> events, SortedSet<long> retried) = _byConsumer[letter.PeerKey];
        if (!isAdded)
        {
            events.Remove(letter.EffectId);
            retried.Remove(letter.Sequence);
            return;
        }

        events.Add(letter.EffectId);
        if (letter.Failure is null)
        {
            retried.Add(letter.Sequence);
        }
    }
}
