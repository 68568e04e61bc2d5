namespace Dike;

/// <summary>Whether a node of the cluster takes replicas.</summary>
public enum NodeState
{
    /// <summary>Admitted, but the other nodes have not reached it yet.</summary>
    Joining = 0,

    /// <summary>It holds its share of the replicas.</summary>
    Active = 1,

    /// <summary>Its replicas are moving to other nodes.</summary>
    Draining = 2,

    /// <summary>It holds no replica, and can be stopped.</summary>
    Drained = 3,

    /// <summary>Its replicas are moving to other nodes. Then it leaves the cluster.</summary>
    Removing = 4,
}
