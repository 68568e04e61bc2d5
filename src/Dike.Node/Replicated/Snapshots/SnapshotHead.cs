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
    /// <summary>Whether a snapshot that starts with these bytes has its records on disk.</summary>
    public static bool Starts(ReadOnlySpan<byte> content) =>
        content.StartsWith(SnapshotChanges.Start(ContentFormat.Head, hasChanges: false))
        || content.StartsWith(SnapshotChanges.Start(ContentFormat.Head, hasChanges: true))
        || content.StartsWith(SharedContent.Start(ContentFormat.Head));

    /// <summary>The part of the last section that is taken at the snapshot's slot.</summary>
    public static ReadOnlyMemory<byte> Summarize(RecordTable table, bool isUsed) => Payloads.Encode(writer =>
    {
        // A split gives an unused group a level but no revision, so its replicas may run builds with different layouts.
        writer.UInt32(isUsed ? table.Type.Layout : 0);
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

    /// <summary>Adds a record to content of <see cref="ContentFormat.HeadWithRecords"/>.</summary>
    public static void Append(ContentWriter content, PackedRecord record)
    {
        content.Item.Bytes(record.Key.Span);
        content.Item.Raw(record.Value.Span);
        content.EndItem();
    }

    /// <summary>Reads the last section, and loads the records from <paramref name="saved"/> or else from the content.</summary>
    /// <param name="table">The new table.</param>
    /// <param name="hash">Takes the sum of the records.</param>
    /// <param name="content">The head.</param>
    /// <param name="saved">Its records, if they are on disk.</param>
    /// <param name="appended">Otherwise what reads them.</param>
    /// <param name="changes">Takes the head's <see cref="SnapshotChanges"/>, which come before the records and are applied after them.</param>
    /// <exception cref="InvalidFrameException">They are not those of the head, or cannot be imported.</exception>
    public static void Load(RecordTable table, StateHash hash, ContentReader content, Layer? saved, ContentReader appended, List<byte[]> changes)
    {
        byte[] first = content.Single(SnapshotSection.Disk).ToArray();
        changes.AddRange(SnapshotChanges.Read(content));
        var reader = new WireReader(changes.Count == 0 ? first : content.Single(SnapshotSection.Disk));
        UInt128 sum = reader.UInt128();
        bool isTrusted = reader.UInt32() == table.Type.Layout && StateRecords.TrustsLayout(table);
        hash.Add(sum);
        if (saved is null || table.Disk is null)
        {
            Require(sum, Copy(table, saved is null ? Appended(appended) : CutState.Scan(saved, []), isTrusted));
            return;
        }

        Require(sum, saved.Totals.Sum);
        if (!isTrusted)
        {
            RecordConversion.Run(table, table.Disk, saved);
        }

        table.Sessions.Idempotency.ReadSummary(reader);
        IndexRecovery.Run(table, table.Disk, saved);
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
                StateRecords.Load(table, record, isTrusted);
            }
            else if (weight.Results > 0)
            {
                table.Sessions.Idempotency.Put(PackedResults.Unpack(record.Key.Span[1..], record.Value.Span));
            }
        }

        return totals.Sum;
    }

    /// <summary>In a shared log, an empty item ends the records of each ring.</summary>
    private static IEnumerable<PackedRecord> Appended(ContentReader content)
    {
        while (!content.IsAtEnd)
        {
            ReadOnlySpan<byte> item = content.Item();
            if (item.IsEmpty)
            {
                yield break;
            }

            var reader = new WireReader(item);
            yield return new PackedRecord(reader.Bytes(item.Length), item[^reader.Remaining..].ToArray());
        }
    }

    private static void Require(UInt128 sum, UInt128 found)
    {
        if (found != sum)
        {
            throw new InvalidFrameException("the hash of its records does not fit");
        }
    }
}
