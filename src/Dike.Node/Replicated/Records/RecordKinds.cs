using System.Collections.Immutable;

namespace Dike.Node.Replicated;

/// <summary>The kinds of records in a <see cref="RecordTable"/>. Hash, snapshot, backup and restore walk them.</summary>
internal static class RecordKinds
{
    /// <summary>The order is part of the snapshot format and of the hash. States are last because they are saved over many turns.</summary>
    public static ImmutableArray<RecordKind> All { get; } =
    [
        new RevisionRecord(), new SealRecord(), new LineageRecord(),
        new HorizonRecord(), new SessionRecords(), new ReleaseRecords(),
        new TimerRecords(), new TransactionRecords(), new RestoreRecord(), new IdempotencyRecords(),
        new LayoutRecords(), new OutboxHeadRecord(), new OutboxRecords(), new FeedHeadRecord(), new EventRecords(), new ErasureRecords(),
        new ErasedKeyRecords(), new ClaimedRuleRecords(), new StateRecords(),
    ];

    /// <summary>The hash of a state that is there as a whole, with the rings that it hosts.</summary>
    /// <param name="tables">The state.</param>
    /// <param name="logTime">Its time.</param>
    /// <param name="ofRing">Told the group and the hash of each of those rings.</param>
    public static UInt128 Hash(RecordTable tables, long logTime, Action<int, UInt128>? ofRing = null)
    {
        StateHash hash = Save(tables, logTime, new ContentWriter(cutter: null), out IEnumerator<bool> steps);
        while (steps.MoveNext())
        {
        }

        if (tables.Disk is { } disk)
        {
            StateRecords.HashOnDisk(tables.States, disk, hash);
        }

        foreach (RecordTable ring in tables.Rings)
        {
            UInt128 own = Hash(ring, logTime);
            ofRing?.Invoke(ring.Ring!.Group, own);
            hash.Add(StateHash.OfRing(ring.Ring!, own));
        }

        return hash.End();
    }

    /// <summary>
    /// Captures all records, which the <paramref name="steps"/> then write and hash. If <paramref name="content"/> is stored, the keys' records
    /// are left to the caller.
    /// </summary>
    public static StateHash Save(RecordTable tables, long logTime, ContentWriter content, out IEnumerator<bool> steps)
    {
        var hash = new StateHash(tables.Level);
        hash.Append(logTime);
        IEnumerable<bool>[] kinds = [.. All.Select(kind => kind.Save(tables, hash, content))];
        steps = kinds.SelectMany(kind => kind).GetEnumerator();
        return hash;
    }
}
