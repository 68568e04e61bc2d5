using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dike.Testing;
using Dike.TestCluster.Tests.Web.Checkouts;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.OpenApi;

namespace Dike.TestCluster.Tests.Web;

public sealed class UserTypeTests
{
    private const string Masked = "{'number':'****9010','isAdmin':false,'has-pin':true}";

    [Fact]
    public async Task Constructors_Run_AndOneThatThrowsAppliesNothing()
    {
        using var log = new WarningLog();
        await using PurseApp app = await StartAsync(services => services.AddLogging(logging => logging.AddProvider(log)));

        Assert.Equal("200 5", await app.SendAsync("/c/a/buy", "{'price':{'cents':5}}"));
        Assert.Matches(
            "^500 (?!.*-500).*'AppCodeFailed','outcome':'NotApplied','place':'price'", await app.SendAsync("/c/a/buy", "{'price':{'cents':-500}}"));
        Assert.Matches("^3010 .*argument price threw System.ArgumentOutOfRangeException", Assert.Single(log.Lines));
        Assert.Matches("^500 .*'outcome':'Unknown'", await app.SendAsync("/c/a/buy", "{'price':{'cents':-500}}", ("Idempotency-Key", "k")));
        Assert.Matches("^400 .*too dear.*'outcome':'NotApplied'", await app.SendAsync("/c/a/buy", "{'price':{'cents':5000}}"));
        Assert.Equal("200 5", await app.SendAsync("/c/a/total"));

        Assert.Equal("204", await app.SendAsync("/c/a/join", "{'mailbox':{'text':'kim@example.org'}}"));
        Assert.Matches("^422 .*unique-taken", await app.SendAsync("/c/b/join", "{'mailbox':{'text':'Kim@example.org '}}"));

        Assert.Matches("^500 .*'AppCodeFailed','outcome':'Applied'", await app.SendAsync("/c/a/break", "{'parts':0}"));
        Assert.Equal("200 6", await app.SendAsync("/c/a/total"));
    }

    [Fact]
    public async Task EveryRoute_ShowsWhatTheGettersGive_AndNothingPrivate()
    {
        await using PurseApp app = await StartAsync();
        await app.SendAsync("/c/a/join", "{'mailbox':{'text':'K'}}");

        Assert.Matches("^400 .*'place':'card.pin'", await app.SendAsync("/c/a/add", "{'card':{'pin':'0'}}"));
        Assert.Equal("204", await app.SendAsync("/c/a/add", "{'card':{'number':'12349010','isAdmin':true}}"));
        await Assert.AllAsync(
            ["/c/a/card", "/c", "/c/card?key=a", "/c/by-email?email=K", "/c/owner-of-email?email=K"],
            async url => Assert.Matches($"^200 .*{Regex.Escape(Masked)}", await app.SendAsync(url)));
        await Assert.AllAsync(["/c/a/card", "/c/a/events"], async url =>
        {
            using HttpResponseMessage stream = await app.OpenAsync(url, null, ("Accept", "text/event-stream"));
            Assert.Contains(Masked, (await MiddlewareTests.FirstDataAsync(stream)).Replace('"', '\''), StringComparison.Ordinal);
        });

        JsonNode document = await app.GetAsync("/openapi/v1.json");
        JsonNode schemas = document["components"]!["schemas"]!;
        Assert.Empty(OpenApiDocument.Parse(document.ToJsonString()).Diagnostic!.Errors);
        Assert.Equal(["number", "isAdmin", "has-pin"], schemas["Checkout.PayCard"]!["properties"]!.AsObject().Select(one => one.Key));
        Assert.Equal(["number"], schemas["Checkout.PayCardInput"]!["properties"]!.AsObject().Select(one => one.Key));
        Assert.Contains("\"maximum\":100", document["paths"]!["/c/{key}/refund"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validation_RunsTheUsersRules_AndThoseOfEveryOverride()
    {
        await using PurseApp app = await StartAsync();
        (string Place, string Method, string Body)[] cases =
        [
            ("cents", "refund", "{'cents':-500}"), ("cents", "charge", "{'cents':-500}"),
            ("signup.again", "book", "{'signup':{'password':'a','again':'b','stays':[]}}"),
            ("signup.stays[1].to", "book", "{'signup':{'password':'a','again':'a','stays':[{'from':1,'to':2},{'from':6,'to':1}]}}"),
            ("deposit", "book", "{'signup':{'password':'a','again':'a','stays':[]},'deposit':100.4}"),
        ];
        string many = string.Join(',', Enumerable.Repeat("{'from':1,'to':0}", 50));

        await Assert.AllAsync(cases, async one => Assert.Matches(
            $"^400 .*'errors':.'{Regex.Escape(one.Place)}'.*'outcome':'NotApplied'", await app.SendAsync($"/c/a/{one.Method}", one.Body)));
        string refusal = await app.SendAsync("/c/a/book", $"{{'signup':{{'password':'','again':'','stays':[{many}]}}}}");
        Assert.Equal(20, refusal.Split("early.']").Length - 1);
        Assert.Equal(0, await app.Cluster.Client.CheckoutPartitions().CountAsync());
        Assert.Equal("200 -5", await app.SendAsync("/c/a/refund", "{'cents':5}"));
    }

    [Fact]
    public async Task IdempotencyKey_IsRefused_IfARepeatWouldHaveOtherArguments()
    {
        await using PurseApp app = await StartAsync();
        const string Id = "'7c9e6679-7425-40de-944b-e07fc1f90ae7'";
        (string, string) once = ("Idempotency-Key", "k");

        Assert.Matches("^400 .*'place':'receipt.id'", await app.SendAsync("/c/a/file", "{'receipt':{}}", once));
        Assert.Equal(0, await app.Cluster.Client.CheckoutPartitions().CountAsync());
        Assert.StartsWith("200 ", await app.SendAsync("/c/a/file", "{'receipt':{}}"), StringComparison.Ordinal);
        Assert.Equal("200 " + Id, await app.SendAsync("/c/a/file", $"{{'receipt':{{'id':{Id}}}}}", once));
        Assert.Equal("200 " + Id, await app.SendAsync("/c/a/file", $"{{ 'Receipt': {{ 'id': {Id} }} }}", once));
    }

    [Fact]
    public async Task TypesThatOnlyDikeKnows_ComeBackAsTheyWereSent()
    {
        await using PurseApp app = await StartAsync();
        string[] same =
        [
            "'set':[1,2]", "'sorted':{'B':'1','a':'2'}", "'frozen':['a']", "'huge':'-123456789012345678901234567890123456789012'",
            "'tuples':[{'id':'1','at':[2,3]}]", "'days':{'Monday':'1.50','Friday':null}", "'tender':{'$type':'Draft','cents':'5'}",
            "'wide':{'a':1,'b':2,'c':3,'d':4,'e':5,'f':6,'g':7,'h':8}", "'unset':[1]",
        ];
        (string Sent, string Got)[] cases =
        [
            .. same.Select(one => (one, one)), ("", "'unset':null"), ("'at':'2025-01-31T09:30:00+02:00'", "'at':'2025-01-31T07:30:00Z'"),
            ("'tender':{'sum':5,'$type':'Cheque'}", "'tender':{'$type':'Draft','cents':'5'}"),
        ];

        await Assert.AllAsync(cases, async one =>
            Assert.Matches($"^200 .*{Regex.Escape(one.Got)}", await app.SendAsync("/c/a/echo", $"{{'odds':{{{one.Sent}}}}}")));
        Assert.Matches("^400 .*'place':'odds.huge'", await app.SendAsync("/c/a/echo", $"{{'odds':{{'huge':{new string('1', 1001)}}}}}"));
        Assert.Matches(
            @"^400 .*'place':'odds.tuples\[0].at\[1]'", await app.SendAsync("/c/a/echo", "{'odds':{'tuples':[{'id':1,'at':[2,true]}]}}"));
    }

    [Fact]
    public async Task AppOptions_ShapeBodies_AndUrlsRunTheTypesCode()
    {
        await using PurseApp app = await StartAsync(
            services => services.ConfigureHttpJsonOptions(json =>
            {
                json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
                json.SerializerOptions.Converters.Add(new ReversedConverter());
            }),
            web => web.MapDike<Checkout>("/as/{who}", api => api.ArgumentFrom("mailbox", "{who}").Expose("Join")).AllowAnonymous());

        Assert.Equal("200 '!ba'", await app.SendAsync("/c/a/redeem", "{'the_coupon':'ba'}"));
        Assert.Contains("'is_admin':false", await app.SendAsync("/c/a/card"), StringComparison.Ordinal);
        Assert.Contains("the_coupon", $"{await app.GetAsync("/openapi/v1.json")}", StringComparison.Ordinal);
        Assert.Equal("200 'x+y|7'", await app.SendAsync("/c/a/quote?coupons=C-x&coupons=C-y&price=7"));
        Assert.Matches(@"^400 .*'place':'coupons\[1]'", await app.SendAsync("/c/a/quote?coupons=C-x&coupons=y"));
        Assert.Matches("^500 .*'place':'price'", await app.SendAsync("/c/a/quote?price=-7"));
        Assert.Equal("204", await app.SendAsync("/as/kim/a/join", ""));
        Assert.StartsWith("200 ", await app.SendAsync("/c/owner-of-email?email=KIM"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Mint", "Minted, which has no constructor")]
    [InlineData("Weigh", "Weight, which would lose 'grams'")]
    public async Task Start_IsRefused_ForATypeThatCannotBeRead(string method, string reason)
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Checkout>(nodes: 1);

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => TestApp.StartAsync(
            "Production",
            services => services.AddSingleton(cluster.Client).AddDikeProblemDetails(),
            web => web.MapDike<Checkout>("/c", api => api.Expose(method)).AllowAnonymous()));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static Task<PurseApp> StartAsync(Action<IServiceCollection>? register = null, Action<WebApplication>? map = null) => JarApp.StartAsync(
        web =>
        {
            web.MapOpenApi();
            web.MapDike<Checkout>("/c", api => api
                .Expose("Refund", "Charge", "Buy", "Join", "Add", "Book", "Break", "File", "Echo", "Redeem", "Card", "Total", "Quote")
                .ExposeKeys("Card").ExposePages("Card").ExposeIndex("ByEmail", "Card").ExposeUnique("Email", "Card").ExposeEvents()).AllowAnonymous();
            map?.Invoke(web);
        },
        services =>
        {
            services.AddOpenApi().AddDikeOpenApi();
            register?.Invoke(services);
        },
        options => options.AddStateMachine<Checkout>());
}
