using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Dike.Storage.Files;

/// <summary>The operating system's files.</summary>
/// <param name="best">The best write mode to try; less than <see cref="WriteMode.DirectSynced"/> only in tests.</param>
internal sealed class SystemFileSystem(WriteMode best = WriteMode.DirectSynced) : IFileSystem
{
    /// <summary>How much of a file is freed at once.</summary>
    public const int FreedBytes = 1 << 20;

    private const int WindowsSharingViolation = unchecked((int)0x80070020);
    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;

    public void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        string? parent = Path.GetDirectoryName(Path.GetFullPath(path));
        if (parent is not null)
        {
            CreateDirectory(parent);
        }

        Directory.CreateDirectory(path);
        if (parent is not null)
        {
            SyncDirectory(parent);
        }
    }

    public IReadOnlyList<string> FileNames(string directory) =>
        [.. Directory.EnumerateFiles(directory).Select(Path.GetFileName).OfType<string>()];

    public bool Exists(string path) => File.Exists(path);

    public IStorageFile Create(string path)
    {
        File.OpenHandle(path, FileMode.Create, FileAccess.Write).Dispose();
        return SystemFile.OpenForWriting(path, best);
    }

    public IStorageFile Open(string path, bool writable) =>
        writable ? SystemFile.OpenForWriting(path, best) : SystemFile.OpenForReading(path);

    public void Rename(string from, string to) => File.Move(from, to, overwrite: true);

    public void Delete(string path) => File.Delete(path);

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

    /// <summary>A name is durable on Unix only when its directory was synced; Windows journals names and has no such call.</summary>
    public void SyncDirectory(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            UnixCalls.SyncDirectory(path);
        }
    }

    public long FreeBytes(string directory) => new DriveInfo(directory).AvailableFreeSpace;

    public IDisposable? TryLock(string path) => TryOpenLocked(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

    /// <summary>Opens a file and holds its lock: alone without sharing, otherwise together with others that share.</summary>
    /// <returns>Null if another holder is in the way.</returns>
    public static IDisposable? TryOpenLocked(string path, FileMode mode, FileAccess access, FileShare share)
    {
        try
        {
            return new FileStream(path, mode, access, share);
        }
        catch (IOException e) when (e.HResult is WindowsSharingViolation or LinuxWouldBlock or MacWouldBlock)
        {
            return null;
        }
    }
}
