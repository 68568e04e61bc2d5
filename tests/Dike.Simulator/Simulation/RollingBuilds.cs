using Dike.Node.Shards;

namespace Dike.Testing.Simulation;

/// <summary>
/// Rolls a new build out during a run: one node after the other stops as planned and starts with it, or gets it at its next start if it is down. With the variant 1 one node goes back
/// to the old build on the way, as an operator does who has doubts; if the log has raised the version by then, that node applies nothing until it has the new build again.
/// The raise itself, done by the log alone once every member has the build, is what counts as a hit.
/// </summary>
internal sealed class RollingBuilds(SimulatedWorld world, OpenFaults open)
{
    private const int OldBuild = 1;
    private const int NewBuild = 2;

    private readonly DeterministicRandom _random = new((ulong)world.Plan.Seed, 9);
    private bool _hasBegun;

    /// <summary>Whether a node runs a build that may be unable to apply what the others do.</summary>
    public static bool IsOutdated(FaultPlan plan, SimulatedNode node) => node.RunningBuild != NewBuild && plan.Faults.Any(static fault => fault.Kind == FaultKind.MixedVersions);

    public void Begin(PlannedFault fault)
    {
        if (_hasBegun)
        {
            return; // There is one new build, and it is on its way.
        }

        _hasBegun = true;
        int[] order = [.. Enumerable.Range(0, world.Plan.Nodes)];
        _random.Shuffle(order.AsSpan());
        List<(int Node, int Build)> steps = [.. order.Select(node => (node, NewBuild))];
        if (fault.Variant == 1)
        {
            int back = 1 + _random.Next(steps.Count);
            int doubted = steps[back - 1].Node;
            steps.Insert(back, (doubted, OldBuild));
            steps.Insert(Math.Min(steps.Count, back + 1 + _random.Next(steps.Count - back)), (doubted, NewBuild));
        }

        for (int step = 0; step < steps.Count; step++)
        {
            (int node, int build) = steps[step];
            open.In(fault.LengthMs * 1_000 * step / steps.Count, () => Change(world.Nodes[node], build));
        }
    }

    /// <summary>The time of faults is over: who has the old build still gets the new one, so that nobody is left who cannot apply what the others do.</summary>
    public void Complete()
    {
        foreach (SimulatedNode node in world.Nodes.Where(_ => _hasBegun))
        {
            node.Build = NewBuild;
            if (node.IsAlive && node.RunningBuild != NewBuild)
            {
                node.Stop();
            }
        }
    }

    private void Change(SimulatedNode node, int build)
    {
        node.Build = build;
        if (node is { IsAlive: true, IsDoomed: false })
        {
            world.WhenEnded(node.Index, _ => world.Time.In(200_000 + _random.Next(800_000), () => world.Revive(node)));
            node.Post(new HandOverAsked(() => world.Time.In(0, node.Stop)));
        }
    }
}
