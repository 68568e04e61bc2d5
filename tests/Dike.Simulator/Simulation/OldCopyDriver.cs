namespace Dike.Testing.Simulation;

/// <summary>
/// Somebody copies the directory of a node that is down, and puts the copy back much later, as from a backup. It has forgotten what the node has voted since: all others must refuse it, until an
/// operator takes it away and the node begins with an empty directory.
/// </summary>
internal sealed class OldCopyDriver(SimulatedWorld world, OpenFaults open, NodeFaultDriver nodes)
{
    private const long RetryUs = 250_000;
    private const long DownMs = 100;

    /// <summary>The node gets another directory as soon as the copy is made: what comes back is a node that was replaced long ago.</summary>
    private const int OfAnotherDirectory = 1;

    /// <summary>Makes the copy; it comes back after the fault's length, and goes as long after that.</summary>
    /// <returns>False if it is not possible now.</returns>
    public bool TryBegin(PlannedFault fault, SimulatedNode node)
    {
        if (!nodes.MayLose(node))
        {
            return false;
        }

        nodes.WhenDown(node, DownMs, () =>
        {
            DirectoryCopy copy = node.Copy();
            if (fault.Variant == OfAnotherDirectory)
            {
                node.Wipe();
            }

            open.In(fault.LengthMs * 1_000, () => BringBack(fault, node, copy));
        });
        node.Die("its directory is copied");
        return true;
    }

    /// <summary>
    /// Only what all others can know to be old. Nobody can tell a copy of the last start that they have seen from the directory itself: it is as good if nothing was voted since, and else
    /// what an operator must not do.
    /// </summary>
    private void BringBack(PlannedFault fault, SimulatedNode node, DirectoryCopy copy)
    {
        if (node is not { IsAlive: true, IsDoomed: false } || !nodes.MayLose(node) || !world.Nodes.All(other => other == node || other.Peers.CanRefute(copy)))
        {
            open.In(RetryUs, () => BringBack(fault, node, copy));
            return;
        }

        nodes.WhenDown(node, DownMs, () => node.Restore(copy));
        node.Die("an old copy of its directory is brought back");
        open.EndLater(fault, () => TakeAway(node));
    }

    private static void TakeAway(SimulatedNode node)
    {
        if (node.RunsOldCopy)
        {
            node.Die("the old copy of its directory is taken away");
            node.Wipe();
        }
    }
}
