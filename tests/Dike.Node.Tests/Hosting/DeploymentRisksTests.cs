using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;

namespace Dike.Node.Tests.Hosting;

/// <summary>Empty seeds, an open port and a heap without a limit. No node here listens beyond loopback.</summary>
public sealed class DeploymentRisksTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task EmptySeeds_AreLogged_AndTheNodeRunsAlone()
    {
        using var directory = new TemporaryDirectory();
        using var log = new RecordingLoggers();
        DikeNodeOptions options = Read("Cluster:Seeds=", "Node:Listen=127.0.0.1:0", $"Node:DataDirectory={directory.Path}");
        options.LoggerFactory = log;

        await using DikeNode node = await DikeNode.StartAsync(options, Token);

        await node.Ready.WaitAsync(Token);
        Assert.Contains("Dike:Cluster:Seeds is empty", log.Single(2720).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EmptySeeds_UnderStrict_AreRefusedBeforeAnythingIsWritten()
    {
        using var directory = new TemporaryDirectory();
        string data = Path.Combine(directory.Path, "data");
        DikeNodeOptions options = Read("Strict=true", "Cluster:Seeds=", "Node:Listen=127.0.0.1:0", $"Node:DataDirectory={data}");

        DikeConfigurationException error = await Assert.ThrowsAsync<DikeConfigurationException>(() => DikeNode.StartAsync(options, Token));

        Assert.Contains("Dike:Cluster:Seeds is empty", error.Message, StringComparison.Ordinal);
        Assert.False(Path.Exists(data));
    }

    [Fact]
    public void Seeds_ThatAreAbsentOrComeFromElsewhere_AreAccepted()
    {
        DikeNodeOptions fromCode = Read("Strict=true", "Cluster:Seeds=");
        fromCode.Cluster.Seeds.Add("a:1");

        Assert.Null(OptionsCheck.Invalid(fromCode));
        Assert.Null(OptionsCheck.Invalid(Read("Strict=true")));
        Assert.Null(OptionsCheck.Invalid(Read("Strict=true", "Cluster:Seeds=", "Cluster:Seeds:0=a:1")));
    }

    [Theory]
    [InlineData(true, "tcp://0.0.0.0", false, false)]
    [InlineData(false, "0.0.0.0:7400", true, false)]
    [InlineData(false, "0.0.0.0:7400", false, true)]
    [InlineData(false, "tcp://127.0.0.2", false, false)]
    [InlineData(false, "[::1]:0", false, false)]
    public void MissingHeapLimit_CountsOnlyOnANetwork_OutsideDevelopment(bool counts, string listen, bool hasLimit, bool isDevelopment)
    {
        DikeNodeOptions options = Read($"Node:Listen={listen}", "Tls:TrustedCa=a");
        options.IsDevelopment = isDevelopment;

        Assert.Equal(counts, DeploymentRisks.Problems(options, hasLimit).Any(problem => problem.Path == "DOTNET_GCHeapHardLimit"));
        Assert.Equal(counts, DeploymentRisks.Warnings(options, hasLimit).Any());
    }

    [Theory]
    [InlineData(false, "Node:Listen=localhost:7400")]
    [InlineData(true, "Node:Listen=0.0.0.0:7400")]
    [InlineData(false, "Node:Listen=0.0.0.0:7400", "Tls:TrustedCa=a")]
    [InlineData(true, "Node:Listen=[::]:7400", "Tls:TrustedCa=a", "Tls:Mode=Preferred")]
    public void OpenPort_IsPlaintextBeyondLoopback(bool isOpen, params string[] settings) =>
        Assert.Equal(isOpen, DeploymentRisks.Warnings(Read(settings), hasHeapLimit: true).Any());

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
