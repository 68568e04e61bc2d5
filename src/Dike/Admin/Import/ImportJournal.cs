using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Import;

/// <summary>Ordinals of the journal: never reused.</summary>
internal enum RowStatus : byte
{
    Unsent = 0,
    InFlight = 1,
    Applied = 2,
    Rejected = 3,
}

/// <summary>What became of a row. Until the time <paramref name="SafeUntil"/>, the cluster recognizes the repeat of a row in flight.</summary>
internal readonly record struct RowMark(ulong Hash, RowStatus Status, long SafeUntil = 0, string Error = "");

/// <summary>The marks of the rows from <paramref name="First"/> on. A batch without marks ends the import.</summary>
internal sealed record RowBatch(long First, RowMark[] Marks);

/// <summary>The hashes that identify an import: of the cluster with the ring's first group, of the rows' values, and of the source's bytes.</summary>
internal sealed record ImportIdentity(ulong Place, UInt128 Rows, UInt128 Bytes)
{
    public string Name => $"{Place ^ (ulong)Rows:x16}";
}

/// <summary>
/// An append-only file with the identity of an import, and then each batch before and after it is sent. Only the last batch can have rows
/// without an outcome. A block is its length, that length inverted, a checksum and the content.
/// </summary>
internal sealed class ImportJournal
{
    private const byte Format = 1;
    private const int HeadBytes = 16;

    private long _end;

    public ImportJournal(string path)
    {
        Path = path;
        var reader = new WireReader(Blocks().FirstOrDefault() ?? throw Damaged());
        Identity = reader.Byte() == Format ? new(reader.UInt64(), reader.UInt128(), reader.UInt128()) : throw Damaged();
        Last = Batches().LastOrDefault();
    }

    public string Path { get; }

    public ImportIdentity Identity { get; }

    public RowBatch? Last { get; private set; }

    public bool IsFinished => Last is { Marks: [] };

    public IEnumerable<RowMark> Marks => Batches().SelectMany(batch => batch.Marks);

    public static ImportJournal Create(string path, ImportIdentity identity)
    {
        Write(path + ".new", 0, syncs: true, writer =>
        {
            writer.Byte(Format);
            writer.UInt64(identity.Place);
            writer.UInt128(identity.Rows);
            writer.UInt128(identity.Bytes);
        });
        File.Move(path + ".new", path);
        return new ImportJournal(path);
    }

    /// <summary>Replaces the last batch if that has the same first row.</summary>
    public void Append(RowBatch batch, bool syncs)
    {
        Last = batch;
        _end = Write(Path, _end, syncs, writer =>
        {
            writer.Int64(batch.First);
            writer.Int32(batch.Marks.Length);
            foreach (RowMark mark in batch.Marks)
            {
                writer.UInt64(mark.Hash);
                writer.Byte((byte)mark.Status);
                writer.Int64(mark.SafeUntil);
                writer.String(mark.Error);
            }
        });
    }

    private static long Write(string path, long offset, bool syncs, Action<WireWriter> write)
    {
        ReadOnlySpan<byte> content = Payloads.Encode(write).Span;
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            // A rejection may quote its row.
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(path, options);
        using var writer = new BinaryWriter(file);
        file.SetLength(offset);
        file.Position = offset;
        writer.Write(content.Length);
        writer.Write(~content.Length);
        writer.Write(XxHash3.HashToUInt64(content));
        writer.Write(content);
        file.Flush(syncs);
        return file.Position;
    }

    private static RowBatch Decode(byte[] block)
    {
        var reader = new WireReader(block);
        var batch = new RowBatch(reader.Int64(), new RowMark[reader.Int32()]);
        foreach (ref RowMark mark in batch.Marks.AsSpan())
        {
            mark = new RowMark(reader.UInt64(), (RowStatus)reader.Byte(), reader.Int64(), reader.String(int.MaxValue));
        }

        return batch;
    }

    private IEnumerable<RowBatch> Batches()
    {
        RowBatch? held = null;
        foreach (RowBatch? batch in Blocks().Skip(1).Select(Decode).Append(null))
        {
            if (held is not null && held.First != batch?.First)
            {
                yield return held;
            }

            held = batch;
        }
    }

    /// <summary>A crash can cut off the last block. No row was sent on its account, because the sender waits for the sync.</summary>
    private IEnumerable<byte[]> Blocks()
    {
        using FileStream file = File.OpenRead(Path);
        using var reader = new BinaryReader(file);
        while (file.Length - file.Position >= HeadBytes)
        {
            int length = reader.ReadInt32();
            ulong checksum = length >= 0 && reader.ReadInt32() == ~length ? reader.ReadUInt64() : throw Damaged();
            if (length > file.Length - file.Position)
            {
                break;
            }

            byte[] content = reader.ReadBytes(length);
            _end = Math.Max(_end, file.Position);
            yield return XxHash3.HashToUInt64(content) == checksum ? content : throw Damaged();
        }
    }

    private InvalidDataException Damaged() => ImportFaults.Refuse(
        $"The journal '{Path}' is damaged, or from a newer release. Find the missing rows with 'dike export', and import them with a new --id (Id).");
}
