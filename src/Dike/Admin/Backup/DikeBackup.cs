using Dike.Backup;

namespace Dike;

/// <summary>Creates, verifies and restores backups of a running cluster. The client needs the admin role.</summary>
public static class DikeBackup
{
    /// <summary>
    /// Writes the states, timers, outboxes and events of all rings, or of <see cref="BackupOptions.Rings"/>.
    /// The backup holds every command that was acknowledged before this call, and splits no transaction.
    /// </summary>
    /// <param name="client">A client of the cluster.</param>
    /// <param name="destination">Stays open. If it can seek, the backup starts over when a node fails midway.</param>
    /// <param name="options">What differs from the defaults.</param>
    /// <param name="cancellationToken">Abandons the backup.</param>
    /// <returns>What the backup holds.</returns>
    /// <exception cref="DikeException">The backup failed. Discard what was written; the cluster is unchanged.</exception>
    public static Task<BackupInfo> CreateAsync(
        IDikeClient client, Stream destination, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(destination);
        options ??= new BackupOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.MaxNodeMemoryBytes, BackupOptions.MinNodeMemoryBytes);
        return destination.CanWrite
            ? new BackupRun(client.Admin, destination, options, cancellationToken).RunAsync()
            : throw new ArgumentException("The stream cannot be written.", nameof(destination));
    }

    /// <summary>Reads a backup to its end and checks that it is complete and undamaged. Needs no cluster.</summary>
    /// <param name="source">Stays open.</param>
    /// <param name="progress">Told after each block.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    /// <returns>What the backup holds.</returns>
    /// <exception cref="InvalidDataException">The stream is damaged, incomplete or not a backup.</exception>
    public static async Task<BackupInfo> VerifyAsync(
        Stream source, IProgress<BackupProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(source);
        return (await BackupReader.VerifyAsync(source, progress, cancellationToken).ConfigureAwait(false)).Info;
    }

    /// <summary>
    /// Loads a backup into a new cluster of any size, whose rings are missing or empty. Calls to those rings wait until all data is loaded.
    /// The backup of another build is migrated, as in a deploy. After an interruption, call it again with the same backup.
    /// Effects and consumers start paused; see <see cref="BackupInfo.Notices"/>. <see cref="RestoreOptions.DryRun"/> only says what it would do.
    /// </summary>
    /// <param name="client">A client of the new cluster.</param>
    /// <param name="source">Must be able to seek, because it is verified before it is loaded. Stays open.</param>
    /// <param name="options">What differs from the defaults.</param>
    /// <param name="cancellationToken">Interrupts the restore.</param>
    /// <returns>What the backup holds.</returns>
    /// <exception cref="InvalidDataException">The stream is damaged, incomplete or not a backup.</exception>
    /// <exception cref="ContractMismatchException">A node's build cannot read or migrate the backup.</exception>
    /// <exception cref="DikeConfigurationException">
    /// A ring holds data, or has another machine or number of partitions. Or the forecast has warnings that are not accepted.
    /// </exception>
    public static Task<BackupInfo> RestoreAsync(
        IDikeClient client, Stream source, RestoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(source);
        if (options?.Replicas is not (null or 1 or 3 or 5))
        {
            throw new ArgumentOutOfRangeException(nameof(options), options.Replicas, "A partition has 1, 3 or 5 replicas.");
        }

        return source.CanSeek
            ? RestoreRun.RunAsync(client.Admin, source, options ?? new RestoreOptions(), cancellationToken)
            : throw new ArgumentException("A restore reads the backup twice, and this stream cannot seek. Copy it to a file first.", nameof(source));
    }
}
