using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// What a checkpoint says besides the entries that it has inside: last slot (8), decided slot (8), accepted ballot (14), own replica id (4), flags (1), length of the members (4),
/// members, and, if there is a snapshot, its slot (8) and description. The promise is in the record's header. See docs/internals/formats.md. Called by <see cref="RecordFormat"/>.
/// </summary>
internal static class CheckpointFormat
{
    private const int DecidedAt = 8;
    private const int AcceptedAt = 16;
    private const int PriorityAt = 24;
    private const int OwnerAt = 26;
    private const int SelfAt = 30;
    private const int FlagsAt = 34;
    private const int MembersLengthAt = 35;
    private const int MembersAt = 39;
    private const byte Votes = 1;
    private const byte HasLeft = 2;
    private const byte HasSnapshot = 4;
    private const byte IsInDoubt = 8;

    public static byte[] ToBytes(CheckpointWrite write)
    {
        RecoveredState state = write.State;
        byte[] members = MemberFormat.ToBytes(state.Members);
        byte[] snapshot = state.Snapshot is null ? [] : DescriptionFormat.ToBytes(state.Snapshot);
        byte[] bytes = new byte[MembersAt + members.Length + (state.Snapshot is null ? 0 : sizeof(long)) + snapshot.Length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, write.Last.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(DecidedAt), state.Decided.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(AcceptedAt), state.Accepted.Number);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(PriorityAt), state.Accepted.Priority);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(OwnerAt), state.Accepted.Owner.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(SelfAt), state.Self.Value);
        bytes[FlagsAt] = (byte)((state.IsVoter ? Votes : 0) | (state.HasLeft ? HasLeft : 0) | (state.Snapshot is null ? 0 : HasSnapshot) | (state.IsInDoubt ? IsInDoubt : 0));
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(MembersLengthAt), members.Length);
        members.CopyTo(bytes, MembersAt);
        if (state.Snapshot is { } taken)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(MembersAt + members.Length), taken.Slot.Value);
            snapshot.CopyTo(bytes, MembersAt + members.Length + sizeof(long));
        }

        return bytes;
    }

    /// <summary>Reads the checkpoint that has this header, these entries, and this description behind them.</summary>
    /// <returns>Null, or why there is none.</returns>
    public static string? TryRead(in RecordHeader header, ImmutableArray<EntryBatch> batches, ReadOnlySpan<byte> bytes, out LogWrite? write)
    {
        write = null;
        int length = bytes.Length < MembersAt ? -1 : BinaryPrimitives.ReadInt32LittleEndian(bytes[MembersLengthAt..]);
        if (length < 0 || length > bytes.Length - MembersAt || bytes[FlagsAt] > (Votes | HasLeft | HasSnapshot | IsInDoubt))
        {
            return $"the checkpoint of {header.Describe()} has impossible fields";
        }

        ReadOnlySpan<byte> behind = bytes[(MembersAt + length)..];
        bool hasSnapshot = (bytes[FlagsAt] & HasSnapshot) != 0;
        if (behind.Length < sizeof(long) ? hasSnapshot || !behind.IsEmpty : !hasSnapshot)
        {
            return $"the checkpoint of {header.Describe()} has {behind.Length} bytes behind its members";
        }

        SnapshotInfo? snapshot = null;
        string? fault = MemberFormat.TryRead(bytes.Slice(MembersAt, length), out ImmutableArray<Member> members)
            ?? (hasSnapshot ? DescriptionFormat.TryRead(new Slot(BinaryPrimitives.ReadInt64LittleEndian(behind)), behind[sizeof(long)..], out snapshot) : null);
        if (fault is not null)
        {
            return $"the checkpoint of {header.Describe()} has {fault}";
        }

        var accepted = new Ballot(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[AcceptedAt..]),
            BinaryPrimitives.ReadUInt16LittleEndian(bytes[PriorityAt..]),
            new ReplicaId(BinaryPrimitives.ReadUInt32LittleEndian(bytes[OwnerAt..])));
        var state = new RecoveredState(header.Configuration, header.Ballot, accepted, new Slot(BinaryPrimitives.ReadInt64LittleEndian(bytes[DecidedAt..])), [.. batches])
        {
            Snapshot = snapshot,
            Self = new ReplicaId(BinaryPrimitives.ReadUInt32LittleEndian(bytes[SelfAt..])),
            Members = members,
            IsVoter = (bytes[FlagsAt] & Votes) != 0,
            HasLeft = (bytes[FlagsAt] & HasLeft) != 0,
            IsInDoubt = (bytes[FlagsAt] & IsInDoubt) != 0,
        };
        write = new CheckpointWrite(header.Number, state, new Slot(BinaryPrimitives.ReadInt64LittleEndian(bytes)));
        return null;
    }
}
