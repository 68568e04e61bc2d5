using System.Text.Json.Nodes;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class AccessTests
{
    private const string EveryUser = "every signed-in user reach every key.*AllowAllKeys";

    private static readonly (string, string) Ann = ("User", "ann");

    [Fact]
    public async Task Start_IsRefused_UnlessThePolicyLimitsTheKeys()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Jar>(nodes: 1);
        (string Expected, Action<WebApplication> Map)[] cases =
        [
            ("every caller", web => web.MapDike<Jar>("/j", api => api.Expose("Read").AllowAllKeys())),
            (EveryUser, web => web.MapDike<Jar>("/j", api => api.Expose("Read")).RequireAuthorization()),
            (EveryUser, web => web.MapDike<Jar>("/j", api => api.ExposePages()).RequireAuthorization("users")),
            (EveryUser, web => web.MapGroup("/g").RequireAuthorization().MapDike<Jar>("/j", api => api.ExposeKeys("Read"))),
            (EveryUser, web => web.MapDike<Jar>("/{id}", api => api.KeyFrom("{id}").Expose("Read")).RequireAuthorization()),
            (EveryUser, web => web.MapDike<Jar>("/{a}/{b}", api => api.KeyFrom("j-{a}:{b}").ExposeEvents()).RequireAuthorization()),
            (EveryUser, web => web.MapDike<Jar>("/{id}", api => api.KeyFrom("{claim:iss}|{id}").Expose("Read")).RequireAuthorization()),
            (EveryUser, web => web.MapDike<Jar>("/j", api => api.ExposeEvents()).RequireAuthorization(policy => policy.RequireAuthenticatedUser())),
            ("started", web => web.MapDike<Jar>("/j", api => api.Expose("Read").AllowAllKeys()).RequireAuthorization()),
            ("started", web => web.MapDike<Jar>("/j", api => api.KeyFrom("only").Expose("Read")).RequireAuthorization()),
            ("started", web => web.MapGroup("/g").RequireAuthorization("staff").MapDike<Jar>("/j", api => api.Expose("Read")).RequireAuthorization()),
            ("earlier AllowAnonymous", web => web.MapGroup("/g").AllowAnonymous().MapDike<Jar>("", Totals).RequireAuthorization("staff")),
            ("policy 'own' cannot", web => web.MapDike<Jar>("/j", Totals).RequireAuthorization("own")),
            ("policy 'own' cannot", web => web.MapDike<Jar>("/j", api => api.ExposeDistinct("ByTenant", "tenant")).RequireAuthorization("own")),
            ("started", web => web.MapDike<Jar>("/j", Totals).RequireAuthorization(policy => policy.RequireRole("staff"))),
            ("started", web => web.MapDike<Jar>("/j", api => Totals(api.AllowAllKeys())).RequireAuthorization("own")),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(one.Expected, await TryStartAsync(cluster, one.Map)));

        static void Totals(DikeApiBuilder api) => api.ExposeIndex("ByTenant").AllowOffsets();
    }

    [Fact]
    public async Task Start_IsRefused_UnlessTheRouteRequiresWhatAnAttributeAsks()
    {
        await using DikeTestCluster cluster = await DikeTestCluster.StartAsync<Jar>(nodes: 1);
        (string Expected, Action<WebApplication> Map)[] cases =
        [
            ("Authorize. on Empty.*SuppressWarning", web => Map(web, "Empty").RequireAuthorization("own")),
            ("Authorize. on Empty", web => Map(web, "Empty").RequireAuthorization("staff").AllowAnonymous()),
            ("Authorize. on Fill", web => Map(web, "Fill").RequireAuthorization(policy => policy.RequireRole("cashier", "guest"))),
            ("Authorize. on Pay", web => web.MapDike<Payout>("/p", api => api.Expose("StartPay")).AllowAnonymous()),
            ("started", web => Map(web, "Empty").RequireAuthorization("staff")),
            ("started", web => Map(web, "Fill").RequireAuthorization(policy => policy.RequireRole("cashier"))),
            ("started", web => Map(web, "Read").AllowAnonymous()),
        ];

        await Assert.AllAsync(cases, async one => Assert.Matches(one.Expected, await TryStartAsync(cluster, one.Map)));

        static IEndpointConventionBuilder Map(WebApplication web, string method) => web.MapDike<Strongbox>("/b", api => api.Expose(method));
    }

    [Theory]
    [InlineData("/keys?limit=2", 1)]
    [InlineData("/keys/by-tags?limit=2", 4)]
    [InlineData("/values?limit=2", 4)]
    [InlineData("/values/by-tags?descending=false&limit=2", 1)]
    public async Task Pages_HaveOnlyAdmittedKeys_AndShowNoGaps(string url, int partitions)
    {
        await using PurseApp app = await JarApp.StartAsync(
            web =>
            {
                web.MapDike<Memo>("/keys", api => api.ExposePages().ExposeIndex("ByTags")).RequireAuthorization("own");
                web.MapDike<Memo>("/values", api => api.ExposePages("Day").ExposeIndex("ByTags", "Day")).RequireAuthorization("own");
            },
            AddPolicies,
            options => options.AddStateMachine<Memo>(ring => ring.Partitions = partitions));
        foreach (string key in (string[])["1 bob", "2 bob", "3 bob", "4 ann", "5 bob", "6 ann", "7 ann", "8 ann", "9 bob"])
        {
            await app.Cluster.Client.Memo(key).WriteAsync("acme", DayOfWeek.Monday, []);
        }

        JsonNode first = await ReadAsync("ann", "");
        JsonNode second = await ReadAsync("ann", $"{first["nextCursor"]}");

        Assert.Equal(["4 ann", "6 ann"], KeysOf(first));
        Assert.Equal(["7 ann", "8 ann"], KeysOf(second));
        Assert.Null(second["nextCursor"]);
        Assert.Equal("""{"items":[],"nextCursor":null}""", (await ReadAsync("eve", "")).ToJsonString());

        async Task<JsonNode> ReadAsync(string user, string cursor)
        {
            using HttpResponseMessage response = await app.OpenAsync($"{url}&cursor={cursor}", null, ("User", user));
            return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
        }

        static IEnumerable<string> KeysOf(JsonNode page) => page["items"]!.AsArray().Select(item => $"{(item is JsonObject ? item["key"] : item)}");
    }

    [Fact]
    public async Task Owner_ThatThePolicyRefuses_CountsAsNone()
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Locker>("/lockers", api => api.ExposeUnique("Tag", "Read")).RequireAuthorization("own"),
            AddPolicies,
            options => options.AddStateMachine<Locker>());
        await app.Cluster.Client.Locker("ann").LabelAsync("red", DayOfWeek.Monday, 7);
        await app.Cluster.Client.Locker("bob").LabelAsync("blue", DayOfWeek.Monday, 8);

        Assert.Equal("200 {'key':'ann','value':7}", await app.SendAsync("/lockers/owner-of-tag?tag=red", null, Ann));
        Assert.Matches("^404 .*No key has this value", await app.SendAsync("/lockers/owner-of-tag?tag=blue", null, Ann));
    }

    [Theory]
    [InlineData("/{id}", "{id}", "")]
    [InlineData("/{tenant}/{id}", "{tenant}:{id}", "acme")]
    [InlineData("/{key}/{id}", "{id}", "ann")]
    public async Task KeyFromOtherRouteParameters_IsShownToThePolicy(string pattern, string template, string first)
    {
        await using PurseApp app = await JarApp.StartAsync(
            web => web.MapDike<Jar>(pattern, api => api.KeyFrom(template).Expose("Tip", "Read")).RequireAuthorization("own"), AddPolicies);
        string prefix = first == "" ? "" : $"/{first}";

        Assert.Equal("200 5", await app.SendAsync($"{prefix}/ann/tip", "{'amount':5}", Ann));
        Assert.Matches("^403 ", await app.SendAsync($"{prefix}/bob/tip", "{'amount':5}", Ann));
        Assert.Matches("^403 ", await app.SendAsync($"{prefix}/bob/read", null, Ann));
        Assert.Equal(1, await app.Cluster.Client.JarPartitions().CountAsync());
    }

    /// <summary>The message of the refusal, or "started".</summary>
    internal static async Task<string> TryStartAsync(DikeTestCluster cluster, Action<WebApplication> map, Action<IServiceCollection>? register = null)
    {
        try
        {
            await using WebApplication app = await TestApp.StartAsync("Production", Register + (register ?? AddPolicies), map);
            return "started";
        }
        catch (InvalidOperationException refusal)
        {
            return refusal.Message;
        }

        void Register(IServiceCollection services) => services.AddSingleton(cluster.Client).AddDikeProblemDetails();
    }

    private static void AddPolicies(IServiceCollection services)
    {
        HeaderSignIn.Register(services);
        services.AddAuthorizationBuilder()
            .AddFallbackPolicy("staff", policy => policy.RequireRole("staff"))
            .AddPolicy("users", policy => policy.RequireAuthenticatedUser())
            .AddPolicy("own", policy => policy.RequireAssertion(IsOwnOrEmpty));
    }

    private static bool IsOwnOrEmpty(AuthorizationHandlerContext context) =>
        $"{((HttpContext)context.Resource!).Request.RouteValues["key"]}" is var key
        && (key == "" || key.EndsWith(context.User.Identity?.Name ?? "-", StringComparison.Ordinal));
}
