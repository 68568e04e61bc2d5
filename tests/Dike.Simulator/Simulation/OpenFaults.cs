namespace Dike.Testing.Simulation;

/// <summary>
/// What has begun to be wrong and has not ended. Each fault ends once, at its time or when all faults are over, whichever comes first; nothing that a fault wants done later
/// happens after that. Shared by all drivers of faults.
/// </summary>
internal sealed class OpenFaults(SimulatedWorld world)
{
    private readonly List<Action> _ends = [];

    /// <summary>Whether the time of faults is over.</summary>
    public bool AreOver { get; private set; }

    /// <summary>Ends a fault after its length.</summary>
    public void EndLater(PlannedFault fault, Action end) => EndIn(fault, fault.LengthMs * 1_000, end);

    /// <summary>Ends a fault, or a part of it, after some microseconds.</summary>
    public void EndIn(PlannedFault fault, long us, Action end)
    {
        bool isOver = false;
        void EndOnce()
        {
            if (!isOver)
            {
                isOver = true;
                world.Trace.Note(fault.Node, TraceEvent.FaultEnds, (long)fault.Kind, 0, fault);
                end();
            }
        }

        _ends.Add(EndOnce);
        world.Time.In(us, EndOnce);
    }

    /// <summary>Does something later, unless the faults are over by then.</summary>
    public void In(long us, Action what) => world.Time.In(us, () =>
    {
        if (!AreOver)
        {
            what();
        }
    });

    /// <summary>The time of faults is over.</summary>
    public void Close()
    {
        AreOver = true;
        EndAll();
    }

    /// <summary>Ends everything that has begun.</summary>
    public void EndAll()
    {
        foreach (Action end in _ends.ToArray())
        {
            end();
        }

        _ends.Clear();
    }
}
