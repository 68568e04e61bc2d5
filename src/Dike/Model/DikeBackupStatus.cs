namespace Dike;

/// <summary>Scheduled backups as one node sees them. A failed or overdue backup is among its <see cref="NodeStatus.Warnings"/>.</summary>
/// <param name="Age">The age of the cluster's last good backup in the node's location; null if the node knows none.</param>
/// <param name="IsRunning">Whether the node is taking a backup, or is about to.</param>
public sealed record DikeBackupStatus(TimeSpan? Age, bool IsRunning)
{
    /// <summary>The cluster's view, or null if no node that answered has a schedule.</summary>
    internal static DikeBackupStatus? Of(IEnumerable<NodeStatus> nodes)
    {
        DikeBackupStatus[] all = [.. nodes.Select(node => node.Backup).OfType<DikeBackupStatus>()];
        return all.Length == 0 ? null : new(all.Min(one => one.Age), all.Any(one => one.IsRunning));
    }
}
