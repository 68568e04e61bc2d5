using Dike.Node.Tests.Running;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Dike.Node.Tests.Hosting;

/// <summary>What a .NET developer expects of any library that is added to a host.</summary>
public sealed class ConventionTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Worker_RegisteredFirst_CallsFromItsConstructorToItsStop(bool isConcurrent)
    {
        HostApplicationBuilder builder = Builder();
        builder.Services.Configure<HostOptions>(options => options.ServicesStartConcurrently = options.ServicesStopConcurrently = isConcurrent);
        builder.Services.AddHostedService<Worker>();
        using IHost host = builder.AddDike(dike => dike.AddStateMachine<Tally>(machine => machine.Partitions = 1)).Build();

        await host.StartAsync();
        await host.StopAsync();

        Assert.Equal(111, host.Services.GetServices<IHostedService>().OfType<Worker>().Single().Sum);
    }

    [SlowFact]
    public async Task AddDike_TwiceAndWithConfigure_MakesOneNodeOfAll()
    {
        HostApplicationBuilder builder = Builder();
        builder.Services.Configure<DikeNodeOptions>(options => options.Node.Name = "from-code");
        builder.AddDike(dike => dike.AddStateMachine<Tally>(machine => machine.Partitions = 1));
        builder.AddDike(dike => dike.AddStateMachine<Faucet>());
        builder.Services.Configure<DikeNodeOptions>(options => options.StateMachines.OptionsOf("Faucet").Partitions = 1);
        using IHost host = builder.Build();

        await host.StartAsync();

        var dike = host.Services.GetRequiredService<IDikeClient>();
        Assert.Equal(1, await dike.Tally("k").AddAsync(1));
        Assert.Single(await dike.Faucet("k").PourAsync(1));
        Assert.Equal("from-code", Assert.Single((await dike.Admin.GetRoutingTableAsync()).Nodes).Name);
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(["dike", "live"], report.Entries["dike_live"].Tags);
        Assert.Equal(["dike", "ready"], report.Entries["dike_ready"].Tags);
    }

    [Fact]
    public void Section_AlsoBoundByTheApplication_ListsEachSeedOnce()
    {
        HostApplicationBuilder builder = Builder();
        string[] seeds = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
        builder.Configuration.AddInMemoryCollection(seeds.Select((seed, at) => KeyValuePair.Create($"Dike:Cluster:Seeds:{at}", (string?)seed)));
        builder.Services.Configure<DikeNodeOptions>(builder.Configuration.GetSection("Dike"));
        using IHost host = builder.AddDike(_ => { }).Build();

        Assert.Equal(seeds, host.Services.GetRequiredService<IOptions<DikeNodeOptions>>().Value.Cluster.Seeds);
    }

    [SlowFact]
    public async Task Host_DisposedWithoutAStop_FreesTheDataDirectory()
    {
        for (int start = 1; start <= 2; start++)
        {
            using IHost host = Builder().AddDike(dike => dike.AddStateMachine<Tally>(machine => machine.Partitions = 1)).Build();
            await host.StartAsync();
            Assert.Equal(start, await host.Services.GetRequiredService<IDikeClient>().Tally("k").AddAsync(1));
        }
    }

    private HostApplicationBuilder Builder()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Dike:Node:Name"] = "hosted",
            ["Dike:Node:Listen"] = "127.0.0.1:0",
            ["Dike:Node:DataDirectory"] = _directory.Path,
            ["Dike:Client:Timeout"] = "00:00:30",
        });
        return builder;
    }

    private sealed class Worker(IDikeClient dike) : IHostedService
    {
        private readonly ITally _tally = dike.Tally("k");
        private readonly Task _early = dike.Tally("k").AddAsync(1);

        public long Sum { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken) => Task.WhenAll(_early, _tally.AddAsync(10, cancellationToken));

        public async Task StopAsync(CancellationToken cancellationToken) => Sum = await _tally.AddAsync(100, cancellationToken);
    }
}
