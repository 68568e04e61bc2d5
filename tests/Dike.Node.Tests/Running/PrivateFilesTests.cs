using System.Runtime.Versioning;

namespace Dike.Node.Tests.Running;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateFilesTests
{
    [Fact]
    public async Task DataDirectory_IsClosedToOtherUsers_AlsoIfItWasOpen()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Needs Unix file modes.");
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.StateMachines.OptionsOf("Tally").Partitions = 1);
        await cluster.Client.Tally("k").AddAsync(1);
        await cluster.StopNodeAsync(0);
        string root = cluster.DirectoryOf(0), journal = Path.Combine(root, "journal"), snapshots = Path.Combine(root, "snapshots");
        string[] data = [.. System.IO.Directory.GetFiles(root, "*", SearchOption.AllDirectories).Where(file => new FileInfo(file).Length > 0)];

        Assert.Equal(["700", "700", "700"], new[] { root, journal, snapshots }.Select(ModeOf));
        Assert.Equal(["600"], data.Select(ModeOf).Distinct());

        // The first was made by an earlier release, and the second is shared with a group on purpose.
        SetMode(journal, "755");
        SetMode(snapshots, "750");
        await cluster.StartAllAsync();

        Assert.Equal(("700", "750"), (ModeOf(journal), ModeOf(snapshots)));
        Assert.Equal(1, await cluster.Client.Tally("k").ReadAsync());
    }

    private static string ModeOf(string path) => Convert.ToString((int)File.GetUnixFileMode(path), 8);

    private static void SetMode(string path, string octal) => File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32(octal, 8));
}
