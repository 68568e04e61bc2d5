using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// What earlier processes had written of snapshots that they did not complete, as far as their files say which blocks are there: one for a group at most. It is kept until that snapshot is begun again,
/// or it is known to be of no use. Owned by <see cref="SnapshotFiles"/>; safe from any thread.
/// </summary>
internal sealed class LeftDrafts(IFileSystem files)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GroupId, LeftDraft> _drafts = [];

    /// <summary>Looks at a file that was found beside the snapshots, and deletes it unless it is worth going on with.</summary>
    public void Examine(string path)
    {
        LeftDraft? found = Read(path);
        if (found is not null && !(_drafts.TryGetValue(found.Footer.Group, out LeftDraft? other) && other.Footer.Snapshot.Slot >= found.Footer.Snapshot.Slot))
        {
            Overtake(found.Footer.Group, found.Footer.Snapshot.Slot);
            _drafts.Add(found.Footer.Group, found);
        }
        else
        {
            files.Delete(path);
        }
    }

    /// <summary>A snapshot is begun. What is there of that one belongs to the caller from now on; what is there of another is deleted.</summary>
    public LeftDraft? Take(GroupId group, SnapshotInfo snapshot, int blockBytes)
    {
        LeftDraft? left;
        lock (_gate)
        {
            _drafts.Remove(group, out left);
        }

        if (left is null || (left.Footer.Snapshot == snapshot && left.Footer.BlockBytes == blockBytes && files.Exists(left.Path)))
        {
            return left;
        }

        files.Delete(left.Path);
        return null;
    }

    /// <summary>A group has a snapshot of this slot: nobody will want one that does not stand further on.</summary>
    public void Overtake(GroupId group, Slot slot)
    {
        lock (_gate)
        {
            if (_drafts.TryGetValue(group, out LeftDraft? left) && left.Footer.Snapshot.Slot <= slot)
            {
                _drafts.Remove(group);
                files.Delete(left.Path);
            }
        }
    }

    private LeftDraft? Read(string path)
    {
        try
        {
            using IStorageFile file = files.Open(path, writable: false);
            return new LeftDraft(path, SnapshotFooter.Read(file));
        }
        catch (LogDamagedException)
        {
            // It has no table yet, or the crash has torn it.
            return null;
        }
    }
}

/// <summary>The file of a snapshot that an earlier process did not complete.</summary>
/// <param name="Path">Where it is.</param>
/// <param name="Footer">Its table, in which a block that is not there has the checksum 0.</param>
internal sealed record LeftDraft(string Path, SnapshotFooter Footer);
