using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace Dike.TestCluster.Tests.Web;

public sealed class ValidationTests
{
    [Fact]
    public async Task BrokenRule_Gets400WithItsPlace_AndAppliesNothing()
    {
        await using PurseApp app = await JarApp.StartAsync(web => Map(web));
        (string Place, string Json)[] members =
        [
            ("title", "'x'"), ("title", "'éééééé'"), ("guests", "[]"), ("guests[1].email", "[{'email':'a@b'},{'email':'b'}]"),
            ("guests[0].email", "[{'email':null}]"), ("guests[0].email", "[{'email':' '}]"), ("guests[0].age", "[{'email':'a@b','age':17}]"),
            ("guests[0].email", "[{'email':'a@bcdefghijklmnopqrstuvwxyz'}]"), ("seats[A1].email", "{'A1':{'email':'x'}}"),
            ("gift.code", "{'$type':'Voucher','code':'ABC1'}"), ("price", "0"), ("price", "'9.991'"), ("day", "'2026-01-01'"),
            ("size", "'Medium'"), ("host", "'admin'"), ("site", "'example.org'"), ("logo", "'AQID'"),
        ];
        (string Place, string Url, string? Body)[] cases =
        [
            .. members.Select(one => ("party." + one.Place, "/jars/a/plan", $"{{'party':{{'{one.Place.Split('.', '[')[0]}':{one.Json}}}}}")),
            ("amount", "/jars/a/tip", "{'amount':-500}"), ("amount", "/jars/a/tip", "{'amount':101}"), ("parts", "/jars/a/share?parts=0", null),
            ("parts", "/jars?parts=11", null), ("tries", "/errands/a/start", "{'tries':4}"),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(
            $"^400 .*'errors':.'{Regex.Escape(one.Place)}'.*'outcome':'NotApplied','place':'{Regex.Escape(one.Place)}'",
            await app.SendAsync(one.Url, one.Body)));
        Assert.Equal(0, await app.Cluster.Client.JarPartitions().CountAsync());
    }

    [Fact]
    public async Task ValuesAtTheLimits_Pass_AndErrorsListEveryBrokenRule()
    {
        await using PurseApp app = await JarApp.StartAsync(web => Map(web));
        const string Valid = "'title':'ééééé','guests':[{'email':'a@b','age':120}],'gift':{'$type':'Voucher','code':'123'},'price':9.99,"
            + "'day':'2025-12-31','size':'Large','host':'ann','site':'https://example.org','logo':'AQI='";

        Assert.Equal("200 100", await app.SendAsync("/jars/a/tip", "{'amount':100}"));
        Assert.Equal("204", await app.SendAsync("/jars/a/plan", "{'party':{}}"));
        Assert.Equal("204", await app.SendAsync("/jars/a/plan", $"{{'party':{{{Valid}}}}}"));
        Assert.Contains(
            "'errors':{'party.title':['The title: 2 to 5 | é'],'party.guests[0].email':['The Email field is required.'],"
                + "'party.guests[0].age':['The field Age must be between 18 and 120.']}",
            await app.SendAsync("/jars/a/plan", "{'party':{'title':'','guests':[{'email':'','age':0}]}}"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task DisableValidation_AndCSharpCallers_SkipTheRules()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Jar>("/jars", api => api.Expose("Tip")).AllowAnonymous().DisableValidation());

        Assert.Equal("200 -500", await app.SendAsync("/jars/a/tip", "{'amount':-500}"));
        Assert.Equal(0, await app.Cluster.Client.Jar("a").TipAsync(500));
    }

    [Fact]
    public async Task Document_HasTheRules_AndAllThatResultsHold()
    {
        await using PurseApp app = await JarApp.StartAsync(web => Map(web).MapOpenApi(), services => services.AddOpenApi().AddDikeOpenApi());

        JsonNode document = await app.GetAsync("/openapi/v1.json");
        JsonNode schemas = document["components"]!["schemas"]!;
        JsonNode party = schemas["Jar.PartyInput"]!["properties"]!;
        JsonNode reading = schemas["Jar.Reading"]!["properties"]!;
        JsonNode measured = await app.GetAsync("/jars/a/measure");

        Assert.Empty(OpenApiDocument.Parse(document.ToJsonString()).Diagnostic!.Errors);
        Assert.Matches("'amount':.'maximum':100,'minimum':1,", Text(document["paths"]!["/jars/{key}/tip"]));
        Assert.Matches("'parts'.*'maximum':10,'minimum':1,", Text(document["paths"]!["/jars/{key}/share"]));
        Assert.Equal("{'maxLength':20,'minLength':1,'type':'string','format':'email'}", Text(schemas["Jar.GuestInput"]!["properties"]!["email"]));
        Assert.Equal("^(?:[A-Z]{3}|[0-9]{3})$", $"{schemas["Jar.Gift.Voucher"]!["properties"]!["code"]!["pattern"]}");
        Assert.Matches("'maxItems':2,'minItems':1", Text(party["guests"]));
        Assert.Matches("'maximum':9.99,'exclusiveMinimum':0", Text(party["price"]));
        Assert.Matches("'enum':.'Small','Large'.", Text(party["size"]));
        Assert.Matches("'not':.'enum':.'admin'", Text(party["host"]));
        Assert.Matches("must be between", Text(party["day"]));
        Assert.Contains($"{measured["size"]}", schemas["Jar.Size"]!["enum"]!.AsArray().GetValues<string>());
        Assert.Contains("string", reading["level"]!["type"]!.AsArray().GetValues<string>());
        Assert.Matches($"{reading["level"]!["pattern"]}", $"{measured["level"]}");
        Assert.Null(reading["at"]!["format"]);
        Assert.Matches($"{reading["at"]!["anyOf"]![1]!["pattern"]}", $"{measured["at"]}");
    }

    private static string Text(JsonNode? node) => node!.ToJsonString().Replace('"', '\'');

    private static WebApplication Map(WebApplication app)
    {
        app.MapDike<Jar>("/jars", api => api.Expose("Tip", "Plan", "Share", "Measure").ExposePages("Share")).AllowAnonymous();
        app.MapDike<Errand>("/errands", api => api.Expose("StartRun")).AllowAnonymous();
        return app;
    }
}
