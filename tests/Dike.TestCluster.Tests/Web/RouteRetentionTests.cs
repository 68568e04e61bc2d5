using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Dike.TestCluster.Tests.Web;

public sealed class RouteRetentionTests
{
    [Fact]
    public async Task RetentionAboveTheNodes_IsRefusedAtTheStart()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        builder.Services.AddRouting().AddDikeProblemDetails();
        builder.AddDike(node => node.AddRing<Account>().Configure(options => options.Limits.IdempotencyRetention = TimeSpan.FromHours(2)));
        await using WebApplication app = builder.Build();

        Map("/fits", hours: 2);
        var error = Assert.Throws<InvalidOperationException>(() => Map("/longer", hours: 3));

        Assert.Matches("03:00:00.*at most 02:00:00.*Dike:Limits:IdempotencyRetention", error.Message);

        void Map(string prefix, int hours) => app.MapDike<Account>(prefix, api =>
        {
            api.CallOptions = new() { IdempotencyRetention = TimeSpan.FromHours(hours) };
            api.Expose("Deposit");
        });
    }
}
