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
    public static UInt128 Hash(RecordTable tables, long logTime)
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
            hash.Add(StateHash.OfRing(ring.Ring!, Hash(ring, logTime)));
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
