namespace Dike.Storage.Files;

/// <summary>
/// The operating system's files for who only looks. So the same code that opens a journal for a node can run on a directory that must stay as it is: what would change
/// anything is refused, a directory that is not there reads as an empty one, and what a crash left half written is not there, because a start deletes or overwrites it.
/// </summary>
/// <param name="onRead">Told how many bytes were read, each time; may throw to end the reading.</param>
internal sealed class ReadOnlyFileSystem(Action<int> onRead) : IFileSystem
{
    private const string NewSuffix = ".new";
    private readonly SystemFileSystem _files = new();

    public void CreateDirectory(string path)
    {
    }

    public void OpenDirectory(string path)
    {
    }

    public IReadOnlyList<string> FileNames(string directory) =>
        Directory.Exists(directory) ? [.. _files.FileNames(directory).Where(name => !name.EndsWith(NewSuffix, StringComparison.Ordinal))] : [];

    public bool Exists(string path) => _files.Exists(path);

    public IStorageFile Create(string path) => throw new ChangeRefusedException(path);

    public IStorageFile Open(string path, bool writable) =>
        writable ? throw new ChangeRefusedException(path) : new ReadOnlyFile(SystemFile.OpenForReading(path), onRead);

    public void Rename(string from, string to) => throw new ChangeRefusedException(from);

    public void Delete(string path) => throw new ChangeRefusedException(path);

    public void SyncDirectory(string path) => throw new ChangeRefusedException(path);

    public long FreeBytes(string directory) => 0;

    /// <summary>Shares the lock with other readers. A directory without the lock's file is a copy, or was never used: nobody holds it.</summary>
    public IDisposable? TryLock(string path) =>
        Exists(path) ? SystemFileSystem.TryOpenLocked(path, FileMode.Open, FileAccess.Read, FileShare.Read) : Stream.Null;

    private sealed class ReadOnlyFile(SystemFile file, Action<int> onRead) : IStorageFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> into, long offset)
        {
            int read = file.Read(into, offset);
            onRead(read);
            return read;
        }

        public void Write(ReadOnlySpan<byte> blocks, long offset) => throw new ChangeRefusedException(Path);

        public void Sync() => throw new ChangeRefusedException(Path);

        public void Dispose() => file.Dispose();
    }
}

/// <summary>Something was to be changed in a directory that is only read.</summary>
/// <param name="path">What.</param>
internal sealed class ChangeRefusedException(string path) : IOException($"'{path}' was to be changed, but its directory is only read.");
