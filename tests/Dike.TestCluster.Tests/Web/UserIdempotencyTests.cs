using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Dike.TestCluster.Tests.Web;

public sealed class UserIdempotencyTests
{
    private const string Tip = "/jars/a/tip";
    private const string Five = "{'amount':5}";

    private static readonly (string, string) Once = ("Idempotency-Key", "1");
    private static readonly (string, string) Ann = ("User", "ann");
    private static readonly (string, string) Bob = ("User", "bob");

    /// <summary>What <c>MapDike</c> of release 0.4 sends for that header.</summary>
    private static readonly DikeCallOptions Shared = new() { IdempotencyKey = "1" };

    [Theory]
    [InlineData(Tip)]
    [InlineData("/own")]
    public async Task Key_RunsOnceForEachUser(string url)
    {
        await using PurseApp app = await StartAsync();

        Assert.Equal("200 5", await app.SendAsync(url, Five, Once));
        Assert.Equal("200 10", await app.SendAsync(url, Five, Once, Ann));
        Assert.Equal("200 15", await app.SendAsync(url, Five, Once, Bob));
        Assert.Equal("200 20", await app.SendAsync(url, Five, Once, Bob, ("Claim", "sub=2")));
        await app.Cluster.LeaderOf<Jar>("a").KillAsync();

        Assert.Equal("200 5", await app.SendAsync(url, Five, Once));
        Assert.Equal("200 10", await app.SendAsync(url, Five, Once, Ann));
        Assert.Equal("200 20", await app.SendAsync(url, Five, Once, ("User", "renamed"), ("Claim", "sub=2")));
        Assert.Matches("^422 .*idempotency-key-reused", await app.SendAsync(url, "{'amount':6}", Once, Bob));
    }

    [Fact]
    public async Task RequestOfAnEarlierRelease_IsNotRunAgain()
    {
        await using PurseApp app = await StartAsync();
        await app.Cluster.Client.Jar("a", Shared).TipAsync(5);

        Assert.Equal("200 5", await app.SendAsync(Tip, Five, Once, Ann));
        Assert.Equal("200 11", await app.SendAsync(Tip, "{'amount':6}", Once, Bob));
        Assert.Equal("200 11", await app.SendAsync(Tip, "{'amount':6}", Once, Bob));
    }

    [Fact]
    public async Task UserWithoutAnId_IsRefused_UntilItsClaimIsNamed()
    {
        (string, string)[] device = [Once, ("User", "-"), ("Claim", "device=1")];
        await using PurseApp strict = await StartAsync();
        await using PurseApp named = await StartAsync(services => services.Configure<DikeHttpOptions>(http => http.UserIdClaim = "device"));

        Assert.Matches("^500 .*NotApplied", await strict.SendAsync(Tip, Five, device));
        Assert.Equal("200 5", await named.SendAsync(Tip, Five, device));
        Assert.Equal("200 10", await named.SendAsync(Tip, Five, Once, ("User", "-"), ("Claim", "device=2")));
    }

    private static Task<PurseApp> StartAsync(Action<IServiceCollection>? register = null, Action<DikeTestClusterOptions>? configure = null) =>
        JarApp.StartAsync(Map, HeaderSignIn.Register + register, configure);

    private static void Map(WebApplication app)
    {
        app.MapDike<Jar>("/jars", api => api.Expose("Tip")).AllowAnonymous();
        app.MapPost("/own", (Tipped body, HttpRequest request, IDikeClient dike) =>
            dike.Jar("a", new() { IdempotencyKey = request.GetDikeUserIdempotencyKey() }).TipAsync(body.Amount));
    }
}
