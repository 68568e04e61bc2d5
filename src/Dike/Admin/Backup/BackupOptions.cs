using Dike.Backup;

namespace Dike;

/// <summary>Options of <see cref="DikeBackup.CreateAsync"/>.</summary>
public sealed class BackupOptions
{
    internal const long MinNodeMemoryBytes = 4 << 20;
    internal const long DefaultNodeMemoryBytes = 256 << 20;

    /// <summary>
    /// The names of the rings to back up; the others need not be available. Of a transaction that also spans other rings, the backup holds only
    /// the chosen rings' part. Default: empty, for all rings.
    /// </summary>
    public IList<string> Rings { get; } = [];

    /// <summary>Whether <see cref="Rings"/> may leave out rings, which may be linked to those. Default: such a backup is refused.</summary>
    public bool AcceptWarnings { get; set; }

    /// <summary>Told after each block.</summary>
    public IProgress<BackupProgress>? Progress { get; set; }

    /// <summary>
    /// How much a node may set aside for keys that change before the backup has read them. Beyond that the backup fails. The largest state and
    /// partition-scoped states do not count. 4 MiB or more. Default: 256 MiB, or an eighth of the node's heap limit if that is less.
    /// </summary>
    public long MaxNodeMemoryBytes { get; set; } = DefaultNodeMemoryBytes;

    /// <summary>For a copy that is read and dropped: what it needs of some rings. Such a file must never be restored.</summary>
    internal Dictionary<string, RingParts> Parts { get; } = [];
}
