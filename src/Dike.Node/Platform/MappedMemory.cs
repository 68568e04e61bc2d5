using System.IO.MemoryMappedFiles;
using Dike.Storage.Files;

namespace Dike.Node;

/// <summary>
/// A mapped file, which is never synced. The operating system has its last content for as long as it runs, so the file begins with the time at
/// which that has started.
/// </summary>
internal sealed class MappedMemory : ICrashMemory
{
    private const int FileBytes = (ICrashMemory.Length + 1) * sizeof(long);

    /// <summary>No machine restarts as quickly.</summary>
    private const long SameStartMs = 2_000;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;

    private MappedMemory(string path)
    {
        byte[] content = File.Exists(path) ? File.ReadAllBytes(path) : [];
        if (content.Length != FileBytes || Math.Abs((double)BitConverter.ToInt64(content) - MachineStartMs) > SameStartMs)
        {
            // Written whole, because a store into a hole would end the process on a full disk.
            using FileStream empty = OwnerOnly.CreateFile(path);
            empty.Write(new byte[FileBytes]);
        }

        var stream = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        _file = MemoryMappedFile.CreateFromFile(stream, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: false);
        _view = _file.CreateViewAccessor();
        Renew();
    }

    private static long MachineStartMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - Environment.TickCount64;

    public long this[int index]
    {
        get => _view.ReadInt64((index + 1L) * sizeof(long));
        set => _view.Write((index + 1L) * sizeof(long), value);
    }

    /// <returns>Null if the disk is full, or cannot map files.</returns>
    public static MappedMemory? TryOpen(string path)
    {
        try
        {
            return new MappedMemory(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Renew()
    {
        // An idle node leaves the page clean.
        if (Math.Abs(_view.ReadInt64(0) - MachineStartMs) > SameStartMs / 2)
        {
            _view.Write(0, MachineStartMs);
        }
    }

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }
}
