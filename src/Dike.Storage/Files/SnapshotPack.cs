using System.Buffers.Binary;
using System.Collections.Immutable;

namespace Dike.Storage.Files;

/// <summary>
/// A file of many small snapshots: their contents one behind the other, then the footer of each. Written once and never changed. The only file that knows these bytes; see docs/internals/formats.md.
/// </summary>
internal sealed class SnapshotPack
{
    public SnapshotPack(string path, IEnumerable<SnapshotFooter> footers)
    {
        Path = path;
        ImmutableArray<PackedSnapshot>.Builder entries = ImmutableArray.CreateBuilder<PackedSnapshot>();
        foreach (SnapshotFooter footer in footers)
        {
            entries.Add(new PackedSnapshot(this, footer, Bytes));
            Bytes += footer.Snapshot.Bytes;
        }

        Entries = entries.ToImmutable();
    }

    public string Path { get; }

    public ImmutableArray<PackedSnapshot> Entries { get; }

    /// <summary>The length of all contents.</summary>
    public long Bytes { get; }

    /// <summary>The length of those that are still kept, and kept here. Counted by the <see cref="SnapshotIndex"/>.</summary>
    public long LiveBytes { get; set; }

    /// <summary>Whether something in it could not be read: it is not tried to move the rest again.</summary>
    public bool IsDamaged { get; set; }

    private static ReadOnlySpan<byte> Magic => "DIKEPACK"u8;

    /// <exception cref="LogDamagedException">The file is damaged, or of another release.</exception>
    public static SnapshotPack Read(IStorageFile file)
    {
        ReadOnlySpan<byte> table = TableTrailer.Read(file, Magic, out long offset);
        var footers = new List<SnapshotFooter>();
        while (BinaryPrimitives.TryReadInt32LittleEndian(table, out int length) && length >= 0 && length <= table.Length - sizeof(int))
        {
            footers.Add(SnapshotFooter.Parse(table.Slice(sizeof(int), length), file.Path));
            table = table[(sizeof(int) + length)..];
        }

        var pack = new SnapshotPack(file.Path, footers);
        return table.IsEmpty && offset - pack.Bytes is >= 0 and < BlockFormat.BlockBytes
            ? pack
            : throw SnapshotFiles.Damaged(file.Path, offset, $"its table names {footers.Count} snapshots of {pack.Bytes} bytes, which is not what it holds");
    }

    /// <summary>What stands behind the contents, from the next whole page on.</summary>
    public byte[] TableToBytes()
    {
        var table = new List<byte>();
        Span<byte> length = stackalloc byte[sizeof(int)];
        foreach (PackedSnapshot entry in Entries)
        {
            byte[] footer = entry.Footer.ToTable();
            BinaryPrimitives.WriteInt32LittleEndian(length, footer.Length);
            table.AddRange(length);
            table.AddRange(footer);
        }

        return TableTrailer.ToBytes(Magic, [.. table], BlockFormat.RoundUp(checked((int)Bytes)));
    }
}

/// <summary>A snapshot in a pack.</summary>
/// <param name="Pack">The pack.</param>
/// <param name="Footer">What it is.</param>
/// <param name="Offset">Where its content begins.</param>
internal sealed record PackedSnapshot(SnapshotPack Pack, SnapshotFooter Footer, long Offset)
{
    public SnapshotName Name => new(Footer.Group, Footer.Snapshot.Slot);
}
