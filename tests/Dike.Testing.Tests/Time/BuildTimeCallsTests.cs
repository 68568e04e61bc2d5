using Dike.Node.Hosting;
using Dike.Testing.Tests.Deploys;
using Dike.Testing.Virtual;

namespace Dike.Testing.Tests.Time;

public sealed class BuildTimeCallsTests
{
    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 1_800)]
    public Task Call_WarnsAtOnce_AndFailsSoon_OnlyIfTheHostDoesNotStart(bool starts, int seconds) =>
        DeployScript.RunAsync(1, async run =>
        {
            run.Nodes[0].Kill();
            using var started = new CancellationTokenSource();
            var process = new VirtualProcess("build", run.Cluster.Loop, run.Cluster.Network);
            DikeClient client = BuildTimeCalls.CreateClient(run.Warnings, process, started.Token);
            TimeSpan start = run.Cluster.Loop.Elapsed;

            Task<long> call = client.Wallet("key").PayAsync(1, CancellationToken.None);

            Assert.Matches("^Warning 2127 .*OpenAPI.*BackgroundService", Assert.Single(run.Warnings.Lines));
            if (starts)
            {
                await started.CancelAsync();
            }

            await Assert.ThrowsAsync<DikeUnavailableException>(() => call);
            Assert.InRange((run.Cluster.Loop.Elapsed - start).TotalSeconds, seconds, seconds * 1.01);
        });
}
