using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class DashboardAccessTests
{
    [Theory]
    [InlineData("Development", "/open", null, 200)]
    [InlineData("Development", "/policy", null, 401)]
    [InlineData("Staging", "/open", "ops", 403)]
    [InlineData("Production", "/open", null, 403)]
    [InlineData("Production", "/policy", null, 401)]
    [InlineData("Production", "/policy", "customer", 403)]
    [InlineData("Production", "/policy", "ops", 200)]
    [InlineData("Production", "/group/dike", "ops", 200)]
    [InlineData("Production", "/anonymous/dike", null, 403)]
    [InlineData("Production", "/users", "customer", 403)]
    [InlineData("Production", "/everyone", null, 200)]
    public async Task PageAndData_NeedAPolicyOutsideDevelopment(string environment, string path, string? role, int expected)
    {
        var cluster = new ScriptedCluster("Ring", 1);
        await using WebApplication app = await TestApp.StartAsync(environment, Register, Map);

        string[] data = expected == 200 ? [] : Array.ConvertAll(["keys", "state", "key", "stuck", "workflows"], one => $"{path}/status/{one}");
        foreach (string url in data.Concat([path, path + "/", path + "/status"]))
        {
            var http = await app.GetTestServer().SendAsync(request =>
            {
                request.Request.Path = url;
                request.User = new(role is null ? new ClaimsIdentity() : new ClaimsIdentity([new Claim(ClaimTypes.Role, role)], "test"));
            });
            Assert.Equal(expected, http.Response.StatusCode);
        }

        Assert.Equal(expected == 200 ? 1 : 0, cluster.Polls);

        void Register(IServiceCollection services)
        {
            services.AddSingleton<IDikeClient>(cluster).AddAuthentication().AddBearerToken();
            services.AddDataProtection().DisableAutomaticKeyGeneration().UseEphemeralDataProtectionProvider();
            services.AddAuthorizationBuilder().AddPolicy("ops", policy => policy.RequireRole("ops"));
        }
    }

    [Fact]
    public async Task KeyedClient_IsUsed_AndAMissingOneIsNamed()
    {
        await using WebApplication app = await TestApp.StartAsync(
            "Development",
            services => services.AddKeyedSingleton<IDikeClient>("billing", new ScriptedCluster("Invoices", 1)),
            web => web.MapDikeDashboard("/billing", "billing"));

        Assert.Matches("Invoices", await app.GetTestClient().GetStringAsync("/billing/status"));
        Assert.Matches("Call AddDike or", Assert.Throws<InvalidOperationException>(() => app.MapDikeDashboard()).Message);
        Assert.Matches("'orders'", Assert.Throws<InvalidOperationException>(() => app.MapDikeDashboard("/o", "orders")).Message);
    }

    private static void Map(WebApplication app)
    {
        app.MapDikeDashboard("/open");
        app.MapDikeDashboard("/users").RequireAuthorization();
        app.MapDikeDashboard("/policy").RequireAuthorization("ops");
        app.MapGroup("/group").RequireAuthorization("ops").MapDikeDashboard();
        app.MapGroup("/anonymous").AllowAnonymous().MapDikeDashboard().RequireAuthorization("ops");
        app.MapDikeDashboard("/everyone").RequireAuthorization(policy => policy.RequireAssertion(_ => true));
    }
}
