using System.Buffers.Binary;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>Fills a span from a position, unverified. False if the bytes end too early.</summary>
internal delegate bool ReadStored(Span<byte> into, long position);

/// <summary>A stretch of a patch's content, which reaches to the next one.</summary>
/// <param name="Start">Its position in the content.</param>
/// <param name="Source">Its offset in the patch's file, or its position in the content of the base.</param>
/// <param name="IsOwn">Whether it is in the patch's file.</param>
internal readonly record struct PatchPiece(long Start, long Source, bool IsOwn);

/// <summary>
/// The table of a patch: a snapshot whose file has only the bytes that an earlier one, its base, lacks. The only file that knows these bytes;
/// see docs/internals/formats.md.
/// </summary>
/// <param name="Footer">What the snapshot is. Its checksums are of the content, so they also cover what comes from the base.</param>
/// <param name="BaseSlot">The slot of the base.</param>
/// <param name="Pieces">The content, in order.</param>
/// <param name="OwnBytes">Where the table begins in the file.</param>
internal sealed record PatchTable(SnapshotFooter Footer, Slot BaseSlot, PatchPiece[] Pieces, long OwnBytes)
{
    private const int HeadBytes = 12;
    private const int PieceBytes = 17;

    private static ReadOnlySpan<byte> Magic => "DIKEPTCH"u8;

    /// <exception cref="LogDamagedException">The file is damaged, or of another release.</exception>
    public static PatchTable Read(IStorageFile file)
    {
        ReadOnlySpan<byte> table = TableTrailer.Read(file, Magic, out long offset);
        int count = table.Length < HeadBytes ? 0 : BinaryPrimitives.ReadInt32LittleEndian(table[8..]);
        if (count < 1 || count > (table.Length - HeadBytes) / PieceBytes)
        {
            throw SnapshotFiles.Damaged(file.Path, offset, "its table of pieces makes no sense");
        }

        var pieces = new PatchPiece[count];
        for (int index = 0; index < count; index++)
        {
            ReadOnlySpan<byte> piece = table[(HeadBytes + (index * PieceBytes))..];
            pieces[index] = new(BinaryPrimitives.ReadInt64LittleEndian(piece), BinaryPrimitives.ReadInt64LittleEndian(piece[8..]), piece[16] != 0);
        }

        var footer = SnapshotFooter.Parse(table[(HeadBytes + (count * PieceBytes))..], file.Path);
        return new PatchTable(footer, new Slot(BinaryPrimitives.ReadInt64LittleEndian(table)), pieces, offset);
    }

    /// <summary>Puts content together from pieces, of which the first begins at or before the position.</summary>
    public static bool TryRead(ReadOnlySpan<PatchPiece> pieces, Span<byte> into, long position, ReadStored own, ReadStored ofBase)
    {
        int found = pieces.BinarySearch(new StartAt(position));
        for (int index = found >= 0 ? found : ~found - 1; !into.IsEmpty; index++)
        {
            PatchPiece piece = pieces[index];
            int length = index + 1 < pieces.Length ? (int)Math.Min(into.Length, pieces[index + 1].Start - position) : into.Length;
            if (!(piece.IsOwn ? own : ofBase)(into[..length], piece.Source + position - piece.Start))
            {
                return false;
            }

            into = into[length..];
            position += length;
        }

        return true;
    }

    /// <summary>The table and the trailer, as they stand behind the patch's own bytes.</summary>
    public byte[] ToBytes()
    {
        Invariant.Require(Pieces is [{ Start: 0 }, ..] && BaseSlot < Footer.Snapshot.Slot, $"a patch of slot {BaseSlot} to {Footer.Snapshot}");
        byte[] footer = Footer.ToTable();
        byte[] table = new byte[HeadBytes + (Pieces.Length * PieceBytes) + footer.Length];
        BinaryPrimitives.WriteInt64LittleEndian(table, BaseSlot.Value);
        BinaryPrimitives.WriteInt32LittleEndian(table.AsSpan(8), Pieces.Length);
        Span<byte> rest = table.AsSpan(HeadBytes);
        foreach (PatchPiece piece in Pieces)
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest, piece.Start);
            BinaryPrimitives.WriteInt64LittleEndian(rest[8..], piece.Source);
            rest[16] = piece.IsOwn ? (byte)1 : (byte)0;
            rest = rest[PieceBytes..];
        }

        footer.CopyTo(rest);
        return TableTrailer.ToBytes(Magic, table, OwnBytes);
    }

    private readonly record struct StartAt(long Position) : IComparable<PatchPiece>
    {
        public int CompareTo(PatchPiece other) => Position.CompareTo(other.Start);
    }
}
