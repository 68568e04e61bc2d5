using Dike.Node.Packed;
using Dike.Node.Stored;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// A head is the snapshot of a group whose records are on disk: the small tables, and the count and sum of the records. This class writes
/// its last section, and gives a new table the records.
/// </summary>
internal static class SnapshotHead
{
    public const byte Format = 5;

    /// <summary>A head, followed by an item for each record. A replica in memory stores a fetched head so.</summary>
    public const byte FormatWithRecords = 6;

    /// <summary>Whether a snapshot that starts with these bytes has its records on disk.</summary>
    public static bool Starts(ReadOnlySpan<byte> content) => content.StartsWith([.. SnapshotWriter.Magic, Format]);

    /// <summary>The part of the last section that is taken at the snapshot's slot.</summary>
    public static ReadOnlyMemory<byte> Summarize(RecordTable table) => Payloads.Encode(writer =>
    {
        writer.UInt32(table.Type.Layout);
        table.Sessions.Idempotency.WriteSummary(writer);
    });

    public static void End(ContentWriter content, StateHash hash, UInt128 sum, ReadOnlySpan<byte> summary)
    {
        hash.Add(sum);
        content.Section(SnapshotSection.Disk, 1);
        content.Item.UInt128(sum);
        content.Item.Raw(summary);
        content.EndItem();
    }

    /// <summary>Adds a record to content of <see cref="FormatWithRecords"/>.</summary>
    public static void Append(ContentWriter content, PackedRecord record)
    {
        content.Item.Bytes(record.Key.Span);
        content.Item.Raw(record.Value.Span);
        content.EndItem();
    }

    /// <summary>Reads the last section, and loads the records from <paramref name="saved"/> or else from the content.</summary>
    /// <exception cref="InvalidFrameException">They are not those of the head, or cannot be imported.</exception>
    public static void Load(RecordTable table, StateHash hash, ContentReader content, Layer? saved)
    {
        var reader = new WireReader(content.Single(SnapshotSection.Disk));
        UInt128 sum = reader.UInt128();
        bool isTrusted = reader.UInt32() == table.Type.Layout && StateRecords.TrustsLayout(table);
        hash.Add(sum);
        if (saved is null || table.Disk is null)
        {
            Require(sum, Copy(table, saved?.Scan([], [RecordSpace.End]) ?? Appended(content), isTrusted));
            return;
        }

        Require(sum, saved.Totals.Sum);
        table.Sessions.Idempotency.ReadSummary(reader);
        if (!isTrusted)
        {
            Check(table, table.Disk, saved);
        }
    }

    /// <summary>Imports another build's states, each once in a process. Only those that come out as other bytes are written.</summary>
    private static void Check(RecordTable table, DiskRecords disk, Layer saved)
    {
        (byte[] first, byte[] end, bool migrates) = ([RecordSpace.States], [RecordSpace.End], table.Revision.Migrates);
        foreach (PackedRecord record in migrates ? saved.Scan(first, end) : saved.ScanUnchecked(first, end))
        {
            disk.Remember(record);
            LoadState(table, record, isTrusted: false);
        }

        saved.IsChecked = !migrates && disk.Totals == saved.Totals && table.States.Live.Count == 0;
    }

    private static UInt128 Copy(RecordTable table, IEnumerable<PackedRecord> records, bool isTrusted)
    {
        var scale = new RecordScale();
        RecordTotals totals = default;
        foreach (PackedRecord record in records)
        {
            RecordTotals weight = scale.Weigh(record.Key.Span, record.Value.Span);
            totals += weight;
            if (weight.States > 0)
            {
                LoadState(table, record, isTrusted);
            }
            else if (weight.Results > 0)
            {
                table.Sessions.Idempotency.Put(DiskResults.Read(record));
            }
        }

        return totals.Sum;
    }

    private static IEnumerable<PackedRecord> Appended(ContentReader content)
    {
        while (!content.IsAtEnd)
        {
            ReadOnlySpan<byte> item = content.Item();
            var reader = new WireReader(item);
            yield return new PackedRecord(reader.Bytes(item.Length), item[^reader.Remaining..].ToArray());
        }
    }

    private static void LoadState(RecordTable table, PackedRecord record, bool isTrusted)
    {
        KeyRecord state = PackedStates.Unpack(record, table.Type.Layout);
        StateRecords.Load(table, state.Key, state.Bytes.ToArray(), state.Changed, isTrusted);
    }

    private static void Require(UInt128 sum, UInt128 found)
    {
        if (found != sum)
        {
            throw new InvalidFrameException("the hash of its records does not fit");
        }
    }
}
