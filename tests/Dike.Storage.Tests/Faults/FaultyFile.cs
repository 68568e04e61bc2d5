using System.Runtime.CompilerServices;
using Dike.Storage.Files;

namespace Dike.Storage.Tests.Faults;

/// <summary>A file of a <see cref="FaultyFileSystem"/> under one of its names.</summary>
internal sealed class FaultyFile(FaultyFileSystem disk, string path, StrongBox<byte[]> content) : IStorageFile
{
    public FaultyFile(FaultyFileSystem disk, string path, byte[] content)
        : this(disk, path, new StrongBox<byte[]>(content))
    {
    }

    public string Path => path;

    public byte[] Content { get => content.Value!; set => content.Value = value; }

    public long Length => Content.Length;

    public int Read(Span<byte> into, long offset)
    {
        disk.CountRead(this, offset);
        ReadOnlySpan<byte> from = Content.AsSpan((int)Math.Min(offset, Content.Length));
        int read = Math.Min(into.Length, from.Length);
        from[..read].CopyTo(into);
        return read;
    }

    public void Write(ReadOnlySpan<byte> blocks, long offset) => disk.Write(this, blocks.ToArray(), offset);

    public void Sync() => disk.Sync(this);

    /// <summary>The same file under another name: what is written under either is there under both.</summary>
    public FaultyFile Renamed(string to) => new(disk, to, content);

    public void Dispose() => disk.Close(this);
}
