using Dike.TestCluster.Tests.Backup;
using Dike.Testing;
using HttpApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dike.TestCluster.Tests.Web;

public sealed class StreamResultTests
{
    private static readonly (string, string) Live = ("Accept", "text/event-stream");
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Watch_SendsJson_AndSkipsTheValueThatTheCallerHas()
    {
        await using PurseApp app = await PurseApp.StartAsync();
        Assert.Matches("^404 .*not-found", await app.SendAsync("/purses/a/city", null, Live));
        await app.Cluster.Client.Purse("a").OpenAsync();

        using StreamReader first = await OpenAsync(app, "/purses/a/city");
        Assert.Equal("null", await NextAsync(first));
        using StreamReader resumed = await OpenAsync(app, "/purses/a/city", ("Last-Event-ID", await NextAsync(first, "id")));
        await app.Cluster.Client.Purse("a").OpenAsync("two\nlines");

        Assert.Equal(@"'two\nlines'", await NextAsync(first));
        Assert.Equal(@"'two\nlines'", await NextAsync(resumed));
        app.App.Lifetime.StopApplication();
        Assert.DoesNotContain("problem", await first.ReadToEndAsync().WaitAsync(Patience), StringComparison.Ordinal);
    }

    [SlowFact]
    public async Task Events_ResumeAfterTheLastId_AcrossAFailover()
    {
        await using PurseApp app = await PurseApp.StartAsync();
        IPurse purse = app.Cluster.Client.Purse("a");
        using StreamReader first = await OpenAsync(app, "/purses/a/events");
        await purse.OpenAsync();
        await purse.DepositAsync(1);
        await purse.DepositAsync(2);
        Assert.Matches(@"^{'type':'Deposited','key':'a',.*'sequence':'\d+',.*'data':{'cents':'1'}}$", await NextAsync(first));
        string id = await NextAsync(first, "id");

        using StreamReader second = await OpenAsync(app, "/purses/a/events?cursor=" + id);
        Assert.Matches("'cents':'2'", await NextAsync(second));
        using StreamReader third = await OpenAsync(app, "/purses/a/events?cursor=" + id, ("Last-Event-ID", await NextAsync(second, "id")));
        await app.Cluster.LeaderOf<Purse>("a").KillAsync();
        await purse.DepositAsync(3);

        Assert.Matches("'cents':'3'", await NextAsync(third));
        Assert.Matches("^400 .*'place':'Last-Event-ID'", await app.SendAsync("/purses/b/events", null, ("Last-Event-ID", id)));
        await Assert.ThrowsAsync<DikeCursorException>(
            async () => await app.Cluster.Client.PurseEvents("a").ReadAsync(new string('A', 8 << 20)).AnyAsync());
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("/rooms/a/events", "leave")]
    [InlineData("/rooms/a/events", "erase")]
    [InlineData("/own", "expire")]
    public async Task Events_NeverCrossTheDeletionOfTheirKey(string url, string end)
    {
        await using PurseApp app = await StartRoomsAsync();
        IRoom room = app.Cluster.Client.Room("a");
        await room.SayAsync("ann 1");
        using StreamReader former = await OpenAsync(app, url);
        Assert.Matches("ann 1", await NextAsync(former));
        string oldCursor = await NextAsync(former, "id");

        await (end == "expire" ? app.Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(11)) : room.LeaveAsync(erases: end == "erase"));
        await room.SayAsync("bob 1");

        Assert.Matches("(?s)^(?!.*bob 1).*'bye'", (await former.ReadToEndAsync().WaitAsync(Patience)).Replace('"', '\''));
        await app.Cluster.SnapshotAndRestoreAsync();
        using StreamReader next = await OpenAsync(app, url);
        Assert.Matches("bob 1", await NextAsync(next));
        Assert.Matches("^410 ", await app.SendAsync(url, null, ("Last-Event-ID", oldCursor)));
        Assert.Equal(end == "erase" ? "bye, bob 1" : "ann 1, bye, bob 1", await TextsAsync(app.Cluster.Client.RoomEvents("a")));
        Assert.Equal(await TextsAsync(app.Cluster.Client.RoomEvents("a")), await TextsAsync(app.Cluster.Client.RoomEvents()));
    }

    [SlowFact]
    public async Task Deletion_IsInABackup_AndReachesNoConsumer()
    {
        await using PurseApp app = await StartRoomsAsync(options => options.AddConsumer<Room, Listener>("listener"));
        await app.Cluster.Client.Room("a").SayAsync("ann 1");
        await app.Cluster.Client.Room("a").LeaveAsync(erases: false);
        await app.Cluster.Client.Room("a").SayAsync("bob 1");
        await app.Cluster.Client.Room("b").LeaveAsync(erases: false);
        await app.Cluster.RunUntilIdleAsync();
        await using PurseApp restored = await StartRoomsAsync(options => options.AddConsumer<Room, Listener>("listener"));

        await restored.Cluster.Client.RestoreAsync(await app.Cluster.Client.BackUpAsync());

        using StreamReader stream = await OpenAsync(restored, "/rooms/a/events");
        Assert.Matches("bob 1", await NextAsync(stream));
    }

    [Fact]
    public async Task BelowItsLevel_ADeletionLeavesNoEntry()
    {
        await using PurseApp app = await StartRoomsAsync(options => options.Configure(node => node.LogAt(7)));
        await app.Cluster.Client.Room("a").LeaveAsync(erases: false);

        using StreamReader stream = await OpenAsync(app, "/rooms/a/events");

        Assert.Matches("bye", await NextAsync(stream));
    }

    [SlowFact]
    public async Task OwnRoute_MergesSources_KeepsAlive_AndEndsWithTheSignIn()
    {
        var time = new FakeTimeProvider();
        await using PurseApp app = await PurseApp.StartAsync(
            web => web.MapGet("/live/{key}", (string key, IDikeClient dike) => new DikeStreamResult()
                .Watch(dike.Purse(key).WatchCityAsync(), "city").Events(dike.PurseEvents(key), name: "paid")).RequireAuthorization("owner"),
            services =>
            {
                HeaderSignIn.Register(services);
                services.AddSingleton<TimeProvider>(time).ConfigureHttpJsonOptions(json => json.SerializerOptions.WriteIndented = true);
            });
        await app.Cluster.Client.Purse("a").OpenAsync();

        using StreamReader stream = await OpenAsync(app, "/live/a", ("User", "a"));
        Assert.Equal(("city", "null"), (await NextAsync(stream, "event"), await NextAsync(stream)));
        await app.Cluster.Client.Purse("a").DepositAsync(1);
        Assert.Equal("paid", await NextAsync(stream, "event"));
        Assert.Matches("'data':{'cents':1}}$", await NextAsync(stream));

        // The event and its batch each have an id. After those the stream is quiet.
        await NextAsync(stream, "id");
        await NextAsync(stream, "id");
        time.Advance(TimeSpan.FromSeconds(15));
        await NextAsync(stream, "");
        time.Advance(TimeSpan.FromHours(1));
        await stream.ReadToEndAsync().WaitAsync(Patience);
    }

    [Theory]
    [InlineData("/keys/a/city")]
    [InlineData("/built/a/city")]
    [InlineData("/own/a")]
    public async Task Stream_RunsItsPolicyAtEachKeepAlive_AndEndsWhenThatRefuses(string url)
    {
        var time = new FakeTimeProvider();
        string member = "a";
        await using PurseApp app = await PurseApp.StartAsync(
            web =>
            {
                RouteGroupBuilder group = web.MapGroup("").RequireAuthorization(policy => policy.RequireAssertion(
                    call => $"{((HttpContext)call.Resource!).Request.RouteValues["key"]}" is var key && (key == "" || key == member)));
                group.MapDike<Purse>("/keys", api => api.Expose("City"));
                group.MapDike<Purse>("/built/{id}", api => api.KeyFrom("{id}").Expose("City"));
                group.MapGet("/own/{key}", (string key, IDikeClient dike) => new DikeStreamResult().Watch(dike.Purse(key).WatchCityAsync()));
            },
            services =>
            {
                HeaderSignIn.Register(services);
                services.AddSingleton<TimeProvider>(time);
            });
        await app.Cluster.Client.Purse("a").OpenAsync();
        using StreamReader stream = await OpenAsync(app, url, ("User", "a"));
        await NextAsync(stream, "id");
        time.Advance(TimeSpan.FromSeconds(15));
        await NextAsync(stream, "");

        member = "b";
        time.Advance(TimeSpan.FromSeconds(15));

        Assert.Equal("", await stream.ReadToEndAsync().WaitAsync(Patience));
        Assert.Matches("^403", await app.SendAsync(url, null, Live, ("User", "a")));
    }

    [Fact]
    public async Task Outage_GetsNoErrorStatus_SoThatBrowsersReconnect()
    {
        await using PurseApp app = await PurseApp.StartAsync(web => web.MapDike<Purse>(
            "/quick", api => api.Expose("City").CallOptions = new() { Timeout = TimeSpan.FromMilliseconds(100) }).AllowAnonymous());
        await Task.WhenAll(app.Cluster.Nodes.Select(node => node.KillAsync()));

        Assert.Matches("(?s)^200 retry: 1000\n.*event: problem\ndata: .*'status':50[34]", await app.SendAsync("/quick/a/city", null, Live));
    }

    private static Task<PurseApp> StartRoomsAsync(Action<DikeTestClusterOptions>? configure = null) => JarApp.StartAsync(
        web =>
        {
            web.MapDike<Room>("/rooms", api => api.ExposeEvents()).AllowAnonymous();
            web.MapGet("/own", (IDikeClient dike) => new DikeStreamResult().Events(dike.RoomEvents("a")));
        },
        configure: options =>
        {
            options.AddStateMachine<Room>();
            configure?.Invoke(options);
        });

    private static async Task<string> TextsAsync(IDikeEventFeed<IRoom> feed) =>
        string.Join(", ", await feed.ReadHistoryAsync().Select(one => ((Uttered)one.Data!).Text).ToListAsync());

    private static async Task<StreamReader> OpenAsync(PurseApp app, string url, params (string, string)[] headers)
    {
        HttpResponseMessage response = (await app.OpenAsync(url, null, [Live, .. headers])).EnsureSuccessStatusCode();
        Assert.Equal(["no"], response.Headers.GetValues("X-Accel-Buffering"));
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    private static async Task<string> NextAsync(StreamReader stream, string field = "data")
    {
        using var deadline = new CancellationTokenSource(Patience);
        while (await stream.ReadLineAsync(deadline.Token) is { } line)
        {
            if (line.Split(':', 2) is [string name, string value] && name == field)
            {
                return value.Trim().Replace('"', '\'');
            }
        }

        throw new EndOfStreamException();
    }
}
