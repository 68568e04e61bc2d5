using System.Net;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class MapDikeTests
{
    private const string Echo = "/purses/a/echo-back";
    private const string Deposit = "/purses/a/deposit";

    [SlowFact]
    public async Task Calls_AreAnswered_AndErrorsTellTheOutcome()
    {
        await using PurseApp app = await PurseApp.StartAsync(web => web.MapGet("/own", (IDikeClient dike) => dike.Purse("a").BalanceAsync()));
        (string, string) once = ("Idempotency-Key", "d1");

        Assert.Matches("^404 .*'not-found'", await app.SendAsync("/purses/a/balance"));
        Assert.Matches("^422 .*'not-found'", await app.SendAsync("/own"));
        Assert.Equal("204", await app.SendAsync("/purses/a/open", ""));
        Assert.Equal("200 '9007199254740993'", await app.SendAsync(Deposit, "{'cents':9007199254740993}", once));
        Assert.Equal("200 '9007199254740993'", await app.SendAsync(Deposit, "\uFEFF{ 'Cents': '9007199254740993' }", once));
        Assert.Matches("^422 .*idempotency-key-reused", await app.SendAsync(Deposit, "{'cents':1}", once));
        Assert.Matches("^400 .*InvalidIdempotencyKey", await app.SendAsync(Deposit, "{'cents':1}", ("Idempotency-Key", "a,b")));
        Assert.Matches("^422 (?!.*commandId).*'outcome':'Refused'", await app.SendAsync(Deposit, "{'cents':0}"));
        Assert.Equal("200 null", await app.SendAsync("/purses/a/city", null, ("Accept", "application/json, text/event-stream")));
        Assert.Equal("200 '0|||Pro'", await app.SendAsync("/purses/a/spell?access_token=t"));
        Assert.Equal("200 '3|4|x|Free'", await app.SendAsync("""/purses/a/spell?numbers=1&numbers=2&top=4&plan=free&line={"name":"x","price":1}"""));
        Assert.Equal("404", await app.SendAsync("/purses/a/clear", ""));
        Assert.Equal("405", await app.SendAsync(Deposit));

        await Task.WhenAll(app.Cluster.Nodes.Except([app.Cluster.LeaderOf<Purse>("a")]).ToList().Select(node => node.KillAsync()));
        Assert.Matches("^50[34] .*'outcome':'Unknown'", await app.SendAsync(Deposit, "{'cents':1}", ("Idempotency-Key", "d2")));
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Values_ComeBackAsTheyWereSent(bool hasGeneratedMetadata)
    {
        await using PurseApp app = await PurseApp.StartAsync(register: services => services.ConfigureHttpJsonOptions(json =>
        {
            if (hasGeneratedMetadata)
            {
                json.SerializerOptions.TypeInfoResolverChain.Insert(0, PurseJson.Default);
            }
        }));
        string[] same =
        [
            "'plan':'Pro'", "'rights':'Read, Write'", "'rights':'0'", "'payment':{'$type':'Cash','amount':'0.1000000000000000000000000010'}",
            "'big':'18446744073709551615'", "'real':0.1", "'bytes':'AQI='", "'span':'2.01:00:00'", "'set':[1,2]", "'map':{'1':'é'}",
            "'gaps':[null,'']", "'sku':{'value':'k'}",
            "'pairs':[[{'value':'k'},null]]", "'named':{'row':1,'seat':'A'}", "'pair':[1,null]", "'any':{'X':[null]}",
        ];
        (string Sent, string Got)[] cases =
        [
            .. same.Select(one => (one, one)), ("'plan':'Gold'", "'plan':'Pro'"), ("'set':[1,1]", "'set':[1]"),
            ("'at':'2025-01-31T09:30:00.123456789+02:00'", "'at':'2025-01-31T09:30:00.1234567+02:00'"),
            ("'lines':[{'title':'x','price':1.50}]", "'lines':[{'name':'x','price':'1.50','note':null,'parts':null}]"),
        ];

        await Assert.AllAsync(cases, async one =>
            Assert.Matches($"^200 .*{Regex.Escape(one.Got)}", await app.SendAsync(Echo, $"{{'value':{{{one.Sent}}}}}")));
    }

    [Fact]
    public async Task BadRequests_Get400WithThePlace()
    {
        await using PurseApp app = await PurseApp.StartAsync();
        (string Place, string Json)[] members =
        [
            ("plan", "7"), ("plan", "null"), ("rights", "'Read, 8'"), ("payment", "{}"), ("payment.number", "{'$type':'Card','number':5}"),
            ("big", "-1"), ("real", "'NaN'"), ("real", "1e999"), ("bytes", "'*'"), ("sku", "true"),
            ("at", "'2025-01-31T09:30:00'"), ("span", "'48:00:00'"), ("map.01", "{'1':'a','01':'b'}"), ("map[].value", "{'1':null}"),
            ("named.item2", "{'row':1,'seat':null}"), ("pair", "[1]"), ("label.text", "{}"), ("lines[]", "[null]"), ("gaps[0]", @"['\ud800']"),
            ("lines[0].price", "[{'name':'x'}]"), ("lines[0].name", "[{'name':'x','title':'y'}]"), ("other", "1"), ("lines", "{}"),
            ("sku.value", "{}"), ("any", @"['\ud800']"),
        ];
        (string Place, string Url, string? Body)[] cases =
        [
            .. members.Select(one => ("value." + one.Place, Echo, $"{{'value':{{'{one.Place.Split('.', '[')[0]}':{one.Json}}}}}")),
            ("body", Deposit, "{"), ("body", Deposit, "null"), ("cents", Deposit, "{'cents':1,'cents':2}"), ("body", Deposit, @"{'\ud800':1}"),
            ("body", Echo, $"{{'value':{{'any':{new string('[', 63)}{new string(']', 63)}}}}}"), ("value", Echo, "{'value':null}"),
            ("cents", Deposit, ""), ("cents", Deposit, "{'cents':1.5}"), ("city", "/purses/a/open?city=Oslo", ""),
            ("key", $"/purses/{new string('é', 257)}/open", ""), ("top", "/purses/a/spell?top=1&top=2", null),
            ("line", "/purses/a/spell?line={", null), ("numbers[0]", "/purses/a/spell?numbers=x", null), ("cursor", "/purses?cursor=x", null),
            ("limit", "/purses?limit=0", null), ("limit", "/purses?limit=1001", null), ("prefix", "/purses?prefix=" + new string('p', 513), null),
            ("cursor", "/purses/by-city?cursor=x", null), ("cents", "/purses/by-city?cents=1", null), ("town", "/purses/by-city?town=a", null),
            ("cents.from", "/purses/by-city?city=a&cents.from=x", null), ("city.isNull", "/purses/by-city?city.isNull=false", null),
            ("cursor", "/purses/a/events?cursor=x", null),
        ];

        await Assert.AllAsync(cases, async one =>
            Assert.Matches($"^400 .*'outcome':'NotApplied','place':'{Regex.Escape(one.Place)}'", await app.SendAsync(one.Url, one.Body)));
        Assert.Equal(0, await app.Cluster.Client.PursePartitions().CountAsync());
    }

    [SlowFact]
    public async Task Bodies_AreBounded_AndMustBeJson()
    {
        await using PurseApp app = await PurseApp.StartAsync(
            web => web.MapDike<Purse>("/large", api => api.Expose("Open").MaxBodyBytes = 4 << 20).AllowAnonymous());
        using var text = new StringContent("{}");

        Assert.Equal("204", await app.SendAsync("/purses/a/open", "{}".PadLeft(256 << 10)));
        Assert.Equal("204", await app.SendAsync("/large/a/open", "{}".PadLeft(3 << 20)));
        Assert.Matches("^413 .*NotApplied", await app.SendAsync("/purses/a/open", "{}".PadLeft(257 << 10)));
        Assert.Matches("^413 ", await app.SendAsync("/purses/a/open", "{}".PadLeft(257 << 10), ("Transfer-Encoding", "chunked")));
        Assert.Matches("^415 ", await app.SendAsync("/purses/a/open", "", ("Origin", "null")));
        Assert.Equal(HttpStatusCode.UnsupportedMediaType, (await app.Http.PostAsync("/purses/a/open", text)).StatusCode);
    }

    [Fact]
    public async Task Keys_ReachThePolicyAndTheMachineUnchanged()
    {
        await using PurseApp app = await PurseApp.StartAsync(
            web => web.MapGroup("/my").RequireAuthorization("owner").MapDike<Purse>("", api => api.Expose("Balance").ExposePages()),
            HeaderSignIn.Register);
        string[] keys = ["a/b", "a%2Fb", "a%252fb/", "%", "../x", "/", "日本/🙂", "a b+c?d#e", "by-city", "a\\b", "..."];
        await Assert.AllAsync(keys, async key => Assert.Equal("204", await app.SendAsync($"/purses/{Uri.EscapeDataString(key)}/open", "")));

        Assert.Equal(keys.Order(StringComparer.Ordinal), (await app.GetAsync("/purses"))["items"]!.AsArray().GetValues<string>());
        Assert.Equal("200 '0'", await app.SendAsync("/my/a%2fb/balance/", null, ("User", "a/b")));
        Assert.Equal("403", await app.SendAsync("/my/a%2Fb/balance", null, ("User", "a%2Fb")));
        Assert.Equal("403", await app.SendAsync("/my/a%252Fb/balance", null, ("User", "a/b")));
        Assert.Equal("401", await app.SendAsync("/my"));
    }

    [Fact]
    public async Task Start_IsRefused_ForWhatCannotBeServedSafely()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Purse>(nodes: 1);
        (string Reason, Action<DikeApiBuilder> Configure)[] cases =
        [
            ("RequireAuthorization", api => api.Expose("Balance")), ("nothing is exposed", _ => { }), ("'Seize' is", api => api.Expose("Seize")),
            ("two routes", api => api.Expose("Echo", "EchoBack")), ("needs a query", api => api.ExposePages("Deposit")),
            ("'ByAge'", api => api.ExposeIndex("ByAge")), ("share the id", api => api.Expose("Open").CallOptions = new() { IdempotencyKey = "k" }),
            ("named 'other'", api => api.ClientName = "other"),
        ];

        await Assert.AllAsync(cases, async one => Assert.Contains(
            one.Reason, (await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(one.Configure))).Message, StringComparison.Ordinal));

        Task StartAsync(Action<DikeApiBuilder> configure) => TestApp.StartAsync(
            "Development", services => services.AddSingleton(cluster.Client).AddDikeProblemDetails(), web => web.MapDike<Purse>("/p", configure));
    }

    [SlowFact]
    public async Task Pages_FollowTheirFilters_AndEndAtAByteBudget()
    {
        await using PurseApp app = await PurseApp.StartAsync(web =>
        {
            web.MapDike<Purse>("/fill", api => api.ExposePages("Filler").ExposeIndex("ByCity", "Filler")).AllowAnonymous();
            web.MapGet("/own", (int limit, string? cursor, IDikeClient dike) => dike.PursePartitions().KeysAsync().ToKeyPageAsync(limit, cursor));
        });
        foreach ((int index, char key) in "abcdef".Index())
        {
            await app.Cluster.Client.Purse($"{key}").OpenAsync(index < 5 ? "Oslo" : null);
            await app.Cluster.Client.Purse($"{key}").DepositAsync(index + 1);
        }

        Assert.Equal("abcd ef", await PagesAsync("/fill?length=1&limit=4"));
        Assert.Equal("c", await PagesAsync("/fill?length=1&prefix=c"));
        Assert.Equal("dc b", await PagesAsync("/purses/by-city?city=Oslo&cents.after=1&cents.upTo=4&descending=true&limit=2"));
        Assert.Equal("bc", await PagesAsync("/purses/by-city?city=Oslo&cents.from=2&cents.before=4"));
        Assert.Equal("200 {'items':[{'key':'f','value':'6'}],'nextCursor':null}", await app.SendAsync("/purses/by-city?city.isNull=true"));
        Assert.Equal("abcd ef", await PagesAsync("/fill?length=2000000"));
        Assert.Equal("fabc de", await PagesAsync("/fill/by-city?length=2000000"));
        Assert.Equal(6, await app.Cluster.Client.PursePartitions().ByCity().FillerAsync(2_000_000).CountAsync());
        Assert.Matches("^400 .*'place':'limit'", await app.SendAsync("/own?limit=0"));
        Assert.Matches("^400 .*'place':'cursor'", await app.SendAsync("/own?limit=1&cursor=x"));

        async Task<string> PagesAsync(string url, JsonNode? cursor = null)
        {
            JsonNode page = await app.GetAsync($"{url}&cursor={cursor}");
            string keys = string.Concat(page["items"]!.AsArray().Select(item => item!["key"]));
            return page["nextCursor"] is { } next ? $"{keys} {await PagesAsync(url, next)}" : keys;
        }
    }

    [Fact]
    public async Task LookUp_StaysWithinTheValuesOfItsPath()
    {
        await using PurseApp app = await PurseApp.StartAsync(web =>
        {
            web.MapGroup("/cities/{City}").MapDike<Purse>("/purses", api => api.ExposeIndex("ByCity")).AllowAnonymous();
            web.MapDike<Purse>("/with/{cents}", api => api.ExposeIndex("ByCity")).AllowAnonymous();
        });
        await app.Cluster.Client.Purse("a").OpenAsync("Oslo");
        await app.Cluster.Client.Purse("b").OpenAsync("Rome");

        Assert.Contains("['a']", await app.SendAsync("/cities/Oslo/purses/by-city"), StringComparison.Ordinal);
        Assert.Contains("['b']", await app.SendAsync("/cities/Rome/purses/by-city?cents.from=0"), StringComparison.Ordinal);
        Assert.Contains("['b']", await app.SendAsync("/with/0/by-city?city=Rome"), StringComparison.Ordinal);
        Assert.Matches("^400 .*'place':'city'", await app.SendAsync("/cities/Oslo/purses/by-city?city=Rome"));
        Assert.Matches("^400 .*'place':'city.isNull'", await app.SendAsync("/cities/Oslo/purses/by-city?city.isNull=true"));
        Assert.Matches("^400 .*'place':'cents'", await app.SendAsync("/with/7/by-city"));
        Assert.Matches("^400 .*'place':'cents'", await app.SendAsync("/with/x/by-city?city=Rome"));
    }

    [Fact]
    public async Task Workflow_RunsByItsShortRoutes()
    {
        await using PurseApp app = await PurseApp.StartAsync();

        Assert.Equal("204", await app.SendAsync("/loans/a/start", "{'cents':5}"));
        Assert.Matches("^400 .*'place':'mode'", await app.SendAsync("/loans/a/cancel", "{'mode':'Terminate'}"));
        Assert.Matches("'phase':'Running'.*'value':null", await app.SendAsync("/loans/a/result"));
        Assert.Equal("204", await app.SendAsync("/loans/a/signal-verdict", "{'signal':{'isGranted':true}}"));
        Assert.Matches("'phase':'Completed'.*'value':'5'", await app.SendAsync("/loans/a/result"));
        Assert.Matches("^422 .*'ended'", await app.SendAsync("/loans/a/cancel", ""));
    }
}

[JsonSerializable(typeof(HttpApi.Mixed))]
[JsonSerializable(typeof(HttpApi.Card))]
[JsonSerializable(typeof(HttpApi.Cash))]
internal sealed partial class PurseJson : JsonSerializerContext;
