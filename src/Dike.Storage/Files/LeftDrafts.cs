using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// What the last process had written of snapshots that it did not complete, as far as their files say which blocks are there: one for a group at most. Each is kept until that snapshot is begun again, or it is
/// known to be of no use, or its space is needed, and no longer than for one run. Owned by <see cref="SnapshotFiles"/>; safe from any thread.
/// </summary>
/// <param name="files">The disk.</param>
/// <param name="delete">Deletes a file that may be large, while others use the disk.</param>
internal sealed class LeftDrafts(IFileSystem files, Action<string> delete)
{
    /// <summary>What the name of a file that is kept ends with. The next opening deletes those.</summary>
    public const string Suffix = ".left" + SnapshotFiles.NewSuffix;

    private readonly Lock _gate = new();
    private readonly Dictionary<GroupId, LeftDraft> _drafts = [];

    /// <summary>Looks at a draft that the opening has found, and deletes it unless it is worth going on with.</summary>
    public void Examine(string path)
    {
        if (Read(path) is not { } footer || _drafts.GetValueOrDefault(footer.Group)?.Footer.Snapshot.Slot >= footer.Snapshot.Slot)
        {
            files.Delete(path);
            return;
        }

        Overtake(footer.Group, footer.Snapshot.Slot);
        if (TryRename(path, path + Suffix))
        {
            _drafts.Add(footer.Group, new LeftDraft(path + Suffix, footer));
        }
        else
        {
            files.Delete(path);
        }
    }

    /// <summary>A snapshot is begun. What is there of that one is moved to <paramref name="path"/>; what is there of another is deleted.</summary>
    /// <returns>The table of what was moved, or null.</returns>
    public SnapshotFooter? Take(GroupId group, SnapshotInfo snapshot, int blockBytes, string path)
    {
        foreach (LeftDraft left in Remove(left => left.Footer.Group == group))
        {
            if (left.Footer.Snapshot == snapshot && left.Footer.BlockBytes == blockBytes && TryRename(left.Path, path))
            {
                return left.Footer;
            }

            delete(left.Path);
        }

        return null;
    }

    /// <summary>A group has a snapshot of this slot: nobody will want one that does not stand further on.</summary>
    public void Overtake(GroupId group, Slot slot) => Remove(left => left.Footer.Group == group && left.Footer.Snapshot.Slot <= slot).ForEach(left => delete(left.Path));

    /// <summary>Their space is needed, now.</summary>
    public void DropAll() => Remove(static _ => true).ForEach(left => files.Delete(left.Path));

    private List<LeftDraft> Remove(Func<LeftDraft, bool> isMeant)
    {
        lock (_gate)
        {
            List<LeftDraft> meant = [.. _drafts.Values.Where(isMeant)];
            meant.ForEach(left => _drafts.Remove(left.Footer.Group));
            return meant;
        }
    }

    private SnapshotFooter? Read(string path)
    {
        try
        {
            using IStorageFile file = files.Open(path, writable: false);
            return SnapshotFooter.Read(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It has no table yet, or the crash has torn it. Whatever else it is: a file that nobody needs must not keep a node from starting.
            return null;
        }
    }

    /// <returns>False if an operator has deleted the file, or the disk has no space for another name.</returns>
    private bool TryRename(string from, string to)
    {
        try
        {
            files.Rename(from, to);
            return true;
        }
        catch (IOException error) when (error is FileNotFoundException || DiskFullException.IsCauseOf(error))
        {
            return false;
        }
    }

    /// <param name="Path">Where it is.</param>
    /// <param name="Footer">Its table, in which a block that is not there has the checksum 0.</param>
    private sealed record LeftDraft(string Path, SnapshotFooter Footer);
}
