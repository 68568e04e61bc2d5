namespace Dike.Storage.Files;

/// <summary>
/// The few things that the journal and the documents do with files; tests put a faulty disk behind it.
/// A created or renamed file has its name for good only after <see cref="SyncDirectory"/>.
/// </summary>
internal interface IFileSystem
{
    /// <summary>Makes the directory and its parents, durably; nothing happens if it exists.</summary>
    void CreateDirectory(string path);

    /// <summary>
    /// Makes a directory, or takes it over from an earlier process. That one may have died before it synced a name, which this one would
    /// rely on and a power loss would take away.
    /// </summary>
    void OpenDirectory(string path)
    {
        CreateDirectory(path);
        SyncDirectory(path);
    }

    /// <summary>Closes one of Dike's own files or directories to other users, if it was left open to all.</summary>
    void Restrict(string path)
    {
    }

    /// <summary>The names, without path, of the files in a directory.</summary>
    IReadOnlyList<string> FileNames(string directory);

    /// <summary>The names of the directories in a directory. Only a purge asks, so a disk that sees none may leave them out.</summary>
    IReadOnlyList<string> DirectoryNames(string directory) => throw new NotSupportedException();

    bool Exists(string path);

    /// <summary>Makes an empty file, in place of one that has this name.</summary>
    IStorageFile Create(string path);

    IStorageFile Open(string path, bool writable);

    /// <summary>Gives a file another name, in place of one that has it.</summary>
    void Rename(string from, string to);

    /// <summary>Takes a file's name away; nothing happens if it is not there. It may come back after a crash until the directory is synced.</summary>
    void Delete(string path);

    /// <summary>As <see cref="Delete"/>, for a file that may be large: to free a gigabyte at once holds up every sync on some disks.</summary>
    /// <param name="path">The file.</param>
    /// <param name="rest">Told behind each piece how long it took, if its space is freed in pieces.</param>
    void DeleteSlowly(string path, Action<TimeSpan> rest) => Delete(path);

    void SyncDirectory(string path);

    /// <summary>How much space the disk of an existing directory has left for this process, in bytes.</summary>
    long FreeBytes(string directory);

    /// <summary>Takes a lock that ends with the process at the latest, or returns null if another holder has it.</summary>
    IDisposable? TryLock(string path);
}
