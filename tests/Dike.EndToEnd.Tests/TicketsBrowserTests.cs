using System.Collections.Concurrent;
using System.Net;
using Dike.TestCluster.Tests.Web;
using Dike.Tests;
using PuppeteerSharp;
using static Dike.EndToEnd.Tests.PageSteps;

namespace Dike.EndToEnd.Tests;

public sealed class TicketsBrowserTests
{
    private static readonly int[] Nodes = [0, 1, 2];

    private readonly string _host = Loopback.OfItsOwn().Split(':')[0];
    private readonly ConcurrentQueue<string> _errors = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task TwoPages_FollowEachOther_WhileNodesAreKilled()
    {
        Tier.FullOnly();
        await using IBrowser browser = await Chromium.LaunchAsync(_host);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var dev = new WatchedProcess([
            "Dike.Cli.dll", "dev", "--project", WatchedProcess.Sample("Tickets"), "--host", _host, "--port", "17500", "--http-port", "15200",
            "--", "--HoldSeconds=600", "--Dike:Client:Timeout=60s",
        ]);
        await Task.WhenAll(Nodes.Select(node => dev.ServesAsync(http, UrlOf(node))));
        int leader = await FindLeaderAsync().WaitAsync(TimeSpan.FromMinutes(2), Token);
        (int first, int second) = ((leader + 1) % 3, (leader + 2) % 3);
        IPage alice = await OpenAsync(await browser.CreateBrowserContextAsync(), first, "alice");
        IPage bob = await OpenAsync(await browser.CreateBrowserContextAsync(), second, "bob");

        await ClickAsync(alice, Seat(1));
        await ShowsAsync(bob, Seat(1) + ".Held:disabled");
        await ClickAsync(alice, "#mine button", "Pay");
        await ShowsAsync(bob, Seat(1) + ":is(.Paying, .Paid)");
        await dev.Input.WriteLineAsync($"kill {leader}");
        await dev.PrintsAsync($"dike-{leader} exited");
        await ShowsAsync(bob, Seat(1) + ".Paid");
        await ClickAsync(alice, "#mine button", "Refund");
        await ShowsAsync(bob, "#orders", "#1A1aliceRefunded");
        Assert.All(await Task.WhenAll(DropsOf(alice), DropsOf(bob)), drops => Assert.Equal(0, drops));

        await dev.Input.WriteLineAsync($"start {leader}");
        await dev.ServesAsync(http, UrlOf(leader));
        await dev.Input.WriteLineAsync($"kill {first}");
        await ShowsAsync(alice, "#link", "Offline");
        for (int seat = 1; seat <= 6; seat++)
        {
            await ClickAsync(bob, Seat(seat));
            await ShowsAsync(bob, Seat(seat) + ".mine");
        }

        await dev.Input.WriteLineAsync($"start {first}");
        await ShowsAsync(alice, Seat(6) + ".Held");
        await ClickAsync(alice, "#older");
        await ShowsAsync(alice, "#orders tr:only-child", "#1A1aliceRefunded");
        await bob.EvaluateExpressionAsync("setInterval(() => report.click(), 500)");
        await ShowsAsync(bob, "#sales", "Held6$270.00Refunded1$45.00");
        Assert.Empty(_errors);
        await dev.Input.WriteLineAsync("quit");
        Assert.Equal(0, await dev.ExitAsync());
        Assert.All(Nodes, node => Assert.Contains($"dike-{node} exited with code 0", dev.Output, StringComparison.Ordinal));
        Assert.DoesNotContain("unhandled exception", dev.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SevenTabs_BehindNginx_StayLiveThroughARestart()
    {
        const int Proxy = 9;
        Tier.FullOnly();
        await using IBrowser browser = await Chromium.LaunchAsync(_host);
        using var nginx = new Nginx(listen: new Uri(UrlOf(Proxy)), target: new Uri(UrlOf(0)));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var dev = new WatchedProcess([
            "Dike.Cli.dll", "dev", "--project", WatchedProcess.Sample("Tickets"), "--host", _host, "--port", "17500", "--http-port", "15200",
            "--nodes", "1", "--", "--HoldSeconds=600", "--Dike:Client:Timeout=60s",
        ]);
        await dev.ServesAsync(http, UrlOf(Proxy));
        List<IPage> tabs = [];
        while (tabs.Count < 7)
        {
            tabs.Add(await OpenAsync(browser.DefaultContext, Proxy, "alice"));
        }

        await ClickAsync(tabs[^1], Seat(1));
        await ShowsAsync(tabs[^1], Seat(1) + ".mine");
        Task refused = tabs[^1].WaitForResponseAsync(response => response.Status == HttpStatusCode.BadGateway);
        await dev.Input.WriteLineAsync("kill 0");
        await refused;
        await ShowsAsync(tabs[^1], "#link", "Offline");

        await dev.Input.WriteLineAsync("start 0");
        await ShowsAsync(tabs[^1], "#link", "Live");
        await ClickAsync(tabs[^1], Seat(2));
        await ShowsAsync(tabs[^1], "#orders", "#2A2aliceHeld");
        await tabs[0].BringToFrontAsync();
        await ShowsAsync(tabs[0], Seat(2) + ".mine");
        Assert.Empty(_errors);
        await dev.Input.WriteLineAsync("quit");
        Assert.Equal(0, await dev.ExitAsync());
    }

    private static string Seat(int number) => $"#seats :nth-child({number})";

    private static Task<int> DropsOf(IPage page) => page.EvaluateExpressionAsync<int>("drops");

    private string UrlOf(int node) => $"http://{_host}:{15200 + node}/";

    private async Task<IPage> OpenAsync(IBrowserContext window, int node, string buyer)
    {
        IPage page = await window.NewPageAsync();
        page.DefaultTimeout = Chromium.TimeoutMs;
        page.PageError += (_, error) => _errors.Enqueue(error.Message);
        await page.GoToAsync($"{UrlOf(node)}?buyer={buyer}");
        await ShowsAsync(page, "#link", "Live");
        await page.EvaluateExpressionAsync(
            "var drops = 0; new MutationObserver(() => drops += link.textContent !== 'Live').observe(link, { childList: true })");
        return page;
    }

    private async Task<int> FindLeaderAsync()
    {
        await using DikeClient client = await DikeClient.ConnectAsync(
            [$"{_host}:17500"], new DikeClientOptions { Timeout = TimeSpan.FromMinutes(1) }, Token);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (true)
        {
            if ((await client.Admin.GetStatusAsync(Token)).FirstOrDefault(node => node.Groups.Any(LeadsTheShow)) is { } leader)
            {
                return leader.Name[^1] - '0';
            }

            await poll.WaitForNextTickAsync(Token);
        }

        static bool LeadsTheShow(GroupStatus group) => group is { Ring: "Show", Role: GroupRole.Leader };
    }
}
