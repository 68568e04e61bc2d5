using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class RouteBindingTests
{
    private static readonly (string, string) Ann = ("User", "ann");

    [Fact]
    public async Task Key_FromTheRoute_KeepsTenantsApart()
    {
        await using PurseApp app = await JarApp.StartAsync(web => web.MapGroup("/t/{tenant}").AllowAnonymous().MapDike<Jar>("", api => api
            .KeyFrom("{tenant}:{key}").ArgumentFrom("tenant", "{tenant}")
            .Expose("Sign", "Tip", "Read").ExposePages().ExposeIndex("ByTenant", "Read").ExposeEvents()));
        foreach (string jar in (string[])["acme/1", "acme/2:x", "acme2/1"])
        {
            Assert.Equal("204", await app.SendAsync($"/t/{jar}/sign", "{'giver':'ann'}"));
        }

        await app.Cluster.Client.Jar("stray").SignAsync("acme", "eve");
        await app.SendAsync("/t/acme/1/tip", "{'amount':5}");

        Assert.Equal("acme|ann|5", await app.Cluster.Client.Jar("acme:1").ReadAsync());
        Assert.Equal("200 'acme2|ann|0'", await app.SendAsync("/t/acme2/1/read"));
        Assert.Equal("200 {'items':['1','2:x'],'nextCursor':null}", await app.SendAsync("/t/acme"));
        Assert.Equal("200 {'items':['2:x'],'nextCursor':null}", await app.SendAsync("/t/acme?prefix=2"));
        Assert.Equal(["2:x", "1"], (await app.GetAsync("/t/acme/by-tenant"))["items"]!.AsArray().Select(item => $"{item!["key"]}"));
        Assert.Matches("^400 .*'place':'cursor'", await app.SendAsync($"/t/acme2?cursor={(await app.GetAsync("/t/acme?limit=1"))["nextCursor"]}"));
        Assert.Matches("^400 .*'place':'tenant'", await app.SendAsync("/t/acme:2/x/read"));
        Assert.Matches("^400 .*server sets.*'place':'Tenant'", await app.SendAsync("/t/acme/1/sign", "{'giver':'ann','Tenant':'acme2'}"));
        using HttpResponseMessage events = await app.OpenAsync("/t/acme/1/events");
        Assert.Contains("\"key\":\"1\"", await MiddlewareTests.FirstDataAsync(events), StringComparison.Ordinal);
    }

    [Fact]
    public async Task KeyAndArguments_FromTheUser_CannotBeSent()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapOpenApi();
                web.MapDike<Jar>("/me", api => api.KeyFrom("u-{user:id}").ArgumentFrom("giver", "{user:name}").ArgumentFrom("tenant", "{claim:team}")
                    .Expose("Sign", "Read", "IsFrom")).AllowAnonymous();
                web.MapDike<Jar>("/team", api => api.ArgumentFrom("tenant", "{claim:team}").ExposeIndex("ByTenant")).RequireAuthorization();
            },
            services => HeaderSignIn.Register(services.AddOpenApi().AddDikeOpenApi()));
        (string, string) red = ("Claim", "team=red");

        Assert.Equal("204", await app.SendAsync("/me/sign", "", Ann, red, ("Claim", "sub=7")));
        Assert.Equal("red|ann|0", await app.Cluster.Client.Jar("u-7").ReadAsync());
        Assert.Equal("200 true", await app.SendAsync("/me/is-from", null, Ann, ("Claim", "sub=7")));
        Assert.Equal("200 '||0'", await app.SendAsync("/me/read", null, Ann));
        Assert.Matches("^400 .*'place':'giver'", await app.SendAsync("/me/sign", "{'giver':'bob'}", Ann, red));
        Assert.Matches("^400 .*'place':'giver'", await app.SendAsync("/me/is-from?giver=bob", null, Ann));
        Assert.Matches("^403 .*'place':'giver'", await app.SendAsync("/me/sign", "", ("User", "much-too-long"), red));
        Assert.Matches("^403 .*'place':'key'", await app.SendAsync("/me/sign", "", ("User", new string('a', 600)), red));
        Assert.Matches("^401 .*NotApplied", await app.SendAsync("/me/read"));
        Assert.Matches("^403 .*claim:team", await app.SendAsync("/me/sign", "", Ann));
        Assert.Matches("^403 .*claim:team", await app.SendAsync("/me/sign", "", Ann, red, ("Claim", "team=blue")));
        Assert.Matches("^200 .'items':.'u-7'.,", await app.SendAsync("/team/by-tenant", null, Ann, red));
        Assert.Matches("^200 .'items':..,", await app.SendAsync("/team/by-tenant", null, Ann, ("Claim", "team=blue")));
        Assert.Matches("^400 .*'place':'tenant'", await app.SendAsync("/team/by-tenant?tenant=red", null, Ann, ("Claim", "team=blue")));
        Assert.DoesNotMatch("\"(giver|tenant)\"", (await app.GetAsync("/openapi/v1.json"))["paths"]!.ToJsonString());
    }

    [Fact]
    public async Task Start_IsRefused_ForATemplateThatCannotHold()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Jar>(nodes: 1);
        (string Reason, Action<DikeApiBuilder> Configure)[] cases =
        [
            ("no parameter of the route", api => api.KeyFrom("{tenantId}:{key}").Expose("Read")),
            ("malformed", api => api.KeyFrom("{tenant").Expose("Read")), ("malformed", api => api.KeyFrom("{user:age}").Expose("Read")),
            ("separator", api => api.KeyFrom("{tenant}{key}").Expose("Read")), ("must end with", api => api.KeyFrom("{tenant}").ExposePages()),
            ("look-up by-tenant does not", api => api.KeyFrom("{user:id}:{key}").ExposeIndex("ByTenant")),
            ("names 'buyer'", api => api.ArgumentFrom("buyer", "{user:id}").Expose("Sign")),
            ("cannot fill", api => api.ArgumentFrom("party", "{user:id}").Expose("Plan")),
            ("ignores {tenant}", api => api.Expose("Read")), ("ignores {tenant}", api => api.ExposeEvents()),
            ("ignores {tenant}", api => api.ExposePages()),
        ];

        await Assert.AllAsync(cases, async one => Assert.Contains(
            one.Reason, (await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(one.Configure))).Message, StringComparison.Ordinal));

        Task StartAsync(Action<DikeApiBuilder> configure) => TestApp.StartAsync(
            "Production",
            services => services.AddSingleton(cluster.Client).AddDikeProblemDetails(),
            web => web.MapGroup("/{tenant}").MapDike<Jar>("/jars", configure).AllowAnonymous());
    }

    [Fact]
    public async Task WhatARouteIgnores_IsAccepted_ByItsName()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Jar>("/{version}", api => api.Expose("Split").SuppressWarning("version")).AllowAnonymous());

        Assert.Equal("204", await app.SendAsync("/v1/a/split", "{'ways':4}"));
        Assert.Matches("^400 .*'errors':.'ways'", await app.SendAsync("/v1/a/split", "{'ways':3}"));
    }

    [Fact]
    public async Task Internals_ReachNoCaller()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapDike<Jar>("/jars", api => api.ExposeIndex("ByTenant").ExposePages()).AllowAnonymous();
                web.MapDike<Errand>("/errands", api => api.Expose("StartRun", "Status", "Steps")).AllowAnonymous();
                web.MapGet("/own", (IDikeClient dike) => dike.Errand("a").StartRunAsync(1));
            });
        await app.Cluster.Client.Jar("a").SignAsync("secret", "");
        await app.Cluster.Client.Jar("b").SignAsync("secret", "");
        await app.SendAsync("/errands/a/start", "{'tries':1}");
        await app.Cluster.RunUntilIdleAsync();

        string cursor = $"{(await app.GetAsync("/jars/by-tenant?limit=1"))["nextCursor"]}";
        JsonNode next = await app.GetAsync($"/jars?cursor={(await app.GetAsync("/jars?limit=1"))["nextCursor"]}");
        string content = Encoding.Latin1.GetString(Base64Url.DecodeFromChars(cursor)).Replace("\0", "", StringComparison.Ordinal);

        Assert.DoesNotContain("secret", content, StringComparison.Ordinal);
        Assert.Equal("200 {'items':['b'],'nextCursor':null}", await app.SendAsync($"/jars/by-tenant?cursor={cursor}"));
        Assert.Equal("b", $"{next["items"]![0]}");
        Assert.Matches("^400 .*'place':'cursor'", await app.SendAsync($"/jars/by-tenant?cursor={cursor}AAAA"));
        Assert.Matches("'error':'The details are hidden", await app.SendAsync("/errands/a/status"));
        Assert.Matches("'error':'The details are hidden", await app.SendAsync("/errands/a/steps"));
        Assert.Matches("^422 (?!.*commandId)", await app.SendAsync("/own"));
    }
}
