using System.Globalization;
using System.Text.RegularExpressions;
using Dike.Node;
using Dike.Tests;

namespace Dike.EndToEnd.Tests;

/// <summary>A web app with a single node gets SIGTERM while requests are open. An edited build then starts on its data.</summary>
public sealed class StopTests : IDisposable
{
    // The standard tier shares its cores with other tests, so only the full tier is as strict as Docker.
    private static readonly TimeSpan UntilKill = TimeSpan.FromSeconds(Tier.Pick(quick: 25, full: 10));

    private readonly TemporaryDirectory _data = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{FreeAddress()}") };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task LivePageAndDeferredWait_ProcessExitsBeforeTheKill_AndOtherWorkFinishes()
    {
        Tier.FullOnly();
        using (WatchedProcess app = Start())
        {
            using Stream page = await OpenPageAsync(app);
            Task<string> waiting = await BeginAsync("waiting", "wait");
            Task<string> ordinary = await BeginAsync("ordinary", "twice");

            Assert.Equal(0, await app.TerminateAsync().WaitAsync(UntilKill, Token));

            Assert.Equal("2", await ordinary);
            await Assert.ThrowsAsync<HttpRequestException>(() => waiting);
            Assert.DoesNotMatch("stops before its host|BackgroundService failed", app.Output);
        }

        await AssertEditedBuildContinuesAsync("stops", 1, 1);
    }

    [SlowFact]
    public async Task RequestIgnoresTheStop_NodeSavesBeforeTheKill()
    {
        long added;
        using (WatchedProcess app = Start())
        {
            using Stream page = await OpenPageAsync(app);
            _ = await BeginAsync("waiting", "wait");
            _ = await BeginAsync("busy", "forever");
            await _http.GetStringAsync("/busy/notify", Token);

            _ = app.TerminateAsync();
            await app.PrintsAsync("has stopped: as planned").WaitAsync(UntilKill, Token).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            added = Regex.Count(app.Output, "Added ");
        }

        // The last command may have been applied without an answer.
        await AssertEditedBuildContinuesAsync("busy", added, added + 1);
    }

    [Fact]
    public async Task RequestOutlastsTheShutdownTimeout_ProcessExitsWithoutAnError()
    {
        Tier.FullOnly();
        using WatchedProcess app = Start("shutdownTimeoutSeconds=1");
        using Stream page = await OpenPageAsync(app);

        Assert.Equal(0, await app.TerminateAsync());
    }

    public void Dispose()
    {
        _http.Dispose();
        _data.Dispose();
    }

    private static string FreeAddress()
    {
        using DikeListener listener = DikeListener.Bind(Loopback.OfItsOwn());
        return listener.Address;
    }

    private WatchedProcess Start(params string[] settings)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Needs signals.");
        return new WatchedProcess(
        [
            Path.Combine(SampleProcess.Root, "tests", "LivePages", "bin", WatchedProcess.Configuration, "net10.0", "LivePages.dll"),
            "environment=Production", $"urls={_http.BaseAddress}", $"Dike:Node:Listen={FreeAddress()}", $"Dike:Node:DataDirectory={_data.Path}",
            "Dike:StateMachines:Counter:Partitions=1", "Dike:Client:Timeout=30s", .. settings,
        ]);
    }

    private async Task<Stream> OpenPageAsync(WatchedProcess app)
    {
        await app.ServesAsync(_http, "/busy");
        return await _http.GetStreamAsync("/busy/live", Token);
    }

    /// <summary>Sends a request, and returns it once its first command is applied.</summary>
    private async Task<Task<string>> BeginAsync(string key, string action)
    {
        Task<string> request = _http.GetStringAsync($"/{key}/{action}", Token);
        while (await GetAsync($"/{key}") == 0)
        {
            Assert.False(request.IsCompleted);
        }

        return request;
    }

    private async Task AssertEditedBuildContinuesAsync(string key, long least, long most)
    {
        using WatchedProcess edited = Start("Edited=true");
        await edited.ServesAsync(_http, $"/{key}");
        Assert.InRange(await GetAsync($"/{key}/add") - 1000, least, most);
    }

    private async Task<long> GetAsync(string path) => long.Parse(await _http.GetStringAsync(path, Token), CultureInfo.InvariantCulture);
}
