using Dike.Storage.Files;

namespace Dike.Node.Backups;

/// <summary>Backups in a local or mounted folder.</summary>
internal sealed class FolderStore(string root) : IBackupStore
{
    private const string Unfinished = ".partial";

    private readonly SystemFileSystem _files = new();

    public Task<List<StoredBackup>> ListAsync(string folder, CancellationToken cancellationToken) => Task.FromResult(List(folder));

    public async Task PutAsync(string name, Stream content, Action onProgress, CancellationToken cancellationToken)
    {
        string path = PathOf(name);
        string folder = Path.GetDirectoryName(path)!;
        _files.CreateDirectory(folder);
        BackupFiles.RequireSpace(folder, content.Length);
        FileStream file = BackupFiles.CreateDurable(path + Unfinished);
        try
        {
            await using (file.ConfigureAwait(false))
            {
                byte[] buffer = new byte[64 << 10];
                while (await content.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and int read)
                {
                    await file.WriteAsync(buffer.AsMemory(0, read), cancellationToken).ConfigureAwait(false);
                    onProgress();
                }

                await file.FlushAsync(cancellationToken).ConfigureAwait(false);
                RandomAccess.FlushToDisk(file.SafeFileHandle);
            }

            _files.Rename(path + Unfinished, path, overwrite: false);
        }
        finally
        {
            File.Delete(path + Unfinished);
        }

        _files.SyncDirectory(folder);
    }

    public Task<Stream> OpenAsync(string name, CancellationToken cancellationToken) => Task.FromResult<Stream>(File.OpenRead(PathOf(name)));

    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        _files.Delete(PathOf(name));
        return Task.CompletedTask;
    }

    public async Task DropUploadsAsync(string folder, Predicate<string> isAbandoned, CancellationToken cancellationToken)
    {
        foreach (string name in List(folder).Select(file => file.Name))
        {
            if (name.EndsWith(Unfinished, StringComparison.Ordinal) && isAbandoned(name[..^Unfinished.Length]))
            {
                await DeleteAsync(name, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public void Dispose()
    {
    }

    private List<StoredBackup> List(string folder)
    {
        try
        {
            var top = new DirectoryInfo(PathOf(folder));

            // Only root may read a volume's lost+found. Any other unreadable folder might hold the newest backup, and must fail the listing.
            IEnumerable<DirectoryInfo> below = folder is "" ? top.EnumerateDirectories().Where(one => one.Name != "lost+found") : [];
            return
            [
                .. from file in below.Append(top).SelectMany(one => one.EnumerateFiles())
                   where file.Exists
                   select StoredBackup.Parse(Path.GetRelativePath(root, file.FullName).Replace(Path.DirectorySeparatorChar, '/'), file.Length),
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private string PathOf(string name) => Path.GetFullPath(Path.Combine(root, name));
}
