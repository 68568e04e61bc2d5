using System.Net;
using System.Security.Claims;
using Dike.Tests.Stuck;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

/// <summary>Runs the example of docs/operations/dashboard.md. DocsTests keeps the two alike.</summary>
public sealed class DashboardExampleTests
{
    [Theory]
    [InlineData(null, 302, "/shop/login")]
    [InlineData("customer", 302, "/shop/Account/AccessDenied")]
    [InlineData("ops", 200, null)]
    public async Task Example_AdmitsOnlyOperators(string? role, int status, string? redirect)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Production" });
        builder.WebHost.UseTestServer();
        builder.Services.AddRouting().AddSingleton<IDikeClient>(new ScriptedCluster("Ring", 1));
        builder.Services.AddDataProtection().DisableAutomaticKeyGeneration().UseEphemeralDataProtectionProvider();
        await using WebApplication app = Example(builder);
        app.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity([new Claim(ClaimTypes.Role, role!)], "test"))));
        await app.StartAsync();
        using HttpClient http = app.GetTestClient();
        if (role is not null)
        {
            using HttpResponseMessage login = await http.GetAsync("/shop/login");
            http.DefaultRequestHeaders.Add("Cookie", login.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
        }

        using HttpResponseMessage page = await http.GetAsync("/shop/dike");
        using HttpResponseMessage data = await http.GetAsync("/shop/dike/status");
        await app.StopAsync();

        Assert.All([page, data], response => Assert.Equal((status, redirect), ((int)response.StatusCode, response.Headers.Location?.AbsolutePath)));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("ops", 403)]
    [InlineData("on-call", 403)]
    [InlineData("ops on-call", 200)]
    public async Task ExampleWithButtons_NeedsBothPolicies(string roles, int status)
    {
        await using RefundApp refunds = await RefundApp.StartAsync();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new() { EnvironmentName = "Development" });
        builder.WebHost.UseTestServer();
        builder.Services.AddRouting().AddSingleton(refunds.Cluster.Client).AddAuthentication().AddBearerToken();
        builder.Services.AddDataProtection().DisableAutomaticKeyGeneration().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthorizationBuilder().AddPolicy("ops", policy => policy.RequireRole("ops"));
        builder.Services.AddAuthorizationBuilder().AddPolicy("repair", policy => policy
            .RequireRole("on-call")
            .RequireAssertion(context => context.Resource is DikeWorkflowAction { Name: "retry" or "cancel" }));

        var app = builder.Build();
        app.MapDikeDashboard("/dike").RequireAuthorization("ops").AllowDikeWorkflowActions("repair");
        await using WebApplication started = app;
        await app.StartAsync();

        HttpContext http = await app.GetTestServer().SendAsync(request =>
        {
            request.Request.Method = HttpMethods.Post;
            request.Request.Path = "/dike/status/action";
            request.Request.Headers["Dike-Dashboard"] = "1";
            request.Request.Headers["Sec-Fetch-Site"] = "same-origin";
            request.Request.Body = new MemoryStream("""{"action":"cancel","ring":"Refund","key":"waiting"}"""u8.ToArray());
            request.User = new(new ClaimsIdentity(roles.Split(' ').Select(role => new Claim(ClaimTypes.Role, role)), "test"));
        });
        await app.StopAsync();

        Assert.Equal(status, http.Response.StatusCode);
        Assert.Equal(status == 200, (await refunds.Cluster.Client.Refund("waiting").StatusAsync()).IsCancelRequested);
    }

    [Fact]
    public async Task ExampleForAProxy_NeedsNoAuthentication()
    {
        await using WebApplication app = await TestApp.StartAsync(
            "Production",
            services => services.AddSingleton<IDikeClient>(new ScriptedCluster("Ring", 1))
                .AddAuthorizationBuilder().AddPolicy("ops", policy => policy.RequireAssertion(_ => true)),
            web =>
            {
                web.UsePathBase("/shop").UseRouting().UseAuthorization();
                web.MapDikeDashboard("/dike").RequireAuthorization("ops");
            });

        using HttpResponseMessage data = await app.GetTestClient().GetAsync("/shop/dike/status");

        Assert.Equal(HttpStatusCode.OK, data.StatusCode);
    }

    private static WebApplication Example(WebApplicationBuilder builder)
    {
        builder.Services.AddAuthentication().AddCookie(cookie => cookie.LoginPath = "/login");
        builder.Services.AddAuthorizationBuilder().AddPolicy("ops", policy => policy.RequireRole("ops"));

        var app = builder.Build();
        app.UsePathBase("/shop");   // only if the app is served below a prefix
        app.UseRouting();
        app.UseAuthentication();
        app.UseAuthorization();
        app.MapDikeDashboard("/dike").RequireAuthorization("ops");
        return app;
    }
}
