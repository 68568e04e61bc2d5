using System.Buffers;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>Answers the scans of an index, in the bytes that <see cref="ScanKind"/> describes.</summary>
internal static class IndexReads
{
    /// <summary>A count continues with another call after so many entries, because commands wait meanwhile.</summary>
    private const int CountedEntries = 16 * Scans.PageKeys;

    /// <summary>A page may have far fewer entries than its limit.</summary>
    private const int MostReservedBytes = 4 << 10;

    /// <summary>Why this build can never answer the scan, or null.</summary>
    public static string? FindMismatch(Scan scan, MachineContract contract) =>
        scan.Kind == ScanKind.CheckIndexes ? null : contract.Indexes.ElementAtOrDefault(PositionOf(scan, contract)) switch
        {
            null => $"its build has no index {PlainText.Escape(scan.Index!.Name)}, so deploy the index to all nodes before you use it",
            { } own when !own.Agrees(scan.Index!.Definition) => $"its index {own} has other members, types or enum values than the caller's",
            _ => null,
        };

    /// <summary>Why this replica cannot answer the scan yet, or null.</summary>
    public static string? FindDelay(Scan scan, Applier applier) => applier.States.Indexes switch
    {
        { } all when scan.Kind != ScanKind.CheckIndexes => all.FindDelay(PositionOf(scan, applier.Contract)),
        { IsBuilding: true } all => applier.Contract.Indexes.Select((_, position) => all.FindDelay(position)).OfType<string>().FirstOrDefault(),
        _ => null,
    };

    /// <summary>Call it only when there is neither a mismatch nor a delay.</summary>
    public static StoredResult Run(Call call, Scan scan, Applier applier, long utcTicks)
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

    private static int PositionOf(Scan scan, MachineContract contract) => Array.FindIndex(contract.Indexes, index => index.Name == scan.Index!.Name);

    private static StoredResult? Write(Call call, Scan scan, Applier applier, long utcTicks, ArrayBufferWriter<byte> output)
    {
        IndexRange range = scan.Index!;
        if (scan.Kind == ScanKind.CheckIndexes)
        {
            new IndexAudit(applier.States).WritePage(range.First, new WireWriter(output));
            return null;
        }

        LocalIndex? index = applier.States.Indexes![PositionOf(scan, applier.Contract)];
        if (index?.FindUnreadable() is { } key)
        {
            var error = new InvalidOperationException($"The index {range.Name} cannot find its members in this state. Change or forget the key.");
            return Scans.OfKey(key, StoredResult.Failed(applier.Applied, error));
        }

        IEnumerable<ReadOnlyMemory<byte>> entries = index?.Entries.Scan(range.First, range.End, range.IsDescending) ?? [];
        return scan.Kind == ScanKind.IndexCount
            ? WriteCount(entries, applier, utcTicks, new WireWriter(output))
            : WritePage(entries, call, applier, utcTicks, output);
    }

    private static StoredResult? WriteCount(IEnumerable<ReadOnlyMemory<byte>> entries, Applier applier, long utcTicks, WireWriter writer)
    {
        int seen = 0;
        int count = 0;
        ReadOnlyMemory<byte> last = default;
        foreach (ReadOnlyMemory<byte> entry in entries.Take(CountedEntries))
        {
            seen++;
            count += IsGone(entry, applier, utcTicks) ? 0 : 1;
            last = entry;
        }

        writer.Int64(count);
        writer.Bytes(seen == CountedEntries ? last.Span : []);
        return null;
    }

    /// <summary>An expired key keeps its entries until its timer has run.</summary>
    private static bool IsGone(ReadOnlyMemory<byte> entry, Applier applier, long utcTicks) =>
        applier.Expiry is not null && applier.IsGone(IndexEncoding.KeyOf(entry.Span), utcTicks);

    /// <summary>The queries leave the entries as they are, because every key is packed.</summary>
    private static StoredResult? WritePage(
        IEnumerable<ReadOnlyMemory<byte>> entries, Call call, Applier applier, long utcTicks, ArrayBufferWriter<byte> output)
    {
        var writer = new WireWriter(output);
        Scan scan = call.Scan!;
        long importLimit = applier.States.ImportedBytes + Scans.ImportBytes;
        int listed = 0;
        ReadOnlyMemory<byte> last = default;
        int seen = 0;
        foreach (ReadOnlyMemory<byte> entry in entries)
        {
            bool isGone = IsGone(entry, applier, utcTicks);
            StoredResult? result = scan.NamesMethod && !isGone ? applier.Query(call, IndexEncoding.KeyOf(entry.Span), utcTicks) : null;
            if (!isGone && result is null or { Status: CallStatus.Done })
            {
                listed++;
                writer.Bool(true);
                writer.Bytes(entry.Span);
                if (result is not null)
                {
                    writer.Bytes(result.Value.Span);
                }

                if (listed == 2)
                {
                    // Growing step by step would allocate the page twice over.
                    output.GetSpan((int)Math.Min((long)scan.Limit * output.WrittenCount / listed, MostReservedBytes));
                }
            }
            else if (result is not null && (result.Status != CallStatus.Rejected || !scan.SkipsRejected))
            {
                return Scans.OfKey(IndexEncoding.KeyOf(entry.Span), result);
            }

            seen++;
            if (listed >= scan.Limit || seen > Scans.PageKeys || output.WrittenCount >= Scans.PageBytes
                || applier.States.ImportedBytes >= importLimit)
            {
                last = entry;
                break;
            }
        }

        writer.Bool(false);
        writer.Bytes(last.Span);
        return null;
    }
}
