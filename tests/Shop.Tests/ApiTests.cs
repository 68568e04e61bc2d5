using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dike;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Shop.Tests;

public sealed class ApiTests : ShopTest
{
    private static readonly Login Buyer = new("buyer@example.org");

    [Fact]
    public async Task Address_HasOneOwner_UntilItIsErased()
    {
        await using WebApplicationFactory<Program> app = StartApp();
        using HttpClient http = app.CreateClient();
        string tenant = await SignUpAsync(http);

        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(http, "/account/sign-up", new Login("buyer")));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await PostAsync(http, "/account/sign-up", new Login("BUYER@example.org")));
        (await http.DeleteAsync("/account")).EnsureSuccessStatusCode();
        Assert.Equal("not-found", await RejectionAsync(Client.Tenant(tenant).ReadAsync()));
        Assert.NotEqual(tenant, await SignUpAsync(http));
    }

    [Fact]
    public async Task Session_ExpiresWhenIdle_AndAMailedCodeOpensAnother()
    {
        await using WebApplicationFactory<Program> app = StartApp();
        using HttpClient http = app.CreateClient();
        string tenant = await SignUpAsync(http);
        foreach (int minutes in (int[])[29, 29, 31])
        {
            await Cluster.AdvanceTimeAsync(TimeSpan.FromMinutes(minutes));
            Assert.Equal(minutes < 30 ? HttpStatusCode.OK : HttpStatusCode.Unauthorized, (await http.GetAsync("/account")).StatusCode);
        }

        await PostAsync(http, "/account/mail-code", Buyer);
        await Cluster.RunUntilIdleAsync();
        string code = Assert.Single(Providers.Mails).Value.Split(' ')[^1];
        await PostAsync(http, "/account/sign-in", code);
        Assert.Equal([Session.KeyOf(code)], await Client.SessionPartitions().KeysAsync().ToListAsync());
        Assert.Equal(tenant, $"{(await GetAsync(http, "/account"))["tenant"]}");
    }

    [Fact]
    public async Task Products_AreFoundByTag_CheapestFirst()
    {
        await using WebApplicationFactory<Program> app = StartApp();
        using HttpClient http = app.CreateClient();
        await Client.Product("lamp").RestockAsync("Lamp", 3_900, 5);
        await Client.Product("desk").TagAsync(["office", "wood"]);
        await Client.Product("lamp").TagAsync(["Office", "light"]);
        Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync(http, "/staff/products/lamp/tag", new { tags = (string[])["spam"] }));

        JsonNode second = await GetAsync(http, "/products/by-tag?tags=OFFICE&offset=1&withCount=true");
        JsonNode either = await GetAsync(http, "/products/by-tag?tags.in=office&tags.in=light");
        JsonNode tags = await GetAsync(http, "/products/by-tag/distinct-tags");

        Assert.Equal(("desk", 2), ($"{second["items"]!.AsArray().Single()!["key"]}", (int)second["totalCount"]!));
        Assert.Equal(["lamp", "desk"], either["items"]!.AsArray().Select(item => $"{item!["key"]}"));
        Assert.Equal(["LIGHT 1", "OFFICE 2", "WOOD 1"], tags["items"]!.AsArray().Select(tag => $"{tag!["value"]} {tag["count"]}".ToUpperInvariant()));
    }

    [SlowFact]
    public async Task Tenant_PagesThroughItsOwnOrders_AndReachesNoOthers()
    {
        await using WebApplicationFactory<Program> app = StartApp();
        using HttpClient http = app.CreateClient();
        string tenant = await SignUpAsync(http);
        await Client.Order("t:1").PlaceAsync("t", "desk", 1);
        foreach (int count in (int[])[1, 2, 99, 3])
        {
            await PostAsync(http, $"/my/orders/{count}/place", new { product = "desk", count });
            await Cluster.RunUntilIdleAsync();
        }

        const string Url = "/my/orders/by-tenant?status=Shipped&descending=true&limit=2";
        JsonNode first = await GetAsync(http, Url);
        JsonNode second = await GetAsync(http, $"{Url}&cursor={first["nextCursor"]}");
        Assert.Equal([3, 2, 1], first["items"]!.AsArray().Concat(second["items"]!.AsArray()).Select(item => (int)item!["value"]!["count"]!));
        Assert.Equal(2, (await Client.Order($"{tenant}:2").ReadAsync()).Count);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/my/orders/t:1/read")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await http.GetAsync("/my/orders/by-tenant?tenant=t")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(http, "/my/orders/4/place", new { tenant = "t", product = "desk", count = 1 }));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(http, "/my/orders/4/place", new { product = "desk", count = 0 }));
        Assert.Equal(HttpStatusCode.Forbidden, (await http.GetAsync("/staff/orders/by-status")).StatusCode);
    }

    [Fact]
    public async Task Catalogue_IsImportedOnce()
    {
        await using WebApplicationFactory<Program> app = StartApp();
        using HttpClient http = app.CreateClient();
        byte[] rows = await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "products.csv"));
        DirectoryInfo journal = Directory.CreateTempSubdirectory();
        var options = new DikeImportOptions { Ring = "Product", Command = "Restock", JournalDirectory = journal.FullName, NewJournal = true };

        await DikeImport.RunAsync(Client, new MemoryStream(rows), options);
        await DikeImport.RunAsync(Client, new MemoryStream(rows), options);
        journal.Delete(recursive: true);

        JsonArray products = (await GetAsync(http, "/products"))["items"]!.AsArray();
        Assert.Equal(["200", "50", "500", "5"], products.Select(item => $"{item!["value"]!["inStock"]}"));
        Assert.NotNull((await GetAsync(http, "/openapi/v1.json"))["paths"]!["/my/orders/{key}/place"]);
    }

    private static async Task<JsonNode> GetAsync(HttpClient http, string url) => JsonNode.Parse(await http.GetStringAsync(url))!;

    private static async Task<HttpStatusCode> PostAsync(HttpClient http, string url, object body) =>
        (await http.PostAsJsonAsync(url, body)).StatusCode;

    private static async Task<string> SignUpAsync(HttpClient http)
    {
        Assert.Equal(HttpStatusCode.OK, await PostAsync(http, "/account/sign-up", Buyer));
        return $"{(await GetAsync(http, "/account"))["tenant"]}";
    }

    private WebApplicationFactory<Program> StartApp() => new WebApplicationFactory<Program>().WithWebHostBuilder(host => host
        .UseEnvironment("Production").ConfigureTestServices(services => Providers.AddTo(services).UseDikeTestCluster(Cluster)));
}
