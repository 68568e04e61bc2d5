using Dike.Node;
using Dike.Node.Directory;
using Dike.Node.Groups;
using Dike.Paxos;
using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>
/// Two operators change the cluster at once, while nodes crash and are cut off. Only the first destroys data, and only while every group has
/// three replicas, so nothing that was acknowledged may be lost.
/// </summary>
internal sealed class MembershipFaults(VirtualCluster cluster) : FaultSource(cluster)
{
    private const int MostNodes = 7;

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1500);

    private readonly HashSet<VirtualNode> _taken = [];
    private readonly Dictionary<(int Group, Slot Slot), UInt128> _chains = [];
    private bool _hasMovedAddress;

    private VirtualNode[] Free => [.. Cluster.Nodes.Except(_taken)];

    public override async Task RunAsync()
    {
        if (Cluster.Settings.StateMachines.Options.Values.Any(machine => machine.Durability != Durability.Synced))
        {
            throw new InvalidOperationException("ChangesMembership crashes whole groups, so every machine needs Durability.Synced.");
        }

        await Task.WhenAll(RepeatAsync(DestroyAsync), RepeatAsync(ChangeAsync), RepeatAsync(DisturbAsync)).ConfigureAwait(false);
    }

    public override async Task SettleAsync()
    {
        await Cluster.BalanceAsync().ConfigureAwait(false);
        await Cluster.UntilAsync("replicas to spread over the zones", () => Cluster.Nodes.All(SeesSpreadZones)).ConfigureAwait(false);
        await Cluster.UntilAsync("moved replicas and their snapshots to be deleted", () => Cluster.Nodes.All(IsTidy)).ConfigureAwait(false);
    }

    private static bool IsTidy(VirtualNode node) =>
        node.Replicas.All(one => one.Log.Members.Role == ReplicaRole.Voter) && node.SnapshotGroups.All(group => node.ReplicaOf(group) is not null);

    private static bool SeesSpreadZones(VirtualNode node)
    {
        return node.Runtime?.Parts.Maps.Current?.Layout is { } layout && layout.Groups.All(group => group.IsPinned
            || Zones(layout.Nodes.Where(one => group.HasMember(one.Name))) >= Math.Min(group.Members.Length, Zones(layout.ActiveNodes())));

        static int Zones(IEnumerable<LayoutNode> nodes) => nodes.DistinctBy(one => one.Zone.Length > 0 ? one.Zone : one.Name).Count();
    }

    private static async Task<bool> TryAsync(Task order)
    {
        try
        {
            await order.ConfigureAwait(false);
            return true;
        }
        catch (DikeException error) when (error is CommandRejectedException or DikeOverloadedException { Outcome: Outcome.NotApplied })
        {
            return false;
        }
    }

    private static bool Has(ClusterStatus status, VirtualNode node, NodeState? state = null) =>
        status.Nodes.Any(one => one.Name == node.Name && one.State == (state ?? one.State));

    private async Task InsistAsync(Func<Task> order)
    {
        for (int attempt = 0; !await TryAsync(order()).ConfigureAwait(false); attempt++)
        {
            await (attempt < 100 ? WaitAsync(Moment) : order()).ConfigureAwait(false);
        }
    }

    private async Task RepeatAsync(Func<Task> fault)
    {
        while (!IsStopped)
        {
            await WaitAsync(Moment).ConfigureAwait(false);
            await fault().ConfigureAwait(false);
            CheckAgreement();
        }
    }

    private async Task DestroyAsync()
    {
        ClusterStatus status = await Cluster.Admin.WaitAsync(_ => true).ConfigureAwait(false);
        bool isReplicated = status.Partitions.Append(status.Directory).All(one => one.Members.Length >= 3 && one.Desired.Length >= 3);
        PartitionPlacement partition = Pick(status.Partitions);
        VirtualNode? node = PickActive(status);
        switch (Random.Next(7))
        {
            case 0 or 1 when isReplicated && node is not null:
                await HoldAsync(node, ReplaceAsync).ConfigureAwait(false);
                break;
            case 2 when isReplicated && node is not null:
                await HoldAsync(node, WipeAsync).ConfigureAwait(false);
                break;
            case 3 when await TryAsync(Cluster.Admin.ReseedAsync(partition.Ring, partition.Partition, Pick(partition.Members))).ConfigureAwait(false):
                Note($"reseed group {partition.Group}");

                // The other operator may have taken or removed the node while the order was under way.
                if (isReplicated && node is not null && Free.Contains(node))
                {
                    await HoldAsync(node, _ => LoseDiskInReseedAsync(node, partition)).ConfigureAwait(false);
                }

                break;
            case 4 when Pick([1, 3, 3, 5]) is int count
                && await TryAsync(Cluster.Admin.SetReplicasAsync(partition.Ring, count)).ConfigureAwait(false):
                Note($"resize {partition.Ring} to {count}");
                break;
            default:
                await ChangeAsync().ConfigureAwait(false);
                return;
        }

        await Cluster.WaitAsync("the groups to heal", now => now.MovesLeft == 0).ConfigureAwait(false);
    }

    private async Task ChangeAsync()
    {
        ClusterStatus status = await Cluster.Admin.GetStatusAsync().ConfigureAwait(false);
        PartitionPlacement partition = Pick(status.Partitions);
        VirtualNode? node = PickActive(status);
        bool hasSpare = node is not null && Free.Count(one => Has(status, one, NodeState.Active)) > 3;
        switch (Random.Next(8))
        {
            case 0 or 1 or 2 when hasSpare:
                await HoldAsync(node!, RemoveAsync).ConfigureAwait(false);
                break;
            case 3 or 4 when hasSpare:
                await HoldAsync(node!, DrainAsync).ConfigureAwait(false);
                break;
            case 5 when node is not null && await TryAsync(
                Cluster.Admin.MoveReplicaAsync(partition.Ring, partition.Partition, Pick(partition.Members), node.Name)).ConfigureAwait(false):
                Note($"move group {partition.Group} to", node);
                break;
            case 6 when hasSpare && !_hasMovedAddress:
                Note("readdress", node!);
                (_hasMovedAddress, node!.Port) = (true, node.Port + 1);
                node.Seeds = [.. Cluster.Nodes.Select(one => one.Address)];
                await node.StartAsync().ConfigureAwait(false);
                break;
            case var _ when Cluster.Nodes.Length < MostNodes:
                await JoinAsync().ConfigureAwait(false);
                break;
        }
    }

    private async Task DisturbAsync()
    {
        await WaitAsync(Moment).ConfigureAwait(false);
        VirtualNode[] nodes = [.. Cluster.Nodes];
        Random.Shuffle(nodes.AsSpan());
        nodes = [.. nodes.Take(Pick([1, 1, 1, 2, 2, MostNodes]))];

        // Some outages last long enough for moves to be cancelled.
        TimeSpan length = nodes.Length == 1 && Random.Next(4) == 0 ? 6 * Moment : Moment;
        if (Random.Next(3) == 0)
        {
            Note("cut off", nodes);
            Cluster.Partition(nodes);
            await WaitAsync(length).ConfigureAwait(false);
            Cluster.Network.Heal();
            return;
        }

        Note("crash", nodes);
        VirtualNode[] empty = Array.FindAll(nodes, node => node is { Runtime.Member: null } or { Runtime: null, Seeds: not null });
        Array.ForEach(nodes, node => node.Kill());
        await WaitAsync(length).ConfigureAwait(false);

        // An empty node knows only its seeds, and they may all have left meanwhile.
        Array.ForEach(empty, node => node.Seeds = [.. Cluster.Nodes.Select(one => one.Address)]);
        foreach (VirtualNode node in nodes.Where(node => node.Runtime is null && Cluster.Nodes.Contains(node)))
        {
            await node.RestartAsync().ConfigureAwait(false);
        }
    }

    private async Task JoinAsync()
    {
        VirtualNode node = Cluster.AddNode(Pick(["", "a", "b"]));
        Note("join", node);
        await node.StartAsync().ConfigureAwait(false);
        await Cluster.WaitAsync($"{node.Name} to join", status => Has(status, node) && !Has(status, node, NodeState.Joining) || node.WasRefused)
            .ConfigureAwait(false);
    }

    private async Task DrainAsync(VirtualNode node)
    {
        if (await TryAsync(Cluster.Admin.DrainNodeAsync(node.Name)).ConfigureAwait(false))
        {
            Note("drain", node);
            await (Random.Next(2) == 0 ? WaitAsync(Moment) : Cluster.WaitAsync("the drain", status => Has(status, node, NodeState.Drained)))
                .ConfigureAwait(false);
            await InsistAsync(() => Cluster.Admin.ActivateNodeAsync(node.Name)).ConfigureAwait(false);
        }
    }

    private async Task RemoveAsync(VirtualNode node)
    {
        if (await TryAsync(Cluster.Admin.RemoveNodeAsync(node.Name)).ConfigureAwait(false))
        {
            Note("remove", node);
            await Cluster.WaitAsync($"{node.Name} to leave and stop", status => !Has(status, node) && node.WasRefused).ConfigureAwait(false);
        }
    }

    private async Task ReplaceAsync(VirtualNode node)
    {
        Note("replace", node);
        node.Kill();
        Cluster.Nodes = Cluster.Nodes.Remove(node);
        await JoinAsync().ConfigureAwait(false);
        await InsistAsync(() => Cluster.Admin.RemoveNodeAsync(node.Name)).ConfigureAwait(false);
        await Cluster.WaitAsync($"{node.Name} to be removed", status => !Has(status, node)).ConfigureAwait(false);

        // Every address that it knew may be gone by now, and then nobody could tell it.
        node.Seeds = [.. Cluster.Nodes.Select(one => one.Address)];
        await node.RestartAsync().ConfigureAwait(false);
        await Cluster.UntilAsync($"{node.Name} to learn that it was removed", () => node.WasRefused).ConfigureAwait(false);
    }

    private async Task WipeAsync(VirtualNode node)
    {
        int id = (await Cluster.Admin.GetStatusAsync().ConfigureAwait(false)).Nodes.Max(one => one.Id);
        Note("wipe", node);
        node.Wipe();
        node.Seeds = [.. Cluster.Nodes.Select(one => one.Address)];
        await node.StartAsync().ConfigureAwait(false);
        await Cluster.WaitAsync($"{node.Name} to heal", now => now.MovesLeft == 0 && now.Nodes.Any(one => one.Name == node.Name && one.Id > id))
            .ConfigureAwait(false);
    }

    /// <summary>Both members of a group of two have all that it decided, so its forced recovery must lose nothing.</summary>
    private async Task LoseDiskInReseedAsync(VirtualNode node, PartitionPlacement partition)
    {
        string? survivor = null;
        for (int look = 0; look < 100 && survivor is null; look++)
        {
            await WaitAsync(Moment / 50).ConfigureAwait(false);
            if (node.ReplicaOf(partition.Group)
                is { Log.Leadership.LeaderNode: not null, Log.Members: { Current.Length: 2, IsChanging: false } members }
                && members.Role == ReplicaRole.Voter)
            {
                survivor = members.Current.First(member => member.Node != node.Name).Node;
            }
        }

        Task healed = survivor is null ? Task.CompletedTask : WipeAsync(node);
        while (!healed.IsCompleted)
        {
            await WaitAsync(Moment).ConfigureAwait(false);
            try
            {
                PartitionRecovery recovery = await Cluster.Admin.AssessRecoveryAsync(partition.Ring, partition.Partition).ConfigureAwait(false);
                Cluster.Agreement.Forced(partition.SharedLog ?? partition.Group);
                await Cluster.Admin.RecoverPartitionAsync(recovery with { Node = survivor! }).ConfigureAwait(false);
                Note($"recover group {partition.Group} from {survivor}");
                break;
            }
            catch (DikeException error) when (error is CommandRejectedException or { Outcome: not Outcome.Unknown })
            {
                // The survivor is down, or a node left while it was asked.
            }
        }

        await healed.ConfigureAwait(false);
    }

    /// <summary>Keeps the other operator off a node.</summary>
    private async Task HoldAsync(VirtualNode node, Func<VirtualNode, Task> change)
    {
        _taken.Add(node);
        await change(node).ConfigureAwait(false);
        _taken.Remove(node);
    }

    /// <summary>Replicas that were deleted take part in no final comparison, so their outcomes are compared on the way.</summary>
    private void CheckAgreement()
    {
        foreach (RingCore replica in Cluster.Replicas.Where(one => !one.Log.Deploy.IsCrossing))
        {
            (int Group, Slot Slot) at = (replica.Description.Group.Value, replica.AppliedRing.Applied);
            if (!_chains.TryAdd(at, replica.View.Chain) && _chains[at] != replica.View.Chain)
            {
                throw new DikeTestException(Cluster.Seed, $"Two replicas of group {at.Group} differ at slot {at.Slot}.");
            }
        }
    }

    private VirtualNode? PickActive(ClusterStatus status) =>
        Array.FindAll(Free, node => Has(status, node, NodeState.Active)) is { Length: > 0 } nodes ? Pick(nodes) : null;
}
