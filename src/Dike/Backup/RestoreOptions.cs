namespace Dike;

/// <summary>Options of <see cref="DikeBackup.RestoreAsync"/>.</summary>
public sealed class RestoreOptions
{
    /// <summary>Told after each block.</summary>
    public IProgress<BackupProgress>? Progress { get; set; }

    /// <summary>Replicas of the rings that the restore creates: 1, 3 or 5. Default: as in the backup, or fewer if the cluster is too small.</summary>
    public int? Replicas { get; set; }

    /// <summary>New partition counts, by ring name. Each must be a multiple of the count in the backup. Other rings keep theirs.</summary>
    public IDictionary<string, int> Partitions { get; } = new Dictionary<string, int>(StringComparer.Ordinal);
}
