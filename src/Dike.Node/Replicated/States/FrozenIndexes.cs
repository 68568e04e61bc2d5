using Dike.Node.Packed;
using Dike.Node.Stored;

namespace Dike.Node.Replicated;

/// <summary>The built indexes that belong to one <see cref="FrozenRecords"/>.</summary>
/// <param name="table">The live indexes, or null.</param>
/// <param name="states">The frozen layer of states.</param>
/// <param name="earlier">
/// How many lower layers still take states. An index that was not frozen with them writes those entries to its top, so it is left out.
/// </param>
internal sealed class FrozenIndexes(IndexTable? table, IOrderedMap states, int earlier)
{
    private readonly List<(LocalIndex Index, LayerLease Lease)> _frozen =
    [
        .. from index in table is { MaySave: true } ? table.Open : []
           where index.IsBuilt && !index.Reader.IsOfPeer && index.Entries.Unsealed == earlier
           select (index, index.Entries.Freeze(states)),
    ];

    /// <summary>Those for the snapshot. One that was discarded meanwhile may lack entries.</summary>
    public SavedIndex[] Save()
    {
        _frozen.ForEach(one => one.Index.Entries.IsSaved = true);
        return [.. _frozen.Where(one => one.Index.Entries.IsOnDisk).Select(one => new SavedIndex(one.Index.Reader.Id, one.Lease.Layer))];
    }

    public void Release() => _frozen.ForEach(one => one.Lease.Dispose());
}
