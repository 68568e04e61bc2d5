using Dike.Testing.Virtual;

namespace Dike.Testing.Simulation;

/// <summary>How one direction between two nodes behaves at the moment. All zero: as a good network.</summary>
internal sealed class LinkConditions
{
    /// <summary>The faults that block it: nothing passes while there is one.</summary>
    public List<FaultKind> BlockedBy { get; } = [];

    /// <summary>How many faults block it.</summary>
    public int Blocks => BlockedBy.Count;

    /// <summary>Which kinds of messages do not pass.</summary>
    public MessageFilter Filter { get; } = new();

    public double Loss { get; set; }

    /// <summary>The mean of an exponential extra delay, in milliseconds.</summary>
    public double DelayMs { get; set; }

    public double Reorder { get; set; }

    public double Duplicate { get; set; }

    public double Replay { get; set; }

    /// <summary>In KiB per second; 0 if there is no limit.</summary>
    public double Bandwidth { get; set; }

    /// <summary>Until when everything is held back, in virtual microseconds.</summary>
    public long CloggedUntil { get; set; }

    /// <summary>When the last frame arrives or has arrived: the next comes after it.</summary>
    public long LastArrival { get; set; }

    /// <summary>When the line is free again, where bandwidth is limited.</summary>
    public long BusyUntil { get; set; }

    /// <summary>Some old frames, also of earlier connections, which may arrive again.</summary>
    public List<VirtualFrame> Kept { get; } = [];

    /// <summary>Something could not pass: a hit of every fault that blocks the direction.</summary>
    public void HitBlocks(FaultProbes probes)
    {
        foreach (FaultKind fault in BlockedBy)
        {
            probes.Fired(fault);
        }
    }

    /// <summary>Everything as on a good network again.</summary>
    public void Heal()
    {
        BlockedBy.Clear();
        (Loss, DelayMs, Reorder, Duplicate, Replay, Bandwidth) = (0, 0, 0, 0, 0, 0);
        CloggedUntil = 0;
        BusyUntil = 0;
    }
}
