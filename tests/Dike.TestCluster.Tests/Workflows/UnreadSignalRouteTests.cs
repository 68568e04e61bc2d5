using Dike.TestCluster.Tests.Web;
using Microsoft.AspNetCore.Builder;

namespace Dike.TestCluster.Tests.Workflows;

#pragma warning disable xUnit1051 // Virtual time bounds every call.

public sealed class UnreadSignalRouteTests
{
    [Fact]
    public async Task CompletedInstance_ShowsHttpCallersNoError()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Meter>("/meters", api => api.Expose("Status")).AllowAnonymous(),
            configure: options => options.AddStateMachine<Meter>());
        IMeter meter = app.Cluster.Client.Meter("m");
        await meter.SignalOrStartAsync(new Coin(1), "ann", 1);
        await app.Cluster.RunUntilIdleAsync();
        await meter.SignalAsync(new Coin(70));
        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromHours(2));
        await app.Cluster.RunUntilIdleAsync();

        string status = await app.SendAsync("/meters/m/status");

        Assert.Contains("1 unread", (await meter.StatusAsync()).Error, StringComparison.Ordinal);
        Assert.Contains("'phase':'Completed'", status, StringComparison.Ordinal);
        Assert.Contains("'error':null", status, StringComparison.Ordinal);
    }
}
