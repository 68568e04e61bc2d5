using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>
/// What is wrong with the disk of a node at the moment: it is slow, it is full, one of the next calls fails, the next write lands in the wrong place. It belongs to the machine: the next process, and the
/// next directory, find it as it is. Set by the drivers of faults; asked by the <see cref="SimulatedFiles"/> of the journal, or by a <see cref="SimulatedStore"/> that keeps single records.
/// </summary>
internal sealed class SimulatedDisk(DeterministicRandom random)
{
    /// <summary>How many records still fit when a disk is called full that keeps single records.</summary>
    public const int Reserve = 60;

    /// <summary>What the journal leaves to others is more than this.</summary>
    private const long FewBytes = 1 << 20;

    private const int InputOutputError = 5;
    private const int NoSpaceLeft = 28;

    private long _freeBytes;
    private int _reserve;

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

    /// <summary>Whether the call that is made now is the one that fails.</summary>
    public bool Fails()
    {
        bool fails = FailsAt > 0 && --FailsAt == 0;
        if (fails)
        {
            Hit(FaultKind.DiskError);
        }

        return fails;
    }

    /// <summary>A call that writes nothing is made.</summary>
    /// <exception cref="IOException">It fails.</exception>
    public void Call()
    {
        if (Fails())
        {
            throw Error();
        }
    }

    /// <summary>A part of a snapshot is written.</summary>
    /// <exception cref="DiskFullException">There is no space for it.</exception>
    public void WriteSnapshot()
    {
        if (IsFull)
        {
            Hit(FaultKind.FullDisk);
            throw new DiskFullException("There is no space for a snapshot on the simulated disk.");
        }
    }

    /// <summary>What the operating system says of a call that failed.</summary>
    public static IOException Error() => new("Input/output error on the simulated disk.", InputOutputError);

    /// <summary>How much is free, as the operating system says.</summary>
    public long FreeBytes()
    {
        if (_freeBytes > 0)
        {
            Hit(FaultKind.FullDisk);
        }

        return IsFull ? _freeBytes : long.MaxValue;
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

    /// <summary>What the operating system says of a write that finds no space.</summary>
    public static IOException Full() => new("No space left on the simulated disk.", NoSpaceLeft);

    /// <summary>Single records are to be kept.</summary>
    /// <exception cref="IOException">The disk fails, or has no space for them.</exception>
    public void Take(int records)
    {
        Call();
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
}
