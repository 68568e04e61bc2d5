using Dike.Node.Groups;
using Dike.Node.Groups.Poison;
using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Node.Tests.Groups;
using Dike.Paxos;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>One group after the other applies under marks, whatever those that wait want meanwhile.</summary>
public sealed class MarkGateTests
{
    private readonly List<(int Group, ApplyMark Mark)> _saved = [];
    private readonly MarkGate _gate;
    private readonly GroupHost _one = Host(1);
    private readonly GroupHost _two = Host(2);
    private readonly GroupHost _three = Host(3);

    public MarkGateTests() => _gate = new MarkGate(new Store(_saved));

    [Fact]
    public void Want_AnotherGroupAppliesUnderAMark_WaitsUntilItIsDone()
    {
        _gate.Want(_one, Mark(1));
        _gate.Want(_two, Mark(2));
        _gate.Want(_three, Mark(3));
        _gate.Want(_one, Mark(4));
        Assert.Equal([(1, Mark(1)), (1, Mark(4))], _saved);

        _gate.Want(_one, ApplyMark.None);
        _gate.Want(_one, Mark(5));
        _gate.Want(_two, ApplyMark.None);
        _gate.Want(_three, ApplyMark.None);

        Assert.Equal([(1, ApplyMark.None), (2, Mark(2)), (2, ApplyMark.None), (3, Mark(3)), (3, ApplyMark.None), (1, Mark(5))], _saved[2..]);
    }

    /// <summary>A snapshot has replaced the state of a group that waits: it applies nothing under the mark it wanted, and would never take it back.</summary>
    [Fact]
    public void Want_NoneWhileItWaits_IsNeverOpenedAndKeepsNobodyWaiting()
    {
        _gate.Want(_one, Mark(1));
        _gate.Want(_two, Mark(2));
        _gate.Want(_three, Mark(3));

        _gate.Want(_two, ApplyMark.None);
        Assert.Equal((2, ApplyMark.None), _saved[^1]);
        _gate.Want(_one, ApplyMark.None);

        Assert.Equal((3, Mark(3)), _saved[^1]);
        Assert.DoesNotContain((2, Mark(2)), _saved);
    }

    [Fact]
    public void Want_AnotherMarkWhileItWaits_OnlyTheNewestIsWritten()
    {
        _gate.Want(_one, Mark(1));
        _gate.Want(_two, Mark(2));
        _gate.Want(_two, ApplyMark.None);
        _gate.Want(_two, Mark(3));
        _gate.Want(_two, Mark(4));
        _gate.Want(_one, ApplyMark.None);
        _gate.Want(_two, ApplyMark.None);

        Assert.Equal([(1, Mark(1)), (2, ApplyMark.None), (1, ApplyMark.None), (2, Mark(4)), (2, ApplyMark.None)], _saved);
    }

    [Fact]
    public void Update_TheGroupHasHalted_KeepsItsMarkAndLetsTheNextIn()
    {
        _gate.Want(_one, Mark(1));
        _gate.Want(_two, Mark(2));
        _gate.Want(_three, Mark(3));
        foreach (GroupHost host in new[] { _two, _one })
        {
            host.Step<int>(static (_, _, _, _) => throw new InvalidOperationException("broken"), 0, default);
            _gate.Update(host);
        }

        Assert.Equal([(1, Mark(1)), (3, Mark(3))], _saved);
    }

    [Fact]
    public void Restart_EachNodeReplaysTheGroupsThatItLeadsFirst()
    {
        NodeStorage[] disks = [new(), new(), new()];
        var cluster = new ShardCluster(3, marks: node => disks[node], snapshots: node => disks[node]);
        GroupId[] groups = [.. Enumerable.Range(1, 9).Select(number => new GroupId(number))];
        cluster.CreateRing("r", groups.Length);
        cluster.Settle();
        foreach ((int node, NodeStorage disk) in disks.Index())
        {
            cluster.Crash(node);
            disk.Post = input => cluster.Post(node, input);
            disk.IsUnclean = true;
            disk.Held = groups[0];
        }

        Array.ForEach([0, 1, 2], cluster.Start);
        cluster.Run(5 * ShardCluster.TicksPerSecond);
        foreach ((int node, NodeStorage disk) in disks.Index())
        {
            GroupId[] led = [.. groups[1..].Where(group => cluster.LeaderOf(group) == node)];
            disk.Marked.Clear();
            disk.Release();
            cluster.Run(ShardCluster.TicksPerSecond);

            Assert.InRange(led.Length, 1, 4);
            Assert.Equal(led, disk.Marked.Intersect(groups[1..]).Take(led.Length).OrderBy(group => group.Value));
            Assert.Empty(groups[1..].Except(disk.Marked));
        }
    }

    private static ApplyMark Mark(int slot) => new(new Slot(slot), new Slot(slot), 1);

    private static GroupHost Host(int group)
    {
        var description = new GroupDescription(new GroupId(group), "r", 0, [new GroupMember(new ReplicaId(1), 1, "a", 11)], new ReplicaId(1));
        RingCore core = new LogCore(description, new MachineType<Ledger>(), new Holder(11, 1), RecoveredState.Empty, new GroupOptions()).Own;
        return new GroupHost(core, new GroupRecords(core, Durability.Synced, RecoveredState.Empty), _ => 0, static (_, _) => { });
    }

    private sealed class Store(List<(int Group, ApplyMark Mark)> saved) : IMarkStore
    {
        public GroupStart Read(GroupId group) => GroupStart.Clean;

        public void Save(GroupId group, ApplyMark mark) => saved.Add((group.Value, mark));

        public void SaveRefutation(GroupId group, string evidence) => Assert.Fail($"group {group} is refuted: {evidence}");
    }
}
