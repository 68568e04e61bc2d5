using System.Buffers;
using System.IO.Hashing;
using Dike.Paxos;

namespace Dike.Node.Replicated;

/// <summary>
/// Takes a snapshot's content piece by piece, cuts it into blocks of one length and hashes the whole. Where the blocks end depends on the bytes alone, so replicas that
/// write the same content have the same blocks, whatever pieces it came in. Owned by the <see cref="SnapshotWriter"/>.
/// </summary>
internal sealed class BlockCutter(int blockBytes)
{
    private readonly XxHash128 _hash = new();
    private List<DraftBlock> _cut = [];

    // From a pool: thousands of new buffers of this size would have the whole heap collected, while commands wait.
    private IMemoryOwner<byte>? _open;
    private int _used;
    private int _blocks;

    /// <summary>How many bytes were taken.</summary>
    public long Bytes { get; private set; }

    public void Append(ReadOnlySpan<byte> piece)
    {
        Bytes += piece.Length;
        while (piece.Length > 0)
        {
            _open ??= MemoryPool<byte>.Shared.Rent(blockBytes);
            int taken = Math.Min(piece.Length, blockBytes - _used);
            piece[..taken].CopyTo(_open.Memory.Span[_used..]);
            piece = piece[taken..];
            _used += taken;
            if (_used == blockBytes)
            {
                Cut(_open);
            }
        }
    }

    /// <summary>Hands out the blocks that were finished since the last call.</summary>
    public IReadOnlyList<DraftBlock> Take()
    {
        List<DraftBlock> cut = _cut;
        _cut = [];
        return cut;
    }

    /// <summary>The bytes of the unfinished block, valid until more are taken, and the hash of the content if it ended here.</summary>
    public (ReadOnlyMemory<byte> Open, UInt128 Hash) Peek()
    {
        ReadOnlyMemory<byte> open = _open?.Memory[.._used] ?? default;
        XxHash128 hash = _hash.Clone();
        hash.Append(open.Span);
        return (open, hash.GetCurrentHashAsUInt128());
    }

    /// <summary>Ends the content, and with it the last block.</summary>
    /// <returns>The hash of the whole.</returns>
    public UInt128 End()
    {
        if (_open is not null)
        {
            Cut(_open);
        }

        Invariant.Require(_blocks == (Bytes + blockBytes - 1) / blockBytes, $"{_blocks} blocks of {Bytes} bytes");
        return _hash.GetCurrentHashAsUInt128();
    }

    private void Cut(IMemoryOwner<byte> block)
    {
        _hash.Append(block.Memory.Span[.._used]);
        _cut.Add(new DraftBlock(_blocks++, block.Memory[.._used], block));
        (_open, _used) = (null, 0);
    }
}
