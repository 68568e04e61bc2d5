namespace Dike.Node.Backups;

/// <summary>A folder or an S3 prefix. Names are relative to it, with '/' after a subfolder. Any call may block.</summary>
internal interface IBackupStore : IDisposable
{
    /// <summary>The files of a subfolder, or with "" those of the store and of its direct subfolders.</summary>
    Task<List<StoredBackup>> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>Stores a seekable stream durably. The file gets its name only when it is complete.</summary>
    Task PutAsync(string name, Stream content, Action onProgress, CancellationToken cancellationToken);

    /// <exception cref="FileNotFoundException">The store has no such file.</exception>
    Task<Stream> OpenAsync(string name, CancellationToken cancellationToken);

    Task DeleteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Frees the unfinished uploads of a subfolder, chosen by the names that they would have got.</summary>
    Task DropUploadsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken);
}
