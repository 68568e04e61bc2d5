using Dike.Backup.S3;
using Dike.Node.Backups;

namespace Dike.Cli.Backup;

/// <summary>What the tool takes for a backup: a file, a folder, an S3 object whose name ends in .dikebak, or an S3 prefix.</summary>
internal static class BackupLocation
{
    /// <summary>The rest of a sentence about a location that cannot be read, or null.</summary>
    public static string? FindFault(string location) =>
        Path.Exists(location) || S3Location.Parse(location) is not null ? null : "is not a file, a folder or s3://bucket/prefix";

    /// <summary>Whether it holds backups, as opposed to being one.</summary>
    public static bool IsFolder(string location) =>
        S3Location.Parse(location) is { } s3 ? !s3.Key.EndsWith(StoredBackup.Extension, StringComparison.Ordinal) : Directory.Exists(location);

    /// <summary>Opens the backup, or a folder's newest one, as a local file. Only a pipe cannot seek. A download is deleted on closing.</summary>
    public static async Task<FileStream> OpenAsync(string location, Terminal terminal, CancellationToken cancellationToken)
    {
        if (IsFolder(location))
        {
            location = Join(location, Newest(location, await ListAsync(location, cancellationToken)).Name);
            await terminal.Error.WriteLineAsync(PlainText.Escape($"The newest backup is {location}"));
        }

        if (S3Location.Parse(location) is null)
        {
            return File.OpenRead(location);
        }

        using IBackupStore store = OpenStore(location, out string? name);
        await using Stream remote = await store.OpenAsync(name!, cancellationToken);
        await terminal.Error.WriteLineAsync($"Downloading to a temporary file in {Path.GetTempPath()}");
        FileStream file = BackupFiles.CreateTemporary(Path.GetTempPath());
        try
        {
            await remote.CopyToAsync(file, cancellationToken);
            file.Position = 0;
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens a folder or a prefix. For an S3 object it opens the prefix above, and gives the object's name.</summary>
    public static IBackupStore OpenStore(string location, out string? name)
    {
        name = null;
        if (S3Location.Parse(location) is not { } s3)
        {
            return new FolderStore(location);
        }

        if (!IsFolder(location))
        {
            name = s3.Key.Split('/')[^1];
            s3 = s3 with { Key = s3.Key[..^name.Length].TrimEnd('/') };
        }

        return new S3Store(s3);
    }

    public static async Task<StoredBackup[]> ListAsync(string folder, CancellationToken cancellationToken)
    {
        using IBackupStore store = OpenStore(folder, out _);
        List<StoredBackup> files = await store.ListAsync("", cancellationToken);
        return StoredBackup.InOrder(files.Where(file => file.Name.EndsWith(StoredBackup.Extension, StringComparison.Ordinal)));
    }

    public static string Join(string folder, string name) => $"{folder.TrimEnd('/', Path.DirectorySeparatorChar)}/{name}";

    /// <summary>Never guesses between clusters: the latest file may be from a trial restore, or from the empty cluster to restore.</summary>
    private static StoredBackup Newest(string folder, StoredBackup[] files)
    {
        string? fault = files switch
        {
            [] => throw new FileNotFoundException($"'{folder}' holds no backup. Check the location."),
            [_] => null,
            _ when files[0].Folder != files[^1].Folder => "backups in several folders, as of several clusters. Name one folder or one file",
            _ when files.Any(file => !file.IsOfSeries) => "backups whose names do not tell their order. Name one file",
            _ when files.Any(file => file.CreatedAt > files[^1].CreatedAt) => "backups whose numbers and times disagree. Name one file",
            _ => null,
        };
        return fault is null ? files[^1] : throw new UsageException($"'{folder}' holds {fault}; 'dike backup list' shows them.");
    }
}
