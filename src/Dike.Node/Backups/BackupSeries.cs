namespace Dike.Node.Backups;

/// <summary>The backups of one cluster in a store. It touches only files in that cluster's folder that have a series' name.</summary>
internal sealed class BackupSeries(IBackupStore store, Guid clusterId, Action onProgress, CancellationToken cancellationToken)
{
    private readonly string _folder = clusterId.ToString();

    /// <summary>Oldest first.</summary>
    public async Task<StoredBackup[]> ListAsync() =>
        StoredBackup.InOrder((await store.ListAsync(_folder, cancellationToken).ConfigureAwait(false)).Where(IsOwn));

    /// <summary>The listing must be from before the capture, so that a higher number never has older data.</summary>
    public string NameAfter(StoredBackup[] listed, BackupInfo info) => StoredBackup.NameOf(_folder, (listed.LastOrDefault()?.Number ?? 0) + 1, info);

    /// <summary>Verifies a local backup, uploads it, and verifies what the store gives back. A damaged upload is deleted.</summary>
    public async Task UploadAsync(string name, Stream local)
    {
        var progress = new BlockProgress(onProgress);
        local.Position = 0;
        BackupInfo sent = await DikeBackup.VerifyAsync(local, progress, cancellationToken).ConfigureAwait(false);
        local.Position = 0;
        await store.PutAsync(name, local, onProgress, cancellationToken).ConfigureAwait(false);
        onProgress();
        try
        {
            using Stream stored = await store.OpenAsync(name, cancellationToken).ConfigureAwait(false);
            if ((await DikeBackup.VerifyAsync(stored, progress, cancellationToken).ConfigureAwait(false)).Id != sent.Id)
            {
                throw new InvalidDataException("It is another backup.");
            }
        }
        catch (InvalidDataException error)
        {
            Task deleted = DeleteAsync(name);
            await deleted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            string remedy = deleted.IsCompletedSuccessfully ? "The file was deleted" : "Delete the file";
            throw new IOException($"The store returned other bytes for '{name}' than it was given. {remedy}, and the store needs a check.", error);
        }
    }

    /// <summary>Deletes what is both too old and surplus. The count protects the series from a wrong clock and from a long outage.</summary>
    /// <param name="earlier">The series before the backup that was just verified.</param>
    /// <param name="now">This node's time.</param>
    /// <param name="every">The time between backups.</param>
    /// <param name="keepFor">At least <paramref name="every"/>.</param>
    public async Task PruneAsync(StoredBackup[] earlier, DateTimeOffset now, TimeSpan every, TimeSpan keepFor)
    {
        List<Task> deletions = [];
        foreach (StoredBackup file in earlier.SkipLast((int)(keepFor / every)).Where(file => (now - file.CreatedAt).Duration() > keepFor))
        {
            // One locked file must not keep all later ones.
            deletions.Add(DeleteAsync(file.Name));
            await deletions[^1].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(deletions).ConfigureAwait(false);
    }

    /// <summary>Frees what killed uploads have left. A recent upload may still run, as one of 'dike backup create'.</summary>
    public Task DropUploadsAsync(DateTimeOffset now, TimeSpan olderThan) => store.DropUploadsAsync(
        _folder, name => StoredBackup.Parse(name) is var file && IsOwn(file) && (now - file.CreatedAt).Duration() > olderThan, cancellationToken);

    private bool IsOwn(StoredBackup file) => file.IsOfSeries && file.Folder == _folder;

    private async Task DeleteAsync(string name)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await store.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
        onProgress();
    }
}

/// <summary>Unlike <see cref="Progress{T}"/> it calls at once, so an exception ends the backup.</summary>
internal sealed class BlockProgress(Action onBlock) : IProgress<BackupProgress>
{
    public void Report(BackupProgress value) => onBlock();
}
