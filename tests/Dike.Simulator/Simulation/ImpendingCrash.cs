namespace Dike.Testing.Simulation;

/// <summary>
/// Where the process of a node will be killed, and where the last one was. A crash belongs to one process: what ends it in another way ends the waiting, too. Some points are places in
/// a turn, which the node meets by itself; others are spans of time. Owned by the <see cref="SimulatedNode"/>.
/// </summary>
internal sealed class ImpendingCrash(SimulatedWorld world, SimulatedNode node, DeterministicRandom random)
{
    private const long StepUs = 500_000;

    /// <summary>How many steps a crash that shall spoil writes waits for some.</summary>
    private const int MostSteps = 24;

    /// <summary>How long a node waits for a rare point at which it shall die, in microseconds.</summary>
    private const long LongestAwaitingUs = 12_000_000;

    /// <summary>The point that is waited for, or null.</summary>
    public CrashPoint? Point { get; private set; }

    /// <summary>The point at which the last process was killed, or null if it ended elsewhere.</summary>
    public CrashPoint? DiedAt { get; private set; }

    /// <summary>Where the next start ends, or null.</summary>
    public CrashPoint? Recovery { get; set; }

    /// <summary>A process starts.</summary>
    public void Begin() => DiedAt = null;

    /// <summary>The process has ended.</summary>
    public void End() => Point = null;

    /// <summary>Where the start that has begun shall end, or null.</summary>
    public CrashPoint? TakeRecovery()
    {
        CrashPoint? point = Recovery;
        Recovery = null;
        DiedAt = point == CrashPoint.DuringRecovery ? point : null;
        return point;
    }

    /// <summary>Dies at the next point of the kind, or after a while if none comes.</summary>
    public void At(CrashPoint point)
    {
        // What shall be lost at a crash must have been appended and not synced: so the process dies right behind an append.
        Point = node.Store.SpoiledBy is null ? point : CrashPoint.AfterAppend;
        Impend(node.StartId, MostSteps);
    }

    /// <summary>Dies at the next point of the kind; if none comes for a while, the node lives on.</summary>
    public void Await(CrashPoint point)
    {
        Point = point;
        ulong start = node.StartId;
        world.Time.In(LongestAwaitingUs, () =>
        {
            if (start == node.StartId && Point == point)
            {
                Point = null;
                world.ForgetEnd(node.Index);
            }
        });
    }

    /// <summary>The node is at a point; if it is the one that is waited for, the caller kills it now.</summary>
    public bool IsAt(CrashPoint point)
    {
        if (Point != point)
        {
            return false;
        }

        DiedAt = point;
        return true;
    }

    /// <summary>A point that is not a place in a turn but the beginning of a span: the process dies within it.</summary>
    public void ReachSoon(CrashPoint point, int spanUs)
    {
        if (Point == point)
        {
            ulong start = node.StartId;
            world.Time.In(random.Next(spanUs), () =>
            {
                if (start == node.StartId && node.IsAlive && IsAt(point))
                {
                    node.Die("killed at a moment that was waited for");
                }
            });
        }
    }

    /// <summary>A crash that shall spoil writes waits longer for one: without any it would show nothing.</summary>
    private void Impend(ulong start, int left) => world.Time.In(StepUs, () =>
    {
        if (start == node.StartId && Point is not null)
        {
            if (node.Store.SpoiledBy is not null && left > 0)
            {
                Impend(start, left - 1);
            }
            else
            {
                node.Die("killed");
            }
        }
    });
}
