using Dike.Storage.Files;

namespace Dike.Storage.Tests.Faults;

/// <summary>What a fault does to the operation that it hits.</summary>
internal enum FaultKind
{
    /// <summary>The operation throws; the disk works on afterwards, so that a retry would succeed.</summary>
    Error,

    /// <summary>The operation throws, and so does every later one: the process is gone.</summary>
    Crash,
}

/// <summary>
/// A disk in memory that forgets what was not synced, and that fails, tears, holds or dies on command. A write is durable once it returned; a name once its
/// directory was synced. <see cref="AfterCrash"/> gives the disk that a new process finds. Closing a file never fails, as it never does on a real disk: nothing is left to write then.
/// </summary>
internal sealed class FaultyFileSystem : IFileSystem
{
    private const int NoSpaceLeft = 28;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, FaultyFile> _names = [];
    private readonly Dictionary<string, FaultyFile> _durableNames = [];
    private readonly HashSet<string> _locks = [];
    private readonly HashSet<FaultyFile> _writers = [];

    // What happened to names since their directory was synced: a crash may keep any of it, a rename within a directory as a whole.
    private readonly List<(string Directory, Action<Dictionary<string, FaultyFile>> Change)> _unsyncedNames = [];
    private Func<string, bool> _faultAt = _ => false;
    private FaultKind _faultKind;
    private Func<byte[], byte[], byte[]> _tear = (before, _) => before;
    private Func<bool> _keepsName = () => false;
    private int _failingCall;
    private bool _isFailedCallDone;
    private bool _failsForSpace;
    private bool _dead;
    private volatile TaskCompletionSource? _heldWrites;
    private int _batchWrites;
    private int _awaitedBatchWrites;
    private TaskCompletionSource _batchesWritten = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _writeEntered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether no file can grow any more; what is written into the length that a file has goes on.</summary>
    public bool IsFull { get; set; }

    /// <summary>What the disk says it has left.</summary>
    public long Free { get; set; } = long.MaxValue;

    /// <summary>Every operation that changes something, in order: <c>write 0000000001.segment 4096+8192</c>.</summary>
    public List<string> Operations { get; } = [];

    /// <summary>How many calls there were that a disk can fail: the operations, and every opening, reading, listing, locking and asking for space.</summary>
    public int Calls { get; private set; }

    /// <summary>Ends when a batch has come to the held disk.</summary>
    public Task WriteHeld => _writeEntered.Task.WaitAsync(TimeSpan.FromSeconds(30));

    /// <summary>Whether an operation writes a batch of the journal, not a segment that is being prepared nor a document.</summary>
    public static bool IsBatchWrite(string operation) =>
        operation.StartsWith("write ", StringComparison.Ordinal) && operation.Contains(".segment ", StringComparison.Ordinal);

    /// <summary>Whether there were operations that begin so, in this order, whatever came between them; also while others are under way.</summary>
    public bool HasDone(params string[] beginnings)
    {
        lock (_gate)
        {
            int found = 0;
            foreach (string operation in Operations)
            {
                found += found < beginnings.Length && operation.StartsWith(beginnings[found], StringComparison.Ordinal) ? 1 : 0;
            }

            return found == beginnings.Length;
        }
    }

    /// <summary>Plans one fault.</summary>
    /// <param name="at">Says for each operation whether it is the one; see <see cref="Operations"/>.</param>
    /// <param name="kind">What happens.</param>
    /// <param name="tear">What is on disk after a failed write, from what was there and what should be there; by default what was there.</param>
    /// <param name="keepNames">Whether names that were not synced survive a crash.</param>
    public void Plan(Func<string, bool> at, FaultKind kind, Func<byte[], byte[], byte[]>? tear = null, bool keepNames = false) =>
        Plan(at, kind, tear, () => keepNames);

    /// <summary>Plans one fault, as above, after which some names survive a crash: <paramref name="keepsName"/> is asked for each change that was not synced, in their order.</summary>
    public void Plan(Func<string, bool> at, FaultKind kind, Func<byte[], byte[], byte[]>? tear, Func<bool> keepsName)
    {
        lock (_gate)
        {
            _faultAt = at;
            _faultKind = kind;
            _tear = tear ?? _tear;
            _keepsName = keepsName;
        }
    }

    /// <summary>Fails one of the <see cref="Calls"/>, whatever it is.</summary>
    /// <param name="number">Which, counted from 1.</param>
    /// <param name="isDone">Whether it has its effect all the same.</param>
    /// <param name="isForSpace">Whether it fails as on a full disk. Then only calls count that change something.</param>
    public void FailCall(int number, bool isDone, bool isForSpace = false) => (_failingCall, _isFailedCallDone, _failsForSpace) = (number, isDone, isForSpace);

    /// <summary>Lets writes of batches block, before anything of them is on disk; segments are prepared meanwhile.</summary>
    public void HoldWrites()
    {
        _writeEntered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _heldWrites = new TaskCompletionSource();
    }

    /// <summary>Ends when so many more batches have been written from now on.</summary>
    public Task BatchesWrittenAsync(int more)
    {
        lock (_gate)
        {
            _awaitedBatchWrites = _batchWrites + more;
            _batchesWritten = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _batchesWritten.Task.WaitAsync(TimeSpan.FromSeconds(30));
        }
    }

    public void ReleaseWrites() => _heldWrites?.TrySetResult();

    /// <summary>The disk without what was never synced.</summary>
    public FaultyFileSystem AfterCrash()
    {
        FaultyFileSystem disk = new();
        lock (_gate)
        {
            var names = new Dictionary<string, FaultyFile>(_durableNames);
            foreach ((string _, Action<Dictionary<string, FaultyFile>> change) in _unsyncedNames.Where(_ => _keepsName()))
            {
                change(names);
            }

            foreach ((string path, FaultyFile file) in names)
            {
                disk._names[path] = disk._durableNames[path] = new FaultyFile(disk, path, file.Content);
            }
        }

        return disk;
    }

    /// <summary>A file's bytes, for a test to look at or to damage.</summary>
    public byte[] BytesOf(string path)
    {
        lock (_gate)
        {
            return _names[Path.GetFullPath(path)].Content;
        }
    }

    /// <summary>Replaces a file's bytes, or removes the file.</summary>
    public void Damage(string path, byte[]? bytes)
    {
        path = Path.GetFullPath(path);
        lock (_gate)
        {
            if (bytes is null)
            {
                _names.Remove(path);
                _durableNames.Remove(path);
                return;
            }

            _names[path] = _durableNames[path] = new FaultyFile(this, path, bytes);
        }
    }

    /// <summary>All files and their bytes, to see that nothing changed.</summary>
    public IReadOnlyDictionary<string, string> Fingerprint() =>
        _names.ToDictionary(entry => entry.Key, entry => Convert.ToHexString(System.IO.Hashing.XxHash128.Hash(entry.Value.Content)));

    public void CreateDirectory(string path) => Call($"create-directory {Path.GetFileName(path)}", changes: true);

    public IReadOnlyList<string> FileNames(string directory)
    {
        directory = Path.GetFullPath(directory);
        lock (_gate)
        {
            if (Count($"list {Path.GetFileName(directory)}") is { } error)
            {
                throw error;
            }

            return [.. _names.Keys.Where(path => Path.GetDirectoryName(path) == directory).Select(path => Path.GetFileName(path))];
        }
    }

    public bool Exists(string path)
    {
        lock (_gate)
        {
            return _names.ContainsKey(Path.GetFullPath(path));
        }
    }

    public IStorageFile Create(string path) => OpenWriter(Do($"create {Path.GetFileName(path)}", () =>
    {
        path = Path.GetFullPath(path);
        var made = new FaultyFile(this, path, []);
        ChangeNames(path, names => names[path] = made);
        return made;
    }));

    public IStorageFile Open(string path, bool writable)
    {
        lock (_gate)
        {
            if (Count($"open {Path.GetFileName(path)}") is { } error)
            {
                throw writable ? error : ReadFault.At(path, 0, error);
            }

            FaultyFile file = _names.GetValueOrDefault(Path.GetFullPath(path)) ?? throw new FileNotFoundException("No such file.", path);
            return writable ? OpenWriter(file) : file;
        }
    }

    public void Rename(string from, string to) => Do($"rename {Path.GetFileName(to)}", () =>
    {
        (from, to) = (RequireClosed(from), RequireClosed(to));
        FaultyFile renamed = _names[from].Renamed(to);
        if (Path.GetDirectoryName(from) == Path.GetDirectoryName(to))
        {
            ChangeNames(to, names =>
            {
                names.Remove(from);
                names[to] = renamed;
            });
        }
        else
        {
            ChangeNames(to, names => names[to] = renamed);
            ChangeNames(from, names => names.Remove(from));
        }

        return true;
    });

    public void Delete(string path) => Do($"delete {Path.GetFileName(path)}", () =>
    {
        path = RequireClosed(path);
        ChangeNames(path, names => names.Remove(path));
        return true;
    });

    public void SyncDirectory(string path) => Do($"sync-directory {Path.GetFileName(path)}", () =>
    {
        path = Path.GetFullPath(path);
        foreach (string gone in _durableNames.Keys.Where(name => Path.GetDirectoryName(name) == path && !_names.ContainsKey(name)).ToList())
        {
            _durableNames.Remove(gone);
        }

        foreach ((string name, FaultyFile file) in _names.Where(entry => Path.GetDirectoryName(entry.Key) == path))
        {
            _durableNames[name] = file;
        }

        _unsyncedNames.RemoveAll(one => one.Directory == path);
        return true;
    });

    public long FreeBytes(string directory)
    {
        Call($"free-bytes {Path.GetFileName(directory)}", changes: false);
        return Free;
    }

    public IDisposable? TryLock(string path)
    {
        lock (_gate)
        {
            Call("lock", changes: true);
            return _locks.Add(path) ? new HeldLock(() => _locks.Remove(path)) : null;
        }
    }

    internal void Write(FaultyFile file, byte[] blocks, long offset)
    {
        string operation = $"write {Path.GetFileName(file.Path)} {offset}+{blocks.Length}";
        if (_heldWrites is { } held && IsBatchWrite(operation))
        {
            _writeEntered.TrySetResult();
            held.Task.GetAwaiter().GetResult();
        }

        byte[] before = file.Content;
        if (IsFull && offset + blocks.Length > before.Length)
        {
            throw new IOException("No space left on device.", NoSpaceLeft);
        }

        byte[] after = new byte[Math.Max(before.Length, offset + blocks.Length)];
        before.CopyTo(after, 0);
        blocks.CopyTo(after, offset);
        Do(operation, () => file.Content = after, () => file.Content = _tear(before, after));
    }

    internal void Sync(FaultyFile file) => Do($"sync {Path.GetFileName(file.Path)}", () => true);

    internal void CountRead(FaultyFile file, long offset)
    {
        lock (_gate)
        {
            if (Count($"read {Path.GetFileName(file.Path)}") is { } error)
            {
                throw ReadFault.At(file.Path, offset, error);
            }
        }
    }

    internal void Close(FaultyFile file)
    {
        lock (_gate)
        {
            _writers.Remove(file);
        }
    }

    private FaultyFile OpenWriter(FaultyFile file)
    {
        lock (_gate)
        {
            FaultyFile handle = file.Renamed(file.Path);
            _writers.Add(handle);
            return handle;
        }
    }

    /// <returns>The full path.</returns>
    private string RequireClosed(string path)
    {
        string full = Path.GetFullPath(path);
        Assert.False(_writers.Any(writer => writer.Path == full), $"'{full}' is open for writing, so Windows would not rename or delete it.");
        return full;
    }

    private void ChangeNames(string path, Action<Dictionary<string, FaultyFile>> change)
    {
        change(_names);
        _unsyncedNames.Add((Path.GetDirectoryName(path)!, change));
    }

    /// <returns>What this call fails with, or null.</returns>
    private IOException? Count(string call, bool changes = false) =>
        (changes || !_failsForSpace) && ++Calls == _failingCall ? new IOException($"Planned fault at '{call}'.", _failsForSpace ? NoSpaceLeft : ReadFault.InputOutputError) : null;

    private void Call(string call, bool changes)
    {
        lock (_gate)
        {
            if (Count(call, changes) is { } error)
            {
                throw error;
            }
        }
    }

    private T Do<T>(string operation, Func<T> apply, Action? applyPartly = null)
    {
        lock (_gate)
        {
            if (_dead)
            {
                throw new IOException("The disk is gone.");
            }

            Operations.Add(operation);
            if (IsBatchWrite(operation) && ++_batchWrites == _awaitedBatchWrites)
            {
                _batchesWritten.TrySetResult();
            }

            if (Count(operation, changes: true) is { } error)
            {
                _ = _isFailedCallDone ? apply() : default;
                throw error;
            }

            if (!_faultAt(operation))
            {
                return apply();
            }

            _faultAt = _ => false;
            _dead = _faultKind == FaultKind.Crash;
            applyPartly?.Invoke();
            throw new IOException($"Planned fault at '{operation}'.");
        }
    }

    private sealed class HeldLock(Action release) : IDisposable
    {
        public void Dispose() => release();
    }
}
