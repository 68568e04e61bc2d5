using System.Net;
using System.Security.Cryptography;
using System.Xml.Linq;
using Dike.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static Dike.TestCluster.Tests.Web.CookieHosts;

namespace Dike.TestCluster.Tests.Web;

public sealed class DataProtectionTests
{
    private static readonly int[] All = [0, 1, 2];

    [SlowFact]
    public async Task ThreeHosts_ShareOneKey_WhichAnyReplicaStillGivesWithoutAQuorum()
    {
        await using var hosts = new CookieHosts();
        await hosts.StartAsync(Build.PersistsKeys, 0);
        await hosts.StartAsync(Build.PersistsKeys, 1, 2);
        await hosts.SettleAsync(rings: 2);
        Assert.DoesNotContain(hosts.Log.Lines, line => line.Contains("key", StringComparison.OrdinalIgnoreCase));

        string[] cookies = await Task.WhenAll(All.Select(host => Task.Run(() => hosts.SignInAsync(host))));

        Assert.Single(hosts[0].GetRequiredService<IKeyManager>().GetAllKeys());
        Assert.All(await Task.WhenAll(from host in All from cookie in cookies select hosts.AcceptsAsync(host, cookie)), Assert.True);
        string secret = RepositoryOf(hosts[0]).GetAllElements().Single().Descendants("value").Single().Value;

        await Task.WhenAll(hosts.StopAsync(1), hosts.StopAsync(2));
        Assert.Single(hosts[0].GetRequiredService<IKeyManager>().GetAllKeys());
        Assert.True(await hosts.AcceptsAsync(0, cookies[2]));
        string name = hosts[0].GetRequiredService<IOptions<DataProtectionOptions>>().Value.ApplicationDiscriminator!;
        await using WebApplication late = await StartClientAsync(hosts[0].GetRequiredService<IDikeClient>(), name);
        Assert.Equal("ann", ProtectorOf(late).Unprotect(hosts[0].GetDataProtector("test").Protect("ann")));

        await hosts.StopAsync(0);
        Assert.Single(RepositoryOf(late.Services).GetAllElements());
        Assert.DoesNotContain(hosts.Log.Lines, line => line.Contains(secret, StringComparison.Ordinal));
    }

    [SlowFact]
    public async Task HostWithoutItsKeys_AnswersACookieWith503_AndAcceptsItOnceItHasThem()
    {
        await using var hosts = new CookieHosts();
        await hosts.StartAsync(Build.PersistsKeys, All);
        await hosts.SettleAsync(rings: 2);
        string cookie = await hosts.SignInAsync(0);
        await Task.WhenAll(All.Select(hosts.StopAsync));

        await hosts.StartAsync(Build.PersistsKeys, 0);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await hosts.StatusAsync(0, cookie));
        Assert.Equal(HttpStatusCode.Redirect, await hosts.StatusAsync(0, "theme=dark"));
        await hosts.StartAsync(Build.PersistsKeys, 1);
        await UntilAsync(() => hosts.AcceptsAsync(0, cookie));
    }

    [SlowTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RollingDeploy_AddsTheLine_AndWithTheRingDeclaredFirst_SignsInThroughout(bool declaresFirst)
    {
        await using var hosts = new CookieHosts();
        await hosts.StartAsync(declaresFirst ? Build.DeclaresRing : Build.Plain, All);
        await hosts.SettleAsync(rings: declaresFirst ? 2 : 1);
        Assert.False(await hosts.AcceptsAsync(1, await hosts.SignInAsync(0)));

        foreach (int host in All)
        {
            await hosts.StartAsync(Build.PersistsKeys, host);
            await hosts[host].GetRequiredService<IDikeClient>().Account("ann").DepositAsync(1);
            if (declaresFirst)
            {
                Assert.True(await hosts.AcceptsAsync(0, await hosts.SignInAsync(host)));
            }
            else if (host == 0)
            {
                Assert.Null(await hosts.TrySignInAsync(host));
            }
        }

        string cookie = await hosts.SignInAsync(2);
        await Task.WhenAll(All.Select(host => UntilAsync(() => hosts.AcceptsAsync(host, cookie))));
        Assert.Single(hosts[0].GetRequiredService<IKeyManager>().GetAllKeys());
    }

    [SlowFact]
    public async Task HostsThatMissTheSameKey_StoreOne_ButNoRevocationOrChosenKeyIsDropped()
    {
        await using TlsNode node = await TlsNode.StartAsync(keepsKeys: true);
        await using WebApplication one = await StartClientAsync(node.Client), other = await StartClientAsync(node.Client);
        IXmlRepository first = RepositoryOf(one.Services), second = RepositoryOf(other.Services);

        foreach ((string earlier, string later) in new[] { ("key", "key"), ("revocation", "key"), ("key", "revocation") })
        {
            Assert.Equal(first.GetAllElements().Count, second.GetAllElements().Count);
            first.StoreElement(new XElement(earlier, "1"), "");
            second.StoreElement(new XElement(later, "2"), "");
        }

        first.StoreElement(new XElement("key", "3"), "");

        Assert.Equal(
            ["key1", "revocation1", "key2", "key1", "revocation2", "key3"], second.GetAllElements().Select(stored => stored.Name + stored.Value));
    }

    [SlowFact]
    public async Task Keys_NeedTheAdminRole_AreNeverShown_AndBelongToOneApplication()
    {
        await using TlsNode node = await TlsNode.StartAsync(keepsKeys: true);
        await using DikeClient lesser = await node.ConnectWithClientRoleAsync();
        await using WebApplication app = await StartClientAsync(node.Client), stranger = await StartClientAsync(node.Client, "other");
        await using WebApplication denied = await StartClientAsync(lesser);
        string token = ProtectorOf(app).Protect("ann");

        using HttpResponseMessage page = await app.GetTestClient().GetAsync("/dike/status/key?ring=dike.dataprotection&key=shop");
        using HttpResponseMessage state = await app.GetTestClient().GetAsync("/dike/status/state?ring=dike.dataprotection&key=shop");

        Assert.Equal("ann", ProtectorOf(app).Unprotect(token));
        Assert.Matches("never shown", await page.Content.ReadAsStringAsync());
        Assert.DoesNotMatch("masterKey", await page.Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.Forbidden, state.StatusCode);
        Assert.Empty(RepositoryOf(stranger.Services).GetAllElements());
        Assert.Matches("need the role Admin", $"{Assert.Throws<CryptographicException>(() => ProtectorOf(denied).Unprotect(token))}");
        Assert.Throws<DikeAccessDeniedException>(() => RepositoryOf(denied.Services).StoreElement(new XElement("key"), ""));
    }

    [Fact]
    public async Task TestCluster_NeedsNoRingForTheKeys()
    {
        await using var cluster = await DikeTestCluster.StartAsync<Account>();
        await using WebApplication app = await TestApp.StartAsync(
            "Production", services => services.AddDataProtection().PersistKeysToDike().Services.UseDikeTestCluster(cluster), _ => { });

        Assert.Null(app.Services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository);
    }

    private static IXmlRepository RepositoryOf(IServiceProvider services) =>
        services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository!;

    private static IDataProtector ProtectorOf(WebApplication app) => app.Services.GetDataProtector("test");

    private static Task<WebApplication> StartClientAsync(IDikeClient client, string name = "shop") => TestApp.StartAsync(
        "Development",
        services => services.AddSingleton(client).AddDataProtection().SetApplicationName(name).PersistKeysToDike(),
        web => web.MapDikeDashboard());
}
