using System.Buffers.Binary;
using Dike.Node.Stored;
using Microsoft.Win32.SafeHandles;

namespace Dike.Storage.RocksDb;

/// <summary>
/// Checks the store's files before RocksDB may change them. RocksDB takes a folder without CURRENT for a new database, and a truncated
/// manifest for an earlier state. Either way it deletes the data files that it does not know.
/// </summary>
internal sealed class RocksFolder(DataDirectory directory)
{
    /// <summary>Holds the number of a flushed change, and its complement. It is only a lower bound, so it needs no sync.</summary>
    private const string MarkName = "FLUSHED";
    private const int MarkBytes = 2 * sizeof(long);

    public string Location { get; } = Path.Combine(directory.Location, RecordStoreSetup.FolderName);

    public long FreeBytes => directory.Files.FreeBytes(directory.Location);

    private string MarkPath => Path.Combine(Location, MarkName);

    public RocksDatabase Open(string settings)
    {
        try
        {
            directory.Files.OpenDirectory(Location);
            directory.Files.Restrict(Location);
            IReadOnlyList<string> names = directory.Files.FileNames(Location);
            if (names.Contains("CURRENT"))
            {
                Verify(settings, names.Contains(MarkName) ? ReadMark() : 0);
                return new RocksDatabase(Location, settings, isReadOnly: false);
            }

            return names.Any(name => name == MarkName || name.EndsWith(".sst", StringComparison.Ordinal))
                ? throw RocksErrors.Damage("the file CURRENT is missing", Location)
                : new RocksDatabase(Location, settings + ";create_if_missing=true", isReadOnly: false);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"The RocksDB store '{Location}' cannot be used: {e.Message} Let this user read and write its files.", e);
        }
        catch (Exception e) when (e is DllNotFoundException or BadImageFormatException or EntryPointNotFoundException)
        {
            throw RocksErrors.NoLibrary(e);
        }
    }

    /// <summary>The data files and manifests. A crash brings no other one back.</summary>
    public string[] ListDurably()
    {
        IReadOnlyList<string> names = directory.Files.FileNames(Location);
        directory.Files.SyncDirectory(Location);
        return [.. names.Where(name => name.EndsWith(".sst", StringComparison.Ordinal) || name.StartsWith("MANIFEST-", StringComparison.Ordinal))];
    }

    public void MarkFlushed(long sequence)
    {
        Span<byte> mark = stackalloc byte[MarkBytes];
        BinaryPrimitives.WriteInt64LittleEndian(mark, sequence);
        BinaryPrimitives.WriteInt64LittleEndian(mark[sizeof(long)..], ~sequence);
        try
        {
            using SafeFileHandle file = File.OpenHandle(MarkPath, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, mark, 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The flush itself has succeeded, and the earlier mark is still true.
        }
    }

    private long ReadMark()
    {
        ReadOnlySpan<byte> mark = File.ReadAllBytes(MarkPath);
        return mark.Length == MarkBytes && BinaryPrimitives.ReadInt64LittleEndian(mark) is var sequence
            && BinaryPrimitives.ReadInt64LittleEndian(mark[sizeof(long)..]) == ~sequence ? sequence : 0;
    }

    private void Verify(string settings, long flushed)
    {
        using var database = new RocksDatabase(Location, settings, isReadOnly: true);
        if (database.Sequence < flushed)
        {
            throw RocksErrors.Damage($"its manifest ends at change {database.Sequence}, but change {flushed} was flushed", Location);
        }

        // RocksDB opens most files only when they are first read.
        foreach ((string name, long length) in database.Files())
        {
            if (new FileInfo(Path.Combine(Location, name)) is not { Exists: true } file || file.Length != length)
            {
                throw RocksErrors.Damage($"the file {name} is missing, or is not {length} bytes long", Location);
            }
        }
    }
}
