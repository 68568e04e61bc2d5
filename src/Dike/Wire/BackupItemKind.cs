namespace Dike.Wire;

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

    /// <summary>An empty key, then an <c>OutboxHead</c>.</summary>
    OutboxHead = 5,

    /// <summary>An empty key, then an <c>OutboxItem</c>.</summary>
    Outbox = 6,

    /// <summary>An empty key, then a <c>FeedHead</c>.</summary>
    FeedHead = 7,

    /// <summary>An empty key, then a <see cref="StoredEvent"/>.</summary>
    Event = 8,

    /// <summary>Key, origin, and then the fields of a <see cref="Timer"/>. Needs backup format 5.</summary>
    TimerWithOrigin = 9,

    /// <summary>An empty key, then the tag and the slot of an erasure that no purge has finished. Needs backup format 5.</summary>
    ErasureNote = 10,

    /// <summary>An empty key, then the time and the tag of an erased key. Needs backup format 5.</summary>
    ErasedKey = 11,
}
