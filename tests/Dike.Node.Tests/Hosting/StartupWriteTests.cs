using Dike.Node.Hosting;
using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.Node.Tests.Hosting;

public sealed class StartupWriteTests
{
    [SlowFact]
    public async Task WaitForRestore_WriteAtStartup_OutlastsTheTimeout_AndRunsOnTheRestoredState()
    {
        using var backup = new MemoryStream();
        await using TestCluster source = await TestCluster.StartAsync(1);
        await source.Client.Admin.CreateRingAsync("Tally", 2, 1);
        await source.Client.Tally("k").AddAsync(100);
        await DikeBackup.CreateAsync(source.Client, backup);
        backup.Position = 0;
        using var directory = new TemporaryDirectory();
        HostApplicationBuilder builder = Builder(directory.Path);
        builder.Services.AddHostedService<Seeder>();
        using IHost host = builder.Build();
        HostedNode hosted = host.Services.GetRequiredService<HostedNode>();

        Task start = host.StartAsync();
        await Eventually.TrueAsync(() => hosted.Node?.RestoreGate?.Finding is not null, "the finding");
        await using DikeClient outside = DikeClient.Create([hosted.Node!.Address], new() { Timeout = TestCluster.Bound });
        await Assert.ThrowsAnyAsync<DikeException>(() => outside.Tally("k", TestCluster.InVain).AddAsync(10));
        NodeStatus waiting = Assert.Single(await outside.Admin.GetStatusAsync());
        Assert.Contains(waiting.Findings, finding => finding.Contains("WaitForRestore", StringComparison.Ordinal));
        await DikeBackup.RestoreAsync(outside, backup);
        await start.WaitAsync(TestCluster.Bound);

        Assert.Equal(101, await outside.Tally("k").ReadAsync());
        Assert.Null(hosted.Node.RestoreGate!.Finding);
    }

    [SlowFact]
    public async Task WaitForRestore_CallAfterStartup_KeepsItsTimeout()
    {
        using var directory = new TemporaryDirectory();
        using IHost host = Builder(directory.Path).Build();
        ITally tally = host.Services.GetRequiredService<IDikeClient>().Tally("k");
        await host.StartAsync();

        await Eventually.GetAsync(
            async () => await Record.ExceptionAsync(() => tally.AddAsync(1).WaitAsync(TimeSpan.FromSeconds(2))),
            error => error is DikeException && error.Message.Contains("WaitForRestore", StringComparison.Ordinal),
            "an error that names the setting");
    }

    [Fact]
    public async Task WaitForRestore_OnAClusterWithData_ServesItsEmptyRingsToo()
    {
        bool waits = false;
        await using TestCluster cluster = await TestCluster.StartAsync(1, (_, options) => options.Cluster.WaitForRestore = waits);
        await cluster.Client.Admin.CreateRingAsync("Tally", 2, 1);
        await cluster.Client.Admin.CreateRingAsync("Tally", 1, 1, "empty");
        await cluster.Client.Tally("k").AddAsync(1);
        await cluster.StopNodeAsync(0);

        waits = true;
        await cluster.StartNodeAsync(0);

        Assert.Equal(5, await cluster.Client.Tally("k", new() { Ring = "empty" }).AddAsync(5));
        Assert.Equal(0, cluster.Logs[0].Count(2803));
    }

    private static HostApplicationBuilder Builder(string directory)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Dike:Node:Listen"] = "127.0.0.1:0",
            ["Dike:Node:DataDirectory"] = directory,
            ["Dike:Client:Timeout"] = "1s",
            ["Dike:Cluster:WaitForRestore"] = "true",
        });
        return builder.AddDike(dike => dike.AddStateMachine<Tally>(machine => machine.Partitions = 2));
    }

    private sealed class Seeder(IDikeClient dike) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => dike.Tally("k").AddAsync(1, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
