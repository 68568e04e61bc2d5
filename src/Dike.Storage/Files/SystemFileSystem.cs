using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dike.Storage.Files;

/// <summary>The operating system's files.</summary>
/// <param name="best">The best write mode to try; less than <see cref="WriteMode.DirectSynced"/> only in tests.</param>
internal sealed class SystemFileSystem(WriteMode best = WriteMode.DirectSynced) : IFileSystem
{
    /// <summary>How much of a file is freed at once.</summary>
    public const int FreedBytes = 1 << 20;

    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;

    public void CreateDirectory(string path) => CreateDirectory(path, OwnerOnly.CreateDirectory);

    public void Restrict(string path) => OwnerOnly.Restrict(path);

    public IReadOnlyList<string> FileNames(string directory) =>
        [.. Directory.EnumerateFiles(directory).Select(Path.GetFileName).OfType<string>()];

    public IReadOnlyList<string> DirectoryNames(string directory) =>
        [.. Directory.EnumerateDirectories(directory).Select(Path.GetFileName).OfType<string>()];

    public bool Exists(string path) => File.Exists(path);

    public IStorageFile Create(string path)
    {
        SharingRetry.Default.Run(path, () => OwnerOnly.CreateFile(path)).Dispose();
        return Open(path, writable: true);
    }

    public IStorageFile Open(string path, bool writable) =>
        SharingRetry.Default.Run(path, () => writable ? SystemFile.OpenForWriting(path, best) : SystemFile.OpenForReading(path));

    public void Rename(string from, string to) => Rename(from, to, overwrite: true);

    public void Rename(string from, string to, bool overwrite)
    {
        SharingRetry.Default.Run(to, () => File.Move(from, to, overwrite));
        if (OperatingSystem.IsWindows())
        {
            SyncRenamed(to);
        }
    }

    public void Delete(string path) => SharingRetry.Default.Run(path, () => File.Delete(path));

    /// <summary>The name goes first, so nobody ever finds a part of the file. One that is still open elsewhere or has another name, as in a backup, stays whole.</summary>
    public void DeleteSlowly(string path, Action<TimeSpan> rest)
    {
        using SafeFileHandle? file = UnixCalls.TryOpen(path);
        Delete(path);
        long length = file is null ? 0 : RandomAccess.GetLength(file);
        if (length <= FreedBytes || !UnixCalls.IsLastHandle(file!))
        {
            return;
        }

        // Whatever is left goes with the handle.
        for (long begun = Stopwatch.GetTimestamp(); (length -= FreedBytes) > 0 && UnixCalls.TryTruncate(file!, length); begun = Stopwatch.GetTimestamp())
        {
            rest(Stopwatch.GetElapsedTime(begun));
        }
    }

    /// <summary>
    /// A name is durable on Unix only when its directory was synced; on Windows <see cref="Rename(string, string, bool)"/> syncs the file.
    /// </summary>
    public void SyncDirectory(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            UnixCalls.SyncDirectory(path);
        }
    }

    public long FreeBytes(string directory) => DiskSpace.Of(directory).Free;

    public IDisposable? TryLock(string path) => TryOpenLocked(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

    /// <summary>Opens a file and holds its lock: alone without sharing, otherwise together with others that share.</summary>
    /// <returns>Null if another holder is in the way.</returns>
    /// <exception cref="NotSupportedException">The file system cannot give an exclusive lock.</exception>
    public static IDisposable? TryOpenLocked(string path, FileMode mode, FileAccess access, FileShare share)
    {
        SafeFileHandle file;
        try
        {
            file = File.OpenHandle(path, mode, access, share);
        }
        catch (IOException e) when (e.HResult is SharingRetry.SharingViolation or LinuxWouldBlock or MacWouldBlock)
        {
            return null;
        }

        // On Unix, .NET ignores most lock errors, and takes no lock at all with DOTNET_SYSTEM_IO_DISABLEFILELOCKING.
        bool exclusive = share == FileShare.None;
        int error = OperatingSystem.IsWindows() ? 0 : UnixCalls.Lock(file, exclusive);
        bool isTaken = error is LinuxWouldBlock or MacWouldBlock;

        // A reader may inspect a backup on a file system without locks, because no node starts there.
        if (error == 0 || (!exclusive && !isTaken))
        {
            return file;
        }

        file.Dispose();
        return isTaken ? null : throw new NotSupportedException($"{Marshal.GetPInvokeErrorMessage(error)} (error {error}).");
    }

    /// <summary>Missing parents get the usual rights, because they may hold the directories of other users too.</summary>
    private void CreateDirectory(string path, Action<string> create)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        string? parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
        if (parent is not null)
        {
            CreateDirectory(parent, static missing => Directory.CreateDirectory(missing));
        }

        create(path);
        if (parent is not null)
        {
            SyncDirectory(parent);
        }
    }

    /// <summary>Windows caches a file's metadata, including its name, until the file is flushed.</summary>
    private void SyncRenamed(string path)
    {
        try
        {
            using IStorageFile file = Open(path, writable: true);
            file.Sync();
        }
        catch (IOException error) when (DiskFullException.IsCauseOf(error))
        {
            // Callers take a full disk to mean that the file still has its old name.
            throw new IOException($"The new name of '{path}' could not be synced: {error.Message}", error);
        }
    }
}
