using Dike.Paxos;

namespace Dike.Testing.Simulation;

/// <summary>
/// Carries out faults that are aimed at what a group is doing: its present leader is cut off or stands still while its clock is at the edge of the bound; leaders reach one
/// follower or none before they are gone; old frames arrive just when a ballot or a configuration has begun. Random faults meet these moments too rarely.
/// </summary>
internal sealed class AimedFaultDriver
{
    private const long RetryUs = 100_000;

    /// <summary>What carries a leader's log to its followers.</summary>
    private static readonly long[] Appends = [(long)MessageKind.AcceptSync, (long)MessageKind.Accept, (long)MessageKind.LearnChunk];

    private readonly SimulatedWorld _world;
    private readonly OpenFaults _open;
    private readonly LinkFaultDriver _links;
    private readonly NodeFaultDriver _nodes;
    private readonly GroupFaultDriver _groups;
    private readonly DeterministicRandom _random;
    private int _replays;

    public AimedFaultDriver(SimulatedWorld world, OpenFaults open, LinkFaultDriver links, NodeFaultDriver nodes, GroupFaultDriver groups)
    {
        _world = world;
        _open = open;
        _links = links;
        _nodes = nodes;
        _groups = groups;
        _random = new DeterministicRandom((ulong)world.Plan.Seed, 7);
        world.EpochBegan += _ => OnEpoch();
    }

    public void Begin(PlannedFault fault)
    {
        int group = _groups.DrawGroup();
        long endUs = _world.Now + (fault.LengthMs * 1_000);
        switch (fault.Kind)
        {
            case FaultKind.LeaderIsolation:
                WithLeader(group, endUs, leader => Isolate(fault, group, leader));
                break;
            case FaultKind.CompetingCandidates:
                WithLeader(group, endUs, leader => Compete(fault, group, leader, endUs));
                break;
            default:
                Replay(fault, group);
                break;
        }
    }

    /// <summary>Waits for a leader, as long as the fault lasts.</summary>
    private void WithLeader(int group, long endUs, Action<SimulatedNode> then)
    {
        if (_groups.LeaderOf(group) is { } leader)
        {
            then(leader);
        }
        else if (_world.Now < endUs)
        {
            _open.In(RetryUs, () => WithLeader(group, endUs, then));
        }
    }

    /// <summary>The leader does not know that it is not one any more. Clients reach everybody all the time, and ask on both sides.</summary>
    private void Isolate(PlannedFault fault, int group, SimulatedNode leader)
    {
        long us = fault.LengthMs * 1_000;
        Drift(fault, leader);
        int minority = (_groups.HoldersOf(group).Count() - 1) / 2;
        switch (fault.Variant)
        {
            case 0:
                _links.Block(fault, us, _links.Between(node => node == leader.Index));
                break;
            case 1:
                int[] holders = [.. _groups.HoldersOf(group).Select(node => node.Index).Where(node => node != leader.Index)];
                _random.Shuffle(holders.AsSpan());
                HashSet<int> side = [leader.Index, .. holders.Take(minority)];
                _links.Block(fault, us, _links.Between(side.Contains));
                break;
            case 2:
                // Its backlog is handled before its timers, in one turn: answers to questions of before the pause must not confirm anything now.
                leader.Pause(_world.Now + us, fault.Kind);
                break;
            case 3:
                _links.Block(fault, us, _links.Between(node => node == leader.Index).Where(line => line.To == leader.Index));
                break;
            case 5:
                _links.Block(fault, us, _links.Between(node => node == leader.Index));
                RestartOthers(group, leader);
                break;
            default:
                _links.Block(fault, us, _links.Between(node => node == leader.Index).Where(line => line.From == leader.Index));
                break;
        }
    }

    /// <summary>Whoever granted the leader its lease forgets that, while the leader still counts on it.</summary>
    private void RestartOthers(int group, SimulatedNode leader)
    {
        foreach (SimulatedNode node in _groups.HoldersOf(group).Where(node => node != leader && node is { IsAlive: true, IsDoomed: false }).ToArray())
        {
            _nodes.WhenDown(node, 1 + _random.Next(100), static () => { });
            node.Die("killed while a leader counts on its grant");
        }
    }

    /// <summary>The leader's clock runs at the fault's rate, all others as far on the other side: together they stay within the bound if the rate does.</summary>
    private void Drift(PlannedFault fault, SimulatedNode leader)
    {
        if (fault.Rate == 1)
        {
            return;
        }

        foreach (SimulatedNode node in _world.Nodes)
        {
            node.Clock.Rate = node == leader ? fault.Rate : 2 - fault.Rate;
        }

        _open.EndLater(fault, () =>
        {
            foreach (SimulatedNode node in _world.Nodes)
            {
                node.Clock.Rate = 1;
            }
        });
    }

    /// <summary>
    /// One round: what the leader appends reaches one other member or none; then it is cut off or dies, others take over with another log, and it comes back. Round after round
    /// this is figure 8 of the Raft paper: entries of several ballots on few disks each.
    /// </summary>
    private void Compete(PlannedFault fault, int group, SimulatedNode leader, long endUs)
    {
        int[] others = [.. _groups.HoldersOf(group).Select(node => node.Index).Where(node => node != leader.Index)];
        int reached = others.Length > 1 && _random.Next(3) > 0 ? others[_random.Next(others.Length)] : -1;
        long aloneUs = 100_000 + _random.Next(800_000);
        long goneUs = 700_000 + _random.Next(1_300_000);
        foreach (int other in others.Where(other => other != reached))
        {
            _links.Filter(fault, aloneUs + goneUs, leader.Index, other, Appends);
        }

        _open.In(aloneUs, () =>
        {
            if (fault.Variant == 0)
            {
                _links.Block(fault, goneUs, _links.Between(node => node == leader.Index));
            }
            else if (leader is { IsAlive: true, IsDoomed: false })
            {
                _nodes.WhenDown(leader, goneUs / 1_000, static () => { });
                leader.Die("killed with entries that few have");
            }
        });
        if (_world.Now + aloneUs + goneUs < endUs)
        {
            // The next leader is struck as soon as it is there, while the last one may still be away.
            _open.In(aloneUs + (goneUs * 3 / 4), () => WithLeader(group, endUs, next => Compete(fault, group, next, endUs)));
        }
    }

    /// <summary>Old frames arrive whenever a ballot or configuration has begun, for a while; and one begins.</summary>
    private void Replay(PlannedFault fault, int group)
    {
        _replays++;
        _open.EndLater(fault, () => _replays--);
        if (fault.Variant == 0)
        {
            _groups.Transfer(group, -1, static () => { });
        }
        else
        {
            _groups.Change(group, -1, static () => { });
        }
    }

    private void OnEpoch()
    {
        if (_replays > 0)
        {
            _world.Links.ReplayEverywhere(1 + _random.Next(5), FaultKind.AimedReplay);
        }
    }
}
