using System.Globalization;
using Dike.Paxos;
using Dike.Storage.Files;

namespace Dike.Storage;

/// <summary>
/// Snapshots as files of a data directory, one each: blocks in whole pages, then a <see cref="SnapshotFooter"/>. Written beside, synced, renamed, and the directory synced,
/// so a name that ends in <c>.snapshot</c> stands for a whole snapshot; what a crash left beside it is gone on with, or deleted. Opened by the node.
/// </summary>
/// <remarks>Where there are hundreds of small ones, the older of them are gathered into packs, which are written in the same way: thousands of groups do not mean thousands of files.</remarks>
internal sealed class SnapshotFiles : ISnapshotStore
{
    internal const string DirectoryName = "snapshots";
    private const string Suffix = SnapshotPaths.Suffix;
    private const string PackSuffix = ".pack";
    internal const string NewSuffix = ".new";
    private readonly DataDirectory _directory;
    private readonly IFileSystem _files;
    private readonly string _path;
    private readonly List<LogDamagedException> _damagedPacks = [];

    // Held while a snapshot gets its name and while a pack is made: no file changes under who copies it.
    private readonly Lock _saving = new();

    // Held for the index, and to open what it names: a file is deleted only when the index has ceased to name it. Never while something is written.
    private readonly Lock _gate = new();
    private readonly SnapshotIndex _index = new();
    private readonly LeftDrafts _left;
    private long _lastPack;
    private long _drafts;

    private SnapshotFiles(DataDirectory directory)
    {
        _directory = directory;
        _files = directory.Files;
        _path = Path.Combine(directory.Location, DirectoryName);
        _left = new LeftDrafts(_files, DeleteSlowly);
    }

    /// <summary>Waits for so long while a snapshot is written: for who leaves the disk to commands half of the time. By default nothing is left to them.</summary>
    internal Action<TimeSpan> Rest { get; set; } = static _ => { };

    /// <summary>How many small snapshots may have a file each; beyond it the older half is packed.</summary>
    internal int MaxLoose { get; set; } = 256;

    /// <summary>Why packs could not be read when the store was opened. Nobody knows which snapshots they hold.</summary>
    internal IReadOnlyList<LogDamagedException> DamagedPacks => _damagedPacks;

    /// <summary>The groups that have a snapshot.</summary>
    internal GroupId[] ListGroups()
    {
        lock (_gate)
        {
            return [.. _index.All.Select(name => name.Group).Distinct()];
        }
    }

    /// <summary>Opens the snapshots of a data directory.</summary>
    /// <param name="directory">The directory; stays open while the store is used.</param>
    /// <returns>The store.</returns>
    /// <exception cref="IOException">The place for them cannot be made.</exception>
    public static SnapshotFiles Open(DataDirectory directory)
    {
        ArgumentNullException.ThrowIfNull(directory);
        var store = new SnapshotFiles(directory);
        store._files.OpenDirectory(store._path);
        store._files.Restrict(store._path);
        string[] names = [.. store._files.FileNames(store._path).Order(StringComparer.Ordinal)];
        foreach (string leftOver in names.Where(name => name.EndsWith(PackSuffix + NewSuffix, StringComparison.Ordinal) || name.EndsWith(LeftDrafts.Suffix, StringComparison.Ordinal)))
        {
            store._files.Delete(Path.Combine(store._path, leftOver));
        }

        foreach (string leftOver in names.Where(name => name.EndsWith(Suffix + NewSuffix, StringComparison.Ordinal)))
        {
            store._left.Examine(Path.Combine(store._path, leftOver));
        }

        directory.MakeRoom = store._left.DropAll;

        // Of two with one name the later counts: that of the higher pack, and a loose one before any in a pack.
        foreach (string name in names.Where(name => name.EndsWith(PackSuffix, StringComparison.Ordinal)))
        {
            store.OpenPack(name);
        }

        // A crash can leave a patch beside the whole snapshot that has replaced it.
        foreach (string name in names.OrderBy(name => name.EndsWith(SnapshotPaths.PatchSuffix, StringComparison.Ordinal)))
        {
            store.OpenLoose(name);
        }

        return store;
    }

    /// <inheritdoc/>
    public ISnapshotDraft Begin(GroupId group, int blockBytes, SnapshotInfo? snapshot = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(blockBytes, 1);
        DraftFile file = NextDraft(group);
        if (snapshot is not null && _left.Take(group, snapshot, blockBytes, file.Path) is { } table)
        {
            return SnapshotFileDraft.Resume(this, file, table);
        }

        RequireSpace(group, snapshot?.Bytes ?? 0);
        return new SnapshotFileDraft(this, file, group, blockBytes, snapshot);
    }

    /// <inheritdoc/>
    public ISnapshotDraft BeginPatch(GroupId group, int blockBytes, SnapshotInfo? snapshot = null)
    {
        try
        {
            using SnapshotFileReader? last = List(group) is [var slot, ..] && !(snapshot?.Slot <= slot) ? OpenSnapshot(new(group, slot)) : null;
            if (last is not null && PatchDraft.ChooseBase(last, blockBytes) is { } chosen)
            {
                var search = new PatchSearch(chosen.TryRead, chosen.Snapshot.Bytes, blockBytes);
                return new PatchDraft(this, NextDraft(group), new SnapshotName(group, chosen.Snapshot.Slot), search, blockBytes);
            }
        }
        catch (LogDamagedException)
        {
            // A whole snapshot replaces the damaged one.
        }

        return Begin(group, blockBytes, snapshot);
    }

    /// <inheritdoc/>
    public void DropBehind(GroupId group, Slot slot)
    {
        // What comes back, after a crash or out of a pack, is dropped again when the group is opened next, which is before it saves anything.
        bool losesAll = slot == Slot.None && List(group).Count > 0;
        DeleteInOrder(Keep(group, slot), _files.Delete);
        if (losesAll)
        {
            // A drained node saves no more snapshots, so nothing else would free its packs.
            List<SnapshotPack> empty;
            lock (_gate)
            {
                empty = _index.TakeEmpty();
            }

            _files.SyncDirectory(_path);
            empty.ForEach(pack => _files.Delete(pack.Path));
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<Slot> List(GroupId group)
    {
        lock (_gate)
        {
            return _index.SlotsOf(group);
        }
    }

    /// <inheritdoc/>
    public ISnapshotReader? Find(GroupId group, Slot slot, UInt128 contentHash)
    {
        SnapshotFileReader? found = OpenSnapshot(new SnapshotName(group, slot));
        if (found?.Snapshot.ContentHash == contentHash)
        {
            return found;
        }

        found?.Dispose();
        return _damagedPacks is [var damage, ..] ? throw damage : null;
    }

    /// <summary>Drops a group's snapshots before one that its synced log names.</summary>
    /// <returns>False if a patch that has just been saved needs one of them: call it again.</returns>
    /// <exception cref="IOException">A patch that needs one cannot be rewritten whole.</exception>
    internal bool DropBefore(GroupId group, Slot slot)
    {
        SnapshotName[] patches;
        lock (_gate)
        {
            IEnumerable<SnapshotName> kept = _index.SlotsOf(group).Where(one => one >= slot).Select(one => new SnapshotName(group, one));
            patches = [.. kept.Where(name => _index.BaseOf(name) < slot)];
        }

        Array.ForEach(patches, RewriteWhole);
        List<string> unused;
        lock (_saving)
        {
            lock (_gate)
            {
                unused = Drop(_index.Besides(group, _index.SlotsOf(group).Where(one => one >= slot)));
            }
        }

        DeleteInOrder(unused, DeleteSlowly);
        return List(group).All(one => one >= slot);
    }

    /// <summary>Replaces the packs that hold dropped snapshots, and deletes the drafts of the last process.</summary>
    /// <exception cref="IOException">A pack is damaged, or the disk is full.</exception>
    internal void Repack()
    {
        _left.DropAll();
        lock (_saving)
        {
            SnapshotName[][] survivors;
            lock (_gate)
            {
                survivors = [.. _index.Packs.Where(pack => pack.LiveBytes < pack.Bytes).Select(pack => KeptIn([pack]))];
            }

            _files.SyncDirectory(_path);
            foreach (SnapshotName[] names in survivors)
            {
                using var draft = new PackDraft();
                CopyInto(draft, names);
                SnapshotPack? pack = TrySave(draft);
                Enlist(pack);
                if ((pack?.Entries.Length ?? 0) < names.Length)
                {
                    throw new IOException($"A pack in '{_path}' is damaged, or there is no space to rewrite it. Free the disk, and purge again.");
                }
            }
        }
    }

    /// <summary>The files that hold no kept snapshot: drafts, unreadable packs, and those being deleted. A crash brings no other one back.</summary>
    internal string[] FindStrays()
    {
        string[] paths = [.. _files.FileNames(_path).Select(name => Path.Combine(_path, name))];
        _files.SyncDirectory(_path);
        lock (_gate)
        {
            return [.. paths.Except(_index.All.Select(name => PathOf(name.Group, name.Slot)))];
        }
    }

    /// <summary>The snapshots of all groups, in order; for who looks at a whole directory.</summary>
    internal IReadOnlyList<SnapshotName> ListAll()
    {
        lock (_gate)
        {
            return [.. _index.All];
        }
    }

    /// <summary>What a snapshot that is there says of itself; its blocks are not read.</summary>
    /// <exception cref="IOException">It cannot be used.</exception>
    internal SnapshotInfo Describe(GroupId group, Slot slot)
    {
        using SnapshotFileReader reader = OpenSnapshot(new SnapshotName(group, slot)) ?? throw new FileNotFoundException("It is gone.", PathOf(group, slot));
        return reader.Snapshot;
    }

    /// <summary>The file that holds a snapshot, or would.</summary>
    internal string PathOf(GroupId group, Slot slot)
    {
        var name = new SnapshotName(group, slot);
        lock (_gate)
        {
            return _index.FindPacked(name)?.Pack.Path ?? LoosePathOf(name);
        }
    }

    /// <summary>A draft is written to its end: gives it its name, and drops what is older than the last two.</summary>
    /// <exception cref="LogDamagedException">It is a patch, and its base was dropped meanwhile.</exception>
    internal void Adopt(string draft, GroupId group, SnapshotInfo snapshot, long length, Slot? baseSlot = null)
    {
        var name = new SnapshotName(group, snapshot.Slot);
        string path = Path.Combine(_path, SnapshotPaths.FileOf(name, baseSlot));
        List<string> unused;
        lock (_saving)
        {
            if (baseSlot is { } needed && !List(group).Contains(needed))
            {
                throw MissingBase(draft, needed);
            }

            try
            {
                _files.Rename(draft, path);
            }
            catch (IOException error) when (DiskFullException.IsCauseOf(error))
            {
                throw NoSpace(group, error.Message, error);
            }

            _files.SyncDirectory(_path);
            NoteLength(length);
            lock (_gate)
            {
                unused = _index.Contains(name) ? [.. LoosePathsOf([name]).Except([path])] : [];
                AddLoose(name, baseSlot, mayBePacked: snapshot.Bytes <= PackDraft.LargestSnapshot);
            }

            unused.AddRange(Keep(group, through: new Slot(long.MaxValue)));
            Pack();
        }

        _left.Overtake(group, snapshot.Slot);
        DeleteInOrder(unused, DeleteSlowly);
    }

    /// <summary>Opens the base of the patch at a path.</summary>
    /// <exception cref="LogDamagedException">It is missing or damaged.</exception>
    internal SnapshotFileReader OpenBase(SnapshotName name, string patch) => OpenSnapshot(name) ?? throw MissingBase(patch, name.Slot);

    /// <summary>A snapshot that took the last bytes would leave none for the documents, without which no segment can be given up.</summary>
    /// <exception cref="DiskFullException">So many are not free.</exception>
    internal void RequireSpace(GroupId group, long bytes)
    {
        if (_files.FreeBytes(_path) is > 0 and long free && free < bytes + JournalFiles.SpareBytes)
        {
            throw NoSpace(group, $"{free} bytes are free, {JournalFiles.SpareBytes} are left to others");
        }
    }

    /// <summary>Makes what room it can for the next one, and says why this one has none.</summary>
    internal DiskFullException NoSpace(GroupId group, string reason, Exception? error = null)
    {
        _left.DropAll();
        return new($"There is no space for a snapshot of group {group} in '{_path}': {reason}. Free the disk; the next one is tried when it is due.", error);
    }

    /// <summary>A draft has grown, or is gone.</summary>
    internal void NoteDraft(long bytes) => _directory.NoteDraft(bytes);

    internal static LogDamagedException Damaged(string path, long offset, string fault, bool isLoss = true) =>
        new($"The snapshot '{path}' cannot be used: {fault}. {LogDamagedException.WhatToDo}", path, offset)
        {
            IsLoss = isLoss,
        };

    private static LogDamagedException MissingBase(string patch, Slot slot) =>
        Damaged(patch, 0, $"it needs the snapshot of slot {slot}, which is missing");

    private DraftFile NextDraft(GroupId group)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"{group.Value}-{Interlocked.Increment(ref _drafts)}{Suffix}{NewSuffix}");
        return new DraftFile(this, _files, Path.Combine(_path, name), group);
    }

    /// <summary>Deletes files, the newest first. A crash must not bring a patch back without its base.</summary>
    private void DeleteInOrder(List<string> paths, Action<string> delete)
    {
        foreach (string path in paths)
        {
            delete(path);
            if (path.EndsWith(SnapshotPaths.PatchSuffix, StringComparison.Ordinal))
            {
                _files.SyncDirectory(_path);
            }
        }
    }

    private void RewriteWhole(SnapshotName name)
    {
        using SnapshotFileReader? patch = OpenSnapshot(name);
        if (patch is null)
        {
            return;
        }

        using var draft = new SnapshotFileDraft(this, NextDraft(name.Group), name.Group, patch.BlockBytes, known: null);
        byte[] block = new byte[patch.BlockBytes];
        for (int index = 0; index < patch.Footer.Checksums.Length; index++)
        {
            draft.Write(index, block.AsSpan(0, patch.Read(index, block)));
        }

        draft.Complete(patch.Snapshot);
    }

    private void OpenLoose(string file)
    {
        if (SnapshotPaths.Parse(file) is not var (name, baseSlot))
        {
            return;
        }

        if (baseSlot is not null && _index.Contains(name))
        {
            _files.Delete(Path.Combine(_path, file));
        }
        else
        {
            AddLoose(name, baseSlot, mayBePacked: true);
        }
    }

    private void AddLoose(SnapshotName name, Slot? baseSlot, bool mayBePacked)
    {
        if (baseSlot is { } slot)
        {
            _index.AddPatch(name, slot);
        }
        else
        {
            _index.AddLoose(name, mayBePacked);
        }
    }

    private void DeleteSlowly(string path) => _files.DeleteSlowly(path, new Pace(Rest).Rest);

    private string LoosePathOf(SnapshotName name) => Path.Combine(_path, SnapshotPaths.FileOf(name, _index.BaseOf(name)));

    private void OpenPack(string name)
    {
        if (SnapshotPaths.NumberOf(name[..^PackSuffix.Length]) is not long number)
        {
            return;
        }

        _lastPack = Math.Max(_lastPack, number);
        try
        {
            using IStorageFile file = _files.Open(Path.Combine(_path, name), writable: false);
            var pack = SnapshotPack.Read(file);
            _index.AddPack(pack, pack.Entries);
        }
        catch (LogDamagedException damage)
        {
            // Told to whoever misses a snapshot: the groups that have theirs elsewhere go on.
            _damagedPacks.Add(damage);
        }
    }

    private SnapshotFileReader? OpenSnapshot(SnapshotName name)
    {
        IStorageFile file;
        lock (_gate)
        {
            string path = PathOf(name.Group, name.Slot);
            try
            {
                if (!_files.Exists(path))
                {
                    return null;
                }

                file = _files.Open(path, writable: false);
            }
            catch (FileNotFoundException)
            {
                // It was dropped, and its file deleted just now.
                return null;
            }

            if (_index.FindPacked(name) is { } packed)
            {
                return new SnapshotFileReader(file, packed.Footer, packed.Offset);
            }
        }

        try
        {
            PatchTable? patch = file.Path.EndsWith(SnapshotPaths.PatchSuffix, StringComparison.Ordinal) ? PatchTable.Read(file) : null;
            NoteLength(patch?.Footer.Snapshot.Bytes ?? file.Length);
            SnapshotFooter footer = patch?.Footer ?? SnapshotFooter.Read(file);
            if (footer.Group != name.Group || footer.Snapshot.Slot != name.Slot)
            {
                throw Damaged(file.Path, 0, $"it is the snapshot of slot {footer.Snapshot.Slot} of group {footer.Group}");
            }

            return patch is null
                ? new SnapshotFileReader(file, footer)
                : new SnapshotFileReader(file, footer) { Patch = patch, Base = OpenBase(name with { Slot = patch.BaseSlot }, file.Path) };
        }
        catch (LogDamagedException) when (IsReplaced(name, file.Path))
        {
            file.Dispose();
            return OpenSnapshot(name);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Whether a patch was dropped or rewritten whole since its file was opened, so that its base may be gone.</summary>
    private bool IsReplaced(SnapshotName name, string path) =>
        path.EndsWith(SnapshotPaths.PatchSuffix, StringComparison.Ordinal)
        && Path.GetFileName(PathOf(name.Group, name.Slot)) != Path.GetFileName(path);

    /// <summary>Keeps the last two of a group up to a slot with their bases, and drops the others.</summary>
    /// <returns>The files that are to be deleted.</returns>
    private List<string> Keep(GroupId group, Slot through)
    {
        lock (_gate)
        {
            return Drop(_index.Besides(group, _index.SlotsOf(group).Where(slot => slot <= through).Take(ISnapshotStore.Kept)));
        }
    }

    /// <returns>The files that are to be deleted.</returns>
    private List<string> Drop(List<SnapshotName> names)
    {
        List<string> unused = LoosePathsOf(names);
        names.ForEach(_index.Remove);
        return unused;
    }

    private List<string> LoosePathsOf(IEnumerable<SnapshotName> names) => [.. names.Where(name => _index.FindPacked(name) is null).Select(LoosePathOf)];

    /// <summary>Makes a pack if it is time for one, and deletes those that are empty. Only behind a sync of the directory: what has emptied them may be a name that a killed process had not synced.</summary>
    private void Pack()
    {
        SnapshotName[] loose;
        lock (_gate)
        {
            loose = _index.Candidates.Count > MaxLoose ? [.. _index.Candidates.SkipLast(MaxLoose / 2)] : [];
        }

        Enlist(loose.Length > 0 ? TryWritePack(loose) : null);
    }

    /// <summary>Takes a new pack into the index, if there is one, and deletes the files that are no longer needed.</summary>
    private void Enlist(SnapshotPack? pack)
    {
        List<string> unused = [];
        lock (_gate)
        {
            if (pack is not null)
            {
                PackedSnapshot[] kept = [.. pack.Entries.Where(entry => _index.Contains(entry.Name))];
                unused = LoosePathsOf(kept.Select(entry => entry.Name));
                _index.AddPack(pack, kept);
            }

            unused.AddRange(_index.TakeEmpty().Select(empty => empty.Path));
        }

        unused.ForEach(_files.Delete);
    }

    /// <returns>The pack, durable under its name; null if nothing can go into one, or there is no space: the next snapshot tries again.</returns>
    private SnapshotPack? TryWritePack(SnapshotName[] loose)
    {
        using var draft = new PackDraft();
        CopyInto(draft, loose.TakeWhile(_ => draft.Bytes < PackDraft.HalfBytes));
        SnapshotName[] moved;
        lock (_gate)
        {
            moved = KeptIn(draft.Choose(_index.Packs));
        }

        CopyInto(draft, moved);
        return TrySave(draft);
    }

    private SnapshotName[] KeptIn(IEnumerable<SnapshotPack> packs) =>
        [.. packs.SelectMany(old => old.Entries).Where(entry => ReferenceEquals(_index.FindPacked(entry.Name), entry)).Select(entry => entry.Name)];

    private SnapshotPack? TrySave(PackDraft draft) =>
        draft.TrySave(_files, Path.Combine(_path, string.Create(CultureInfo.InvariantCulture, $"{++_lastPack:d10}{PackSuffix}")), new Pace(Rest));

    private void CopyInto(PackDraft draft, IEnumerable<SnapshotName> names)
    {
        foreach (SnapshotName name in names.Where(name => !draft.TryAdd(() => OpenSnapshot(name))))
        {
            lock (_gate)
            {
                _index.Pin(name);
            }
        }
    }

    // Two at once may note the smaller one; the next that is read or saved puts that right.
    private void NoteLength(long bytes) => _directory.LargestSnapshot = Math.Max(_directory.LargestSnapshot, bytes);
}
