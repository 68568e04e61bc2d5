namespace Dike.Testing.Simulation;

/// <summary>Carries out what links do wrong: single frames, single kinds of messages, directions and whole cuts. Every fault says which probe its hits count for.</summary>
internal sealed class LinkFaultDriver
{
    /// <summary>How often a random graph is drawn again that cuts nothing.</summary>
    private const int MostDraws = 50;

    private readonly SimulatedWorld _world;
    private readonly OpenFaults _open;
    private readonly DeterministicRandom _random;

    public LinkFaultDriver(SimulatedWorld world, OpenFaults open)
    {
        _world = world;
        _open = open;
        _random = new DeterministicRandom((ulong)world.Plan.Seed, 4);
    }

    public void Begin(PlannedFault fault)
    {
        switch (fault.Kind)
        {
            case FaultKind.OneWayPartition:
                Block(fault, fault.LengthMs * 1_000, [(fault.Node, fault.Other)]);
                break;
            case FaultKind.PartialPartition:
                Block(fault, fault.LengthMs * 1_000, Both(Cuts(fault.Variant)));
                break;
            case FaultKind.FullPartition:
                Block(fault, fault.LengthMs * 1_000, Between(node => ((fault.Variant >> node) & 1) != 0));
                break;
            case FaultKind.MessageLoss:
                foreach ((int from, int to) in Lines(fault))
                {
                    Filter(fault, fault.LengthMs * 1_000, from, to, [fault.Variant]);
                }

                break;
            default:
                BeginOnLines(fault);
                break;
        }
    }

    /// <summary>Lets nothing pass in some directions for a while.</summary>
    public void Block(PlannedFault fault, long us, IEnumerable<(int From, int To)> directions)
    {
        (int From, int To)[] blocked = [.. directions];
        foreach ((int from, int to) in blocked)
        {
            _world.Links[from, to].BlockedBy.Add(fault.Kind);
        }

        _open.EndIn(fault, us, () =>
        {
            foreach ((int from, int to) in blocked)
            {
                _world.Links[from, to].BlockedBy.Remove(fault.Kind);
            }
        });
    }

    /// <summary>Lets some kinds of messages not pass in one direction for a while.</summary>
    public void Filter(PlannedFault fault, long us, int from, int to, IReadOnlyList<long> ordinals)
    {
        MessageFilter filter = _world.Links[from, to].Filter;
        foreach (long ordinal in ordinals)
        {
            filter.Add(ordinal, fault.Kind);
        }

        _open.EndIn(fault, us, () =>
        {
            foreach (long ordinal in ordinals)
            {
                filter.Remove(ordinal);
            }
        });
    }

    /// <summary>Both directions between those inside and all others.</summary>
    public IEnumerable<(int From, int To)> Between(Predicate<int> isInside)
    {
        for (int from = 0; from < _world.Plan.Nodes; from++)
        {
            for (int to = 0; to < _world.Plan.Nodes; to++)
            {
                if (isInside(from) != isInside(to))
                {
                    yield return (from, to);
                }
            }
        }
    }

    private (int One, int Other)[] Cuts(long variant)
    {
        (int One, int Other)[] cuts = [];
        for (int draw = 0; draw < MostDraws && cuts.Length == 0; draw++)
        {
            cuts = [.. PartitionGraph.Cuts(variant, _world.Plan.Nodes, _world.Observer.LeaderOf(1), _random)];
        }

        return cuts;
    }

    private static IEnumerable<(int From, int To)> Both(IEnumerable<(int One, int Other)> pairs) =>
        pairs.SelectMany(pair => new[] { (pair.One, pair.Other), (pair.Other, pair.One) });

    /// <summary>The line of a fault, or all.</summary>
    private IEnumerable<(int From, int To)> Lines(PlannedFault fault)
    {
        for (int from = 0; from < _world.Plan.Nodes; from++)
        {
            for (int to = 0; to < _world.Plan.Nodes; to++)
            {
                if (from != to && (fault.Node < 0 || (from == fault.Node && to == fault.Other)))
                {
                    yield return (from, to);
                }
            }
        }
    }

    private void BeginOnLines(PlannedFault fault)
    {
        foreach ((int from, int to) in Lines(fault))
        {
            Set(fault, _world.Links[from, to]);
        }

        if (fault.Node < 0 && fault.Kind == FaultKind.Loss)
        {
            _world.Workload.BreakRate = fault.Rate / 10;
            _open.EndLater(fault, () => _world.Workload.BreakRate = 0);
        }
    }

    private void Set(PlannedFault fault, LinkConditions line)
    {
        (Action<double> set, double before) = fault.Kind switch
        {
            FaultKind.Loss => ((Action<double>)(value => line.Loss = value), line.Loss),
            FaultKind.Delay => (value => line.DelayMs = value, line.DelayMs),
            FaultKind.Reorder => (value => line.Reorder = value, line.Reorder),
            FaultKind.Duplicate => (value => line.Duplicate = value, line.Duplicate),
            FaultKind.LateReplay => (value => line.Replay = value, line.Replay),
            FaultKind.SlowLink => (value => line.Bandwidth = value, line.Bandwidth),
            _ => (value => line.CloggedUntil = (long)value, 0),
        };
        set(fault.Kind == FaultKind.CloggedLink ? _world.Now + (fault.LengthMs * 1_000) : fault.Rate);
        _open.EndLater(fault, () => set(before));
    }
}
