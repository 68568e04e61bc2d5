using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// A record to bytes and back: <see cref="RecordHeader"/>, then its outline (a <see cref="BatchLine"/> for each batch of entries, and for a configuration, a snapshot or a checkpoint what
/// <see cref="DescriptionFormat"/> writes), then the payloads of the entries, then zeros up to 8 bytes. See docs/internals/formats.md.
/// What an entry's payload holds (machine version, log time, seed, session and command ids) is the node's business. A <see cref="SyncWrite"/> is one record.
/// </summary>
internal static class RecordFormat
{
    private const int Alignment = 8;

    /// <summary>The payloads of a longer record are copied when it is read.</summary>
    private const int MostSharedBytes = 2 << 20;

    /// <summary>A header and the lines of a few batches.</summary>
    private const int ShortFront = RecordHeader.Bytes + (4 * BatchLine.Bytes);

    private static ReadOnlySpan<byte> Padding => [0, 0, 0, 0, 0, 0, 0];

    /// <summary>How many bytes a record takes.</summary>
    public static long Measure(LogWrite write)
    {
        ImmutableArray<EntryBatch> batches = BatchesOf(write);
        return RecordHeader.Bytes + RoundUp(OutlineBytes(batches, DescriptionFormat.ToBytes(write)) + PayloadBytes(batches));
    }

    /// <summary>How many bytes the record of this header takes.</summary>
    public static long Measure(in RecordHeader header) => RecordHeader.Bytes + RoundUp(header.PayloadBytes);

    /// <summary>The header that a record has in the journal; for who describes one that was read back. Equal headers are those of equal records, also where a payload is lost.</summary>
    public static RecordHeader HeaderOf(in LogRecord record)
    {
        ImmutableArray<EntryBatch> batches = BatchesOf(record.Write);
        byte[] description = DescriptionFormat.ToBytes(record.Write);
        byte[] outline = new byte[OutlineBytes(batches, description)];
        WriteOutline(outline, batches, description);
        return HeaderOf(record, batches, outline);
    }

    /// <summary>The first batch of a record whose payload is lost, or null.</summary>
    public static EntryBatch? FaultyIn(LogWrite write) => BatchesOf(write).FirstOrDefault(static batch => batch.Lost is not null);

    /// <summary>Appends a record.</summary>
    /// <param name="record">The record; not larger than an array may be.</param>
    /// <param name="buffer">Where to.</param>
    public static void Write(in LogRecord record, IRecordBuffer buffer)
    {
        ImmutableArray<EntryBatch> batches = BatchesOf(record.Write);
        byte[] description = DescriptionFormat.ToBytes(record.Write);
        int length = RecordHeader.Bytes + OutlineBytes(batches, description);
        Span<byte> whole = buffer.Take(RoundUp(length + PayloadBytes(batches)));
        if (whole.IsEmpty)
        {
            WriteInPieces(record, batches, description, length, buffer);
            return;
        }

        // Zeros first: the padding is the end of the last word.
        whole[^Alignment..].Clear();
        WriteFront(whole[..length], record, batches, description);
        foreach (EntryBatch batch in batches)
        {
            batch.Payload.Span.CopyTo(whole[length..]);
            length += batch.Payload.Length;
        }
    }

    /// <summary>Reads the record at <paramref name="offset"/>; its payloads may be slices of <paramref name="bytes"/>.</summary>
    /// <param name="bytes">The bytes of some records.</param>
    /// <param name="offset">Where in them.</param>
    /// <param name="record">The record.</param>
    /// <param name="length">How many bytes it takes.</param>
    /// <param name="mayLack">Whether commands whose payload is damaged are given back without it: then all else of the record is whole.</param>
    /// <returns>Null, or why there is none.</returns>
    public static string? TryRead(ReadOnlyMemory<byte> bytes, int offset, out LogRecord record, out int length, bool mayLack = false) =>
        TryReadAlone(bytes, offset, mayLack, out record, out length, out _);

    /// <summary>As <see cref="TryRead"/>, where nothing but the record itself can tell damage: the journal's blocks have checksums of their own.</summary>
    /// <param name="bytes">The bytes of some records.</param>
    /// <param name="offset">Where in them.</param>
    /// <param name="mayLack">Whether commands whose payload is damaged are given back without it.</param>
    /// <param name="record">The record.</param>
    /// <param name="length">How many bytes it takes.</param>
    /// <param name="isLoss">If there is none, whether it is damaged. Otherwise it is as it was written, by a later release for instance.</param>
    /// <returns>Null, or why there is none.</returns>
    public static string? TryReadAlone(ReadOnlyMemory<byte> bytes, int offset, bool mayLack, out LogRecord record, out int length, out bool isLoss)
    {
        record = default;
        length = 0;
        string? fault = RecordHeader.TryRead(bytes.Span[offset..], out RecordHeader header);
        isLoss = fault is null || !RecordHeader.IsWhole(bytes.Span[offset..]);
        if (fault is not null)
        {
            return fault;
        }

        long total = Measure(header);
        if (header.OutlineBytes < 0 || header.PayloadBytes < header.OutlineBytes || total > bytes.Length - offset)
        {
            return $"the record of {header.Describe()} is longer than its batch";
        }

        ReadOnlyMemory<byte> rest = bytes.Slice(offset + RecordHeader.Bytes, header.PayloadBytes);
        ReadOnlySpan<byte> outline = rest.Span[..header.OutlineBytes];
        if (XxHash3.HashToUInt64(outline) != header.OutlineChecksum)
        {
            return $"the checksum of the outline of {header.Describe()} does not fit";
        }

        fault = Read(header, outline, rest[header.OutlineBytes..], mayLack, out LogWrite? write, out isLoss);
        if (write is null)
        {
            return fault ?? $"the record of {header.Describe()} has the unknown kind {(byte)header.Kind}";
        }

        record = new LogRecord(header.Group, write);
        length = (int)total;
        return null;
    }

    private static void WriteInPieces(in LogRecord record, ImmutableArray<EntryBatch> batches, byte[] description, int length, IRecordBuffer buffer)
    {
        Front room = default;
        Span<byte> front = length <= ShortFront ? room[..length] : new byte[length];
        WriteFront(front, record, batches, description);
        buffer.Append(front);
        foreach (EntryBatch batch in batches)
        {
            buffer.Append(batch.Payload.Span);
        }

        long bytes = length + PayloadBytes(batches);
        buffer.Append(Padding[..(int)(RoundUp(bytes) - bytes)]);
    }

    /// <summary>Header and outline.</summary>
    private static void WriteFront(Span<byte> front, in LogRecord record, ImmutableArray<EntryBatch> batches, byte[] description)
    {
        foreach (EntryBatch batch in batches)
        {
            // Written down as it is, it would look whole to the next start.
            Invariant.Require(batch is { Lost: null, Released: null }, $"{batch} of group {record.Group} is to be written");
        }

        WriteOutline(front[RecordHeader.Bytes..], batches, description);
        HeaderOf(record, batches, front[RecordHeader.Bytes..]).Write(front[..RecordHeader.Bytes]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static RecordHeader HeaderOf(in LogRecord record, ImmutableArray<EntryBatch> batches, ReadOnlySpan<byte> outline)
    {
        (RecordKind kind, Ballot ballot, Slot first) = record.Write switch
        {
            PromiseWrite write => (RecordKind.Promise, write.Promised, Slot.First),
            AcceptWrite write => (RecordKind.Accept, write.Accepted, batches.IsEmpty ? Slot.First : batches[0].First),
            SyncWrite write => (RecordKind.Sync, write.Accepted, write.Keep + 1),
            DecidedWrite write => (RecordKind.Decided, Ballot.None, write.Decided),
            ConfigurationWrite => (RecordKind.Configuration, Ballot.None, Slot.First),
            LearnWrite => (RecordKind.Learn, Ballot.None, batches.IsEmpty ? Slot.First : batches[0].First),
            SnapshotWrite write => (RecordKind.Snapshot, Ballot.None, write.Snapshot.Slot),
            CheckpointWrite write => (RecordKind.Checkpoint, write.State.Promised, batches.IsEmpty ? Slot.First : batches[0].First),
            RepairWrite write => (RecordKind.Repair, Ballot.None, write.Batch.First),
            _ => throw Unknown(record),
        };
        Slot last = kind is RecordKind.Decided or RecordKind.Snapshot ? first : batches.IsEmpty ? new Slot(first.Value - 1) : batches[^1].Last;
        return new RecordHeader(
            XxHash3.HashToUInt64(outline),
            checked((int)(outline.Length + PayloadBytes(batches))),
            kind,
            record.Group,
            record.Write.Configuration,
            record.Write.Number,
            ballot,
            first,
            last,
            batches.Length,
            outline.Length);
    }

    private static ArgumentException Unknown(in LogRecord record) => new($"{record.Write.GetType()} is no known write.", nameof(record));

    private static string? Read(in RecordHeader header, ReadOnlySpan<byte> outline, ReadOnlyMemory<byte> payloads, bool mayLack, out LogWrite? write, out bool isLoss)
    {
        write = null;
        isLoss = false;
        var batches = ImmutableArray.CreateBuilder<EntryBatch>();
        for (; batches.Count < header.Batches; outline = outline[BatchLine.Bytes..])
        {
            EntryBatch? batch = null;
            string? fault = outline.Length < BatchLine.Bytes ? "is missing" : BatchLine.TryRead(outline, ref payloads, out batch);

            // What ends a configuration is read before anybody can be asked for it.
            isLoss = batch?.Lost is not null && !(mayLack && batch.Kind == EntryKind.Commands);
            if (batch is null || isLoss)
            {
                return $"batch {batches.Count + 1} of {header.Batches} in the record of {header.Describe()} {fault ?? "has a payload whose checksum does not fit"}";
            }

            // The last entries of a long log must not keep all of it in memory.
            batches.Add(header.PayloadBytes > MostSharedBytes && header.Batches > 1 ? batch with { Payload = batch.Payload.ToArray() } : batch);
        }

        if (!payloads.IsEmpty)
        {
            return $"the record of {header.Describe()} goes on behind the {header.Batches} batches that its header names";
        }

        switch (header.Kind)
        {
            case RecordKind.Configuration or RecordKind.Snapshot:
                return DescriptionFormat.TryRead(header, outline, out write);
            case RecordKind.Checkpoint:
                return CheckpointFormat.TryRead(header, batches.ToImmutable(), outline, out write);
            default:
                write = outline.IsEmpty ? WriteOf(header, batches.ToImmutable()) : null;
                return outline.IsEmpty ? null : $"the record of {header.Describe()} has {outline.Length} bytes behind its batches";
        }
    }

    private static LogWrite? WriteOf(in RecordHeader header, ImmutableArray<EntryBatch> batches) => header.Kind switch
    {
        RecordKind.Promise => new PromiseWrite(header.Number, header.Configuration, header.Ballot),
        RecordKind.Accept => new AcceptWrite(header.Number, header.Configuration, header.Ballot, batches),
        RecordKind.Sync => new SyncWrite(header.Number, header.Configuration, header.Ballot, new Slot(header.First.Value - 1), batches),
        RecordKind.Decided => new DecidedWrite(header.Number, header.Configuration, header.First),
        RecordKind.Learn => new LearnWrite(header.Number, header.Configuration, batches),
        RecordKind.Repair when batches.Length == 1 => new RepairWrite(header.Number, header.Configuration, batches[0]),
        _ => null,
    };

    /// <summary>The entries that a record holds.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ImmutableArray<EntryBatch> BatchesOf(LogWrite write) => write is AcceptWrite accept ? accept.Batches : BatchesOfOther(write);

    private static ImmutableArray<EntryBatch> BatchesOfOther(LogWrite write) => write switch
    {
        SyncWrite sync => sync.Batches,
        LearnWrite learn => learn.Batches,
        CheckpointWrite checkpoint => [.. checkpoint.State.Log],
        RepairWrite repair => [repair.Batch],
        _ => [],
    };

    private static int OutlineBytes(ImmutableArray<EntryBatch> batches, byte[] description) => checked((batches.Length * BatchLine.Bytes) + description.Length);

    private static void WriteOutline(Span<byte> into, ImmutableArray<EntryBatch> batches, byte[] description)
    {
        foreach (EntryBatch batch in batches)
        {
            BatchLine.Write(into, batch);
            into = into[BatchLine.Bytes..];
        }

        if (description.Length > 0)
        {
            description.CopyTo(into);
        }
    }

    private static long PayloadBytes(ImmutableArray<EntryBatch> batches)
    {
        long bytes = 0;
        foreach (EntryBatch batch in batches)
        {
            bytes += batch.Lost?.Bytes ?? batch.Payload.Length;
        }

        return bytes;
    }

    private static long RoundUp(long bytes) => (bytes + Alignment - 1) / Alignment * Alignment;

    /// <summary>Instead of <c>stackalloc</c>, which keeps the runtime from optimizing a method with a loop by its profile.</summary>
    [InlineArray(ShortFront)]
    private struct Front
    {
        private byte _first;
    }
}
