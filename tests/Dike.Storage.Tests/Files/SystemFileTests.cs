using System.Diagnostics;
using Dike.Storage.Files;

namespace Dike.Storage.Tests.Files;

public sealed class SystemFileTests
{
    private const int Large = 3 * SystemFileSystem.FreedBytes;

    [Fact]
    public void DeleteSlowly_FileThatIsBeingRead_StaysWholeForItsReader()
    {
        using TemporaryDirectory place = new();
        string path = place.Combine("file");
        File.WriteAllBytes(path, new byte[Large]);
        using IStorageFile reading = new SystemFileSystem().Open(path, writable: false);

        new SystemFileSystem().DeleteSlowly(path, static _ => Assert.Fail("It is cut."));

        Assert.Equal((false, Large), (File.Exists(path), reading.Length));
    }

    [Fact]
    public void DeleteSlowly_FileWithTwoNames_IsFreedInPiecesWithTheLastOne()
    {
        Assert.SkipUnless(UnixCalls.CanOpenSynced, "Elsewhere a file is freed at once.");
        using TemporaryDirectory place = new();
        (string path, string backup) = (place.Combine("file"), place.Combine("backup"));
        File.WriteAllBytes(path, new byte[Large]);
        using Process link = Process.Start("ln", [path, backup]);
        link.WaitForExit();
        int rests = 0;

        new SystemFileSystem().DeleteSlowly(path, _ => rests++);
        Assert.Equal((false, Large, 0), (File.Exists(path), new FileInfo(backup).Length, rests));

        new SystemFileSystem().DeleteSlowly(backup, _ => rests++);
        new SystemFileSystem().DeleteSlowly(backup, _ => rests++);
        Assert.Equal((false, 2), (File.Exists(backup), rests));
    }

    [Theory]
    [InlineData((int)WriteMode.DirectSynced)]
    [InlineData((int)WriteMode.Synced)]
    [InlineData((int)WriteMode.Flushed)]
    public void Write_InEachMode_IsReadBackAndGrowsTheFile(int best)
    {
        using TemporaryDirectory place = new();
        SystemFileSystem files = new((WriteMode)best);
        string path = place.Combine("file");
        using AlignedBuffer blocks = new(2 * BlockFormat.BlockBytes);
        blocks.Span.Fill(7);
        using (IStorageFile file = files.Create(path))
        {
            // A file system may refuse the best mode, but never gets a better one than was asked for.
            Assert.True(((SystemFile)file).Mode >= (WriteMode)best);
            file.Write(blocks.Span, 0);
            file.Write(blocks.Span[..BlockFormat.BlockBytes], 2 * BlockFormat.BlockBytes);
            Assert.Equal(3 * BlockFormat.BlockBytes, file.Length);
        }

        using IStorageFile reading = files.Open(path, writable: false);
        byte[] read = new byte[4 * BlockFormat.BlockBytes];
        Assert.Equal(3 * BlockFormat.BlockBytes, reading.Read(read, 0));
        Assert.Equal(3 * BlockFormat.BlockBytes, read.Count(b => b == 7));
        Assert.Equal(0, reading.Read(read, reading.Length));
    }

    [Fact]
    public void Write_SyncFails_ThrowsNamingTheFile()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "on Linux /dev/null takes writes and fails fsync");
        using IStorageFile file = new SystemFileSystem(WriteMode.Flushed).Open("/dev/null", writable: true);

        IOException error = Assert.Throws<IOException>(() => file.Write(new byte[BlockFormat.BlockBytes], 0));

        Assert.StartsWith("Cannot sync '/dev/null'", error.Message, StringComparison.Ordinal);
        Assert.Throws<IOException>(file.Sync);
    }

    [Fact]
    public void DiskSpace_OfADirectory_IsKnown()
    {
        using TemporaryDirectory place = new();

        (long free, long total) = DiskSpace.Of(place.Location);

        Assert.InRange(free, 1, total);
    }

    [Fact]
    public void Open_Missing_ThrowsNamingTheFile()
    {
        using TemporaryDirectory place = new();
        string path = place.Combine("missing");
        foreach (bool writable in new[] { false, true })
        {
            IOException error = Assert.ThrowsAny<IOException>(() => new SystemFileSystem().Open(path, writable));
            Assert.Contains(path, error.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>A place in this process's memory where nothing is: the system answers as for a bad sector.</summary>
    [Fact]
    public void Read_SystemCannotRead_IsDamageOfThatPlace()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "reads /proc");
        using IStorageFile memory = new SystemFileSystem().Open("/proc/self/mem", writable: false);

        LogDamagedException damage = Assert.Throws<LogDamagedException>(() => memory.Read(new byte[100], 4096));

        Assert.Equal(("/proc/self/mem", 4096L, true), (damage.Path, damage.Offset, damage.IsLoss));
        Assert.Contains("cannot read '/proc/self/mem' at offset 4096", damage.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void SyncDirectory_Missing_ThrowsNamingIt()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "a rename syncs the file there");
        using TemporaryDirectory place = new();
        string path = place.Combine("missing");
        IOException error = Assert.ThrowsAny<IOException>(() => new SystemFileSystem().SyncDirectory(path));
        Assert.Contains(path, error.Message, StringComparison.Ordinal);
    }
}
