using System.Collections.Immutable;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>What a backup holds of one partition, besides its items.</summary>
/// <param name="Group">The number that its chunks carry.</param>
/// <param name="Node">The node that captured it.</param>
/// <param name="Index">No command has had a greater <see cref="CommandContext.Index"/>.</param>
/// <param name="LogTime">No command has had a later time.</param>
/// <param name="Horizon">No session has had a later start.</param>
/// <param name="Version">The active machine version, or 0.</param>
/// <param name="Keys">The number of states.</param>
/// <param name="Timers">The number of timers.</param>
/// <param name="TimerCommands">The wire names of the commands that the timers run.</param>
/// <param name="IdempotencyKeys">Their number. It follows the bytes of format 1 where it is needed, see <see cref="WriteCaptured"/>.</param>
internal sealed record PartitionSummary(
    int Group, string Node, long Index, long LogTime, long Horizon, int Version, int Keys, int Timers, ImmutableArray<string> TimerCommands,
    int IdempotencyKeys = 0)
{
    private const int OutboxBit = 1;
    private const int EventsBit = 2;
    private const int Format4Bit = 4;
    private const int Format5Bit = 8;
    private const int Format6Bit = 16;
    private const int AllBits = OutboxBit | EventsBit | Format4Bit | Format5Bit | Format6Bit;

    /// <summary>Whether the backup needs <see cref="BackupBlocks.FormatWithLayouts"/>. Only the answer to a capture has it.</summary>
    public bool HasLayouts { get; init; }

    /// <summary>Null if the partition has never used its outbox.</summary>
    public OutboxSummary? Outbox { get; init; }

    /// <summary>Null if the partition has never had an event or a consumer.</summary>
    public EventSummary? Events { get; init; }

    /// <summary>Whether the backup needs <see cref="BackupBlocks.FormatWithSchedules"/>.</summary>
    public bool NeedsFormat4 { get; init; }

    /// <summary>Whether the backup needs <see cref="BackupBlocks.FormatWithOrigins"/>.</summary>
    public bool NeedsFormat5 { get; init; }

    /// <summary>Whether the backup needs <see cref="BackupBlocks.FormatWithDeletions"/>.</summary>
    public bool NeedsFormat6 { get; init; }

    public bool HasFormatBits => NeedsFormat4 || NeedsFormat5 || NeedsFormat6;

    public bool NeedsFormat3 => HasFormatBits || HasLayouts || Outbox is not null || Events is not null;

    public long Items => (long)Keys + Timers + IdempotencyKeys + (Outbox?.Items ?? 0) + (Events?.Items ?? 0);

    public static bool IsTime(long ticks) => ticks >= 0 && ticks <= DateTime.MaxValue.Ticks;

    public static PartitionSummary Read(ref WireReader reader)
    {
        var read = new PartitionSummary(
            reader.Int32(),
            reader.String(FrameLimits.MaxNameBytes),
            reader.Int64(),
            reader.Int64(),
            reader.Int64(),
            reader.Int32(),
            reader.Int32(),
            reader.Int32(),
            reader.Strings());
        return read is { Index: >= 0 and < long.MaxValue / 2, Version: >= 0, Keys: >= 0, Timers: >= 0 }
            && IsTime(read.LogTime) && IsTime(read.Horizon)
            ? read
            : throw new InvalidFrameException($"a number of group {read.Group} is out of range");
    }

    public static PartitionSummary ReadCaptured(ref WireReader reader)
    {
        PartitionSummary read = Read(ref reader);
        read = reader.Remaining > 0 ? read.ReadIdempotencyKeys(ref reader) : read;
        return reader.Remaining > 0 ? (read with { HasLayouts = reader.Bool() }).ReadOutbox(ref reader) : read;
    }

    public PartitionSummary ReadOutbox(ref WireReader reader) => reader.Byte() is <= AllBits and byte parts
        ? this with
        {
            NeedsFormat4 = (parts & Format4Bit) != 0,
            NeedsFormat5 = (parts & Format5Bit) != 0,
            NeedsFormat6 = (parts & Format6Bit) != 0,
            Outbox = (parts & OutboxBit) == 0 ? null : OutboxSummary.Read(ref reader),
            Events = (parts & EventsBit) == 0 ? null : EventSummary.Read(ref reader),
        }
        : throw new InvalidFrameException($"group {Group} has a part of an unknown kind");

    public PartitionSummary ReadIdempotencyKeys(ref WireReader reader) => reader.Int32() is >= 0 and int count
        ? this with { IdempotencyKeys = count }
        : throw new InvalidFrameException($"a number of group {Group} is out of range");

    /// <summary>A node's answer to a capture.</summary>
    public void WriteCaptured(WireWriter writer)
    {
        Write(writer);
        if (IdempotencyKeys > 0 || NeedsFormat3)
        {
            writer.Int32(IdempotencyKeys);
        }

        if (NeedsFormat3)
        {
            writer.Bool(HasLayouts);
            WriteOutbox(writer);
        }
    }

    public void WriteOutbox(WireWriter writer)
    {
        int formats = (NeedsFormat4 ? Format4Bit : 0) | (NeedsFormat5 ? Format5Bit : 0) | (NeedsFormat6 ? Format6Bit : 0);
        writer.Byte((byte)((Outbox is null ? 0 : OutboxBit) | (Events is null ? 0 : EventsBit) | formats));
        Outbox?.Write(writer);
        Events?.Write(writer);
    }

    public void Write(WireWriter writer)
    {
        writer.Int32(Group);
        writer.String(Node);
        writer.Int64(Index);
        writer.Int64(LogTime);
        writer.Int64(Horizon);
        writer.Int32(Version);
        writer.Int32(Keys);
        writer.Int32(Timers);
        writer.List(TimerCommands, writer.String);
    }
}
