namespace Dike;

/// <summary>Administration of a cluster, from any node or client.</summary>
public interface IDikeAdmin
{
    /// <summary>Grows, shrinks and repairs the cluster.</summary>
    IDikeClusterAdmin Cluster => throw new NotSupportedException($"{GetType()} does not implement IDikeAdmin.Cluster.");

    /// <summary>Creates a ring of a machine: a fixed number of partitions, each a group of replicas. Idempotent by name.</summary>
    /// <param name="machine">The wire name of a machine registered on the nodes.</param>
    /// <param name="partitions">The number of partitions, 1 to 4096. <see cref="IDikeClusterAdmin.SplitRingAsync"/> raises it later.</param>
    /// <param name="replicas">Replicas per partition: 1, 3 or 5, at most the number of nodes.</param>
    /// <param name="name">The ring's name. Default: the machine's.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The routing table once every partition has a leader.</returns>
    /// <exception cref="CommandRejectedException">The machine is unknown, or a ring of that name exists with other numbers.</exception>
    Task<RoutingTable> CreateRingAsync(string machine, int partitions, int replicas, string? name = null, CancellationToken cancellationToken = default);

    /// <summary>The routing table as a node of the cluster sees it now.</summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The table.</returns>
    Task<RoutingTable> GetRoutingTableAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks every node of the cluster about itself and its replicas. Needs no quorum: one node that answers is enough, and those that do not within the client's timeout are named with the reason.
    /// </summary>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>One row per node, in the order of their names.</returns>
    /// <exception cref="DikeException">No node has answered, so it is not known which there are.</exception>
    Task<IReadOnlyList<NodeStatus>> GetStatusAsync(CancellationToken cancellationToken = default);

    /// <summary>Compares the replicas of one partition at one slot of its log. A replica that did not answer counts as not compared, never as equal.</summary>
    /// <param name="ring">The ring's name.</param>
    /// <param name="partition">The partition, from 0.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>One row per member.</returns>
    Task<IReadOnlyList<ReplicaCheck>> CompareReplicasAsync(string ring, int partition, CancellationToken cancellationToken = default);

    /// <summary>Says what a slot of a group's log holds: for a command its machine, method, key and id. Changes nothing.</summary>
    /// <param name="group">The group's number, as logs and <see cref="PartitionRoute.Group"/> name it; 0 is the directory.</param>
    /// <param name="slot">The slot, from 1.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The text.</returns>
    /// <exception cref="CommandRejectedException">The slot cannot be skipped: it is not decided, holds no command, or lies within a snapshot.</exception>
    Task<string> DescribeSlotAsync(int group, long slot, CancellationToken cancellationToken = default);

    /// <summary>
    /// Has the command at a slot count as rejected, with the code <c>skipped</c>, on all replicas: the way out where it ends every process that
    /// applies it. Idempotent. Every replica must have the slot in quarantine, so one that any replica has applied is refused.
    /// </summary>
    /// <param name="group">The group's number.</param>
    /// <param name="slot">The slot, from 1.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>A task that ends when the skip is decided.</returns>
    /// <exception cref="CommandRejectedException">The slot cannot be skipped; the message says why.</exception>
    Task SkipAsync(int group, long slot, CancellationToken cancellationToken = default);

    /// <summary>
    /// Has a replica that holds a slot in quarantine try it again, because something else has ended its process. If several do, each call is for one of them.
    /// </summary>
    /// <param name="group">The group's number.</param>
    /// <param name="slot">The slot, from 1.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The node that tries it. If the slot ends the process once more, it is in quarantine again after the next starts.</returns>
    /// <exception cref="DikeUnavailableException">No node that answered has the slot in quarantine.</exception>
    Task<string> RetryAsync(int group, long slot, CancellationToken cancellationToken = default);

    /// <summary>
    /// Says what would be lost if a group that does not wait for its syncs, and has had no leader since a majority of it crashed, went on without the members that are missing. Changes nothing.
    /// </summary>
    /// <param name="group">The group's number.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>The text. It names the last slot of the log, which <see cref="GoOnAsync"/> wants to know.</returns>
    /// <exception cref="CommandRejectedException">The group waits for no missing member; the message says why.</exception>
    Task<string> AssessLossAsync(int group, CancellationToken cancellationToken = default);

    /// <summary>
    /// Has such a group go on without the members that are missing. <b>Answered commands that only they know are lost.</b> A member that comes back and knows more than was kept halts the group on its node.
    /// </summary>
    /// <param name="group">The group's number.</param>
    /// <param name="last">The last slot of the log, as <see cref="AssessLossAsync"/> named it. If it is another one by now, nothing is done.</param>
    /// <param name="cancellationToken">Stops the waiting.</param>
    /// <returns>Who leads the group now, in words.</returns>
    /// <exception cref="CommandRejectedException">The group waits for no missing member; the message says why.</exception>
    /// <exception cref="DikeUnavailableException">The log ends at that slot on no node that answered.</exception>
    Task<string> GoOnAsync(int group, long last, CancellationToken cancellationToken = default);
}
