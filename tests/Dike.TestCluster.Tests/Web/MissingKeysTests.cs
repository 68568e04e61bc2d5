using System.Security.Claims;
using System.Xml.Linq;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Dike.TestCluster.Tests.Web;

/// <summary>A host whose Data Protection keys are unreadable, unencrypted or gone.</summary>
public sealed class MissingKeysTests
{
    private int _served;

    [SlowTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HostWithoutItsKeys_Answers503_ForWhateverTheyProtect(bool addsProblemsFirst)
    {
        await using TlsNode node = await TlsNode.StartAsync(keepsKeys: true);
        await using DikeClient lesser = await node.ConnectWithClientRoleAsync();
        await using WebApplication good = await StartAsync(node.Client, addsProblemsFirst), keyless = await StartAsync(lesser, addsProblemsFirst);
        string token = (await SendAsync(good, "/login")).Split('"').SkipWhile(part => part != "accessToken").ElementAt(2);
        string[] form = (await SendAsync(good, "/form")).Split(' ');
        (string, string) bearer = ("Authorization", "Bearer " + token);
        (string, string)[] antiforgery = [("Cookie", form[1]), ("RequestVerificationToken", form[2])];

        Assert.Equal("200 ann", await SendAsync(good, "/me", bearer));
        Assert.Equal("200 True", await SendAsync(good, "/check", antiforgery));
        Assert.Matches("^503 .*Unavailable.*NotApplied", await SendAsync(keyless, "/me", bearer));
        Assert.Matches("^503 .*Unknown", await SendAsync(keyless, "/check", antiforgery));
        Assert.Matches("^503 ", await SendAsync(keyless, "/login"));
        Assert.Matches("^503 ", await SendAsync(keyless, "/open", bearer));
        Assert.Equal(0, _served);
        Assert.Equal("200 1", await SendAsync(keyless, "/open"));
        Assert.Equal("401 ", await SendAsync(keyless, "/me", ("Authorization", "Bearer forged")));
    }

    [SlowFact]
    public async Task PlainKey_BesideAnEncryptor_IsReported_UntilItIsRevoked()
    {
        await using TlsNode node = await TlsNode.StartAsync(keepsKeys: true);
        await using WebApplication plain = await StartAsync(node.Client, addsProblemsFirst: true);
        plain.Services.GetDataProtector("test").Protect("ann");
        IKeyManager keys = plain.Services.GetRequiredService<IKeyManager>();

        Assert.Contains($"{keys.GetAllKeys().Single().KeyId}", Assert.Single(await ReportsAsync()), StringComparison.Ordinal);
        keys.RevokeKey(keys.GetAllKeys().Single().KeyId);
        Assert.Empty(await ReportsAsync());

        async Task<string[]> ReportsAsync()
        {
            var log = new WarningLog();
            await using WebApplication app = await StartAsync(node.Client, addsProblemsFirst: true, services => services
                .AddLogging(logging => logging.AddProvider(log)).Configure<KeyManagementOptions>(one => one.XmlEncryptor = new NullXmlEncryptor()));
            IEnumerable<BackgroundService> running = app.Services.GetServices<IHostedService>().OfType<BackgroundService>();
            await running.Single(one => one.GetType().Name == "KeyLoader").ExecuteTask!;
            return [.. log.Lines.Where(line => line.StartsWith("3026", StringComparison.Ordinal))];
        }
    }

    [SlowFact]
    public async Task RingThatHasBecomeShorter_IsTrusted_AndTakesANewKey()
    {
        await using TlsNode node = await TlsNode.StartAsync(keepsKeys: true);
        await using WebApplication app = await StartAsync(node.Client, addsProblemsFirst: true);
        IXmlRepository ring = app.Services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository!;
        ring.StoreElement(new XElement("key", "a long one"), "");
        Assert.Single(ring.GetAllElements());

        // Another application's ring is empty, as this one's is after the restore of an old backup.
        app.Services.GetRequiredService<IOptions<DataProtectionOptions>>().Value.ApplicationDiscriminator = "restored";
        ring.StoreElement(new XElement("key", "new"), "");

        Assert.Equal("new", Assert.Single(ring.GetAllElements()).Value);
    }

    private static async Task<string> SendAsync(WebApplication app, string url, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(url == "/check" ? HttpMethod.Post : HttpMethod.Get, url);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using HttpResponseMessage response = await app.GetTestClient().SendAsync(request);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    private Task<WebApplication> StartAsync(
        IDikeClient client, bool addsProblemsFirst, Action<IServiceCollection>? register = null) => TestApp.StartAsync(
        "Production",
        services =>
        {
            if (addsProblemsFirst)
            {
                services.AddDikeProblemDetails();
            }

            services.AddSingleton(client).AddDataProtection().SetApplicationName("shop").PersistKeysToDike();
            services.AddDikeProblemDetails().AddAntiforgery().AddAuthorization().AddAuthentication().AddBearerToken();
            register?.Invoke(services);
        },
        web =>
        {
            web.MapGet("/login", () => Results.SignIn(new(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ann")], "test"))));
            web.MapGet("/me", (ClaimsPrincipal user) => user.Identity!.Name).RequireAuthorization();
            web.MapGet("/open", () => ++_served);
            web.MapGet("/form", (HttpContext http, IAntiforgery forms) =>
            {
                string token = forms.GetAndStoreTokens(http).RequestToken!;
                return $"{http.Response.Headers.SetCookie.ToString().Split(';')[0]} {token}";
            });
            web.MapPost("/check", async (HttpContext http, IAntiforgery forms) =>
            {
                await client.Account("ann").DepositAsync(1);
                return $"{await forms.IsRequestValidAsync(http)}";
            });
        });
}
