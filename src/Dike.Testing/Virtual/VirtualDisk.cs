using Dike.Storage.Files;

namespace Dike.Testing.Virtual;

/// <summary>
/// A virtual node's files. It keeps what <see cref="IFileSystem"/> promises and no more: a write that has not returned may be torn, and a
/// name that was not synced may be lost.
/// </summary>
internal sealed class VirtualDisk(DeterministicRandom random) : IFileSystem
{
    private const int NoSpaceLeft = 28;

    private readonly SortedDictionary<string, FileContent> _files = new(StringComparer.Ordinal);
    private readonly List<NameChange> _unsynced = [];

    public IEnumerable<string> Paths => _files.Keys;

    /// <summary>The space that is left, or null for plenty. At 0 no file grows.</summary>
    public long? Free { get; set; }

    /// <summary>Asked before each change, with its path, whether the process dies there.</summary>
    public Func<string, bool>? DiesAt { get; set; }

    /// <summary>Gets the disk as the process left it. The dead process finishes its event on this one, which nobody reads again.</summary>
    public Action<VirtualDisk>? OnDeath { get; set; }

    /// <summary>Null for a disk whose calls do what they should. A clone has none.</summary>
    public IDiskFaults? Faults { get; set; }

    /// <summary>Null until a process has opened it.</summary>
    public VirtualRecords? Records { get; private set; }

    public VirtualCrashMemory CrashMemory { get; set; } = new();

    /// <summary>It has no log of its own, so any end of a process loses what was not flushed.</summary>
    public VirtualRecords OpenRecords()
    {
        Records = Records?.AfterCrash(random) ?? new();
        (Records.IsFull, Records.Changing) = (() => Free == 0, () => BeforeChange(Node.Stored.RecordStoreSetup.FolderName));
        return Records;
    }

    /// <summary>Each directory forgets any number of its last unsynced changes.</summary>
    public void LosePower()
    {
        CrashMemory = new();
        foreach (IGrouping<string?, NameChange> directory in _unsynced.GroupBy(change => change.Directory))
        {
            IEnumerable<NameChange> lost = directory.Reverse().Take(random.Next(directory.Count() + 1));
            foreach ((string path, FileContent? content) in lost.SelectMany(change => change.Before))
            {
                Name(path, content);
            }
        }

        _unsynced.Clear();
    }

    public bool IsSynced(string path) => !_unsynced.Exists(change => change.Before.Any(name => name.Path == path));

    public void CreateDirectory(string path)
    {
    }

    public IReadOnlyList<string> FileNames(string directory)
    {
        Faults?.BeforeCall();
        return [.. _files.Keys.Where(path => Path.GetDirectoryName(path) == directory).Select(path => Path.GetFileName(path))];
    }

    public IReadOnlyList<string> DirectoryNames(string directory) =>
    [
        .. _files.Keys.Select(path => Path.GetRelativePath(directory, path).Split(Path.DirectorySeparatorChar))
            .Where(parts => parts is [not "..", _, ..]).Select(parts => parts[0]).Distinct(),
    ];

    public bool Exists(string path) => _files.ContainsKey(path);

    public IStorageFile Create(string path)
    {
        Change((path, new FileContent()));
        return new OpenFile(this, path, Find(path));
    }

    public IStorageFile Open(string path, bool writable)
    {
        Faults?.BeforeCall();
        return new OpenFile(this, path, Find(path));
    }

    public void Rename(string from, string to) => Change((to, Find(from)), (from, null));

    public void Delete(string path) => Change((path, null));

    public void SyncDirectory(string path)
    {
        BeforeChange(path);
        _unsynced.RemoveAll(change => change.Directory == path);
    }

    public long FreeBytes(string directory)
    {
        Faults?.BeforeCall();
        return Faults?.FreeBytes() ?? Free ?? 1L << 40;
    }

    public IDisposable? TryLock(string path) => Stream.Null;

    /// <summary>The bytes of a file. Reading or changing them is no call of the disk.</summary>
    public FileContent Find(string path) => _files.GetValueOrDefault(path) ?? throw new FileNotFoundException(null, path);

    private void Change(params (string Path, FileContent? Content)[] names)
    {
        BeforeChange(names[0].Path);
        _unsynced.Add(new NameChange([.. names.Select(name => (name.Path, _files.GetValueOrDefault(name.Path)))]));
        Array.ForEach(names, name => Name(name.Path, name.Content));
    }

    private void Name(string path, FileContent? content)
    {
        if (content is null)
        {
            _files.Remove(path);
        }
        else
        {
            _files[path] = content;
        }
    }

    private void Write(string path, FileContent content, ReadOnlySpan<byte> blocks, long offset)
    {
        if (Free == 0 && offset + blocks.Length > content.Length)
        {
            throw new IOException("No space left on the simulated disk.", NoSpaceLeft);
        }

        if (DiesAt?.Invoke(path) == true)
        {
            content.Tear(blocks, offset, random);
            Die();
        }

        if (Faults is null)
        {
            content.Write(blocks, offset);
        }
        else
        {
            Faults.Write(content, blocks, offset);
        }
    }

    private void BeforeChange(string path)
    {
        Faults?.BeforeCall();
        if (DiesAt?.Invoke(path) == true)
        {
            Die();
        }
    }

    private void Die()
    {
        (DiesAt, Free) = (null, null);
        OnDeath!(Clone());
    }

    public VirtualDisk Clone()
    {
        var left = new VirtualDisk(random) { Records = Records?.AfterCrash(random) };
        Dictionary<FileContent, FileContent> copies = [];
        foreach ((string path, FileContent content) in _files)
        {
            left.Name(path, Copy(content));
        }

        left._unsynced.AddRange(_unsynced.Select(change => new NameChange([.. change.Before.Select(name => (name.Path, Copy(name.Content)))])));
        return left;

        FileContent? Copy(FileContent? content) => content is null ? null : copies.GetValueOrDefault(content) ?? (copies[content] = content.Copy());
    }

    /// <summary>What some names meant before one atomic change.</summary>
    private sealed record NameChange((string Path, FileContent? Content)[] Before)
    {
        public string? Directory { get; } = Path.GetDirectoryName(Before[0].Path);
    }

    private sealed class OpenFile(VirtualDisk disk, string path, FileContent content) : IStorageFile
    {
        public string Path => path;

        public long Length => content.Length;

        public int Read(Span<byte> into, long offset)
        {
            disk.Faults?.BeforeCall();
            return content.Read(into, offset);
        }

        public void Write(ReadOnlySpan<byte> blocks, long offset) => disk.Write(path, content, blocks, offset);

        public void Sync() => disk.BeforeChange(path);

        public void Dispose()
        {
        }
    }
}
