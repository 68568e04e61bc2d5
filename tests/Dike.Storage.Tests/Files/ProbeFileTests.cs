using Dike.Storage.Files;
using Dike.Storage.Tests.Faults;

namespace Dike.Storage.Tests.Files;

public sealed class ProbeFileTests
{
    private readonly FaultyFileSystem _disk = new();
    private readonly DataDirectory _directory;

    public ProbeFileTests() => _directory = DataDirectory.Open("/data", _disk);

    [Fact]
    public void Write_Again_OverwritesTheSameBlock()
    {
        using var file = new ProbeFile(_directory);

        file.Write();
        file.Write();

        Assert.Equal(["sync-directory data", "create probe", "write probe 0+4096", "write probe 0+4096"], _disk.Operations);
        Assert.StartsWith("An idle node writes this block", System.Text.Encoding.UTF8.GetString(_disk.BytesOf("/data/probe")), StringComparison.Ordinal);
    }

    [Fact]
    public void Write_FullDisk_HasAnswered()
    {
        using var file = new ProbeFile(_directory);
        _disk.IsFull = true;

        file.Write();

        Assert.Empty(_disk.BytesOf("/data/probe"));
    }

    [Fact]
    public void Write_DiskFails_NamesTheFile()
    {
        using var file = new ProbeFile(_directory);
        _disk.Plan(operation => operation.StartsWith("write probe", StringComparison.Ordinal), FaultKind.Error);

        Assert.Contains($"'{Path.GetFullPath("/data/probe")}'", Assert.Throws<IOException>(file.Write).Message, StringComparison.Ordinal);
    }
}
