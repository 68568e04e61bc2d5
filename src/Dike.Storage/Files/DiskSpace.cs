using System.Runtime.InteropServices;

namespace Dike.Storage.Files;

/// <summary>The space of the volume that holds a directory. Also compiled into the LMDB adapter.</summary>
internal static partial class DiskSpace
{
    /// <returns>The bytes that this user may still write, and the volume's size.</returns>
    public static (long Free, long Total) Of(string directory)
    {
        if (!OperatingSystem.IsWindows())
        {
            var drive = new DriveInfo(directory);
            return (drive.AvailableFreeSpace, drive.TotalSize);
        }

        // DriveInfo keeps only the drive letter, which is wrong for a volume mounted in a folder, and refuses UNC paths.
        // The system call takes both, but a UNC path must end in a separator.
        string path = Path.EndsInDirectorySeparator(directory) ? directory : directory + Path.DirectorySeparatorChar;
        if (GetDiskFreeSpace(path, out long free, out long total, out _))
        {
            return (free, total);
        }

        // Callers read zeros as "unknown". A disk in trouble fails the next write.
        return (0, 0);
    }

    [LibraryImport("kernel32.dll", EntryPoint = "GetDiskFreeSpaceExW", StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetDiskFreeSpace(string directory, out long freeForUser, out long total, out long free);
}
