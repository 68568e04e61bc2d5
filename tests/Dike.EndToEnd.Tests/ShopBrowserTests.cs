using System.Collections.Concurrent;
using Dike.TestCluster.Tests.Web;
using Dike.Tests;
using PuppeteerSharp;
using static Dike.EndToEnd.Tests.PageSteps;

namespace Dike.EndToEnd.Tests;

public sealed class ShopBrowserTests
{
    [Fact]
    public async Task Page_FollowsAnOrderThroughACrash_AndErasesTheAccount()
    {
        Tier.FullOnly();
        string host = Loopback.OfItsOwn().Split(':')[0];
        string[] node = ["--node", $"{host}:17500", "--timeout", "60"];
        ConcurrentQueue<string> errors = [];
        await using IBrowser browser = await Chromium.LaunchAsync(host);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var dev = new WatchedProcess([
            "Dike.Cli.dll", "dev", "--project", WatchedProcess.Sample("Shop"), "--host", host, "--port", "17500", "--http-port", "15200",
            "--", "--Dike:Client:Timeout=60s",
        ]);
        await dev.ServesAsync(http, $"http://{host}:15200/products");
        await Tool.RunAsync(0, ["call", "Product", "desk", "Restock", "Desk", "64900", "40", .. node]);
        IPage page = await browser.NewPageAsync();
        page.PageError += (_, error) => errors.Enqueue(error.Message);
        await page.GoToAsync($"http://{host}:15200/");

        await ShowsAsync(page, "#guest:not([hidden])");
        await page.TypeAsync("#email", "buyer@example.org");
        await ClickAsync(page, "#sign-up");
        await ClickAsync(page, "#products button");
        await ShowsAsync(page, "#live", "AwaitingApproval");
        await dev.Input.WriteLineAsync("kill 1");
        await dev.PrintsAsync("dike-1 exited");
        await ClickAsync(page, "#approvals button");
        await ShowsAsync(page, "#live", "ShippedParcel");
        await ShowsAsync(page, "#orders", "1 × deskShipped");
        await ShowsAsync(page, "#products", "39 in stock");
        await ClickAsync(page, "#live button");
        await ShowsAsync(page, "#message", "too late");
        await ClickAsync(page, "#erase");
        await ShowsAsync(page, "#guest:not([hidden])");

        Assert.Empty(errors);
        await dev.Input.WriteLineAsync("quit");
        Assert.Equal(0, await dev.ExitAsync());
    }
}
