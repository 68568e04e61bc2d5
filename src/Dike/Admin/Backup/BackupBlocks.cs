using System.Buffers.Binary;
using System.IO.Hashing;
using Dike.Wire;

namespace Dike.Backup;

/// <summary>
/// Writes or reads the blocks of a backup file: length, content, checksum. Each checksum covers the whole file before it, so a block that is
/// missing, repeated or from another backup shows at once.
/// </summary>
internal sealed class BackupBlocks(Stream stream, CancellationToken cancellationToken)
{
    public const byte FormatWithKeys = 2;

    /// <summary>As format 2, but stored results may name the layout of an earlier build, and partitions may have outboxes and events.</summary>
    public const byte FormatWithLayouts = 3;

    /// <summary>As format 3, but items may need <see cref="Wire.FeatureLevels.Background"/>.</summary>
    public const byte FormatWithSchedules = 4;

    /// <summary>As format 4, but items may have origins or be stopped effects, and the manifest names the rings that were left out.</summary>
    public const byte FormatWithOrigins = 5;

    /// <summary>As format 5, but items may be deletions among the events, or workflows and failed timers of feature level 8.</summary>
    public const byte FormatWithDeletions = 6;

    private const int FirstReadBytes = 4096;

    /// <summary>The version of the format follows it.</summary>
    private static readonly byte[] Magic = [.. "DIKEBAK"u8];

    private readonly XxHash128 _hash = new();
    private readonly byte[] _field = new byte[16];
    private byte[] _content = [];

    public byte Format { get; set; } = 1;

    public long Position { get; private set; }

    public async Task WriteAsync(ReadOnlyMemory<byte> content)
    {
        if (Position == 0)
        {
            await PutAsync((byte[])[.. Magic, Format]).ConfigureAwait(false);
        }

        BinaryPrimitives.WriteInt32LittleEndian(_field, content.Length);
        await PutAsync(_field.AsMemory(0, sizeof(int))).ConfigureAwait(false);
        await PutAsync(content).ConfigureAwait(false);
        BinaryPrimitives.WriteUInt128LittleEndian(_field, _hash.GetCurrentHashAsUInt128());
        await PutAsync(_field).ConfigureAwait(false);
    }

    /// <summary>The next block, valid until the next call. An empty one must end the stream.</summary>
    /// <exception cref="InvalidFrameException">The block is damaged.</exception>
    /// <exception cref="InvalidDataException">The stream ends too early, or is in another format.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(int maxBytes)
    {
        if (Position == 0)
        {
            await ReadMagicAsync().ConfigureAwait(false);
        }

        await TakeAsync(_field.AsMemory(0, sizeof(int))).ConfigureAwait(false);
        int length = BinaryPrimitives.ReadInt32LittleEndian(_field);
        if (length < 0 || length > maxBytes)
        {
            throw new InvalidFrameException($"a block announces {(uint)length} bytes");
        }

        // The buffer grows only as bytes arrive, because the length is not verified yet.
        for (int filled = 0; filled < length; filled = _content.Length)
        {
            Array.Resize(ref _content, Math.Max(_content.Length, Math.Max(FirstReadBytes, 2 * filled)));
            await TakeAsync(_content.AsMemory(filled..Math.Min(length, _content.Length))).ConfigureAwait(false);
        }

        UInt128 expected = _hash.GetCurrentHashAsUInt128();
        await TakeAsync(_field).ConfigureAwait(false);
        if (BinaryPrimitives.ReadUInt128LittleEndian(_field) != expected)
        {
            throw new InvalidFrameException("a checksum does not match");
        }

        return length > 0 || await stream.ReadAsync(_field, cancellationToken).ConfigureAwait(false) == 0
            ? _content.AsMemory(0, length)
            : throw new InvalidFrameException("other data follows its end");
    }

    private async Task ReadMagicAsync()
    {
        await TakeAsync(_field.AsMemory(0, Magic.Length + 1)).ConfigureAwait(false);
        Format = _field[Magic.Length];
        if (!_field.AsSpan().StartsWith(Magic) || Format is < 1 or > FormatWithDeletions)
        {
            throw new InvalidDataException(_field.AsSpan().StartsWith(Magic)
                ? $"The backup has format {Format}, and this release reads formats 1 to {FormatWithDeletions}. Use the release that wrote it."
                : "This is not a Dike backup. If it is compressed or encrypted, unpack it first.");
        }
    }

    private ValueTask PutAsync(ReadOnlyMemory<byte> bytes)
    {
        _hash.Append(bytes.Span);
        Position += bytes.Length;
        return stream.WriteAsync(bytes, cancellationToken);
    }

    private async Task TakeAsync(Memory<byte> bytes)
    {
        int read = await stream.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        Position += read;
        if (read < bytes.Length)
        {
            throw new InvalidDataException($"The backup is incomplete: it ends after {Position} bytes. Use another copy or an earlier backup.");
        }

        _hash.Append(bytes.Span);
    }
}
