using Dike.Node.Backups;
using Dike.Settings;

namespace Dike.Node;

/// <summary>Scheduled backups: the section <c>Dike:Backups</c>. Set it alike on all nodes.</summary>
public sealed class DikeBackupPlan
{
    /// <summary>A folder, or <c>s3://bucket/prefix</c> with the package Dike.Backup.S3. Default: empty, for no scheduled backups.</summary>
    public string Location { get; set; } = "";

    /// <summary>The time between backups. 1 s to 365 days. Default: 1 h.</summary>
    public TimeSpan Every { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// How long a backup is kept. As many as this time has intervals stay in any case. <see cref="Every"/> to 10,000 days. Default: 7 days.
    /// </summary>
    public TimeSpan KeepFor { get; set; } = TimeSpan.FromDays(7);

    /// <inheritdoc cref="BackupOptions.MaxNodeMemoryBytes"/>
    public long MaxNodeMemoryBytes { get; set; } = BackupOptions.DefaultNodeMemoryBytes;

    /// <summary>
    /// Whether pruning only hides a backup in an S3 bucket with versioning. Its data, erased keys too, then stays until a lifecycle rule
    /// deletes it. Default: false, so the version is deleted.
    /// </summary>
    public bool KeepVersions { get; set; }

    internal Func<S3Location, IBackupStore>? OpenS3 { get; set; }

    internal bool IsEnabled => !string.IsNullOrEmpty(Location);

    internal IBackupStore OpenStore() => S3Location.Parse(Location) is { } s3 ? OpenS3!(s3) : new FolderStore(Path.GetFullPath(Location));

    /// <summary>The rest of a sentence about a location that cannot be used, or null.</summary>
    internal string? FindFault(string dataDirectory)
    {
        string value = SettingText.Quote(Location);
        if (Location.EndsWith(StoredBackup.Extension, StringComparison.Ordinal))
        {
            return "names one backup file: give a folder or s3://bucket/prefix";
        }

        if (S3Location.IsUrl(Location))
        {
            // Another URL may hold a password, so it is not quoted.
            return S3Location.Parse(Location) is null ? "is no folder and no s3://bucket/prefix. An S3 endpoint goes into AWS_ENDPOINT_URL_S3"
                : OpenS3 is null ? $"is {value}: reference the package Dike.Backup.S3, and call AddS3Backups()"
                : null;
        }

        if (Location[0] is '~' or '$' or '%' or '"' or '\'' || Location != Location.Trim())
        {
            return $"is {value}: '~', variables, quotes and outer white space are not expanded or removed. Write the path out";
        }

        string fromData = string.IsNullOrWhiteSpace(dataDirectory) ? ".." : Path.GetRelativePath(dataDirectory, Location);
        return Path.IsPathRooted(fromData) || fromData.Split(Path.DirectorySeparatorChar)[0] == ".."
            ? null
            : $"is {value}, inside Dike:Node:DataDirectory, which you empty before a restore: choose another folder";
    }
}
