using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// What a record has besides entries. A configuration: own replica id (4), 1 if it votes (1), members. A snapshot: its configuration (4), length (8), hash (16), members.
/// A checkpoint: see <see cref="CheckpointFormat"/>. Members are as in <see cref="MemberFormat"/>. See docs/internals/formats.md. Called by <see cref="RecordFormat"/>, which has the checksums.
/// </summary>
internal static class DescriptionFormat
{
    private const int VoterAt = 4;
    private const int MembersOfConfigurationAt = 5;
    private const int BytesAt = 4;
    private const int HashAt = 12;
    private const int MembersOfSnapshotAt = 28;

    /// <summary>The description; empty for a record of another kind.</summary>
    public static byte[] ToBytes(LogWrite write) => write switch
    {
        ConfigurationWrite configuration => ToBytes(configuration),
        SnapshotWrite snapshot => ToBytes(snapshot.Snapshot),
        CheckpointWrite checkpoint => CheckpointFormat.ToBytes(checkpoint),
        _ => [],
    };

    /// <summary>Reads the configuration or the snapshot that has this header and payload.</summary>
    /// <returns>Null, or why there is none.</returns>
    public static string? TryRead(in RecordHeader header, ReadOnlySpan<byte> payload, out LogWrite? write)
    {
        write = null;
        if (header.Kind == RecordKind.Snapshot)
        {
            string? unfit = TryRead(header.First, payload, out SnapshotInfo? snapshot);
            write = snapshot is null ? null : new SnapshotWrite(header.Number, header.Configuration, snapshot);
            return unfit is null ? null : $"the record of {header.Describe()} has {unfit}";
        }

        if (payload.Length < MembersOfConfigurationAt || header.Batches != 0 || payload[VoterAt] > 1)
        {
            return $"the description in the record of {header.Describe()} has impossible fields";
        }

        if (MemberFormat.TryRead(payload[MembersOfConfigurationAt..], out ImmutableArray<Member> members) is { } fault)
        {
            return $"the record of {header.Describe()} has {fault}";
        }

        var self = new ReplicaId(BinaryPrimitives.ReadUInt32LittleEndian(payload));
        write = new ConfigurationWrite(header.Number, header.Configuration, self, members, payload[VoterAt] == 1);
        return null;
    }

    public static byte[] ToBytes(SnapshotInfo snapshot)
    {
        byte[] members = MemberFormat.ToBytes(snapshot.Members);
        byte[] bytes = new byte[MembersOfSnapshotAt + members.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, snapshot.Configuration.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(BytesAt), snapshot.Bytes);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(HashAt), snapshot.ContentHash);
        members.CopyTo(bytes, MembersOfSnapshotAt);
        return bytes;
    }

    /// <summary>Reads the description of a snapshot of <paramref name="slot"/>.</summary>
    /// <returns>Null, or what it is instead.</returns>
    public static string? TryRead(Slot slot, ReadOnlySpan<byte> bytes, out SnapshotInfo? snapshot)
    {
        snapshot = null;
        if (bytes.Length < MembersOfSnapshotAt)
        {
            return $"a description of a snapshot of {bytes.Length} bytes";
        }

        if (MemberFormat.TryRead(bytes[MembersOfSnapshotAt..], out ImmutableArray<Member> members) is { } fault)
        {
            return fault;
        }

        snapshot = new SnapshotInfo(
            slot,
            new ConfigurationId(BinaryPrimitives.ReadUInt32LittleEndian(bytes)),
            members,
            BinaryPrimitives.ReadInt64LittleEndian(bytes[BytesAt..]),
            BinaryPrimitives.ReadUInt128LittleEndian(bytes[HashAt..]));
        return null;
    }

    private static byte[] ToBytes(ConfigurationWrite write)
    {
        byte[] members = MemberFormat.ToBytes(write.Members);
        byte[] bytes = new byte[MembersOfConfigurationAt + members.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, write.Self.Value);
        bytes[VoterAt] = write.IsVoter ? (byte)1 : (byte)0;
        members.CopyTo(bytes, MembersOfConfigurationAt);
        return bytes;
    }
}
