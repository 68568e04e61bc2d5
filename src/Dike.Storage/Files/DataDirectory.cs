using Dike.Storage.Files;

namespace Dike.Storage;

/// <summary>
/// A node's directory: a lock that keeps a second process out, small named documents (identity, membership), and the place of the journal.
/// A document is replaced as a whole or not at all, and is durable when <see cref="WriteDocument"/> returns. Opened by the node, first of all; safe from any thread.
/// </summary>
public sealed class DataDirectory : IDisposable
{
    private const string DocumentSuffix = ".dike";
    private const string NewSuffix = ".new";
    internal const string LockName = "lock";
    private const int MaxNameLength = 64;
    private readonly Lock _documents = new();
    private readonly IDisposable _lock;
    private long _draftBytes;
    private bool _closed;

    private DataDirectory(string path, IFileSystem files, IDisposable heldLock)
    {
        Location = path;
        Files = files;
        _lock = heldLock;
    }

    /// <summary>The full path.</summary>
    public string Location { get; }

    internal IFileSystem Files { get; }

    /// <summary>The length in bytes of the largest snapshot that was saved or read since the directory was opened.</summary>
    internal long LargestSnapshot { get => Interlocked.Read(ref field); set => Interlocked.Exchange(ref field, value); }

    /// <summary>How much space the journal leaves for the next snapshot: as much as the largest takes, less what is written of it already.</summary>
    internal long SnapshotReserve => Math.Max(0, LargestSnapshot - Interlocked.Read(ref _draftBytes));

    /// <summary>Deletes files that only save work; for who lacks space. Set when the snapshots are opened.</summary>
    internal Action MakeRoom { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = static () => { };

    /// <summary>What is written of snapshots that are not complete has grown by so many bytes, or shrunk.</summary>
    internal void NoteDraft(long bytes) => Interlocked.Add(ref _draftBytes, bytes);

    /// <summary>Opens the directory, makes it if it does not exist, and locks it.</summary>
    /// <param name="path">The directory.</param>
    /// <returns>The open directory; disposing it releases the lock.</returns>
    /// <exception cref="IOException">Another process has it open, or it cannot be made or written; the message says which. Nothing was changed.</exception>
    public static DataDirectory Open(string path) => Open(path, new SystemFileSystem());

    internal static DataDirectory Open(string path, IFileSystem files)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        string full = Path.GetFullPath(path);
        IDisposable? held;
        try
        {
            files.OpenDirectory(full);
            held = files.TryLock(Path.Combine(full, LockName));
        }
        catch (NotSupportedException e)
        {
            throw new IOException($"The data directory '{full}' cannot be locked: {e.Message} Move it to a file system that supports flock.", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw files.Exists(full) ? new IOException($"The data directory '{full}' is a file. Name a directory.", e) : NotWritable(full, e);
        }

        if (held is null)
        {
            throw new IOException($"The data directory '{full}' is in use by another process. Give each node its own directory, or stop the other one.");
        }

        var directory = new DataDirectory(full, files, held);
        try
        {
            SettingAside.Finish(directory);
            directory.DeleteUnfinishedDocuments();
            return directory;
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Opens the directory to look at it: nothing in it changes, and no lock is made where none is.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="files">Its files.</param>
    /// <param name="keepsOut">Whether no node can start while this is open. Other readers can.</param>
    /// <param name="isInUse">Whether a process uses it now.</param>
    internal static DataDirectory OpenToRead(string path, ReadOnlyFileSystem files, bool keepsOut, out bool isInUse)
    {
        string full = Path.GetFullPath(path);
        IDisposable? held = files.TryLock(Path.Combine(full, LockName));
        isInUse = held is null;
        if (!keepsOut)
        {
            held?.Dispose();
        }

        return new DataDirectory(full, files, held ?? Stream.Null);
    }

    /// <summary>Looks for a document on the real disk, without making or locking the directory.</summary>
    internal static bool HasDocument(string path, string name) => File.Exists(Path.Combine(path, name + DocumentSuffix));

    /// <summary>The names of the documents that are there, in order.</summary>
    internal IReadOnlyList<string> DocumentNames() =>
    [
        .. Files.FileNames(Location)
            .Where(name => name.EndsWith(DocumentSuffix, StringComparison.Ordinal))
            .Select(name => name[..^DocumentSuffix.Length])
            .Where(IsName)
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Reads a document.</summary>
    /// <param name="name">Its name: 1 to 64 of <c>a-z</c>, <c>0-9</c>, <c>-</c>.</param>
    /// <returns>Its content, or null if it was never written.</returns>
    /// <exception cref="LogDamagedException">It is damaged or of another format.</exception>
    public byte[]? ReadDocument(string name)
    {
        string path = DocumentPath(name);
        lock (_documents)
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            if (!Files.Exists(path))
            {
                return null;
            }

            using IStorageFile file = Files.Open(path, writable: false);
            byte[] bytes = new byte[checked((int)file.Length)];
            int read = file.Read(bytes, 0);
            return DocumentFormat.Read(bytes.AsSpan(0, read), name, out string? fault) ??
                throw new LogDamagedException(
                    $"The document '{path}' cannot be used: {fault}. {LogDamagedException.WhatToDo}", path, 0)
                {
                    IsLoss = !DocumentFormat.IsOfAnotherRelease(bytes.AsSpan(0, read)),
                };
        }
    }

    /// <summary>Writes a document in place of the one that has this name. It is durable when this returns, and the old one is intact until then.</summary>
    /// <param name="name">Its name: 1 to 64 of <c>a-z</c>, <c>0-9</c>, <c>-</c>.</param>
    /// <param name="content">Its content.</param>
    /// <exception cref="DiskFullException">There is no space for it. It can be tried again.</exception>
    /// <exception cref="IOException">It could not be written or synced: old or new content is there, whole.</exception>
    public void WriteDocument(string name, ReadOnlySpan<byte> content)
    {
        string path = DocumentPath(name);
        string beside = path + NewSuffix;
        lock (_documents)
        {
            ObjectDisposedException.ThrowIf(_closed, this);
            using AlignedBuffer buffer = new(DocumentFormat.FileBytes(content.Length));
            DocumentFormat.Write(buffer.Span, name, content);
            try
            {
                using (IStorageFile file = Files.Create(beside))
                {
                    file.Write(buffer.Span, 0);
                }

                Files.Rename(beside, path);
                Files.SyncDirectory(Location);
            }
            catch (UnauthorizedAccessException e)
            {
                throw NotWritable(Location, e);
            }
            catch (IOException e) when (DiskFullException.IsCauseOf(e))
            {
                Files.Delete(beside);
                throw new DiskFullException($"There is no space for the document '{path}'. Free the disk. {e.Message}", e);
            }
        }
    }

    /// <summary>
    /// Moves everything but the lock into a directory below this one, where it can be looked at, and leaves this one as good as new. If the process dies meanwhile, the next
    /// <see cref="Open(string)"/> goes on with it. Nothing in the directory may be in use but documents.
    /// </summary>
    /// <param name="name">The name of the directory below, a legal document name that was not used before.</param>
    /// <returns>Its full path.</returns>
    /// <exception cref="IOException">It could not be done, or not to its end: open the directory again.</exception>
    public string SetAside(string name)
    {
        SettingAside.Begin(this, name);
        return SettingAside.Finish(this)!;
    }

    /// <summary>Releases the lock.</summary>
    public void Dispose()
    {
        lock (_documents)
        {
            _closed = true;
            _lock.Dispose();
        }
    }

    internal void DeleteDocument(string name)
    {
        lock (_documents)
        {
            if (Files.Exists(DocumentPath(name)))
            {
                Files.Delete(DocumentPath(name));
                Files.SyncDirectory(Location);
            }
        }
    }

    internal string DocumentPath(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (!IsName(name))
        {
            throw new ArgumentException($"'{name}' is no document name: 1 to {MaxNameLength} of a-z, 0-9 and '-'.", nameof(name));
        }

        return Path.Combine(Location, name + DocumentSuffix);
    }

    /// <summary>A crash in <see cref="WriteDocument"/> leaves one.</summary>
    private void DeleteUnfinishedDocuments()
    {
        foreach (string name in Files.FileNames(Location).Where(name => name.EndsWith(DocumentSuffix + NewSuffix, StringComparison.Ordinal)))
        {
            Files.Delete(Path.Combine(Location, name));
        }
    }

    private static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');

    private static IOException NotWritable(string path, Exception inner) =>
        new($"The data directory '{path}' is not writable: {inner.Message} Give this user the right to write it, or name another one.", inner);
}
