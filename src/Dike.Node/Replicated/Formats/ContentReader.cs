using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using Dike.Wire;

namespace Dike.Node.Replicated;

/// <summary>
/// Reads a snapshot's content through its blocks: sections in their order, each item whole. One block and one item are in memory at a time. Every length is checked against what remains before
/// anything is allocated; whether all of it was what it should be is known at the end, see <see cref="IsIntact"/>.
/// </summary>
/// <remarks>Throws <see cref="InvalidFrameException"/> where the bytes do not fit; else only what reading a block throws.</remarks>
internal sealed class ContentReader(SnapshotContent content)
{
    private readonly XxHash128 _hash = new();
    private readonly byte[] _block = new byte[content.BlockBytes];
    private byte[] _item = new byte[1024];
    private long _remaining = content.Info.Bytes;
    private long _hashed;
    private int _next;
    private int _offset;
    private int _length;

    // The number of the next section, if it has been read.
    private ushort? _section;
    private bool _isBeforeRings;

    /// <summary>Whether the content is, or starts with, a <see cref="SnapshotHead"/>.</summary>
    public bool HasHead { get; private set; }

    public bool IsAtEnd => _remaining == 0;

    /// <summary>Whether <see cref="SnapshotChanges"/> follow the content.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>The kind of a shared log's snapshot, or null; see <see cref="SharedContent"/>.</summary>
    public byte? SharedKind { get; private set; }

    /// <summary>The rings whose contents follow that of a shared log's own group.</summary>
    public ImmutableArray<SavedRing> Rings { get; private set; } = [];

    /// <summary>Where the records of those rings begin, if they are appended.</summary>
    public long? RecordsAt { get; private set; }

    /// <summary>Begins the next content: the only one, or in a shared log first that of its own group.</summary>
    /// <returns>The version of the format. If it <see cref="HasChanges"/>, that of the content before them.</returns>
    public byte Begin()
    {
        if (!Take(ContentFormat.Magic.Length).SequenceEqual(ContentFormat.Magic))
        {
            throw new InvalidFrameException("it does not begin as a snapshot");
        }

        byte format = Take(1)[0];
        if (format == ContentFormat.Shared && (SharedKind is null || _isBeforeRings))
        {
            BeginShared();
            return Begin();
        }

        HasChanges = format == ContentFormat.WithChanges;
        format = HasChanges ? Take(1)[0] : format;
        HasHead = format is ContentFormat.Head or ContentFormat.HeadWithRecords;
        return HasHead || format is ContentFormat.WithoutLevel or ContentFormat.Whole
            ? format
            : throw new InvalidFrameException(
                $"its content has format version {format}, this build reads {ContentFormat.WithoutLevel} to {ContentFormat.Shared}");
    }

    /// <summary>Passes over so many bytes.</summary>
    public void Skip(long bytes)
    {
        for (; bytes > 0; bytes -= _block.Length)
        {
            Take(Math.Min(bytes, _block.Length));
        }
    }

    /// <summary>Whether this section comes next.</summary>
    public bool IsNext(SnapshotSection section) => (_section ??= BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)))) == (ushort)section;

    /// <summary>The number of items of the section that must come next.</summary>
    public int Section(SnapshotSection expected)
    {
        if (!IsNext(expected))
        {
            ushort number = _section!.Value;
            string known = Enum.IsDefined((SnapshotSection)number) ? ((SnapshotSection)number).ToString() : "which this build does not know";
            throw new InvalidFrameException($"section {number} ({known}) stands where {expected} is expected");
        }

        _section = null;
        uint items = BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));
        return items * (ulong)sizeof(uint) <= (ulong)_remaining
            ? (int)items
            : throw new InvalidFrameException($"section {expected} announces {items} items, {_remaining} bytes remain");
    }

    /// <summary>The single item of a section that has one; valid until the next call.</summary>
    public ReadOnlySpan<byte> Single(SnapshotSection expected)
    {
        int items = Section(expected);
        return items == 1 ? Item() : throw new InvalidFrameException($"section {expected} has {items} items, expected 1");
    }

    /// <summary>The next item; valid until the next call.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<byte> Item() => Take(BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint))));

    public void End()
    {
        if (_remaining != 0)
        {
            throw new InvalidFrameException($"{_remaining} bytes remain behind the last section");
        }
    }

    /// <summary>Reads what is left, and says whether the whole has the hash that it should have.</summary>
    public bool IsIntact()
    {
        while (_hashed < content.Info.Bytes && NextBlock())
        {
        }

        return _hashed == content.Info.Bytes && _hash.GetCurrentHashAsUInt128() == content.Info.ContentHash;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private ReadOnlySpan<byte> Take(long count)
    {
        if (count > Math.Min(_remaining, Array.MaxLength))
        {
            throw new InvalidFrameException($"{count} bytes expected, {_remaining} remain");
        }

        _remaining -= count;
        if (count <= _length - _offset)
        {
            _offset += (int)count;
            return _block.AsSpan(_offset - (int)count, (int)count);
        }

        if (count > _item.Length)
        {
            _item = new byte[Math.Max(count, Math.Min(2L * _item.Length, Array.MaxLength))];
        }

        int filled = 0;
        while (filled < count)
        {
            if (_offset == _length && !NextBlock())
            {
                throw new InvalidFrameException($"it ends {count - filled + _remaining} bytes too early");
            }

            int part = Math.Min(_length - _offset, (int)count - filled);
            _block.AsSpan(_offset, part).CopyTo(_item.AsSpan(filled));
            filled += part;
            _offset += part;
        }

        return _item.AsSpan(0, filled);
    }

    private void BeginShared()
    {
        byte kind = Take(1)[0];
        _isBeforeRings = kind == ContentFormat.HeadWithRecords && SharedKind is null;
        SharedKind ??= kind;
        if (_isBeforeRings)
        {
            RecordsAt = SharedContent.PrefixBytes + BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)));
            return;
        }

        if (kind is not (ContentFormat.Whole or ContentFormat.Head))
        {
            throw new InvalidFrameException($"the snapshot of a shared log is of kind {kind}, which this build does not know");
        }

        Rings = SharedContent.ReadRings(this);
    }

    private bool NextBlock()
    {
        _length = content.Read(_next++, _block);
        _offset = 0;
        _hashed += _length;
        _hash.Append(_block.AsSpan(0, _length));
        return _length > 0;
    }
}
