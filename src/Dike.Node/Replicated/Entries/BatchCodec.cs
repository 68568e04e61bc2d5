using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// The payload of a batch as bytes: the log format, durable for as long as any log is kept. The only place that knows these bytes; a golden file holds it to them.
/// What this build does not know (a format version, a kind of entry, bytes behind the end) is refused, never guessed: a wrong guess would be applied on some
/// replicas only.
/// </summary>
/// <remarks>
/// <code>
/// UInt16 format version = 2 | Int32 machine version | Int64 log time | UInt64 seed | Int64 session expiry | Int32 most timers | UInt32 entries
/// format version 3 has UInt128 secret | Bool is strict before the number of entries
/// format version 4 is version 3 with String settings after that
/// format version 5 is version 4 with String indexes after that; its settings may be empty
/// format version 6 is version 5 with Int32 group | a list of (Int32 group | String settings | String indexes) before its settings;
///   its indexes may be empty
/// per entry: Byte kind
///   Command:    Int64 session start | UInt64 session nonce | UInt64 sequence | UInt64 answered up to
///               | UInt64 holder's incarnation | UInt64 holder's boot | UInt32 method | String key | Bytes arguments
///   StateCheck: UInt64 check id
///   RaiseVersion: Int32 version before, 0 for none | Int32 version
///   SkipSlot, SkipUnfinished: Int64 slot
///   FireTimer: Int64 due | Int64 slot | Int32 ordinal | UInt64 holder's incarnation | UInt64 holder's boot
///   TakeSnapshot: Int64 payload bytes since a snapshot was due
///   Transaction: UInt64 holder's incarnation | UInt64 holder's boot | Bytes message
///   Restore: Bytes step, which is Byte action | UInt64 backup id | Int64 offset | payload to the end
///   Kind 9: UInt64 high and UInt64 low half of the idempotency id | Int64 retention | Byte is a claim | the fields of Command
///   RaiseLevel: Int64 level
///   Revision: Bytes change, which is Byte kind | Int64 base slot | String code | String schema
///   Receive: UInt64 holder's incarnation | UInt64 holder's boot | String key
///   SetPiece: Bytes piece, which is Int64 from | Int64 to | Int32 index | Bool is last | its part of the set to the end
///   RingChange: Bytes change, which is Byte kind | Int32 group | String ring | String machine | Byte scope | Int32 version
/// </code>
/// Integers are little-endian, String and Bytes have a UInt32 length, as in <see cref="WireWriter"/>.
/// </remarks>
internal static class BatchCodec
{
    public const ushort FormatVersion = 2;

    /// <summary>Needs <see cref="FeatureLevels.KeyedIds"/>.</summary>
    public const ushort FormatWithSecret = 3;

    /// <summary>Needs <see cref="FeatureLevels.KeyedIds"/>. Only a machine that has settings pays for them.</summary>
    public const ushort FormatWithSettings = 4;

    /// <summary>Needs <see cref="FeatureLevels.LimitedIndexes"/>. Only a machine that has the index of a collection pays for it.</summary>
    public const ushort FormatWithIndexes = 5;

    /// <summary>Needs <see cref="FeatureLevels.SharedLogs"/>. The entries that stand alone in a batch are the log's own, and never have it.</summary>
    public const ushort FormatWithRing = 6;

    /// <summary>The bytes of a payload without a secret before its first entry.</summary>
    public const int HeaderBytes = sizeof(ushort) + sizeof(int) + sizeof(long) + sizeof(ulong) + sizeof(long) + sizeof(int) + sizeof(uint);

    /// <summary>What <see cref="FormatWithSecret"/> adds to <see cref="HeaderBytes"/>.</summary>
    public const int Format3Bytes = IdSecret.Bytes + sizeof(bool);

    /// <summary>The bytes of a command besides its key and arguments.</summary>
    private const int CommandBytes = sizeof(byte) + (6 * sizeof(ulong)) + (3 * sizeof(uint));

    private const int StateCheckBytes = sizeof(byte) + sizeof(ulong);
    private const int RaiseVersionBytes = sizeof(byte) + (2 * sizeof(int));
    private const int SkipSlotBytes = sizeof(byte) + sizeof(long);
    private const int FireTimerBytes = sizeof(byte) + (2 * sizeof(long)) + sizeof(int) + (2 * sizeof(ulong));
    private const int TakeSnapshotBytes = sizeof(byte) + sizeof(long);
    private const int TransactionBytes = sizeof(byte) + (2 * sizeof(ulong)) + sizeof(uint);

    /// <summary>The least bytes of any entry.</summary>
    private const int MinEntryBytes = StateCheckBytes;

    /// <summary>The bytes that settings, indexes and a ring add to a payload.</summary>
    public static int SizeOf(string? settings, string? indexes, HostedBatch? hosted = null) => hosted is null
        ? SizeOf(indexes is null ? settings : settings ?? "") + SizeOf(indexes)
        : hosted.Bytes + SizeOf(settings ?? "") + SizeOf(indexes ?? "");

    /// <summary>The <see cref="HostedBatch.Group"/> of a payload, or 0.</summary>
    public static int HostedGroupOf(ReadOnlySpan<byte> payload) =>
        payload.Length >= HeaderBytes + Format3Bytes && BinaryPrimitives.ReadUInt16LittleEndian(payload) == FormatWithRing
            ? BinaryPrimitives.ReadInt32LittleEndian(payload[(HeaderBytes + Format3Bytes - sizeof(uint))..])
            : 0;

    /// <summary>The bytes that an entry adds to a payload.</summary>
    public static int SizeOf(in LogEntry entry) => entry.Kind switch
    {
        LogEntryKind.Command => CommandBytes + Encoding.UTF8.GetByteCount(entry.Key) + entry.Arguments.Length
            + (entry.Stamp is null ? 0 : IdempotencyStamp.Bytes),
        LogEntryKind.StateCheck or LogEntryKind.RaiseLevel => StateCheckBytes,
        LogEntryKind.RaiseVersion => RaiseVersionBytes,
        LogEntryKind.SkipSlot or LogEntryKind.SkipUnfinished => SkipSlotBytes,
        LogEntryKind.FireTimer => FireTimerBytes,
        LogEntryKind.TakeSnapshot => TakeSnapshotBytes,
        LogEntryKind.Receive => TransactionBytes + Encoding.UTF8.GetByteCount(entry.Key),
        LogEntryKind.Leader => TransactionBytes + entry.Arguments.Length,
        LogEntryKind.Restore or LogEntryKind.Revision or LogEntryKind.SetPiece or LogEntryKind.RingChange =>
            sizeof(byte) + sizeof(uint) + entry.Arguments.Length,
    };

    /// <summary>
    /// The slot that a batch skips, or null. A skip stands alone in its batch, so that it is found at a glance: it must be known before the slot is applied that
    /// it names, and that is an earlier one.
    /// </summary>
    public static Slot? SkippedSlot(EntryBatch batch)
    {
        bool canBe = OnlyEntryOf(batch) is { Length: SkipSlotBytes } entry
            && (LogEntryKind)entry[0] is LogEntryKind.SkipSlot or LogEntryKind.SkipUnfinished;
        return canBe ? new Slot(Decode(batch.Payload).Entries[0].SkippedSlot) : null;
    }

    /// <summary>The bytes of a batch's entry, from its kind on, if it has just one. Otherwise none.</summary>
    public static ReadOnlySpan<byte> OnlyEntryOf(EntryBatch batch)
    {
        if (batch is not { Kind: EntryKind.Commands, Count: 1, Payload.Length: > HeaderBytes } || HostedGroupOf(batch.Payload.Span) != 0)
        {
            return [];
        }

        ReadOnlySpan<byte> payload = batch.Payload.Span;
        ushort format = BinaryPrimitives.ReadUInt16LittleEndian(payload);
        long start = HeaderBytes + (format is >= FormatWithSecret and <= FormatWithIndexes ? Format3Bytes : 0);
        int strings = format switch { FormatWithSettings => 1, FormatWithIndexes => 2, _ => 0 };
        for (; strings > 0 && start <= payload.Length; strings--)
        {
            // The length of each string stands where the format before has the number of entries.
            start += sizeof(uint) + BinaryPrimitives.ReadUInt32LittleEndian(payload[(int)(start - sizeof(uint))..]);
        }

        return payload[(int)Math.Min(start, payload.Length)..];
    }

    /// <summary>The log time in a payload's header, or 0 if the payload is not in memory.</summary>
    public static long LogTimeOf(ReadOnlySpan<byte> payload) =>
        payload.IsEmpty ? 0 : new WireReader(payload[(sizeof(ushort) + sizeof(int))..]).Int64();

    public static byte[] Encode(BatchHeader header, ReadOnlySpan<LogEntry> entries)
    {
        Invariant.Require(entries.Length > 0);
        Invariant.Require(header.Secret is not null || header is { Settings: null, Indexes: null, Hosted: null });
        int size = HeaderBytes + (header.Secret is null ? 0 : Format3Bytes) + SizeOf(header.Settings, header.Indexes, header.Hosted);
        foreach (ref readonly LogEntry entry in entries)
        {
            size += SizeOf(entry);
        }

        var output = new ArrayBufferWriter<byte>(size);
        var writer = new WireWriter(output);
        WriteHeader(writer, header);
        writer.UInt32((uint)entries.Length);
        foreach (ref readonly LogEntry entry in entries)
        {
            writer.Byte(entry.Stamp is null ? (byte)entry.Kind : IdempotencyStamp.EntryKind);
            entry.Stamp?.Write(writer);
            _ = entry.Kind switch
            {
                LogEntryKind.Command => WriteCommand(writer, entry),
                LogEntryKind.StateCheck or LogEntryKind.RaiseLevel => WriteNumber(writer, entry),
                LogEntryKind.RaiseVersion => WriteRaiseVersion(writer, entry),
                LogEntryKind.SkipSlot or LogEntryKind.SkipUnfinished => WriteSkipSlot(writer, entry),
                LogEntryKind.FireTimer => WriteFireTimer(writer, entry),
                LogEntryKind.TakeSnapshot => WriteTakeSnapshot(writer, entry),
                LogEntryKind.Receive => WriteReceive(writer, entry),
                LogEntryKind.Leader => WriteTransaction(writer, entry),
                LogEntryKind.Restore or LogEntryKind.Revision or LogEntryKind.SetPiece or LogEntryKind.RingChange => WriteArguments(writer, entry),
            };
        }

        // The buffer has just the length of the payload, so it is the payload.
        Invariant.Require(output.WrittenCount == size, $"{output.WrittenCount} bytes written, {size} expected");
        return MemoryMarshal.TryGetArray(output.WrittenMemory, out ArraySegment<byte> written) && written.Array!.Length == size ? written.Array : output.WrittenSpan.ToArray();
    }

    /// <param name="payload">The bytes.</param>
    /// <param name="room">Takes the entries, if it is long enough.</param>
    /// <param name="keys">Keys that need not be allocated again.</param>
    /// <exception cref="InvalidFrameException">The payload is not one that this build can read; the message says what is strange.</exception>
    public static LogBatch Decode(ReadOnlyMemory<byte> payload, LogEntry[]? room = null, IKnownStrings? keys = null)
    {
        var reader = new WireReader(payload.Span);
        BatchHeader header = ReadHeader(ref reader);
        int count = reader.Count(MinEntryBytes);
        LogEntry[] entries = room?.Length >= count ? room : new LogEntry[count];
        for (int i = 0; i < count; i++)
        {
            byte kind = reader.Byte();
            entries[i] = (LogEntryKind)kind switch
            {
                LogEntryKind.Command => ReadCommand(ref reader, payload, keys),
                LogEntryKind.StateCheck => LogEntry.StateCheck(reader.UInt64()),
                LogEntryKind.RaiseVersion => ReadRaiseVersion(ref reader),
                LogEntryKind.SkipSlot or LogEntryKind.SkipUnfinished => ReadSkipSlot(ref reader, (LogEntryKind)kind),
                LogEntryKind.FireTimer => ReadFireTimer(ref reader),
                LogEntryKind.TakeSnapshot => ReadTakeSnapshot(ref reader),
                LogEntryKind.Leader => LogEntry.OfLeader(new Holder(reader.UInt64(), reader.UInt64()), reader.Bytes(int.MaxValue)),
                LogEntryKind.Receive => LogEntry.Receive(new Holder(reader.UInt64(), reader.UInt64()), reader.String(KeyRing.MaxKeyBytes)),
                LogEntryKind.Restore => ReadRestore(ref reader),
                LogEntryKind.Revision when count == 1 => LogEntry.Revision(reader.Bytes(int.MaxValue)),
                LogEntryKind.SetPiece when count == 1 => LogEntry.SetPiece(reader.Bytes(int.MaxValue)),
                LogEntryKind.RingChange => ReadRingChange(ref reader),
                LogEntryKind.RaiseLevel => LogEntry.RaiseLevel(RequireKnownLevel(reader.Int64())),
                (LogEntryKind)IdempotencyStamp.EntryKind => ReadStamped(ref reader, payload, keys),
                _ => throw new InvalidFrameException($"entry {i} of the batch is of kind {kind}, which this build does not know"),
            };
        }

        reader.End();
        return new LogBatch(header, new ArraySegment<LogEntry>(entries, 0, count));
    }

    /// <summary>Reads a batch that is to be applied.</summary>
    /// <exception cref="GroupHaltedException">This build cannot.</exception>
    public static LogBatch DecodeDecided(EntryBatch batch, LogEntry[] room, IKnownStrings? keys = null)
    {
        LogBatch decoded;
        try
        {
            decoded = Decode(batch.Payload, room, keys);
        }
        catch (InvalidFrameException exception)
        {
            throw new GroupHaltedException(
                batch.First,
                $"{exception.Message}. The batch was decided, so another build wrote it: start this node with the build that the other members run.",
                exception);
        }

        return decoded.Entries.Count == batch.Count
            ? decoded
            : throw new GroupHaltedException(batch.First, $"the batch {batch} holds {decoded.Entries.Count} entries.");
    }

    /// <summary>Reads a command once more, by its <see cref="LogEntry.Offset"/>.</summary>
    public static LogEntry CommandAt(ReadOnlyMemory<byte> payload, int offset)
    {
        var reader = new WireReader(payload.Span[offset..]);
        return ReadCommand(ref reader, payload);
    }

    private static int SizeOf(string? text) => text is null ? 0 : sizeof(uint) + Encoding.UTF8.GetByteCount(text);

    private static ushort FormatOf(in BatchHeader header) => header switch
    {
        { Hosted: not null } => FormatWithRing,
        { Indexes: not null } => FormatWithIndexes,
        { Settings: not null } => FormatWithSettings,
        { Secret: not null } => FormatWithSecret,
        _ => FormatVersion,
    };

    /// <summary>Checks a level that was read from a log or a snapshot.</summary>
    /// <exception cref="InvalidFrameException">This build does not have it.</exception>
    public static int RequireKnownLevel(long level) => level is >= FeatureLevels.Records and <= FeatureLevels.Newest
        ? (int)level
        : throw new InvalidFrameException($"the group is at feature level {level}, and this build supports only level {FeatureLevels.Newest}");

    private static void WriteHeader(WireWriter writer, in BatchHeader header)
    {
        writer.UInt16(FormatOf(header));
        writer.Int32(header.MachineVersion);
        writer.Int64(header.LogTime);
        writer.UInt64(header.Seed);
        writer.Int64(header.SessionExpiry);
        writer.Int32(header.MaxTimers);
        if (header.Secret is { } secret)
        {
            writer.UInt128(secret.Value);
            writer.Bool(header.GuardsErasures);
        }

        header.Hosted?.Write(writer);
        if (FormatOf(header) >= FormatWithSettings)
        {
            writer.String(header.Settings ?? "");
        }

        if (FormatOf(header) >= FormatWithIndexes)
        {
            writer.String(header.Indexes ?? "");
        }
    }

    private static BatchHeader ReadHeader(ref WireReader reader)
    {
        ushort format = reader.UInt16();
        if (format is < FormatVersion or > FormatWithRing)
        {
            throw new InvalidFrameException($"the batch has format version {format}, this build reads {FormatVersion} to {FormatWithRing}");
        }

        var header = new BatchHeader(reader.Int32(), reader.Int64(), reader.UInt64(), reader.Int64(), reader.Int32())
        {
            Secret = format >= FormatWithSecret ? new IdSecret(reader.UInt128()) : null,
            GuardsErasures = format >= FormatWithSecret && reader.Bool(),
            Hosted = format >= FormatWithRing ? HostedBatch.Read(ref reader) : null,
            Settings = format >= FormatWithSettings ? reader.String(HandlerSettings.MostBytes) : null,
        };
        if (format >= FormatWithIndexes)
        {
            string indexes = reader.String(int.MaxValue);
            header = header with { Settings = header.Settings == "" ? null : header.Settings, Indexes = indexes == "" ? null : indexes };
        }

        if (header is not { MachineVersion: >= 1, LogTime: >= 0, SessionExpiry: > 0, MaxTimers: >= 0 } || header.LogTime > DateTime.MaxValue.Ticks)
        {
            throw new InvalidFrameException($"the batch's header {header} lies outside its ranges");
        }

        return header;
    }

    private static WireWriter WriteCommand(WireWriter writer, in LogEntry entry)
    {
        writer.Command(entry.CommandId, entry.AnsweredUpTo);
        writer.UInt64(entry.Holder.Incarnation);
        writer.UInt64(entry.Holder.Boot);
        writer.UInt32(entry.Method);
        writer.String(entry.Key);
        writer.Bytes(entry.Arguments.Span);
        return writer;
    }

    private static WireWriter WriteNumber(WireWriter writer, in LogEntry entry)
    {
        writer.UInt64(entry.Number);
        return writer;
    }

    private static WireWriter WriteRaiseVersion(WireWriter writer, in LogEntry entry)
    {
        writer.Int32(entry.VersionBefore);
        writer.Int32(entry.Version);
        return writer;
    }

    private static WireWriter WriteSkipSlot(WireWriter writer, in LogEntry entry)
    {
        writer.Int64(entry.SkippedSlot);
        return writer;
    }

    private static WireWriter WriteFireTimer(WireWriter writer, in LogEntry entry)
    {
        writer.Int64(entry.Timer.Due);
        writer.Int64(entry.Timer.Slot.Value);
        writer.Int32(entry.Timer.Ordinal);
        writer.UInt64(entry.Holder.Incarnation);
        writer.UInt64(entry.Holder.Boot);
        return writer;
    }

    private static WireWriter WriteTakeSnapshot(WireWriter writer, in LogEntry entry)
    {
        writer.Int64(entry.BytesSinceDue);
        return writer;
    }

    private static WireWriter WriteTransaction(WireWriter writer, in LogEntry entry)
    {
        writer.UInt64(entry.Holder.Incarnation);
        writer.UInt64(entry.Holder.Boot);
        writer.Bytes(entry.Arguments.Span);
        return writer;
    }

    private static WireWriter WriteReceive(WireWriter writer, in LogEntry entry)
    {
        writer.UInt64(entry.Holder.Incarnation);
        writer.UInt64(entry.Holder.Boot);
        writer.String(entry.Key);
        return writer;
    }

    private static WireWriter WriteArguments(WireWriter writer, in LogEntry entry)
    {
        writer.Bytes(entry.Arguments.Span);
        return writer;
    }

    private static LogEntry ReadRestore(ref WireReader reader)
    {
        var entry = LogEntry.Restore(reader.Bytes(int.MaxValue));
        _ = RestoreStep.Decode(entry.Arguments);
        return entry;
    }

    private static LogEntry ReadRingChange(ref WireReader reader)
    {
        var entry = LogEntry.RingChange(reader.Bytes(int.MaxValue));
        _ = RingChange.Decode(entry.Arguments.Span);
        return entry;
    }

    private static LogEntry ReadRaiseVersion(ref WireReader reader)
    {
        var entry = LogEntry.RaiseVersion(reader.Int32(), reader.Int32());
        return entry.VersionBefore >= 0 && entry.Version > entry.VersionBefore
            ? entry
            : throw new InvalidFrameException($"a version is raised from {entry.VersionBefore} to {entry.Version}");
    }

    private static LogEntry ReadSkipSlot(ref WireReader reader, LogEntryKind kind)
    {
        var entry = LogEntry.Skip(reader.Int64(), kind);
        return entry.SkippedSlot >= 1 ? entry : throw new InvalidFrameException($"the slot {entry.SkippedSlot} is skipped, the first one is 1");
    }

    private static LogEntry ReadFireTimer(ref WireReader reader)
    {
        var timer = new TimerId(reader.Int64(), new Slot(reader.Int64()), reader.Int32());
        var holder = new Holder(reader.UInt64(), reader.UInt64());
        return timer is { Due: >= 0, Ordinal: >= 0 } && timer.Slot >= Slot.First
            ? LogEntry.FireTimer(timer, holder)
            : throw new InvalidFrameException($"no command can have set the timer {timer}");
    }

    private static LogEntry ReadTakeSnapshot(ref WireReader reader)
    {
        var entry = LogEntry.TakeSnapshot(reader.Int64());
        return entry.BytesSinceDue >= 0 ? entry : throw new InvalidFrameException($"a snapshot is asked for {entry.BytesSinceDue} bytes behind the last one");
    }

    private static LogEntry ReadStamped(ref WireReader reader, ReadOnlyMemory<byte> payload, IKnownStrings? keys)
    {
        var stamp = IdempotencyStamp.Read(ref reader);
        return ReadCommand(ref reader, payload, keys) with { Stamp = stamp };
    }

    private static LogEntry ReadCommand(ref WireReader reader, ReadOnlyMemory<byte> payload, IKnownStrings? keys = null)
    {
        int offset = payload.Length - reader.Remaining;
        var commandId = new CommandId(reader.Int64(), reader.UInt64(), reader.UInt64());
        ulong answeredUpTo = reader.UInt64();
        var holder = new Holder(reader.UInt64(), reader.UInt64());
        uint method = reader.UInt32();
        if ((commandId.SessionStart < 1 && !(Sessionless.Is(commandId) && method == TransactionPart.Tag)) || commandId.Sequence <= answeredUpTo)
        {
            throw new InvalidFrameException($"command {commandId} says that it was answered (up to {answeredUpTo}) or has no session");
        }

        string key = reader.String(KeyRing.MaxKeyBytes, keys);

        // The arguments are not copied: they are a slice of the payload, and the reader starts anew behind them.
        int length = reader.Count(1);
        ReadOnlyMemory<byte> rest = payload[^reader.Remaining..];
        reader = new WireReader(rest.Span[length..]);
        return new LogEntry(LogEntryKind.Command, (ulong)offset, commandId, answeredUpTo, holder, method, key, rest[..length]);
    }
}
