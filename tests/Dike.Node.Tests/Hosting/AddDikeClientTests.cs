using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Dike.Node.Tests.Hosting;

public sealed class AddDikeClientTests
{
    private const string Secret = "hidden+Xq7/Zk2vJ9wB4nF8yH3cM6gR1pD5tKx0LzWj=";

    [SlowFact]
    public async Task Clients_StartBeforeTheirClusters_AndShareIdempotencyKeys()
    {
        await using TestCluster orders = Cluster(), billing = Cluster();
        using IHost host = Builder($"ConnectionStrings:dike=tcp://{orders.Addresses[0]}", $"Dike:Clients:billing:Endpoints:0={billing.Addresses[0]}")
            .AddDikeClient(options => options.Timeout = TestCluster.Bound)
            .AddDikeClient("billing", options => options.Timeout = TestCluster.Bound)
            .Build();
        var once = new DikeCallOptions { IdempotencyKey = "order-1" };

        await host.StartAsync();
        await Task.WhenAll(orders.StartAllAsync(), billing.StartAllAsync());

        Assert.Equal(5, await orders.Client.Tally("k", once).AddAsync(5));
        Assert.Equal(6, await orders.Client.Tally("k").AddAsync(1));
        Assert.Equal(5, await host.Services.GetRequiredService<IDikeClient>().Tally("k", once).AddAsync(5));
        Assert.Equal(2, await host.Services.GetRequiredKeyedService<IDikeClient>("billing").Tally("k", once).AddAsync(2));

        static TestCluster Cluster() => TestCluster.Make(1, (_, options) => options.StateMachines.OptionsOf("Tally").Partitions = 1);
    }

    [Fact]
    public void Code_OverridesTheConnectionString_WhichOverridesTheSection()
    {
        HostApplicationBuilder builder = Builder(
            "Dike:Client:Endpoints=old",
            "Dike:Client:MaxFrameBytes=1MB",
            "ConnectionStrings:Dike=a:1,b:2; timeout = 2s; MaxInFlight=7; Token=abc==; Tls:TrustedCa=ca.pem;");
        builder.Services.Configure<DikeClientOptions>(options => options.MaxInFlight = 8);
        using IHost host = builder.AddDikeClient().AddDikeClient().Build();

        DikeClientOptions read = host.Services.GetRequiredService<IOptions<DikeClientOptions>>().Value;

        Assert.Equal(("a:1,b:2", TimeSpan.FromSeconds(2), 8), (Assert.Single(read.Endpoints), read.Timeout, read.MaxInFlight));
        Assert.Equal((1 << 20, "abc==", "ca.pem"), (read.MaxFrameBytes, read.Token, read.Tls.TrustedCa));
    }

    [Theory]
    [InlineData(Secret, null, $"Dike:Cluster:Secret={Secret}")]
    [InlineData($"{Secret},2{Secret}", null, $"Dike:Cluster:Secret:0={Secret}", $"Dike:Cluster:Secret:1=2{Secret}")]
    [InlineData($"2{Secret}", null, $"Dike:Cluster:Secret={Secret}", $"Dike:Client:Secret=2{Secret}")]
    [InlineData($"{Secret},2{Secret}", null, $"ConnectionStrings:Dike=a,b;Secret={Secret},2{Secret};Timeout=2s")]
    [InlineData(null, Secret, $"Dike:Clients:billing:Secret={Secret}")]
    [InlineData(null, Secret, $"ConnectionStrings:billing=Secret={Secret};Endpoints=a")]
    public void Secret_OfTheNodes_ReachesOnlyTheDefaultClient(string? ofDefault, string? ofNamed, params string[] settings)
    {
        using IHost host = Builder(settings).AddDikeClient().AddDikeClient("billing").Build();

        var read = host.Services.GetRequiredService<IOptionsMonitor<DikeClientOptions>>();

        Assert.Equal((ofDefault, ofNamed), (read.CurrentValue.Secret, read.Get("billing").Secret));
    }

    [Theory]
    [InlineData("Dike:Cluster:Secret=", "Dike:Cluster:Secret is empty")]
    [InlineData("Dike:Client:Secret=hidden", "Dike:Client:Secret is too short")]
    [InlineData("ConnectionStrings:Dike=a;Secret=", "ConnectionStrings:Dike:Secret is empty")]
    [InlineData($"ConnectionStrings:Dike=a;{Secret}", "part 2")]
    [InlineData($"ConnectionStrings:Dike=Endpoints=a,Secret={Secret}", "part 1")]
    [InlineData("Dike:Client:Timeout=1s", "Endpoints.*Dike:Client and ConnectionStrings:Dike")]
    [InlineData("Dike:Client:Endpoint=a", "Dike:Client:Endpoint is no setting")]
    [InlineData("Dike:Client=a;Token=hidden", "a section takes no value")]
    [InlineData("ConnectionStrings:Dike=a;Timeout=5", "ConnectionStrings:Dike:Timeout is '5'")]
    [InlineData("ConnectionStrings:Dike=a;Token=x;hidden", "part 3")]
    [InlineData("ConnectionStrings:Dike=Endpoints=a,Token=hidden", "part 1")]
    [InlineData("ConnectionStrings:Dike=a;Token=hidden", "without TLS")]
    public async Task WrongSetting_FailsTheStart_AndShowsNoSecret(string setting, string expected)
    {
        using IHost host = Builder(setting).AddDikeClient().Build();

        var error = await Assert.ThrowsAsync<DikeConfigurationException>(() => host.StartAsync());

        Assert.Matches(expected, error.Message);
        Assert.DoesNotMatch("hidden", error.Message);
    }

    [Fact]
    public async Task BesideANode_OnlyANamedClientIsAllowed()
    {
        using var directory = new TemporaryDirectory();
        string[] settings =
            ["Dike:Node:Listen=127.0.0.1:0", $"Dike:Node:DataDirectory={directory.Path}", "Dike:Clients:other:Endpoints=never-called"];
        using IHost unnamed = Builder(settings).AddDikeClient().AddDike(_ => { }).Build();
        using IHost named = Builder(settings).AddDikeClient("other").AddDike(_ => { }).Build();

        Assert.Matches("give that client a name", (await Assert.ThrowsAsync<DikeConfigurationException>(() => unnamed.StartAsync())).Message);
        await named.StartAsync();
        await named.StopAsync();
    }

    [Fact]
    public async Task WithoutAHost_TheProviderDisposesTheClient()
    {
        IDikeClient dike;
        await using TestCluster cluster = TestCluster.Make(1);
        IServiceCollection added = new ServiceCollection().AddDikeClient(client => client.Endpoints.Add(cluster.Addresses[0]));
        using (ServiceProvider services = added.BuildServiceProvider())
        {
            dike = services.GetRequiredService<IDikeClient>();
        }

        await Assert.ThrowsAsync<ObjectDisposedException>(() => dike.Tally("k").ReadAsync());
    }

    private static HostApplicationBuilder Builder(params string[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(settings);
        return builder;
    }
}
