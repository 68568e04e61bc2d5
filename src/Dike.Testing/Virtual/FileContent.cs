using Dike.Storage.Files;

namespace Dike.Testing.Virtual;

/// <summary>The bytes of a virtual file. Blocks are immutable and kept without their trailing zeros, so segments and copies cost little.</summary>
internal sealed class FileContent
{
    public const int Sector = 512;

    private const int Block = BlockFormat.BlockBytes;

    private List<byte[]> _blocks = [];

    public long Length => (long)_blocks.Count * Block;

    /// <summary>How many of its bytes are kept in memory.</summary>
    public long KeptBytes => _blocks.Sum(static block => (long)block.Length);

    public FileContent Copy() => new() { _blocks = [.. _blocks] };

    public int Read(Span<byte> into, long offset)
    {
        int count = (int)Math.Clamp(Length - offset, 0, into.Length);
        into[..count].Clear();
        for (int done = 0; done < count;)
        {
            (long index, long within) = Math.DivRem(offset + done, Block);
            byte[] block = _blocks[(int)index];
            ReadOnlySpan<byte> rest = block.AsSpan(Math.Min((int)within, block.Length));
            rest[..Math.Min(rest.Length, count - done)].CopyTo(into[done..]);
            done += Block - (int)within;
        }

        return count;
    }

    public void Write(ReadOnlySpan<byte> blocks, long offset)
    {
        while (Length < offset + blocks.Length)
        {
            _blocks.Add([]);
        }

        for (int at = 0; at < blocks.Length; at += Block)
        {
            ReadOnlySpan<byte> block = blocks.Slice(at, Block);
            _blocks[(int)((offset + at) / Block)] = block[..(block.LastIndexOfAnyExcept((byte)0) + 1)].ToArray();
        }
    }

    /// <summary>Writes any of the sectors, from none to all: a disk takes them in any order.</summary>
    public void Tear(ReadOnlySpan<byte> blocks, long offset, DeterministicRandom random)
    {
        byte[] mixed = new byte[blocks.Length];
        Read(mixed, offset);
        double share = random.NextDouble();
        for (int at = 0; at < blocks.Length; at += Sector)
        {
            if (random.NextDouble() < share)
            {
                blocks.Slice(at, Sector).CopyTo(mixed.AsSpan(at));
            }
        }

        Write(mixed, offset);
    }
}
