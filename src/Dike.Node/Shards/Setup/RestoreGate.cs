using Dike.Backup;
using Dike.Node.Replicated;
using Dike.Wire;

namespace Dike.Node.Shards;

/// <summary>
/// Keeps calls away from all rings until this node has seen one partition that is restored or holds data. A restore closes all its partitions
/// before it opens the first, so no write can get in its way after that. Safe to use from any thread.
/// </summary>
internal sealed class RestoreGate(bool waits)
{
    public const string Reason = "Dike:Cluster:WaitForRestore is set, and the node has found no restored data in the cluster. "
        + "Run 'dike backup restore', or remove the setting to start empty";

    private volatile bool _isShut = waits;
    private volatile bool _isClusterEmpty;

    /// <summary>Also true after a restart of a restored cluster, until a partition answers.</summary>
    public bool IsShut => _isShut;

    /// <summary>Why no ring serves, with the remedy. Null unless the node knows that the cluster waits for its restore.</summary>
    public string? Finding => _isShut && _isClusterEmpty ? Reason : null;

    public void NoteEmptyCluster() => _isClusterEmpty = true;

    public void Note(RestoreStatus partition)
    {
        if (!partition.IsClosed && (partition.Id != 0 || partition.HasData))
        {
            _isShut = false;
        }
    }

    /// <summary>Only for the thread that owns the group. The directory serves, and so do the read barriers of the restore itself.</summary>
    public bool Refuses(Call call, AppliedRing applier)
    {
        if (!_isShut || call is { Group: 0 } or { Purpose: CallPurpose.GroupQuestion or CallPurpose.OutboxOrder })
        {
            return false;
        }

        Note(RestoreRules.StatusOf(applier.Tables));

        // A closed group refuses with its own reason.
        return _isShut && !applier.Tables.Restore.IsClosed;
    }
}
