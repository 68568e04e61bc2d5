namespace Dike;

/// <summary>How far one pass over a backup has come.</summary>
/// <param name="Stage">The pass.</param>
/// <param name="Items">The keys and timers so far.</param>
/// <param name="TotalItems">All keys and timers.</param>
/// <param name="Bytes">The bytes of the backup so far.</param>
public readonly record struct BackupProgress(BackupStage Stage, long Items, long TotalItems, long Bytes);
