using Dike.Wire;

namespace Dike.Backup;

/// <summary>Checks that pages hold exactly the items that a manifest announces. Throws <see cref="InvalidFrameException"/> otherwise.</summary>
internal sealed class ItemTally(BackupManifest manifest)
{
    private readonly Dictionary<int, long> _missing = manifest.Partitions.ToDictionary(one => one.Group, one => one.Items);
    private readonly Dictionary<int, string> _nodes = manifest.Partitions.ToDictionary(one => one.Group, one => one.Node);
    private readonly long _total = manifest.Partitions.Sum(one => one.Items);
    private long _items;

    /// <param name="page">The page.</param>
    /// <param name="node">Its sender, if known. A capture whose answer was lost may have been repeated on another node.</param>
    public void Add(ReadOnlyMemory<byte> page, string? node = null)
    {
        foreach (BackupChunk chunk in BackupChunk.AllOf(page))
        {
            if (_missing.GetValueOrDefault(chunk.Group) == 0 || (node is not null && node != _nodes[chunk.Group]))
            {
                throw new InvalidFrameException($"group {chunk.Group} has data that the manifest does not announce");
            }

            if (chunk.EndsItem)
            {
                _missing[chunk.Group]--;
                _items++;
            }
        }
    }

    public void End()
    {
        if (_items != _total)
        {
            throw new InvalidFrameException($"{_total - _items} of {_total} items are missing");
        }
    }

    public BackupProgress Progress(BackupStage stage, long bytes) => new(stage, _items, _total, bytes);
}
