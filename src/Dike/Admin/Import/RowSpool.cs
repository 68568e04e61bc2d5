using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;

namespace Dike.Import;

/// <summary>A checked row. Its origin is empty, unless it is from a file of rejected rows.</summary>
internal sealed record ImportRow(long Line, string Key, byte[] Arguments, string Origin, string Text)
{
    /// <summary>Covers the values and not their spelling, so it stays when a file is saved in another way.</summary>
    public ulong Hash => XxHash3.HashToUInt64(Arguments, (long)HashOf(Key, HashOf(Origin, 0)));

    public static ulong HashOf(string text, ulong seed) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()), (long)seed);
}

/// <summary>Keeps the checked rows on disk, so that memory stays flat and exactly those rows are sent.</summary>
internal sealed class RowSpool(string directory) : IDisposable
{
    private readonly BinaryWriter _writer = new(Scratch(directory), Encoding.UTF8);

    public long Count { get; private set; }

    /// <summary>A private file that ends with its stream, even if the process is killed.</summary>
    public static FileStream Scratch(string directory)
    {
        string path = Path.Combine(directory, Path.GetRandomFileName());
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, BufferSize = 64 << 10 };
        if (OperatingSystem.IsWindows())
        {
            options.Options = FileOptions.DeleteOnClose;
            return new FileStream(path, options);
        }

        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        File.Delete(path);
        return file;
    }

    public void Add(ImportRow row)
    {
        _writer.Write7BitEncodedInt64(row.Line);
        _writer.Write(row.Key);
        _writer.Write7BitEncodedInt(row.Arguments.Length);
        _writer.Write(row.Arguments);
        _writer.Write(row.Origin);
        _writer.Write(row.Text);
        Count++;
    }

    /// <summary>Only one pass may run at a time.</summary>
    public IEnumerable<ImportRow> Read()
    {
        _writer.BaseStream.Position = 0;
        using var input = new BinaryReader(_writer.BaseStream, Encoding.UTF8, leaveOpen: true);
        for (long left = Count; left > 0; left--)
        {
            long line = input.Read7BitEncodedInt64();
            yield return new(line, input.ReadString(), input.ReadBytes(input.Read7BitEncodedInt()), input.ReadString(), input.ReadString());
        }
    }

    public void Dispose() => _writer.Dispose();
}
