using System.Runtime.InteropServices;
using Dike.Paxos;
using Microsoft.Win32.SafeHandles;

namespace Dike.Storage.Files;

/// <summary>
/// The system calls that .NET does not offer: opening with O_DSYNC and O_DIRECT (its WriteThrough is O_SYNC, which also waits for the file's times),
/// syncing and locking with every failure reported, and asking who else has a file.
/// Only existing paths are opened, so that the variadic mode argument of <c>open</c> is never passed.
/// </summary>
internal static partial class UnixCalls
{
    private const int ReadOnly = 0;
    private const int ReadWrite = 2;
    private const int LinuxCloseOnExec = 0x80000;
    private const int LinuxDataSync = 0x1000;
    private const int LinuxDirectX64 = 0x4000;
    private const int LinuxDirectArm64 = 0x10000;
    private const int LinuxSetLease = 1024;
    private const int LinuxSetSignal = 10;
    private const int LinuxUrgentSignal = 23;
    private const int LinuxWriteLock = 1;
    private const int LinuxUnlock = 2;
    private const int LinuxEmptyPath = 0x1000;
    private const uint LinuxStatusOfLinks = 4;
    private const int MacFullSync = 51;
    private const int SharedLock = 1;
    private const int ExclusiveLock = 2;
    private const int NonBlockingLock = 4;
    private const int Interrupted = 4;
    private const int WrongDeviceType = 25;
    private const int MacNotSupported = 45;
    private const int InvalidArgument = 22;
    private const int NotSupported = 95;

    /// <summary>Whether the numbers above are known to be those of this machine.</summary>
    public static bool CanOpenSynced => OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>Opens an existing file for reading and synced writing.</summary>
    /// <returns>Null if the file system refuses the flags.</returns>
    public static SafeFileHandle? TryOpenSynced(string path, bool direct)
    {
        Invariant.Require(CanOpenSynced);
        int directFlag = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? LinuxDirectX64 : LinuxDirectArm64;
        int descriptor = Open(path, ReadWrite | LinuxCloseOnExec | LinuxDataSync | (direct ? directFlag : 0));
        if (descriptor >= 0)
        {
            return new SafeFileHandle(descriptor, ownsHandle: true);
        }

        int error = Marshal.GetLastPInvokeError();
        return error is InvalidArgument or NotSupported ? null : throw Failed("open", path, error);
    }

    /// <summary>Opens a file for <see cref="IsLastHandle"/>; null where that cannot be asked, or it cannot be opened.</summary>
    public static SafeFileHandle? TryOpen(string path) =>
        CanOpenSynced && Open(path, ReadWrite | LinuxCloseOnExec) is >= 0 and int descriptor ? new SafeFileHandle(descriptor, ownsHandle: true) : null;

    /// <summary>Whether a file is known to have no name any more, and to be open nowhere else: only then is a write lease granted (fcntl(2)).</summary>
    public static bool IsLastHandle(SafeFileHandle file)
    {
        // As in statx(2), on every architecture: the fields that were filled in, and the number of names.
        Span<uint> status = stackalloc uint[64];
        try
        {
            // Who broke the lease in its short life would send a signal that ends the process; this one is ignored.
            return Status(file, "", LinuxEmptyPath, LinuxStatusOfLinks, status) == 0 && (status[0] & LinuxStatusOfLinks) != 0 && status[4] == 0
                && Control(file, LinuxSetSignal, LinuxUrgentSignal) == 0 && Control(file, LinuxSetLease, LinuxWriteLock) == 0 && Control(file, LinuxSetLease, LinuxUnlock) == 0;
        }
        catch (EntryPointNotFoundException)
        {
            // A C library without statx.
            return false;
        }
    }

    public static bool TryTruncate(SafeFileHandle file, long length) => Truncate(file, length) == 0;

    public static void SyncDirectory(string path)
    {
        int descriptor = Open(path, ReadOnly);
        if (descriptor < 0)
        {
            throw Failed("open", path, Marshal.GetLastPInvokeError());
        }

        using SafeFileHandle handle = new(descriptor, ownsHandle: true);
        Sync(handle, path);
    }

    /// <summary>Replaces <see cref="RandomAccess.FlushToDisk"/>, which in .NET 10 returns normally when fsync fails.</summary>
    public static void Sync(SafeFileHandle file, string path)
    {
        // On macOS, fsync leaves data in the drive's cache. It is only the fallback for file systems that lack F_FULLFSYNC.
        // After any other failure, a second sync could succeed although the data is lost.
        int error = ErrorOf(() => OperatingSystem.IsMacOS() ? Control(file, MacFullSync, 0) : Sync(file));
        if (OperatingSystem.IsMacOS() && error is MacNotSupported or WrongDeviceType or InvalidArgument)
        {
            error = ErrorOf(() => Sync(file));
        }

        if (error != 0)
        {
            throw Failed("sync", path, error);
        }
    }

    /// <summary>Locks a file until it is closed, without waiting.</summary>
    /// <returns>Zero, or the error number.</returns>
    public static int Lock(SafeFileHandle file, bool exclusive) =>
        ErrorOf(() => LockFile(file, (exclusive ? ExclusiveLock : SharedLock) | NonBlockingLock));

    private static int ErrorOf(Func<int> call)
    {
        int error;
        do
        {
            error = call() == -1 ? Marshal.GetLastPInvokeError() : 0;
        }
        while (error == Interrupted);

        return error;
    }

    private static IOException Failed(string verb, string path, int error) =>
        new($"Cannot {verb} '{path}': {Marshal.GetPInvokeErrorMessage(error)} (error {error}).", error);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle descriptor);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Status(SafeFileHandle descriptor, string path, int flags, uint mask, Span<uint> status);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int LockFile(SafeFileHandle descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "ftruncate")]
    private static partial int Truncate(SafeFileHandle descriptor, long length);
}
