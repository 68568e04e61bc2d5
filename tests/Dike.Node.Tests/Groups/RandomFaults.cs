namespace Dike.Node.Tests.Groups;

/// <summary>What happens to one group by chance: messages in any order between links, duplicated and replayed, links cut, syncs late, nodes crashing with all unsynced writes lost.</summary>
internal sealed class RandomFaults(GroupHarness harness, Random random)
{
    // Apart from the numbers the harness uses for its own checks.
    private ulong _lastCheck = 1_000_000;

    public void Act()
    {
        HarnessNode node = harness.Nodes[random.Next(harness.Nodes.Length)];
        switch (random.Next(100))
        {
            case < 45:
                harness.Network.DeliverOne(random.Next);
                break;
            case < 48:
                harness.Network.DeliverOne(random.Next, isRepeated: true);
                break;
            case < 49 when harness.Network.Sent.Count > 0:
                harness.Network.Deliver(harness.Network.Sent[random.Next(harness.Network.Sent.Count)]);
                break;
            case < 75:
                Up(node)?.Sync();
                break;
            case < 92:
                harness.NowMs += 10;
                Up(node)?.Tick();
                break;
            case < 94:
                Fault(node);
                break;
            case < 97:
                Repair(node);
                break;
            case < 98:
                Up(node)?.RequestStateCheck(++_lastCheck);
                break;
            default:
                harness.RunDelegates();
                break;
        }
    }

    public void Heal()
    {
        foreach (HarnessNode node in harness.Nodes.Where(node => !node.IsUp))
        {
            harness.Start(node);
        }

        harness.HealAll();
        harness.HashOfAll();
    }

    private void Fault(HarnessNode node)
    {
        HarnessNode other = harness.Nodes[random.Next(harness.Nodes.Length)];
        switch (random.Next(4))
        {
            case 0 when other != node:
                harness.Network.Cut(node.Id, other.Id);
                break;
            case < 3 when harness.Leader is { } leader:
                harness.Isolate(leader, unnoticed: random.Next(2) == 0);
                break;
            default:
                if (node.IsUp)
                {
                    harness.Crash(node);
                }

                break;
        }
    }

    private void Repair(HarnessNode node)
    {
        if (!node.IsUp)
        {
            harness.Start(node);
        }
        else
        {
            harness.HealAll();
        }
    }

    private static HarnessNode? Up(HarnessNode node) => node.IsUp ? node : null;
}
