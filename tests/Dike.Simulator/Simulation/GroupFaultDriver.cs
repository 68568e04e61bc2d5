using Dike.Node.Groups;
using Dike.Node.Shards;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Testing.Simulation;

/// <summary>
/// Carries out what is done to groups, not to nodes: leadership is transferred, members change, snapshots are taken. As an operator would, through a node of the group, and
/// again while there is no leader, the order was lost with its node, or the group cannot do it just now.
/// </summary>
internal sealed class GroupFaultDriver(SimulatedWorld world, OpenFaults open)
{
    private const int MostTries = 60;
    private const int MostChanges = 15;
    private const int MostLooks = 500;
    private const int Grow = 0;
    private const long RetryUs = 250_000;

    /// <summary>How long an order may wait in a node before it is taken for lost, and a change of members for forgotten by a new leader.</summary>
    private const long PatienceUs = 4_000_000;

    private readonly DeterministicRandom _random = new((ulong)world.Plan.Seed, 5);

    public void Begin(PlannedFault fault) => Begin(fault, DrawGroup());

    /// <summary>One of the groups that have a log, but not the directory.</summary>
    public int DrawGroup() => world.Rings.Logs[_random.Next(world.Rings.Logs.Length)];

    /// <summary>Transfers a group's leadership to a node, or to any if that is -1.</summary>
    public void Transfer(int group, int to, Action done) => Order(group, LeaderOf, MostTries, (core, now, outputs) =>
    {
        if (core.Log.Members.Current.Length == 1)
        {
            Wish(core, Grow); // There is nobody to hand over to: the group gets somebody first.
            return false;
        }

        string? obstacle = core.Transfer(to >= 0 ? SimulatedNode.NameOf(to) : null, now, outputs);
        to = -1; // If that node cannot lead now, any other may.
        return obstacle is null;
    }, () =>
    {
        world.Observer.TransferBegan(group);
        done();
    });

    /// <summary>Changes a group's members; see <see cref="FaultKind.MembershipChange"/>. <paramref name="done"/> when the next configuration is there.</summary>
    public void Change(int group, long variant, Action done)
    {
        ConfigurationId before = ConfigurationOf(group);
        Watch(group, before, MostLooks, done);
        Change(group, variant, before, MostChanges);
    }

    /// <summary>Has the replica of a group on a node take a snapshot; <paramref name="done"/> with its slot when it is being written.</summary>
    public void TakeSnapshot(int group, SimulatedNode node, Action<Slot> done)
    {
        Slot slot = Slot.None;
        Order(
            group,
            _ => node.IsAlive && node.Shard.Groups.Find(group) is not null ? node : null,
            MostTries,
            (core, now, outputs) =>
            {
                slot = core.AppliedRing.Applied;
                return core.TakeSnapshot(isForced: true, now, outputs) is null;
            },
            () => done(slot));
    }

    /// <summary>The node that leads a group, or null.</summary>
    public SimulatedNode? LeaderOf(int group) => world.Observer.LeaderOf(group) is >= 0 and int leader ? world.Nodes[leader] : null;

    /// <summary>The nodes that hold a replica of a group and run.</summary>
    public IEnumerable<SimulatedNode> HoldersOf(int group) => world.Nodes.Where(node => node.IsAlive && node.Shard.Groups.Find(group) is not null);

    /// <summary>Whether every group counts on the present directory of every member: nobody's data was lost that has not been replaced since.</summary>
    public bool AreComplete() => world.Nodes.All(
        node => !node.IsAlive || (node.Store.IsSynced && node.Shard.Groups.All.All(host => host.Core.Log.Members.Current.All(IsPresent))));

    private void Begin(PlannedFault fault, int group)
    {
        void Fired() => world.Probes.Fired(fault.Kind);
        switch (fault.Kind)
        {
            case FaultKind.LeadershipTransfer:
                Transfer(group, fault.Node, Fired);
                break;
            case FaultKind.MembershipChange:
                Change(group, fault.Variant, Fired);
                break;
            default:
                // The replica of the node that was asked for, or of the next one that has any.
                SimulatedNode node = HoldersOf(group).OrderBy(holder => (holder.Index - fault.Node + world.Plan.Nodes) % world.Plan.Nodes).FirstOrDefault() ?? world.Nodes[fault.Node];
                TakeSnapshot(group, node, slot => node.AskedSnapshots.Add((group, slot.Value)));
                break;
        }
    }

    /// <summary>Gives an order to the node that <paramref name="whom"/> names, until one says that it is done.</summary>
    private void Order(int group, Func<int, SimulatedNode?> whom, int left, Func<RingCore, Moment, GroupOutputs, bool> order, Action done)
    {
        bool isHandled = false;
        void Again()
        {
            isHandled = true;
            if (left > 0)
            {
                open.In(RetryUs, () => Order(group, whom, left - 1, order, done));
            }
        }

        if (whom(group) is not { } node)
        {
            Again();
            return;
        }

        node.Post(new GroupOrder(new GroupId(group), (core, now, outputs) =>
        {
            if (isHandled || open.AreOver)
            {
                return; // It was taken for lost, and given again.
            }

            isHandled = true;
            if (order(core, now, outputs))
            {
                done();
            }
            else
            {
                Again();
            }
        }));
        open.In(PatienceUs, () =>
        {
            if (!isHandled)
            {
                Again();
            }
        });
    }

    /// <summary>Asks again after a while: a wish lives in the leader that it was told to, and ends with it.</summary>
    private void Change(int group, long variant, ConfigurationId before, int left) => Order(
        group,
        LeaderOf,
        MostTries,
        (core, _, _) =>
        {
            Wish(core, variant);
            return true;
        },
        () => open.In(PatienceUs, () =>
        {
            if (ConfigurationOf(group).CompareTo(before) <= 0 && left > 0)
            {
                Change(group, variant, before, left - 1);
            }
        }));

    /// <summary>Also behind the end of the faults: a change that they held up to the last is decided as soon as they let it.</summary>
    private void Watch(int group, ConfigurationId before, int left, Action done) => world.Time.In(RetryUs, () =>
    {
        if (ConfigurationOf(group).CompareTo(before) > 0)
        {
            done();
        }
        else if (left > 0)
        {
            Watch(group, before, left - 1, done);
        }
    });

    /// <summary>The newest configuration in which a running replica is.</summary>
    private ConfigurationId ConfigurationOf(int group) =>
        HoldersOf(group).Select(node => node.Shard.Groups.Find(group)!.Core.Log.Members.Configuration).DefaultIfEmpty(ConfigurationId.First).Max();

    private bool IsPresent(Member member)
    {
        SimulatedNode node = world.Nodes.First(candidate => candidate.Name == member.Node);
        return node.Incarnation == member.Incarnation && node is { Store.IsDamaged: false, RunsOldCopy: false };
    }

    private void Wish(RingCore core, long variant)
    {
        List<MemberPlace> places = [.. core.Log.Members.Current.OrderByDescending(member => member.Priority)
            .Select(member => new MemberPlace(member.Node, member.Incarnation))];
        List<MemberPlace> others =
        [
            .. world.Nodes.Where(node => node.IsAlive && places.All(place => place.Node != node.Name)).Select(node => new MemberPlace(node.Name, node.Incarnation)),
        ];
        switch (variant % 4)
        {
            case Grow when others.Count > 0:
                places.AddRange(others.Take(2));
                break;
            case 1 when places.Count > 1:
                int rest = Math.Max(1, places.Count - 2);
                places.RemoveRange(rest, places.Count - rest);
                break;
            case 2 when others.Count > 0:
                places[_random.Next(places.Count)] = others[_random.Next(others.Count)];
                break;
            case 3 when others.Count >= places.Count:
                places = [.. others.Take(places.Count)];
                break;
            default:
                // The shape does not allow it: the preferred leader changes, which is a new configuration as well.
                places.Reverse();
                break;
        }

        core.Log.Members.Keeper.Want([.. places]);
    }
}
