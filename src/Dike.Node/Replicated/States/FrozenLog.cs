using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>The <see cref="FrozenRecords"/> of one snapshot: those of its group, or of each hosted ring that has records on disk.</summary>
internal sealed class FrozenLog
{
    private readonly (int Ring, FrozenRecords Records)[] _rings;

    private FrozenLog((int Ring, FrozenRecords Records)[] rings) => _rings = rings;

    public IEnumerable<FrozenRecords> Records => _rings.Select(static ring => ring.Records);

    /// <inheritdoc cref="FrozenRecords.IsComplete"/>
    public bool IsComplete => Records.All(static records => records.IsComplete);

    /// <summary>Null if none has records on disk.</summary>
    /// <param name="rings">Each with the group of its hosted ring, or 0.</param>
    public static FrozenLog? Of(IEnumerable<(int Ring, FrozenRecords? Records)> rings)
    {
        (int, FrozenRecords)[] onDisk = [.. rings.Where(ring => ring.Records is not null).Select(ring => (ring.Ring, ring.Records!))];
        return onDisk.Length == 0 ? null : new FrozenLog(onDisk);
    }

    /// <inheritdoc cref="FrozenRecords.Save"/>
    public void Save(SnapshotInfo snapshot) => Array.ForEach(_rings, ring => ring.Records.Save(snapshot, ring.Ring));

    /// <inheritdoc cref="FrozenRecords.Flush"/>
    public void Flush() => Array.ForEach(_rings, static ring => ring.Records.Flush());

    /// <inheritdoc cref="FrozenRecords.Release"/>
    public void Release() => Array.ForEach(_rings, static ring => ring.Records.Release());
}
