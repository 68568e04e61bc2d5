using System.Collections.Immutable;
using Dike.Node.Groups.Messages;
using Dike.Node.Replicated;
using Dike.Paxos;
using Dike.Wire;

namespace Dike.Node.Wire;

/// <summary>
/// Group messages as bytes: an ordinal, then the fields in the order of the record's parameters. The only place that knows these bytes; golden files hold it to them.
/// Reading throws <see cref="InvalidFrameException"/> for anything a correct peer cannot have sent, and nothing else.
/// </summary>
internal static class GroupMessageCodec
{
    /// <summary>The members of a group and what is said of them: far below any frame.</summary>
    private const int MaxMembersBytes = 64 << 10;

    /// <summary>The largest block of a snapshot that can be configured.</summary>
    private const int MaxSnapshotBlockBytes = 16 << 20;

    private const int MinSnapshotBlockBytes = sizeof(ulong) + sizeof(uint);

    /// <summary>Whether a first byte begins a group message: otherwise it begins one of consensus.</summary>
    public static bool IsKind(byte kind) => Enum.IsDefined((GroupMessageKind)kind);

    public static void Write(WireWriter writer, GroupMessage message)
    {
        writer.Byte((byte)message.Kind);
        switch (message)
        {
            case Invite invite:
                writer.Bytes(MemberFormat.ToBytes([invite.Here]));
                writer.UInt32(invite.Configuration.Value);
                writer.Bytes(MemberFormat.ToBytes(invite.Members));
                break;
            case HashReport report:
                Write(writer, report);
                break;
            case SnapshotBlockAsked asked:
                writer.Int64(asked.Slot.Value);
                Write(writer, asked.ContentHash);
                writer.Int32(asked.First);
                writer.Int32(asked.Count);
                break;
            case SnapshotBlocks blocks:
                Write(writer, blocks);
                break;
            case DeployReport deploy:
                Write(writer, deploy);
                break;
            case RecordsAsked records:
                Write(writer, records);
                break;
            case RecordPage page:
                Write(writer, page.Asked);
                writer.Byte((byte)page.End);
                writer.UInt128(page.Sum);
                writer.UInt64(page.Block.Checksum);
                writer.Bytes(page.Block.Bytes.Span);
                break;
            case SnapshotNeeded needed:
                writer.Int64(needed.Slot.Value);
                break;
            case LogCutAsked cut:
                writer.Int64(cut.Applied.Value);
                break;
            case SkipAsked skip:
                Write(writer, skip);
                break;
            case SkipAnswered answer:
                Write(writer, answer.Question);
                writer.Bool(answer.HasApplied);
                break;
            case SlotReport stuck:
                writer.Int64(stuck.Slot.Value);
                writer.Bool(stuck.HasApplied);
                break;
            case TrailReport trail:
                Write(writer, trail);
                break;
            default:
                throw new InvalidOperationException($"{message.Kind} has no bytes");
        }
    }

    /// <exception cref="InvalidFrameException">The bytes are no message, or one that is nonsense whatever the receiver's state.</exception>
    public static GroupMessage Read(ref WireReader reader)
    {
        byte kind = reader.Byte();
        GroupMessage message = (GroupMessageKind)kind switch
        {
            GroupMessageKind.Invite => new Invite(One(Members(ref reader)), new ConfigurationId(reader.UInt32()), Members(ref reader)),
            GroupMessageKind.HashReport => new HashReport(Checkpoint(ref reader), reader.Bool()),
            GroupMessageKind.SnapshotBlockAsked => new SnapshotBlockAsked(new Slot(reader.Int64()), UInt128(ref reader), reader.Int32(), reader.Int32()),
            GroupMessageKind.SnapshotBlocks => new SnapshotBlocks(new Slot(reader.Int64()), UInt128(ref reader), reader.Int32(), Blocks(ref reader)),
            GroupMessageKind.DeployReport => SplitSuccessor(Deploy(ref reader)),
            GroupMessageKind.CopyReport => SplitSuccessor(Deploy(ref reader)) with { CopyBase = new Slot(reader.Int64()) },
            GroupMessageKind.RecordsAsked => Records(ref reader),
            GroupMessageKind.RecordPage => Page(Records(ref reader), ref reader),
            GroupMessageKind.RingRecordsAsked => RingRecords(ref reader),
            GroupMessageKind.RingRecordPage => Page(RingRecords(ref reader), ref reader),
            GroupMessageKind.SnapshotNeeded => new SnapshotNeeded(new Slot(reader.Int64())),
            GroupMessageKind.LogCutAsked => new LogCutAsked(new Slot(reader.Int64())),
            GroupMessageKind.SkipAsked => ReadSkip(ref reader),
            GroupMessageKind.SkipAnswered => new SkipAnswered(ReadSkip(ref reader), reader.Bool()),
            GroupMessageKind.SlotReport => new SlotReport(new Slot(reader.Int64()), reader.Bool()),
            GroupMessageKind.TrailReport => Trail(ref reader),
            _ => throw new InvalidFrameException($"group message of unknown kind {kind}"),
        };
        return message.Invalid() is { } reason ? throw new InvalidFrameException($"{message.Kind}: {reason}") : message;
    }

    private static void Write(WireWriter writer, HashReport report)
    {
        writer.Int64(report.Checkpoint.Slot.Value);
        Write(writer, report.Checkpoint.Chain);
        writer.Bool(report.Checkpoint.StateHash is not null);
        Write(writer, report.Checkpoint.StateHash ?? default);
        writer.Bool(report.IsQuestion);
    }

    private static void Write(WireWriter writer, TrailReport trail)
    {
        writer.Int64(trail.Slot.Value);
        writer.List(trail.Marks, writer.UInt16);
        writer.List(trail.Rings, ring =>
        {
            writer.Int32(ring.Group);
            writer.UInt32(ring.Hash);
        });
    }

    private static TrailReport Trail(ref WireReader reader)
    {
        var slot = new Slot(reader.Int64());
        ushort[] marks = new ushort[reader.Count(sizeof(ushort), 2 * SlotMarks.Capacity)];
        for (int index = 0; index < marks.Length; index++)
        {
            marks[index] = reader.UInt16();
        }

        return new TrailReport(slot, [.. marks], reader.List(static (ref one) => (one.Int32(), one.UInt32())));
    }

    private static void Write(WireWriter writer, SkipAsked asked)
    {
        writer.Int64(asked.Slot.Value);
        writer.Int64(asked.Round);
    }

    private static SkipAsked ReadSkip(ref WireReader reader) => new(new Slot(reader.Int64()), reader.Int64());

    private static void Write(WireWriter writer, RecordsAsked asked)
    {
        writer.Int64(asked.Slot.Value);
        writer.UInt128(asked.ContentHash);
        writer.Int64(asked.Since.Value);
        writer.Bytes(asked.First);
        writer.Int32(asked.Offset);
        if (asked.Ring != 0)
        {
            writer.Int32(asked.Ring);
        }
    }

    private static RecordsAsked RingRecords(ref WireReader reader)
    {
        RecordsAsked asked = Records(ref reader) with { Ring = reader.Int32() };
        return asked.Ring > 0 ? asked : throw new InvalidFrameException($"records of the ring with group {asked.Ring}");
    }

    private static RecordPage Page(RecordsAsked asked, ref WireReader reader) =>
        new(asked, (RecordPageEnd)reader.Byte(), reader.UInt128(), new(reader.UInt64(), reader.Bytes(MaxSnapshotBlockBytes)));

    private static RecordsAsked Records(ref WireReader reader) =>
        new(new Slot(reader.Int64()), reader.UInt128(), new Slot(reader.Int64()), reader.Bytes(MaxSnapshotBlockBytes), reader.Int32());

    private static void Write(WireWriter writer, DeployReport report)
    {
        writer.Byte((byte)report.Role);
        writer.UInt64(report.Build);
        writer.Bool(report.Snapshot is not null);
        if (report.Snapshot is not null)
        {
            PaxosCodec.Write(writer, report.Snapshot);
        }

        // Only a replica that applies names a successor. The others use that field for their quarantined slot.
        writer.UInt64(report.Role == DeployRole.Applies ? report.Successor : ((ulong)report.Quarantined.Value << 1) | (report.IsHeld ? 1UL : 0));
        writer.Int64(report.Applied.Value);
        writer.Int64(report.LastChange.Value);
        writer.Int64(report.Needs.Value);
        writer.UInt64(report.MigratedHash);
        writer.Bool(report.IsClean);
        writer.Bool(report.AcceptsReplay);
        writer.Bool(report.Revision is not null);
        report.Revision?.Write(writer);
        writer.Bool(report.IsQuestion);
        if (report.Kind == GroupMessageKind.CopyReport)
        {
            writer.Int64(report.CopyBase.Value);
        }
    }

    private static DeployReport SplitSuccessor(DeployReport read) => read.Role == DeployRole.Applies
        ? read
        : read with { Successor = 0, Quarantined = new Slot((long)(read.Successor >> 1)), IsHeld = (read.Successor & 1) != 0 };

    private static DeployReport Deploy(ref WireReader reader) => new((DeployRole)reader.Byte(), reader.UInt64())
    {
        Snapshot = reader.Bool() ? PaxosCodec.Snapshot(ref reader) : null,
        Successor = reader.UInt64(),
        Applied = new Slot(reader.Int64()),
        LastChange = new Slot(reader.Int64()),
        Needs = new Slot(reader.Int64()),
        MigratedHash = reader.UInt64(),
        IsClean = reader.Bool(),
        AcceptsReplay = reader.Bool(),
        Revision = reader.Bool() ? Revision.Read(ref reader) : null,
        IsQuestion = reader.Bool(),
    };

    private static ImmutableArray<Member> Members(ref WireReader reader) =>
        MemberFormat.TryRead(reader.Bytes(MaxMembersBytes), out ImmutableArray<Member> members) is { } fault ? throw new InvalidFrameException(fault) : members;

    private static void Write(WireWriter writer, SnapshotBlocks message)
    {
        writer.Int64(message.Slot.Value);
        Write(writer, message.ContentHash);
        writer.Int32(message.First);
        writer.UInt32((uint)message.Blocks.Length);
        foreach (SnapshotBlock block in message.Blocks)
        {
            writer.UInt64(block.Checksum);
            writer.Bytes(block.Bytes.Span);
        }
    }

    private static ImmutableArray<SnapshotBlock> Blocks(ref WireReader reader)
    {
        var blocks = new SnapshotBlock[reader.Count(MinSnapshotBlockBytes, SnapshotBlockAsked.MaxCount)];
        for (int index = 0; index < blocks.Length; index++)
        {
            blocks[index] = new SnapshotBlock(reader.UInt64(), reader.Bytes(MaxSnapshotBlockBytes));
        }

        return [.. blocks];
    }

    private static void Write(WireWriter writer, UInt128 value)
    {
        writer.UInt64((ulong)(value >> 64));
        writer.UInt64((ulong)value);
    }

    private static UInt128 UInt128(ref WireReader reader) => new(reader.UInt64(), reader.UInt64());

    private static Checkpoint Checkpoint(ref WireReader reader)
    {
        var slot = new Slot(reader.Int64());
        UInt128 chain = UInt128(ref reader);
        bool hasState = reader.Bool();
        UInt128 state = UInt128(ref reader);
        return hasState || state == default
            ? new Checkpoint(slot, chain, hasState ? state : null)
            : throw new InvalidFrameException($"a report of slot {slot} has no state hash, yet its place is not empty");
    }

    private static Member One(ImmutableArray<Member> members) =>
        members.Length == 1 ? members[0] : throw new InvalidFrameException($"an invitation for {members.Length} replicas, expected 1");
}
