using Dike.Storage.Files;

namespace Dike.Testing.Virtual;

/// <summary>A sound disk in memory, for a virtual node's documents and snapshots.</summary>
internal sealed class MemoryFiles : IFileSystem
{
    private readonly SortedDictionary<string, MemoryStream> _files = new(StringComparer.Ordinal);

    public IEnumerable<string> Paths => _files.Keys;

    public void CreateDirectory(string path)
    {
    }

    public IReadOnlyList<string> FileNames(string directory) =>
        [.. _files.Keys.Where(path => Path.GetDirectoryName(path) == directory).Select(path => Path.GetFileName(path))];

    public bool Exists(string path) => _files.ContainsKey(path);

    public IStorageFile Create(string path) => new OpenFile(path, _files[path] = new MemoryStream());

    public IStorageFile Open(string path, bool writable) => new OpenFile(path, Find(path));

    public void Rename(string from, string to)
    {
        _files[to] = Find(from);
        _files.Remove(from);
    }

    public void Delete(string path) => _files.Remove(path);

    public void SyncDirectory(string path)
    {
    }

    public long FreeBytes(string directory) => 1L << 40;

    public IDisposable? TryLock(string path) => Stream.Null;

    private MemoryStream Find(string path) => _files.GetValueOrDefault(path) ?? throw new FileNotFoundException(null, path);

    private sealed class OpenFile(string path, MemoryStream content) : IStorageFile
    {
        public string Path => path;

        public long Length => content.Length;

        public int Read(Span<byte> into, long offset)
        {
            content.Position = offset;
            return content.Read(into);
        }

        public void Write(ReadOnlySpan<byte> blocks, long offset)
        {
            content.Position = offset;
            content.Write(blocks);
        }

        public void Sync()
        {
        }

        public void Dispose()
        {
        }
    }
}
