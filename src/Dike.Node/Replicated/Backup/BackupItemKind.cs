namespace Dike.Node.Replicated;

/// <summary>The first byte of an item, after its length. Ordinals of backup files and of the log: never reused.</summary>
internal enum BackupItemKind : byte
{
    /// <summary>Key, exported state.</summary>
    State = 1,

    /// <summary>Key, due time, method, arguments. A schedule has its due time inverted, and its times before the arguments.</summary>
    Timer = 2,

    /// <summary>An empty key, then an idempotency record.</summary>
    Idempotency = 3,

    /// <summary>An empty key, then the text of a layout that idempotency records name.</summary>
    Layout = 4,

    /// <summary>An empty key, then an <see cref="Replicated.OutboxHead"/>.</summary>
    OutboxHead = 5,

    /// <summary>An empty key, then an <see cref="OutboxItem"/>.</summary>
    Outbox = 6,

    /// <summary>An empty key, then a <see cref="Replicated.FeedHead"/>.</summary>
    FeedHead = 7,

    /// <summary>An empty key, then a <see cref="Dike.Wire.StoredEvent"/>.</summary>
    Event = 8,
}
