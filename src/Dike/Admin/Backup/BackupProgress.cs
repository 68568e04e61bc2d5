namespace Dike;

/// <summary>How far one pass over a backup has come.</summary>
/// <param name="Stage">The pass.</param>
/// <param name="Items">The items so far: keys, timers, idempotency keys, and the contents of outboxes and event logs.</param>
/// <param name="TotalItems">All items.</param>
/// <param name="Bytes">The bytes of the backup so far.</param>
public readonly record struct BackupProgress(BackupStage Stage, long Items, long TotalItems, long Bytes);
