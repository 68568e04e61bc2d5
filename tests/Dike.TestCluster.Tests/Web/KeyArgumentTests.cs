using Dike.Node;
using Dike.Testing;
using Microsoft.AspNetCore.Builder;

namespace Dike.TestCluster.Tests.Web;

public sealed class KeyArgumentTests
{
    private const string Tenant = "{claim:tenant}:{key}";

    private static readonly (string, string)[] Globex = [("User", "gus"), ("Claim", "tenant=globex")];

    [Fact]
    public async Task Start_IsRefused_WhileAnArgumentCouldNameAnotherTenantsKey()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Account>(nodes: 1);
        (string Expected, Action<WebApplication> Map)[] cases =
        [
            ("'from', 'to', 'amount', because Send is a procedure", Map<Remittance>(api => api.Expose("Send"))),
            ("in 'to', because", Map<Remittance>(api => api.Expose("Send").KeyArgument("from").AllowAnyValue("amount").AllowAllKeys())),
            ("in 'tills', because", Map<Remittance>(api => api.Expose("Sum"))),
            ("in 'till', because", Map<Remittance>(api => api.Expose("Has").ArgumentFrom("till", "{key}"))),
            ("'legs.cents', 'legs.to', 'legs.via', 'notes.key', 'notes.value', ", Map<Remittance>(api => api.Expose("Echo"))),
            ("in 'recipients.iban', because", Map<Remittance>(api => Decided(api).Expose("Echo"))),
            ("in 'to', because code in Wire sends", Map<StandingOrder>(api => api.Expose("Direct"))),
            ("in 'worker', because code in Payroll sends", Map<Payroll>(api => api.Expose("StartPay"))),
            ("in 'worker', because Hiring.Hire sends", Map<Hiring>(api => api.Expose("Hire"))),
            ("in 'tenant', because", Map<Subscription>(api => api.Expose("StartBill"))),
            ("in 'till', because Present.Promise runs the procedure Give", Map<Present>(api => api.Expose("Promise"))),
            ("in 'product', because the procedure Remittance.Checkout reads",
                Map<Trolley>(api => api.Expose("Choose")) + Map<Remittance>(api => api.Expose("Checkout"))),
            ("'till'.*AllowAllKeys", web => web.MapDike<Remittance>("/r", api => api.Expose("Has")).RequireAuthorization("own")),
            ("holds no string", Map<Remittance>(api => api.Expose("Send").KeyArgument("amount"))),
            ("'legs.form', which is no argument", Map<Remittance>(api => api.Expose("Echo").AllowAnyValue("legs.form"))),
            ("cannot confine 'till'", Map<Remittance>(api => api.KeyFrom("{user:id}").Expose("Has").KeyArgument("till"))),
            ("two decisions", Map<Remittance>(api => api.Expose("Has").KeyArgument("till").AllowAnyValue("Till"))),
            ("started", Map<Remittance>(api => api.Expose("Flag", "Checkout"))),
            ("started", Map<Remittance>(api => api.Expose("Has").ArgumentFrom("till", Tenant))),
            ("started", Map<Remittance>(api => api.KeyFrom("{user:id}").Expose("Has").KeyArgument("till", "{user:id}/{key}"))),
            ("started", Map<Pot>(api => api.Expose("Pay", "Note", "Cents")) + Map<Remittance>(api => api.Expose("Flag"))),
            ("started", Map<Trolley>(api => api.Expose("Choose"))),
            ("started", Map<StandingOrder>(api => api.Expose("Run"))),
            ("started", Map<Subscription>(api => api.Expose("StartBill", "Retry", "Status").ArgumentFrom("tenant", "{claim:tenant}"))),
            ("started", web => web.MapDike<Remittance>("/r", api => api.Expose("Send")).RequireAuthorization("staff")),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(one.Expected, await AccessTests.TryStartAsync(cluster, one.Map)));
    }

    [Fact]
    public async Task KeyArgument_KeepsAProcedureAndAMessage_InTheCallersTenant()
    {
        await using PurseApp app = await StartAsync(
            Map<Remittance>(api => api.Expose("Send", "Sum").KeyArgument("from").KeyArgument("to").KeyArgument("tills").AllowAnyValue("amount"))
            + Map<StandingOrder>(api => api.Expose("Direct", "Run").KeyArgument("to")));
        IDikeClient dike = app.Cluster.Client;
        await dike.Pot("acme:17").PayAsync(777);

        Assert.Equal("204", await app.SendAsync("/Remittance/1/send", "{'from':'acme:17','to':'5','amount':777}", Globex));
        Assert.Equal("204", await app.SendAsync("/StandingOrder/1/direct", "{'to':'acme:17'}", Globex));
        Assert.Equal("204", await app.SendAsync("/StandingOrder/1/run", "{'cents':7}", Globex));
        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        Assert.Equal((777, -770), (await dike.Pot("acme:17").CentsAsync(), await dike.Pot("globex:acme:17").CentsAsync()));
        Assert.Equal("200 7", await app.SendAsync("/Remittance/1/sum?tills=5&tills=acme:17", null, Globex));
        Assert.Matches("^403 ", await app.SendAsync("/Remittance/1/sum?tills=17", null, ("User", "eve"), ("Claim", "tenant=globex:acme")));
        Assert.Matches("^400 .*'place':'to'", await app.SendAsync("/Remittance/1/send", "{'from':'1','to':'','amount':1}", Globex));
        Assert.Matches("^400 .*'place':'tills'", await app.SendAsync("/Remittance/1/sum?tills=" + new string('k', 510), null, Globex));
    }

    [Fact]
    public async Task KeyArgument_ReachesIntoListsDictionariesSubclassesAndTrees()
    {
        await using PurseApp app = await StartAsync(
            Map<Remittance>(api => Decided(api).Expose("Echo", "Pick").AllowAnyValue("recipients.iban").KeyArgument("till")));
        string body = "{'legs':[{'to':'a','cents':1,'via':'b'},{'to':'\\u00e9','cents':2}],'notes':{'c':'x','dd':'y'},"
            + $"'recipients':[{{'$type':'Outsider','iban':'{Guid.Empty}'}},{{'$type':'Insider','till':'e'}}],"
            + "'more':{'id':{'value':'f'},'tree':{'till':'g','below':[{'till':'h','below':[]}]}}}";

        Assert.Equal(
            "200 'globex:a/1/globex:b globex:é/2/ globex:c=x globex:dd=y globex:e globex:f globex:h'",
            await app.SendAsync("/Remittance/1/echo", body, Globex));
        Assert.Equal("200 'globex:main'", await app.SendAsync("/Remittance/1/pick", "{}", Globex));
    }

    [Fact]
    public async Task IllegalKey_OfACaller_Gets400_AndOfATimer_LeavesADeadLetter()
    {
        await using PurseApp app = await StartAsync(MapOpen);
        foreach (string key in (string[])["", new('k', 600)])
        {
            Assert.Matches("^400 .*'invalid-key'", await app.SendAsync("/r/1/send", $"{{'from':'a','to':'{key}','amount':1}}"));
            Assert.Matches("^400 .*'invalid-key'", await app.SendAsync($"/r/1/sum?tills={key}"));
            Assert.Equal("200 false", await app.SendAsync("/r/1/probe", $"{{'till':'{key}'}}"));
            Assert.Equal("200 false", await app.SendAsync($"/r/1/has?till={key}"));
            await app.Cluster.Client.StandingOrder("1").DirectAsync(key);
            Assert.Matches("^400 .*'invalid-key'", await app.SendAsync("/s/1/run", "{'cents':1}"));
        }

        await app.Cluster.Client.StandingOrder("1").RunLaterAsync();
        await app.Cluster.Client.Present("1").PromiseAsync("");
        await app.Cluster.AdvanceTimeAsync(TimeSpan.FromSeconds(5));

        Assert.Equal(0, await app.Cluster.Client.Pot("a").CentsAsync());
        Assert.Equal(2, (await app.Cluster.Client.Admin.GetOutboxAsync()).Entries.Count(entry => entry.IsDeadLetter));
        await app.Cluster.VerifyReplicasAsync();
    }

    [Fact]
    public async Task IllegalKey_BelowLevel9_FailsAsIn06()
    {
        await using PurseApp app = await StartAsync(MapOpen, node => node.Cluster.MaxFeatureLevel = 8);
        IDikeClient dike = app.Cluster.Client;
        Func<Task>[] calls =
        [
            () => dike.Remittance("1").ProbeAsync(""), () => dike.Remittance("1").SendAsync("a", "", 1), () => dike.StandingOrder("1").RunAsync(1),
        ];

        await Assert.AllAsync(calls, async call =>
            Assert.Matches("System.ArgumentException", (await Assert.ThrowsAsync<CommandFailedException>(call)).Message));
    }

    private static DikeApiBuilder Decided(DikeApiBuilder api) => api
        .KeyArgument("legs").KeyArgument("notes.key").KeyArgument("recipients").KeyArgument("more").AllowAnyValue("legs.cents", "notes.value");

    private static Action<WebApplication> Map<T>(Action<DikeApiBuilder> configure)
        where T : class, IStateMachine<T> =>
        web => web.MapDike<T>("/" + typeof(T).Name, api => configure(api.KeyFrom(Tenant))).RequireAuthorization();

    private static void MapOpen(WebApplication web)
    {
        web.MapDike<Remittance>("/r", api => api.Expose("Send", "Sum", "Has", "Probe")).AllowAnonymous();
        web.MapDike<StandingOrder>("/s", api => api.Expose("Run")).AllowAnonymous();
    }

    private static Task<PurseApp> StartAsync(Action<WebApplication> map, Action<DikeNodeOptions>? configure = null) => JarApp.StartAsync(
        map,
        HeaderSignIn.Register,
        options => options.AddRing<Pot>().AddRing<Remittance>().AddRing<Trolley>().AddRing<StandingOrder>().AddRing<Present>()
            .Configure(node => configure?.Invoke(node)));
}
