using Dike.Node.Stored;
using Dike.Paxos;
using Dike.Storage;
using Dike.Storage.Files;

namespace Dike.Node.Runtime;

/// <summary>One attempt to rid a data directory of all that is older than its replicas' snapshots.</summary>
internal sealed class FilePurge(DataDirectory directory, ILogStore log, SnapshotFiles files, RecordDisk? disk, bool hasSharedFiles)
{
    private IReadOnlyDictionary<GroupId, Slot> _snapshots = null!;
    private IEnumerator<string>? _waits;
    private bool _isDone;

    /// <inheritdoc cref="Shards.PurgeFiles"/>
    public string? Step(IReadOnlyDictionary<GroupId, Slot> snapshots)
    {
        _snapshots = snapshots;

        // An iterator that has thrown also ends, and the attempt then starts over.
        while (_waits?.MoveNext() != true && !_isDone)
        {
            _waits = Run();
        }

        return _isDone ? null : _waits!.Current;
    }

    private IEnumerator<string> Run()
    {
        List<GroupId> left = [.. files.ListGroups().Union(disk?.Groups.Select(group => new GroupId(group)) ?? []).Except([GroupId.Directory])];
        for (left.RemoveAll(DropOlder); left.Count > 0; left.RemoveAll(DropOlder))
        {
            yield return $"Older data of group {left[0]} is being merged or deleted, or is read by a backup or another replica.";
        }

        // A crash must not bring a layer's history back, because this node could send it to one that has rewritten its files.
        disk?.Flush(disk.Mark());
        foreach (string wait in hasSharedFiles ? RewriteSharedFiles() : [])
        {
            yield return wait;
        }

        _isDone = true;
    }

    /// <summary>The files of a replica that has left are for the reaper to delete.</summary>
    private bool DropOlder(GroupId group)
    {
        bool isHere = _snapshots.TryGetValue(group, out Slot slot);
        return files.DropBefore(group, slot) && (isHere || files.List(group).Count == 0) && disk?.Of(group.Value).TryPurge(slot) != false;
    }

    private IEnumerable<string> RewriteSharedFiles()
    {
        SettingAside.DeleteCopies(directory);
        string records = Path.Combine(directory.Location, RecordStoreSetup.FolderName);
        if (disk is null && directory.Files.DirectoryNames(directory.Location).Contains(RecordStoreSetup.FolderName)
            && directory.Files.FileNames(records).Count > 0)
        {
            throw new IOException($"The node no longer uses RocksDB. Delete '{records}'.");
        }

        files.Repack();
        for (string[] strays = files.FindStrays(); strays.Length > 0; strays = [.. strays.Intersect(files.FindStrays())])
        {
            yield return $"'{strays[0]}' is no finished snapshot. If it stays, delete it.";
        }

        for (long boundary = 0; !((IPurgeableLog)log).TryPurge(ref boundary);)
        {
            yield return log.Shortage ?? "The journal is being replaced.";
        }

        disk?.RequireSpace();
        Task rewrite = disk?.Store.PurgeAsync() ?? Task.CompletedTask;
        while (!rewrite.IsCompleted)
        {
            yield return "RocksDB is rewriting its files.";
        }

        rewrite.GetAwaiter().GetResult();
    }
}
