using Dike.Storage.Files;

namespace Dike.Node.Backups;

/// <summary>Local files for backups. A backup holds all data unencrypted, so only its owner may read it.</summary>
internal static class BackupFiles
{
    private const long ReservedBytes = 256 << 20;

    /// <summary>Writes through, because syncing everything at the end would stall a node that shares the disk.</summary>
    public static FileStream CreateDurable(string path) => Create(path, FileOptions.WriteThrough);

    /// <summary>A file that is gone when it is closed, or when its process is killed.</summary>
    public static FileStream CreateTemporary(string directory)
    {
        string path = Path.Combine(directory, $"dike-backup-{Guid.NewGuid():N}.tmp");
        FileStream file = Create(path, FileOptions.DeleteOnClose);
        if (!OperatingSystem.IsWindows())
        {
            File.Delete(path);
        }

        return file;
    }

    /// <summary>A node's journal may be on the same volume, and a node with a full disk takes no commands.</summary>
    public static void RequireSpace(string directory, long bytes)
    {
        (long free, long total) = DiskSpace.Of(directory);
        if (total > 0 && free - bytes < ReservedBytes)
        {
            throw new IOException($"The backup would leave less than {ReservedBytes >> 20} MiB free in '{directory}'. Free some space there.");
        }
    }

    private static FileStream Create(string path, FileOptions kind)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Options = kind, BufferSize = 4 << 20 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }
}
