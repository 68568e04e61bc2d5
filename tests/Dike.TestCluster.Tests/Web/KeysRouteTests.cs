using System.Text.Json.Nodes;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class KeysRouteTests
{
    [Fact]
    public async Task Items_FollowTheKeys_AndAProblemFailsNoOther()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Pantry>("/pantries", api => api.ExposeKeys("CountOf", "Later")).AllowAnonymous(),
            configure: options => options.AddStateMachine<Pantry>());
        await app.Cluster.Client.Pantry("a/b,c").AddAsync("tea");

        JsonArray items = (await app.GetAsync("/pantries/count-of?name=tea&key=none&key=a%2Fb,c&key=none"))["items"]!.AsArray();

        Assert.Equal(["none", "a/b,c", "none"], items.Select(item => $"{item!["key"]}"));
        Assert.Equal("1", $"{items[1]!["value"]}");
        Assert.Equal("404 not-found", $"{items[0]!["problem"]!["status"]} {items[0]!["problem"]!["rejectionCode"]}");
        Assert.Matches("^200 (?!.*NotSupported).*CommandFailed.*'status':500", await app.SendAsync("/pantries/later?key=a"));
        Assert.Equal("200 {'items':[]}", await app.SendAsync("/pantries/count-of?name=tea"));
        Assert.Matches("^400 .*'place':'key'", await app.SendAsync("/pantries/count-of?name=tea&key=a&key="));
        Assert.Matches("^400 .*'place':'key'", await app.SendAsync($"/pantries/count-of?name=tea&key={new string('x', 513)}"));
        Assert.Matches("^400 .*at most 1000", await app.SendAsync($"/pantries/count-of?name=tea{string.Concat(Enumerable.Repeat("&key=a", 1001))}"));
    }

    [Fact]
    public async Task Tenant_ReachesOnlyItsKeys_AndOpenApiDescribesTheRoute()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapOpenApi();
                web.MapDike<Jar>("/t/{tenant}", api => api.KeyFrom("{tenant}:{key}").Expose("Read").ExposeKeys("Read", "Share")).AllowAnonymous();
            },
            services => services.AddOpenApi().AddDikeOpenApi());
        await app.Cluster.Client.Jar("acme:1").SignAsync("acme", "ann");

        Assert.Equal("200 {'items':[{'key':'1','value':'acme|ann|0'}]}", await app.SendAsync("/t/acme/read?key=1"));
        Assert.DoesNotMatch("ann", await app.SendAsync("/t/other/read?key=1&key=acme:1"));
        Assert.Matches("^400 .*'place':'tenant'", await app.SendAsync("/t/other/read?key=1&tenant=acme"));
        Assert.Matches("^400 .*'place':'parts'", await app.SendAsync("/t/acme/share?key=1&parts=11"));
        JsonNode operation = (await app.GetAsync("/openapi/v1.json"))["paths"]!["/t/{tenant}/share"]!["get"]!;
        Assert.Equal("tTenantShareKeys", $"{operation["operationId"]}");
        Assert.Equal(["tenant", "key", "parts"], operation["parameters"]!.AsArray().Select(parameter => $"{parameter!["name"]}"));
        Assert.Matches("oneOf.*\"value\".*DikeProblem", operation["responses"]!["200"]!.ToJsonString());
    }

    [Fact]
    public async Task Policy_JudgesEachKey_AndNoCacheBypassesIt()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.UseOutputCache();
                web.MapDike<Jar>("/strict", api => api.ExposeKeys("Read")).RequireAuthorization("owner");
                web.MapGroup("/own").RequireAuthorization(policy => policy.RequireAssertion(context => IsOwnOrEmpty((HttpContext)context.Resource!)))
                    .MapDike<Jar>("", api => api.ExposeKeys("Read")).CacheOutput();
            },
            services => HeaderSignIn.Register(services.AddOutputCache()));

        Assert.Matches("^200 ", await app.SendAsync("/own/read?key=ann1&key=ann2", null, ("Owner", "ann")));
        Assert.Matches("^403 .*index 0", await app.SendAsync("/own/read?key=ann1&key=ann2", null, ("Owner", "bob")));
        Assert.Matches("^403 .*index 1", await app.SendAsync("/own/read?key=ann1&key=bob1", null, ("Owner", "ann")));
        Assert.Matches("^403", await app.SendAsync("/strict/read?key=ann&key=bob", null, ("User", "ann")));

        // Not by the user, because the output cache stores nothing for one who is signed in.
        static bool IsOwnOrEmpty(HttpContext http) =>
            $"{http.Request.RouteValues["key"]}" is var key
            && (key == "" || key.StartsWith($"{http.Request.Headers["Owner"]}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Start_IsRefused_ForWhatCannotBeReadByKey()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Jar>(nodes: 1);
        (string Reason, Action<DikeApiBuilder> Configure)[] cases =
        [
            ("needs a query", api => api.ExposeKeys("Tip")),
            ("needs {key}", api => api.KeyFrom("{user:id}").ExposeKeys("Read")),
            ("cannot use {key}", api => api.ArgumentFrom("giver", "{key}").ExposeKeys("IsFrom")),
        ];

        await Assert.AllAsync(cases, async one => Assert.Contains(
            one.Reason, (await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(one.Configure))).Message, StringComparison.Ordinal));

        Task StartAsync(Action<DikeApiBuilder> configure) => TestApp.StartAsync(
            "Production",
            services => services.AddSingleton(cluster.Client).AddDikeProblemDetails(),
            web => web.MapDike<Jar>("/jars", configure).AllowAnonymous());
    }
}
