namespace Dike.Node.Replicated;

/// <summary>One record as a backup holds it.</summary>
internal readonly record struct BackupItem(BackupItemKind Kind, string Key, ReadOnlyMemory<byte> Body);
