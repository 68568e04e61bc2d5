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

    /// <summary>
    /// The keys that were erased since the backup, by ring name. The restore leaves out their states, timers, effects, events, dead letters and
    /// the messages to them, and the next purge removes their stored results. An empty list says that the ring had no erasures.
    /// </summary>
    public IDictionary<string, IReadOnlyCollection<string>> ErasedKeys { get; } =
        new Dictionary<string, IReadOnlyCollection<string>>(StringComparer.Ordinal);

    /// <summary>
    /// A later backup of the same cluster. The keys that it records as erased are left out, like <see cref="ErasedKeys"/>. It has the erasures of
    /// its last 30 days, unless the key was created again. The stream is read once, and stays open.
    /// </summary>
    public Stream? NewerBackup { get; set; }

    /// <summary>Whether keys with <see cref="StateMachineAttribute.ExpireAfter"/> count as used at the load, by the client's clock.</summary>
    public bool RestartIdleTimes { get; set; }

    /// <summary>Whether the restore ends with its <see cref="BackupInfo.Forecast"/>, and writes nothing.</summary>
    public bool DryRun { get; set; }

    /// <summary>
    /// Gets the forecast before anything is written. If it throws, the restore ends with that exception.
    /// If it takes so long that more keys would expire, it is called again with the new forecast.
    /// </summary>
    public Func<DikeRestoreForecast, CancellationToken, Task>? OnForecast { get; set; }

    /// <summary>Whether the restore continues in spite of <see cref="DikeRestoreForecast.Warnings"/>.</summary>
    public bool AcceptWarnings { get; set; }
}
