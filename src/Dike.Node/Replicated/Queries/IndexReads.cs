using System.Buffers;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Answers the scans of an index, in the bytes that <see cref="ScanKind"/> describes.</summary>
internal static class IndexReads
{
    /// <summary>Each value costs a seek in each partition, and a shard serves nothing else meanwhile.</summary>
    private const int MostValuesOnDisk = 2_000;

    /// <summary>Why this node cannot answer the scan with the builds that it knows, or null.</summary>
    public static string? FindMismatch(Scan scan, AppliedRing applier)
    {
        if (scan.Kind == ScanKind.CheckIndexes)
        {
            return null;
        }

        applier.States.Indexes?.FollowPeers();
        string? mismatch = FindMismatch(scan.Index!, scan.Kind == ScanKind.SelectDistinct, applier);
        foreach (IndexRange filter in scan.Index!.Filters)
        {
            mismatch ??= FindMismatch(filter, listsValues: false, applier);
        }

        return mismatch;
    }

    /// <summary>Why this replica cannot answer the scan yet, or null. Call it only when there is no mismatch.</summary>
    public static string? FindDelay(Scan scan, AppliedRing applier) => applier.States.Indexes switch
    {
        { } all when scan.Kind != ScanKind.CheckIndexes => FindDelay(scan.Index!, all),
        { IsBuilding: true } all => applier.Contract.Indexes.Select((_, position) => all.FindDelay(position)).OfType<string>().FirstOrDefault(),
        _ => null,
    };

    /// <summary>Call it only when there is neither a mismatch nor a delay.</summary>
    public static StoredResult Run(Call call, Scan scan, AppliedRing applier, long utcTicks)
    {
        try
        {
            var output = new ArrayBufferWriter<byte>();
            StoredResult? failure = applier.States.Indexes?.PackChanged() is var (key, error)
                ? Scans.OfKey(key, StoredResult.Failed(applier.Applied, error))
                : Write(call, scan, applier, utcTicks, output);
            return failure ?? StoredResult.Done(applier.Applied, output.WrittenMemory);
        }
        catch (OutOfMemoryException failure)
        {
            // The export of a huge state must not halt one replica after another.
            return StoredResult.Failed(applier.Applied, failure);
        }
    }

    private static string? FindMismatch(IndexRange range, bool listsValues, AppliedRing applier)
    {
        if (applier.States.Indexes?.Find(range) is not { } position)
        {
            return Lacks(range.Name, applier);
        }

        IndexDefinition found = applier.States.Indexes.DefinitionAt(position);
        return range.Selection switch
        {
            // A plain range would not fold a value, and would list a key for each item.
            null when found.NeedsSelection => $"its index {found} answers no plain range",

            // Distinct values are read from the members of a state, and here that would be an instance's whole history.
            not null when found == WorkflowIndex.Definition => $"its index {found.Name} answers only plain ranges",
            { } selection when listsValues && selection.Members >= found.Members.Length =>
                $"its index {found} has no member after the caller's values",
            _ => null,
        };
    }

    private static string Lacks(string name, AppliedRing applier) => Array.Find(applier.Contract.Indexes, index => index.Name == name) is { } own
        ? $"its index {own} has other members, types or enum values than the caller's"
        : $"its build has no index {PlainText.Escape(name)}, and nor has that of another node";

    private static string? FindDelay(IndexRange range, IndexTable indexes)
    {
        string? delay = indexes.FindDelay(indexes.Find(range)!.Value);
        foreach (IndexRange filter in range.Filters)
        {
            delay ??= FindDelay(filter, indexes);
        }

        return delay;
    }

    private static StoredResult? FindUnreadable(IndexRange range, AppliedRing applier)
    {
        StoredResult? failure = null;
        if (applier.States.Indexes!.Built(range).FindUnreadable() is { } key)
        {
            var error = new InvalidOperationException($"The index {range.Name} cannot find its members in this state. Change or forget the key.");
            failure = Scans.OfKey(key, StoredResult.Failed(applier.Applied, error));
        }

        foreach (IndexRange filter in range.Filters)
        {
            failure ??= FindUnreadable(filter, applier);
        }

        return failure;
    }

    private static StoredResult? Write(Call call, Scan scan, AppliedRing applier, long utcTicks, ArrayBufferWriter<byte> output)
    {
        IndexRange range = scan.Index!;
        var writer = new WireWriter(output);
        if (scan.Kind == ScanKind.CheckIndexes)
        {
            new IndexAudit(applier.States).WritePage(range.First, writer);
            return null;
        }

        LocalIndex index = applier.States.Indexes!.Built(range);
        if (index.Entries.IsOnDisk && range.Selection?.Choice is { Values.Length: > MostValuesOnDisk })
        {
            string advice = $"With keys on disk, a look-up may have at most {MostValuesOnDisk} values for a member. Split it into several.";
            return StoredResult.Rejected(applier.Applied, "too-many-values", advice);
        }

        if (FindUnreadable(range, applier) is { } failure)
        {
            return failure;
        }

        var matches = new IndexMatches(index, range, applier.Tables, applier.Expiry, utcTicks);
        switch (scan.Kind)
        {
            case ScanKind.IndexCount or ScanKind.SelectCount:
                (long count, IndexMatch? last) = matches.Count(range, IndexRanges.After(range, range.Selection?.After));
                writer.Int64(count);
                writer.Bytes(last is { } stop ? matches.Ranges.BytesOf(stop) : []);
                return null;
            case ScanKind.SelectDistinct:
                new DistinctValues(matches, scan).Write(output);
                return null;
            default:
                return new IndexPage(matches, call, applier, utcTicks).Write(output);
        }
    }
}
