using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace Dike.TestCluster.Tests.Web;

[StateMachine]
[StateIndex("ByTag", nameof(_tenant), nameof(_tags), nameof(_day), IgnoreCase = [nameof(_tags)])]
[StateIndex("ByTags", "_tags.Count")]
public sealed partial class Memo
{
    private string _tenant = "";
    private List<string> _tags = [];
    private DayOfWeek _day;

    [Command]
    public void Write(string tenant, DayOfWeek day, string[] tags) => (_tenant, _day, _tags) = (tenant, day, [.. tags]);

    [Query]
    public Reply<DayOfWeek> Day() => _day == DayOfWeek.Sunday ? Reply.Reject("private") : _day;
}

public sealed class ListRouteTests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(1)]
    [InlineData(16)]
    public async Task Lists_StayWithinTheirTenant(int partitions)
    {
        await using PurseApp app = await StartAsync(partitions);

        Assert.Equal("200 {'items':['0','1','2','3'],'nextCursor':null}", await app.SendAsync("/t/acme/keys/by-tag?tags.in=A&tags.in=b&tags.in=a"));
        Assert.Equal(
            "200 {'items':[{'key':'1','value':'Monday'}],'nextCursor':null,'totalCount':2}",
            await app.SendAsync("/t/acme/days/by-tag?tags=a&offset=0&withCount=true"));
        JsonNode page = await app.GetAsync("/t/acme/days/by-tag?tags=b&offset=1&limit=1");
        Assert.Equal(("2", null), ($"{page["items"]![0]!["key"]}", page["totalCount"]));
        Assert.Equal("3", $"{(await app.GetAsync($"/t/acme/days/by-tag?tags=b&cursor={page["nextCursor"]}"))["items"]![0]!["key"]}");

        JsonNode first = await app.GetAsync("/t/acme/days/by-tag/distinct-tags?limit=1");
        Assert.Equal(2, (int)first["items"]![0]!["count"]!);
        Assert.Equal(
            "200 {'items':[{'value':'b','count':3}],'nextCursor':null}",
            await app.SendAsync($"/t/acme/days/by-tag/distinct-tags?cursor={first["nextCursor"]}"));
        Assert.Equal(
            "200 {'items':[{'value':'Tuesday','count':1}],'nextCursor':null}",
            await app.SendAsync("/t/acme/days/by-tag/distinct-day?tags=b&day.after=Monday&day.before=Wednesday"));
        Assert.Equal("200 {'items':['acme:1'],'nextCursor':null}", await app.SendAsync("/all/by-tags?tags.count=2"));
    }

    [Fact]
    public async Task WrongRequests_NameTheirParameter()
    {
        await using PurseApp app = await StartAsync(1);
        (string Url, string Place)[] wrong =
        [
            ("keys/by-tag?offset=1", "offset"), ("keys/by-tag?withCount=true", "withCount"), ("days/by-tag?offset=51", "offset"),
            ("days/by-tag?offset=-1", "offset"), ("days/by-tag?tenant.in=other", "tenant.in"), ("days/by-tag?tags=a&tags.in=b", "tags.in"),
            ("days/by-tag?tags.in=a&day.in=Monday", "day.in"), ("days/by-tag?tags=a&day.in=Never", "day.in"),
            ("days/by-tag/distinct-day", "tags"), ("days/by-tag/distinct-tags?tags=a", "tags"), ("days/by-tag/distinct-tags?day=Monday", "day"),
        ];

        await Assert.AllAsync(wrong, async one => Assert.Matches($"^400 .*'place':'{one.Place}'", await app.SendAsync("/t/acme/" + one.Url)));
        Assert.Matches("no member 'age'", RefusalOf(api => api.ExposeDistinct("ByTag", "age")));
        Assert.Matches("fixes that member", RefusalOf(api => api.ArgumentFrom("tenant", "{user:id}").ExposeDistinct("ByTag", "tenant")));
        Assert.Matches("no look-up", RefusalOf(api => api.ExposePages().AllowOffsets()));

        string RefusalOf(Action<DikeApiBuilder> expose) =>
            Assert.Throws<InvalidOperationException>(() => app.App.MapDike<Memo>("/x", expose)).Message;
    }

    [SlowFact]
    public async Task Document_DescribesTheLists()
    {
        await using PurseApp app = await StartAsync(1);
        JsonNode document = await app.GetAsync("/openapi/v1.json");

        Assert.Empty(OpenApiDocument.Parse(document.ToJsonString()).Diagnostic!.Errors);
        Assert.Matches("'tags.in'.*'array'.*'offset'.*'withCount'.*'totalCount'", TextOf("days/by-tag"));
        Assert.DoesNotMatch("offset|totalCount|tenant.in", TextOf("keys/by-tag"));
        Assert.Matches("'tags.from'.*'value'.*'count'", TextOf("days/by-tag/distinct-tags"));
        Assert.DoesNotMatch("tags.in|descending|'day", TextOf("days/by-tag/distinct-tags"));

        string TextOf(string route) => document["paths"]!["/t/{tenant}/" + route]!.ToJsonString().Replace('"', '\'');
    }

    private static async Task<PurseApp> StartAsync(int partitions)
    {
        PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapOpenApi();
                web.MapDike<Memo>("/all", api => api.ExposeIndex("ByTags")).AllowAnonymous();
                web.MapDike<Memo>("/t/{tenant}/keys", api => api.KeyFrom("{tenant}:{key}").ExposeIndex("ByTag")).AllowAnonymous();
                web.MapDike<Memo>("/t/{tenant}/days", api => api.KeyFrom("{tenant}:{key}").ExposeIndex("ByTag", "Day").AllowOffsets(50)
                    .ExposeDistinct("ByTag", "tags").ExposeDistinct("ByTag", "day")).AllowAnonymous();
            },
            services => services.AddOpenApi().AddDikeOpenApi(),
            options => options.AddStateMachine<Memo>(ring => ring.Partitions = partitions));
        string[][] tags = [["a"], ["A", "b"], ["b"], ["b"]];
        foreach ((int day, string[] own) in tags.Index())
        {
            await app.Cluster.Client.Memo($"acme:{day}").WriteAsync("acme", (DayOfWeek)day, own);
        }

        // The first names the tenant, but its key is out of reach of the routes.
        await app.Cluster.Client.Memo("stray").WriteAsync("acme", DayOfWeek.Monday, ["a", "b", "secret"]);
        await app.Cluster.Client.Memo("other:1").WriteAsync("other", DayOfWeek.Monday, ["a"]);
        return app;
    }
}
