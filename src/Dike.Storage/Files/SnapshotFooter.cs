using System.Buffers.Binary;
using System.Collections.Immutable;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// What a snapshot is, the length of its blocks and a checksum of each: the table at the end of its file, or its part of the table of a pack. The only file that knows these bytes; see docs/internals/formats.md.
/// </summary>
/// <param name="Group">Whose it is.</param>
/// <param name="Snapshot">What it is.</param>
/// <param name="BlockBytes">The length of every block but the last.</param>
/// <param name="Checksums">XxHash3-64 of each block.</param>
internal sealed record SnapshotFooter(GroupId Group, SnapshotInfo Snapshot, int BlockBytes, ImmutableArray<ulong> Checksums)
{
    private const int FixedBytes = 48;

    private static ReadOnlySpan<byte> Magic => "DIKESNAP"u8;

    /// <summary>The length of a block's place in the file: whole pages.</summary>
    public int PlaceBytes => BlockFormat.RoundUp(BlockBytes);

    /// <summary>A single block may be much shorter than announced, and takes no more place than it needs.</summary>
    public static SnapshotFooter Of(GroupId group, SnapshotInfo snapshot, int blockBytes, Func<int, ulong> checksumOf)
    {
        int count = (int)((snapshot.Bytes + blockBytes - 1) / blockBytes);
        return new SnapshotFooter(group, snapshot, (int)Math.Min(blockBytes, snapshot.Bytes), [.. Enumerable.Range(0, count).Select(checksumOf)]);
    }

    /// <summary>Where block <paramref name="index"/> begins.</summary>
    public long OffsetOf(int index) => (long)index * PlaceBytes;

    public int LengthOf(int index) => (int)Math.Min(BlockBytes, Snapshot.Bytes - ((long)index * BlockBytes));

    /// <summary>The footer and the trailer, as they stand behind the blocks.</summary>
    public byte[] ToBytes() => TableTrailer.ToBytes(Magic, ToTable(), OffsetOf(Checksums.Length));

    public byte[] ToTable()
    {
        byte[] members = MemberFormat.ToBytes(Snapshot.Members);
        byte[] bytes = new byte[FixedBytes + members.Length + (Checksums.Length * sizeof(ulong))];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Group.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(4), Snapshot.Configuration.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), Snapshot.Slot.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), Snapshot.Bytes);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(24), Snapshot.ContentHash);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(40), BlockBytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(44), members.Length);
        members.CopyTo(bytes, FixedBytes);
        for (int index = 0; index < Checksums.Length; index++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(FixedBytes + members.Length + (index * sizeof(ulong))), Checksums[index]);
        }

        return bytes;
    }

    /// <summary>Reads the footer of a file.</summary>
    /// <exception cref="LogDamagedException">The file is damaged, or of another release.</exception>
    public static SnapshotFooter Read(IStorageFile file)
    {
        SnapshotFooter footer = Parse(TableTrailer.Read(file, Magic, out long offset), file.Path);
        return footer.OffsetOf(footer.Checksums.Length) == offset
            ? footer
            : throw SnapshotFiles.Damaged(file.Path, 0, $"its {footer.Checksums.Length} blocks of {footer.BlockBytes} bytes do not end at offset {offset}");
    }

    /// <summary>Reads what <see cref="ToTable"/> wrote.</summary>
    /// <exception cref="LogDamagedException">It makes no sense.</exception>
    public static SnapshotFooter Parse(ReadOnlySpan<byte> bytes, string path)
    {
        (int blockBytes, int membersBytes) = bytes.Length < FixedBytes ? (0, 0) : (BinaryPrimitives.ReadInt32LittleEndian(bytes[40..]), BinaryPrimitives.ReadInt32LittleEndian(bytes[44..]));
        ImmutableArray<Member> members = [];
        string? fault = blockBytes < 1 || membersBytes < 0 || membersBytes > bytes.Length - FixedBytes
            ? "its table of blocks makes no sense"
            : MemberFormat.TryRead(bytes.Slice(FixedBytes, membersBytes), out members);
        if (fault is not null)
        {
            throw SnapshotFiles.Damaged(path, 0, fault);
        }

        ReadOnlySpan<byte> table = bytes[(FixedBytes + membersBytes)..];
        ImmutableArray<ulong>.Builder checksums = ImmutableArray.CreateBuilder<ulong>(table.Length / sizeof(ulong));
        for (; table.Length >= sizeof(ulong); table = table[sizeof(ulong)..])
        {
            checksums.Add(BinaryPrimitives.ReadUInt64LittleEndian(table));
        }

        var snapshot = new SnapshotInfo(
            new Slot(BinaryPrimitives.ReadInt64LittleEndian(bytes[8..])),
            new ConfigurationId(BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..])),
            members,
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadUInt128LittleEndian(bytes[24..]));
        var footer = new SnapshotFooter(new GroupId(BinaryPrimitives.ReadInt32LittleEndian(bytes)), snapshot, blockBytes, checksums.ToImmutable());
        return (snapshot.Bytes + blockBytes - 1) / blockBytes == footer.Checksums.Length
            ? footer
            : throw SnapshotFiles.Damaged(path, 0, $"it has {footer.Checksums.Length} blocks of {blockBytes} bytes for {snapshot.Bytes} bytes");
    }
}
