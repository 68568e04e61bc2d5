namespace Dike;

/// <summary>A pending message or effect, or a dead letter.</summary>
/// <param name="Id">Names it for a retry or a discard. It changes when the entry becomes a dead letter or stops being one.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Ring">The ring that holds it.</param>
/// <param name="Key">The key of that ring that it belongs to.</param>
/// <param name="Method">The wire name of the command or effect.</param>
public sealed record DikeOutboxEntry(string Id, OutboxEntryKind Kind, string Ring, string Key, string Method)
{
    /// <summary>Whether it has failed, and stays until an operator retries or discards it.</summary>
    public bool IsDeadLetter { get; init; }

    /// <summary>The ring of a message's target, or of a received message's sender; otherwise null.</summary>
    public string? PeerRing { get; init; }

    /// <summary>The key in <see cref="PeerRing"/>, or null.</summary>
    public string? PeerKey { get; init; }

    /// <summary>The <see cref="EffectContext.Id"/> of an effect or its result, or the id of a parked event; otherwise null.</summary>
    public Guid? EffectId { get; init; }

    /// <summary>How long it has had this <see cref="Id"/>.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>The attempts of an effect, or the current leader's failed deliveries in a row to a message's partition.</summary>
    public int Attempts { get; init; }

    /// <summary>Why it last failed, or null.</summary>
    public string? LastError { get; init; }
}
