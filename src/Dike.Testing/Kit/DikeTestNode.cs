using Dike.Testing.Virtual;

namespace Dike.Testing;

/// <summary>One node of a <see cref="DikeTestCluster"/>.</summary>
public sealed class DikeTestNode
{
    private readonly VirtualCluster _cluster;
    private readonly ClusterPump _pump;

    internal DikeTestNode(VirtualNode node, VirtualCluster cluster, ClusterPump pump) => (Node, _cluster, _pump) = (node, cluster, pump);

    /// <summary>The node's name.</summary>
    public string Name => Node.Name;

    /// <summary>Whether the node runs.</summary>
    public bool IsRunning => Node.Runtime is not null;

    internal VirtualNode Node { get; }

    /// <summary>Ends the node as a crash would. It keeps what it has synced.</summary>
    /// <returns>A task that ends when the node is down.</returns>
    public Task KillAsync() => _pump.RunAsync(() =>
    {
        Node.Kill();
        return Task.CompletedTask;
    });

    /// <summary>Starts the node from its data, after killing it if it runs.</summary>
    /// <returns>A task that ends when its replicas have caught up.</returns>
    public Task RestartAsync() => _pump.RunAsync(() => _cluster.StartAsync(Node));

    /// <summary>Makes this node alone save snapshots and restart from them, so that a restored replica runs beside the others.</summary>
    /// <returns>A task that ends when its replicas have caught up.</returns>
    /// <exception cref="InvalidOperationException">The node is down.</exception>
    public Task SnapshotAndRestoreAsync() => _pump.RunAsync(() => IsRunning
        ? _cluster.SnapshotAndRestoreAsync([Node])
        : throw new InvalidOperationException($"{Name} is down. Call RestartAsync first."));

    /// <inheritdoc/>
    public override string ToString() => Name;
}
