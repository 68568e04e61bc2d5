using System.Buffers;
using Dike.Paxos;
using Dike.Storage.Files;

namespace Dike.Storage;

/// <summary>
/// A record to bytes and back, for stores that keep bytes: what the journal writes, with its checksums, described in docs/internals/formats.md. Later releases read what earlier ones wrote, and refuse what
/// later ones wrote.
/// </summary>
public static class LogRecordCodec
{
    /// <summary>How many bytes a record takes. It may be more than an array holds: refuse it then, before anything is queued.</summary>
    /// <param name="record">The record.</param>
    /// <returns>The number of bytes.</returns>
    public static long Measure(in LogRecord record) => RecordFormat.Measure(record.Write);

    /// <summary>Writes a record.</summary>
    /// <param name="record">The record.</param>
    /// <param name="into">Takes <see cref="Measure"/> bytes.</param>
    public static void Write(in LogRecord record, IBufferWriter<byte> into)
    {
        ArgumentNullException.ThrowIfNull(into);
        RecordFormat.Write(record, new Buffer(into));
    }

    /// <summary>Reads a record.</summary>
    /// <param name="bytes">Exactly its bytes. Its payloads may stay slices of them.</param>
    /// <returns>The record.</returns>
    /// <exception cref="InvalidDataException">The bytes are damaged or of a later release; the message says which group and slots are affected, if that can still be read.</exception>
    public static LogRecord Read(ReadOnlyMemory<byte> bytes)
    {
        string? fault = TryRead(bytes, mayLack: false, out LogRecord record, out _);
        return fault is null ? record : throw new InvalidDataException(fault);
    }

    /// <summary>
    /// Reads a record for <see cref="ILogStore.Recover"/>, by the rules of the journal: where the disk has damaged nothing but the payload of commands, it comes without that, and its
    /// <see cref="LogRecord.Damage"/> is set. The other members of the group may still have what is missing.
    /// </summary>
    /// <param name="bytes">Exactly its bytes, which must have been synced: what a crash has torn is no damage, and nobody's entry. Its payloads may stay slices of them.</param>
    /// <param name="position">Its position, for the message.</param>
    /// <param name="path">The file that has it.</param>
    /// <returns>The record.</returns>
    /// <exception cref="LogDamagedException">Something else is damaged, which is a loss, or a later release wrote it, which is none.</exception>
    public static LogRecord Recover(ReadOnlyMemory<byte> bytes, LogPosition position, string path)
    {
        string? fault = TryRead(bytes, mayLack: true, out LogRecord record, out bool isLoss);
        if (fault is not null)
        {
            throw Unusable(position, path, fault, isLoss);
        }

        if (RecordFormat.FaultyIn(record.Write) is not { } lost)
        {
            return record;
        }

        var affected = new LostSlots(record.Group, lost.First, lost.Last);
        return record with { Damage = Unusable(position, path, $"the payload of {affected.Describe()} is damaged", isLoss: true, affected) };
    }

    /// <summary>Reads some entries of a record for <see cref="ILogStore.Read"/>. Copies their payloads, and touches no others.</summary>
    /// <param name="bytes">Exactly the record's bytes.</param>
    /// <param name="group">The group whose record it should be.</param>
    /// <param name="first">The first slot that is wanted.</param>
    /// <param name="last">The last.</param>
    /// <returns>The batches that begin at those slots, up to one that is damaged; none if the record is, or is another group's.</returns>
    public static IReadOnlyList<EntryBatch> ReadEntries(ReadOnlySpan<byte> bytes, GroupId group, Slot first, Slot last) =>
        RecordEntries.Read(bytes, bytes.Length, static (record, offset, into) => record.Slice(offset, into.Length).TryCopyTo(into), group, first, last);

    private static string? TryRead(ReadOnlyMemory<byte> bytes, bool mayLack, out LogRecord record, out bool isLoss)
    {
        string? fault = RecordFormat.TryReadAlone(bytes, 0, mayLack, out record, out int length, out isLoss);
        if (fault is not null || length == bytes.Length)
        {
            return fault;
        }

        isLoss = true;
        return $"a record of {length} bytes is followed by {bytes.Length - length} more";
    }

    private static LogDamagedException Unusable(LogPosition position, string path, string fault, bool isLoss, params LostSlots[] affected) => new(
        $"The record at position {position} in '{path}' cannot be used: {fault}. {(isLoss ? LogDamagedException.WhatToDo : "Use the build that wrote it.")} Nothing was changed.",
        path,
        0)
    {
        IsLoss = isLoss,
        Affected = affected,
    };

    private sealed class Buffer(IBufferWriter<byte> into) : IRecordBuffer
    {
        public void Append(ReadOnlySpan<byte> bytes) => into.Write(bytes);
    }
}
