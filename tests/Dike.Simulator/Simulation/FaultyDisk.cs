using Dike.Storage;
using Dike.Storage.Files;
using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>
/// What is wrong with a node's <see cref="VirtualDisk"/>: it is slow, it is full, one of the next calls fails, or the next write lands in the
/// wrong place. The faults belong to the machine, so the next process and the next directory meet them too.
/// </summary>
internal sealed class FaultyDisk(DeterministicRandom random) : IDiskFaults
{
    private const string Place = "/data";

    /// <summary>How many records still fit when a disk is called full that keeps single records.</summary>
    public const int Reserve = 60;

    /// <summary>What the journal leaves to others is more than this.</summary>
    private const long FewBytes = 1 << 20;

    private const int InputOutputError = 5;
    private const int NoSpaceLeft = 28;

    private long _freeBytes;
    private int _reserve;
    private bool _isDying;
    private bool _isDead;

    /// <summary>The files of the node's present directory.</summary>
    public VirtualDisk Files { get => field ??= new VirtualDisk(random) { Faults = this }; private set; }

    /// <summary>Whether the last batch of the journal is on the disk as a whole although its write failed.</summary>
    public bool HasLanded { get; private set; }

    /// <summary>The block of the journal whose write went elsewhere, or null.</summary>
    public long? MisdirectedLsn { get; set; }

    /// <summary>How many bytes of this process's memory stand for the files.</summary>
    public long FileBytes => Files.Paths.Sum(path => Files.Find(path).KeptBytes);

    /// <summary>Told whenever a fault of the disk really hits: something finds no space, a call fails, a sync is slow, damage is found.</summary>
    public Action<FaultKind> Hit { get; set; } = static _ => { };

    /// <summary>How much longer a sync takes than usual, in microseconds.</summary>
    public long SlownessUs { get; set; }

    /// <summary>The number of the call from now on that fails, whatever it does, or 0.</summary>
    public long FailsAt { get; set; }

    /// <summary>Whether the next batch of the journal lands on blocks before its place.</summary>
    public bool Misdirects { get; set; }

    /// <summary>Whether no file may grow: either nothing is left, or so little that the journal leaves it to others.</summary>
    public bool IsFull
    {
        get;
        set
        {
            field = value;
            _reserve = Reserve;
            _freeBytes = value && random.Next(2) == 0 ? FewBytes : 0;
        }
    }

    /// <summary>Nothing is wrong any more.</summary>
    public void Heal()
    {
        SlownessUs = 0;
        FailsAt = 0;
        Misdirects = false;
        IsFull = false;
    }

    public DataDirectory OpenDirectory() => DataDirectory.Open(Place, Files);

    /// <summary>The directory is lost, and a copy of an earlier one is in its place, or none.</summary>
    public void Wipe(VirtualDisk? copy)
    {
        Files = copy?.Clone() ?? new VirtualDisk(random);
        Files.Faults = this;
        Misdirects = false;
        MisdirectedLsn = null;
        Revive();
    }

    /// <summary>The process dies with its next write.</summary>
    public void DieWritingNext() => _isDying = true;

    /// <summary>Another process begins.</summary>
    public void Revive() => (_isDying, _isDead, HasLanded) = (false, false, false);

    /// <summary>Lets a checker read files. Its calls meet no fault, and do not count toward the one that fails.</summary>
    public T Inspect<T>(Func<T> read)
    {
        Files.Faults = null;
        T result = read();
        Files.Faults = this;
        return result;
    }

    /// <inheritdoc/>
    public void BeforeCall()
    {
        RequireAlive();
        if (Fails())
        {
            throw Error();
        }
    }

    /// <inheritdoc/>
    public void Write(FileContent file, ReadOnlySpan<byte> blocks, long offset)
    {
        RequireAlive();
        bool fails = Fails();
        if (offset + blocks.Length > file.Length && !HasRoom())
        {
            // As on a real disk, a part of the write fits and stays there.
            file.Write(blocks[..(blocks.Length / 2 / BlockFormat.BlockBytes * BlockFormat.BlockBytes)], offset);
            throw Full();
        }

        if (_isDying)
        {
            Tear(file, blocks, offset);
            _isDead = true;
            RequireAlive();
        }

        if (fails)
        {
            Fail(file, blocks, offset);
            throw Error();
        }

        if (!TryMisdirect(file, blocks, offset))
        {
            file.Write(blocks, offset);
        }
    }

    /// <inheritdoc/>
    public long? FreeBytes()
    {
        if (_freeBytes > 0)
        {
            Hit(FaultKind.FullDisk);
        }

        return IsFull ? _freeBytes : null;
    }

    /// <summary>Whether a file may grow now.</summary>
    public bool HasRoom()
    {
        bool hasRoom = !IsFull || _freeBytes > 0;
        if (!hasRoom)
        {
            Hit(FaultKind.FullDisk);
        }

        return hasRoom;
    }

    /// <summary>Single records are to be kept.</summary>
    /// <exception cref="IOException">The disk fails, or has no space for them.</exception>
    public void Take(int records)
    {
        BeforeCall();
        if (IsFull)
        {
            Hit(FaultKind.FullDisk);
            _reserve -= records;
            if (_reserve < 0)
            {
                throw Full();
            }
        }
    }

    private static IOException Error() => new("Input/output error on the simulated disk.", InputOutputError);

    private static IOException Full() => new("No space left on the simulated disk.", NoSpaceLeft);

    /// <summary>Whether the call that is made now is the one that fails.</summary>
    private bool Fails()
    {
        bool fails = FailsAt > 0 && --FailsAt == 0;
        if (fails)
        {
            Hit(FaultKind.DiskError);
        }

        return fails;
    }

    private void RequireAlive()
    {
        if (_isDead)
        {
            throw new IOException("The simulated process is gone.");
        }
    }

    /// <summary>Tears a write so that at least one of the sectors that it changes is missing.</summary>
    private void Tear(FileContent file, ReadOnlySpan<byte> blocks, long offset)
    {
        const int Sector = FileContent.Sector;
        byte[] before = new byte[blocks.Length];
        file.Read(before, offset);
        List<int> changed = [];
        for (int at = 0; at < blocks.Length; at += Sector)
        {
            if (!before.AsSpan(at, Sector).SequenceEqual(blocks.Slice(at, Sector)))
            {
                changed.Add(at);
            }
        }

        byte[] rest = blocks.ToArray();
        if (changed.Count > 0)
        {
            int missing = changed[random.Next(changed.Count)];
            before.AsSpan(missing, Sector).CopyTo(rest.AsSpan(missing));
        }

        file.Tear(rest, offset, random);
    }

    /// <summary>Any part of a failed write may be on the disk, and so may all of it.</summary>
    private void Fail(FileContent file, ReadOnlySpan<byte> blocks, long offset)
    {
        if (random.Next(3) == 0)
        {
            file.Write(blocks, offset);
            HasLanded = BlockFormat.TryReadHeader(blocks[..BlockFormat.BlockBytes], out _);
        }
        else
        {
            Tear(file, blocks, offset);
        }
    }

    /// <summary>Puts a batch of the journal over earlier blocks of its file, or over the header. Its own place keeps what was there.</summary>
    private bool TryMisdirect(FileContent file, ReadOnlySpan<byte> blocks, long offset)
    {
        if (!Misdirects || blocks.Length > offset || !BlockFormat.TryReadHeader(blocks[..BlockFormat.BlockBytes], out BlockHeader header))
        {
            return false;
        }

        int places = (int)((offset - blocks.Length) / BlockFormat.BlockBytes) + 1;
        file.Write(blocks, random.Next(places) * BlockFormat.BlockBytes);
        MisdirectedLsn = header.Lsn;
        Misdirects = false;
        return true;
    }
}
