namespace Dike.Cli.Scaling;

/// <summary>An order to the cluster, and how the status shows its result. Unrelated moves do not delay it.</summary>
/// <param name="Result">What is true when it is done.</param>
/// <param name="SendAsync">Commits it; null for a command that only waits.</param>
/// <param name="IsDone">Whether the result is there.</param>
/// <param name="IsSuperseded">Whether the cluster has stopped working towards it.</param>
internal sealed record Order(
    string Result,
    Func<IDikeClusterAdmin, CancellationToken, Task>? SendAsync,
    Func<ClusterStatus, bool> IsDone,
    Func<ClusterStatus, bool>? IsSuperseded = null)
{
    public static Order Balance { get; } = new("The cluster is balanced.", null, status => status.IsBalanced);

    public static Order Pause { get; } =
        new("Rebalancing is paused. Moves under way finish.", (admin, token) => admin.PauseRebalancingAsync(token), _ => true);

    public static Order Resume { get; } = new("Rebalancing is on.", (admin, token) => admin.ResumeRebalancingAsync(token), _ => true);

    /// <summary>A last check of a result that the status alone cannot prove.</summary>
    public Func<Task<bool>> ConfirmAsync { get; init; } = () => Task.FromResult(true);

    public static Order Drain(string node) => new(
        $"Node '{node}' is drained and can be stopped.",
        (admin, token) => admin.DrainNodeAsync(node, token),
        status => StateOf(status, node) == NodeState.Drained,
        status => StateOf(status, node) != NodeState.Draining);

    public static Order Activate(string node) => new(
        $"Node '{node}' is active.",
        (admin, token) => admin.ActivateNodeAsync(node, token),
        status => StateOf(status, node) == NodeState.Active && Groups(status).All(one => one.Members.Contains(node) || !one.Desired.Contains(node)),
        status => StateOf(status, node) is not (NodeState.Active or NodeState.Joining));

    public static Order Remove(string node, bool force) => new(
        $"Node '{node}' is removed.",
        (admin, token) => admin.RemoveNodeAsync(node, force, token),
        status => StateOf(status, node) is null,
        status => StateOf(status, node) != NodeState.Removing);

    public static Order Delete(string ring, bool force) => new(
        $"Ring '{ring}' is deleted.", (admin, token) => admin.DeleteRingAsync(ring, force, token), status => Find(status, ring, 0) is null);

    public static Order SetReplicas(string ring, int count) => new(
        $"The replica count of ring '{ring}' is {count}.",
        (admin, token) => admin.SetReplicasAsync(ring, count, token),
        status => Find(status, ring, 0) is not null
            && status.Partitions.All(one => one.Ring != ring || (one.IsPlaced && one.Members.Length == count)),
        status => status.Partitions.All(one => one.Ring != ring || one.IsPlaced));

    public static Order Move(string ring, int partition, string from, string to) => new(
        $"Partition {partition} of ring '{ring}' is on '{to}' and not on '{from}'.",
        (admin, token) => admin.MoveReplicaAsync(ring, partition, from, to, token),
        status => Find(status, ring, partition) is { IsMoving: false } one && one.Members.Contains(to) && !one.Members.Contains(from),
        status => Find(status, ring, partition) is not { } one || !one.Desired.Contains(to) || one.Desired.Contains(from));

    public static Order Transfer(string ring, int partition, string node) => new(
        $"Node '{node}' leads partition {partition} of ring '{ring}'.",
        (admin, token) => admin.TransferLeadershipAsync(ring, partition, node, token),
        status => Find(status, ring, partition)?.Leader == node,
        status => Find(status, ring, partition)?.Desired[0] != node);

    /// <summary>A reseed changes the members twice. A cancelled one ends with the same members after one change.</summary>
    public static Order Reseed(string ring, int partition, string node, ClusterStatus before)
    {
        long rejoined = Find(before, ring, partition) is { } start ? start.Configuration + (start.Members.Contains(node) ? 2 : 1) : 0;
        return new(
            $"Node '{node}' is a member of partition {partition} of ring '{ring}' again.",
            (admin, token) => admin.ReseedAsync(ring, partition, node, token),
            status => Find(status, ring, partition) is { } one && IsSettled(one) && one.Configuration >= rejoined,
            status => Find(status, ring, partition) is not { } one || !one.Desired.Contains(node) || IsSettled(one));

        bool IsSettled(PartitionPlacement one) => !one.IsMoving && one.Members.Contains(node);
    }

    public static Order Recover(PartitionRecovery recovery) => new(
        $"Partition {recovery.Partition} of ring '{recovery.Ring}' serves again. It gets its other replicas back once there are enough nodes.",
        (admin, token) => admin.RecoverPartitionAsync(recovery, token),
        status => Find(status, recovery.Ring, recovery.Partition) is { IsMoving: false, Leader: not null },
        status => Find(status, recovery.Ring, recovery.Partition)?.Members.Contains(recovery.Node) != true);

    public static PartitionPlacement? Find(ClusterStatus status, string ring, int partition) =>
        Groups(status).FirstOrDefault(one => one.Ring == ring && one.Partition == partition);

    private static NodeState? StateOf(ClusterStatus status, string node) => status.Nodes.FirstOrDefault(one => one.Name == node)?.State;

    private static IEnumerable<PartitionPlacement> Groups(ClusterStatus status) => status.Partitions.Append(status.Directory);
}
