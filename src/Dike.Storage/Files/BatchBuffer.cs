using Dike.Paxos;

namespace Dike.Storage.Files;

/// <summary>
/// Gathers the bytes of one batch straight into the blocks that will be written: payloads are copied once. The journal thread owns it.
/// Unused bytes of the last block are zero, whatever batch was in the buffer before.
/// </summary>
internal sealed class BatchBuffer : IRecordBuffer, IDisposable
{
    private const int KeptBytes = 4 * 1024 * 1024;
    private const int CacheLineBytes = 64;
    private AlignedBuffer _blocks = new(64 * BlockFormat.BlockBytes);
    private int _length;
    private int _at;
    private long _payload;

    /// <summary>How many blocks the batch takes.</summary>
    public int Blocks => BlockFormat.BlocksFor(_payload);

    /// <summary>How many bytes its records take.</summary>
    public long Bytes => _payload;

    public void Clear()
    {
        (_length, _at, _payload) = (0, 0, 0);
        if (_blocks.Span.Length > KeptBytes)
        {
            _blocks.Dispose();
            _blocks = new AlignedBuffer(KeptBytes);
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_at == _length)
            {
                AddBlock();
            }

            int fits = Math.Min(bytes.Length, _length - _at);
            bytes[..fits].CopyTo(_blocks.Span[_at..]);
            bytes = bytes[fits..];
            _at += fits;
            _payload += fits;
        }
    }

    public Span<byte> Take(long bytes)
    {
        if (bytes > _length - _at)
        {
            return [];
        }

        (_at, _payload) = (_at + (int)bytes, _payload + bytes);
        return _blocks.Span[(_at - (int)bytes).._at];
    }

    /// <summary>Completes headers and checksums.</summary>
    /// <param name="first">The header of the batch's first block; index, count and used bytes are filled in here.</param>
    /// <returns>The blocks; valid until the next <see cref="Clear"/>.</returns>
    public ReadOnlySpan<byte> Seal(in BlockHeader first)
    {
        if (_length == 0)
        {
            AddBlock();
        }

        Span<byte> blocks = _blocks.Span[.._length];
        blocks[_at..].Clear();
        int count = _length / BlockFormat.BlockBytes;
        Invariant.Require(count == Blocks);
        for (int i = 0; i < count; i++)
        {
            long used = Math.Min(BlockFormat.PayloadBytes, _payload - ((long)i * BlockFormat.PayloadBytes));
            BlockHeader header = first with { Lsn = first.Lsn + i, Index = i, Count = count, Used = (int)used };
            BlockFormat.WriteHeader(blocks.Slice(i * BlockFormat.BlockBytes, BlockFormat.BlockBytes), header);
        }

        return blocks;
    }

    public void Dispose() => _blocks.Dispose();

    private void AddBlock()
    {
        int needed = checked(_length + BlockFormat.BlockBytes);
        if (needed > _blocks.Span.Length)
        {
            int most = Array.MaxLength / BlockFormat.BlockBytes * BlockFormat.BlockBytes;
            _blocks.Grow((int)Math.Min(Math.Max(needed, 2L * _blocks.Span.Length), most));
        }

        _at = needed - BlockFormat.PayloadBytes;

        // The disk has just read these bytes, so each line has to come back into the cache. Between the checksums of small records that would happen one at a time; this asks for all at once.
        Span<byte> block = _blocks.Span[_length..needed];
        for (int line = 0; line < block.Length; line += CacheLineBytes)
        {
            block[line] = 0;
        }

        _length = needed;
    }
}
