using Dike.Storage.Files;

namespace Dike.Testing.Simulation;

/// <summary>
/// The files of one simulated node, in memory, on its <see cref="SimulatedDisk"/>. What was written is there for good; of the write under which a process dies, and of one that fails, any sectors may be
/// missing. That names get lost, too, is tried out by the journal's own tests, one operation at a time.
/// </summary>
internal sealed class SimulatedFiles(SimulatedDisk disk, DeterministicRandom random) : IFileSystem
{
    private readonly SortedDictionary<string, SimulatedFile> _files = new(StringComparer.Ordinal);
    private readonly SimulatedDisk _disk = disk;
    private bool _isDying;
    private bool _isDead;

    /// <summary>Whether the last batch of the journal is on the disk as a whole although its write failed.</summary>
    public bool HasLanded { get; private set; }

    /// <summary>The block of the journal that should be where an older one is, because its write went elsewhere; null if there is none.</summary>
    public long? MisdirectedLsn { get; private set; }

    /// <summary>What the files of a kind hold, in the order of their names. Whoever writes into it spoils them.</summary>
    public IEnumerable<byte[]> ContentsOf(string suffix) => _files.Where(file => file.Key.EndsWith(suffix, StringComparison.Ordinal)).Select(file => file.Value.Content);

    /// <summary>Other files on the same disk that hold the same.</summary>
    public SimulatedFiles Copy()
    {
        var copy = new SimulatedFiles(_disk, random);
        foreach ((string path, SimulatedFile file) in _files)
        {
            copy._files.Add(path, new SimulatedFile(copy, path) { Content = [.. file.Content] });
        }

        return copy;
    }

    /// <summary>The process dies with its next write.</summary>
    public void DieWritingNext() => _isDying = true;

    /// <summary>Another process begins.</summary>
    public void Revive() => (_isDying, _isDead, HasLanded) = (false, false, false);

    /// <summary>What went elsewhere makes no difference any more.</summary>
    public void ForgetMisdirected() => MisdirectedLsn = null;

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
    }

    /// <inheritdoc/>
    public void OpenDirectory(string path)
    {
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> FileNames(string directory)
    {
        _disk.Call();
        return [.. _files.Keys.Where(path => Path.GetDirectoryName(path) == directory).Select(path => Path.GetFileName(path))];
    }

    /// <inheritdoc/>
    public bool Exists(string path) => _files.ContainsKey(path);

    /// <inheritdoc/>
    public IStorageFile Create(string path)
    {
        Call();
        return _files[path] = new SimulatedFile(this, path);
    }

    /// <inheritdoc/>
    public IStorageFile Open(string path, bool writable)
    {
        _disk.Call();
        return _files.TryGetValue(path, out SimulatedFile? file) ? file : throw new FileNotFoundException("There is no such simulated file.", path);
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        Call();
        _files.Remove(from, out SimulatedFile? file);
        _files[to] = new SimulatedFile(this, to) { Content = file!.Content };
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        Call();
        _files.Remove(path);
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path) => Call();

    /// <inheritdoc/>
    public long FreeBytes(string directory)
    {
        _disk.Call();
        return _disk.FreeBytes();
    }

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => Stream.Null;

    private void Call()
    {
        RequireAlive();
        _disk.Call();
    }

    private void RequireAlive()
    {
        if (_isDead)
        {
            throw new IOException("The simulated process is gone.");
        }
    }

    /// <summary>Of the sectors that a write changes one is missing for certain, the others by chance: the disk writes them in any order.</summary>
    private void Tear(Span<byte> place, ReadOnlySpan<byte> bytes)
    {
        const int Sector = 512;
        var changed = new List<int>();
        for (int at = 0; at < bytes.Length; at += Sector)
        {
            if (!place.Slice(at, Sector).SequenceEqual(bytes.Slice(at, Sector)))
            {
                changed.Add(at);
            }
        }

        double share = random.NextDouble();
        int missing = changed.Count == 0 ? -1 : changed[random.Next(changed.Count)];
        foreach (int at in changed.Where(at => at != missing && random.NextDouble() < share))
        {
            bytes.Slice(at, Sector).CopyTo(place[at..]);
        }
    }

    /// <summary>A write fails: nobody knows what of it is on the disk. All of it may be.</summary>
    private void Fail(Span<byte> place, ReadOnlySpan<byte> blocks)
    {
        if (random.Next(3) == 0)
        {
            blocks.CopyTo(place);
            HasLanded = BlockFormat.TryReadHeader(blocks[..BlockFormat.BlockBytes], out _);
        }
        else
        {
            Tear(place, blocks);
        }
    }

    /// <summary>
    /// Puts a batch of the journal over others that came before it in the same file, or over the file's header, if there is room for that. Whoever wrote it is told that all is well, and what
    /// was in its own place stays there.
    /// </summary>
    /// <returns>Whether it went elsewhere.</returns>
    private bool Misdirect(Span<byte> content, ReadOnlySpan<byte> blocks, long offset)
    {
        if (!_disk.Misdirects || blocks.Length > offset || !BlockFormat.TryReadHeader(blocks[..BlockFormat.BlockBytes], out BlockHeader header))
        {
            return false;
        }

        int places = (int)((offset - blocks.Length) / BlockFormat.BlockBytes) + 1;
        blocks.CopyTo(content[(random.Next(places) * BlockFormat.BlockBytes)..]);
        MisdirectedLsn = header.Lsn;
        _disk.Misdirects = false;
        return true;
    }

    private sealed class SimulatedFile(SimulatedFiles files, string path) : IStorageFile
    {
        public byte[] Content { get; set; } = [];

        public string Path => path;

        public long Length => Content.Length;

        public int Read(Span<byte> into, long offset)
        {
            files._disk.Call();
            ReadOnlySpan<byte> from = Content.AsSpan((int)Math.Min(offset, Content.Length));
            int read = Math.Min(into.Length, from.Length);
            from[..read].CopyTo(into);
            return read;
        }

        public void Write(ReadOnlySpan<byte> blocks, long offset)
        {
            files.RequireAlive();
            bool fails = files._disk.Fails();
            if (offset + blocks.Length > Content.Length)
            {
                Grow(blocks, offset);
            }

            Span<byte> place = Content.AsSpan((int)offset, blocks.Length);
            if (files._isDying)
            {
                files.Tear(place, blocks);
                files._isDead = true;
                files.RequireAlive();
            }

            if (fails)
            {
                files.Fail(place, blocks);
                throw SimulatedDisk.Error();
            }

            if (!files.Misdirect(Content, blocks, offset))
            {
                blocks.CopyTo(place);
            }
        }

        public void Sync() => files.Call();

        public void Dispose()
        {
        }

        /// <summary>Makes the file as long as a write needs it. On a full disk a part of the write fits, as on real ones, and stays there.</summary>
        private void Grow(ReadOnlySpan<byte> blocks, long offset)
        {
            bool hasRoom = files._disk.HasRoom();
            int fits = hasRoom ? blocks.Length : blocks.Length / 2 / BlockFormat.BlockBytes * BlockFormat.BlockBytes;
            byte[] longer = new byte[Math.Max(Content.Length, offset + fits)];
            Content.CopyTo(longer, 0);
            Content = longer;
            if (!hasRoom)
            {
                blocks[..fits].CopyTo(Content.AsSpan((int)offset));
                throw SimulatedDisk.Full();
            }
        }
    }
}
