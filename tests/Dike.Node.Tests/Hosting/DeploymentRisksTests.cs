using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;

namespace Dike.Node.Tests.Hosting;

/// <summary>Empty seeds, a relative data directory and an open port. No node here listens beyond loopback.</summary>
public sealed class DeploymentRisksTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task EmptySeeds_AreRefusedBeforeAnythingIsWritten()
    {
        using var directory = new TemporaryDirectory();
        string data = Path.Combine(directory.Path, "data");
        DikeNodeOptions options = Read("Cluster:Seeds=", "Node:Listen=127.0.0.1:0", $"Node:DataDirectory={data}");

        DikeConfigurationException error = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeNode.StartAsync(options, Token));

        Assert.Contains("Dike:Cluster:Seeds is empty", error.Message, StringComparison.Ordinal);
        Assert.False(Path.Exists(data));
    }

    [Fact]
    public void Seeds_ThatAreAbsentOrComeFromElsewhere_AreAccepted()
    {
        DikeNodeOptions fromCode = Read("Cluster:Seeds=");
        fromCode.Cluster.Seeds.Add("a:1");

        Assert.Null(OptionsCheck.Invalid(fromCode));
        Assert.Null(OptionsCheck.Invalid(Read()));
        Assert.Null(OptionsCheck.Invalid(Read("Cluster:Seeds=", "Cluster:Seeds:0=a:1")));
    }

    [Fact]
    public void EmptyBackupLocation_IsRefusedOutsideDevelopment()
    {
        DikeNodeOptions options = Read("Backups:Location=");
        Assert.StartsWith("Dike:Backups:Location is empty", OptionsCheck.Invalid(options), StringComparison.Ordinal);

        options.IsDevelopment = true;

        Assert.Null(OptionsCheck.Invalid(options));
    }

    [SlowFact]
    public async Task RelativeDirectory_GetsANewNodeOnlyInDevelopment_AndThenOpensEverywhere()
    {
        // Below the working directory, because no relative path leads to another drive.
        string data = $"relative-{Guid.NewGuid():N}";
        DikeNodeOptions Options() => Read("Node:Listen=127.0.0.1:0", $"Node:DataDirectory={data}");

        DikeConfigurationException error = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeNode.StartAsync(Options(), Token));

        Assert.Contains($"'{Path.GetFullPath(data)}' holds no node", error.Message, StringComparison.Ordinal);
        Assert.False(Path.Exists(data));
        try
        {
            DikeNodeOptions development = Options();
            development.IsDevelopment = true;
            await (await DikeNode.StartAsync(development, Token)).DisposeAsync();
            await using DikeNode again = await DikeNode.StartAsync(Options(), Token);
            Assert.Equal(2, (int)again.Runtime.Parts.Files.Identity.Boot);
        }
        finally
        {
            System.IO.Directory.Delete(data, recursive: true);
        }
    }

    [Theory]
    [InlineData(false, "Node:Listen=localhost:7400")]
    [InlineData(true, "Node:Listen=0.0.0.0:7400")]
    [InlineData(false, "Node:Listen=0.0.0.0:7400", "Tls:TrustedCa=a")]
    [InlineData(true, "Node:Listen=[::]:7400", "Tls:TrustedCa=a", "Tls:Mode=Preferred")]
    public void OpenPort_IsPlaintextBeyondLoopback(bool isOpen, params string[] settings) =>
        Assert.Equal(isOpen, SecurityCheck.OpenPortWarning(Read(settings)) is not null);

    [Fact]
    public async Task OpenPort_IsAWarningInTheStatus()
    {
        using var directory = new TemporaryDirectory();
        DikeNodeOptions options = Read("Node:Listen=127.0.0.1:0", $"Node:DataDirectory={directory.Path}", "Client:Timeout=1min");
        await using DikeNode node = await DikeNode.StartAsync(options, Token);
        Assert.Empty(Assert.Single(await node.Client.Admin.GetStatusAsync(Token)).Warnings);

        // The port is already bound, so this changes only what the node reports.
        options.Node.Listen = "0.0.0.0:7400";

        NodeStatus status = Assert.Single(await node.Client.Admin.GetStatusAsync(Token));
        Assert.Contains(status.Warnings, text => text.Contains("without TLS", StringComparison.Ordinal));
    }

    private static DikeNodeOptions Read(params string[] settings)
    {
        var options = new DikeNodeOptions { Node = { Name = "n", DataDirectory = "data" } };
        var values = settings.Select(setting => setting.Split('=', 2)).ToDictionary(pair => $"Dike:{pair[0]}", string? (pair) => pair[1]);
        ConfigurationReader.Read(new ConfigurationBuilder().AddInMemoryCollection(values).Build().GetSection("Dike"), options);
        return options;
    }
}
