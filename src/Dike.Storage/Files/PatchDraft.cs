using System.Buffers;
using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>A snapshot that is not complete, and that will be a <see cref="PatchTable">patch</see>. Made by <see cref="SnapshotFiles"/>.</summary>
internal sealed class PatchDraft(SnapshotFiles store, DraftFile file, SnapshotName basis, PatchSearch search, int blockBytes) : ISnapshotDraft
{
    /// <summary>A read may open so many files.</summary>
    private const int MostDepth = 8;

    /// <summary>A patch with less than this share of its content is written again with the next one, and becomes no base.</summary>
    private const int SmallShare = 32;

    private readonly SortedDictionary<int, Block> _blocks = [];
    private readonly ArrayBufferWriter<byte> _own = new();
    private long _end;

    public IReadOnlyList<int> Resumed => [];

    /// <summary>The base for a snapshot that follows <paramref name="last"/>, or null if it is better written whole.</summary>
    public static SnapshotFileReader? ChooseBase(SnapshotFileReader last, int blockBytes)
    {
        SnapshotFileReader chosen = last.Patch?.OwnBytes < last.Snapshot.Bytes / SmallShare ? last.Base! : last;
        (int depth, long patchBytes) = (0, 0);
        for (SnapshotFileReader reader = chosen; reader.Base is not null; reader = reader.Base)
        {
            depth++;
            patchBytes += reader.Patch!.OwnBytes;
        }

        return chosen.Snapshot.Bytes >= 2L * blockBytes && depth < MostDepth && patchBytes <= chosen.Snapshot.Bytes / 2 ? chosen : null;
    }

    public void Write(int index, ReadOnlySpan<byte> block)
    {
        Invariant.Require(
            !file.IsOver && index >= 0 && block.Length > 0 && block.Length <= blockBytes,
            $"block {index} of {block.Length} bytes, of a patch with {_blocks.Count}");
        long start = (long)index * blockBytes;
        List<PatchPiece> pieces = [];
        int done = 0;
        _own.ResetWrittenCount();
        foreach ((int at, int length, long source) in FindInBase(block, start))
        {
            AddOwn(pieces, start + done, block[done..at]);
            pieces.Add(new PatchPiece(start + at, source, IsOwn: false));
            done = at + length;
        }

        AddOwn(pieces, start + done, block[done..]);
        if (_own.WrittenCount > 0)
        {
            file.Write(_own.WrittenSpan, _end);
            file.NoteGrowth(BlockFormat.RoundUp(_own.WrittenCount));
            _end += BlockFormat.RoundUp(_own.WrittenCount);
        }

        _blocks[index] = new Block(block.Length, XxHash3.HashToUInt64(block), [.. pieces]);
    }

    public int Read(int index, Span<byte> into)
    {
        Block block = _blocks[index];
        Span<byte> bytes = into[..block.Length];
        long start = (long)index * blockBytes;
        using SnapshotFileReader ofBase = store.OpenBase(basis, file.Path);
        bool isWhole = PatchTable.TryRead(block.Pieces, bytes, start, file.TryRead, ofBase.TryRead);
        return isWhole && XxHash3.HashToUInt64(bytes) == block.Checksum ? block.Length : throw file.Differs(start);
    }

    public void Complete(SnapshotInfo snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        Invariant.Require(!file.IsOver && _blocks.Values.Sum(block => (long)block.Length) == snapshot.Bytes, $"{_blocks.Count} blocks of {snapshot}");
        var footer = SnapshotFooter.Of(basis.Group, snapshot, blockBytes, index => _blocks[index].Checksum);
        file.WriteAtOnce(new PatchTable(footer, basis.Slot, [.. _blocks.Values.SelectMany(block => block.Pieces)], _end).ToBytes(), _end);
        store.Adopt(file.Path, basis.Group, snapshot, snapshot.Bytes, basis.Slot);
        file.End();
    }

    public void Dispose() => file.Discard();

    private List<(int Start, int Length, long Source)> FindInBase(ReadOnlySpan<byte> block, long start)
    {
        try
        {
            using SnapshotFileReader ofBase = store.OpenBase(basis, file.Path);
            return search.Find(block, start, ofBase.TryRead);
        }
        catch (LogDamagedException)
        {
            // A write fails only for its own file. The end of the draft finds out whether the base is gone.
            return [];
        }
    }

    private void AddOwn(List<PatchPiece> pieces, long start, ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            pieces.Add(new PatchPiece(start, _end + _own.WrittenCount, IsOwn: true));
            _own.Write(bytes);
        }
    }

    private sealed record Block(int Length, ulong Checksum, PatchPiece[] Pieces);
}
