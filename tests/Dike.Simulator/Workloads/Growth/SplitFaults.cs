using Dike.Testing.Virtual;

namespace Dike.Testing.Workloads;

/// <summary>Aims one fault at a phase of a split, which is too short for random faults to meet it often.</summary>
internal sealed class SplitFaults(SimulationContext run, string ring)
{
    private static readonly DikeSplitPhase[] Phases =
        [DikeSplitPhase.Preparing, DikeSplitPhase.Draining, DikeSplitPhase.Draining, DikeSplitPhase.Copying, DikeSplitPhase.Done];

    private VirtualCluster Cluster => run.Cluster;

    /// <param name="split">Ends when the split has.</param>
    public async Task RunAsync(Task split)
    {
        DikeSplitPhase phase = Phases[run.Random.Next(Phases.Length)];
        int[] parents = [.. Cluster.Rings.Where(route => route.Name == ring).SelectMany(route => route.Partitions, (_, one) => one.Group)];
        VirtualNode? leader = null;
        while (!Cluster.Nodes.Any(node => HasReached(node, phase, parents)))
        {
            if (split.IsCompleted || parents.Length == 0)
            {
                return;
            }

            leader = Cluster.LeaderOf(parents[run.Random.Next(parents.Length)]) ?? leader;
            await WaitAsync(10).ConfigureAwait(true);
        }

        await WaitAsync(phase <= DikeSplitPhase.Draining ? 600 : 10).ConfigureAwait(true);
        await InjectAsync(leader ?? Cluster.Nodes[0]).ConfigureAwait(true);
    }

    private static bool HasReached(VirtualNode node, DikeSplitPhase phase, int[] parents) =>
        node.Runtime?.Parts.Maps.Current?.Directory.LastSplit is { } split && split.Phase == phase && parents.Contains(split.FirstParent);

    private Task WaitAsync(int mostMs) => Task.Delay(TimeSpan.FromMilliseconds(1 + run.Random.Next(mostMs)), run.Time);

    private async Task InjectAsync(VirtualNode leader)
    {
        switch (run.Random.Next(5))
        {
            case 0:
                Reboot(Cluster.Nodes[run.Random.Next(Cluster.Nodes.Length)]);
                break;
            case 1:
                Array.ForEach([.. Cluster.Nodes], Reboot);
                break;
            case 2:
                // Clients still reach it, and it does not hear of the next phase.
                Cluster.NoteFault("isolate in a split", leader);
                Cluster.Partition([leader]);
                await WaitAsync(2000).ConfigureAwait(true);
                Cluster.Network.Heal();
                break;
            default:
                // Answers and acknowledgements are lost, so their calls and messages are repeated in the children.
                if (leader.Process is { } process)
                {
                    Cluster.NoteFault("disconnect in a split", leader);
                    Cluster.Network.Disconnect(process);
                }

                break;
        }
    }

    private void Reboot(VirtualNode node)
    {
        if (node.Runtime?.Member is not null)
        {
            Cluster.NoteFault("reboot in a split", node);
            node.Reboot();
        }
    }
}
