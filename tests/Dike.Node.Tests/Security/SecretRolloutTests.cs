using Dike.Node.Tests.Running;
using static Dike.Node.Tests.Security.SecretTests;

namespace Dike.Node.Tests.Security;

/// <summary>Rolling restarts that change how nodes trust each other, while a client writes without a pause.</summary>
public sealed class SecretRolloutTests
{
    private const int Keys = 4;

    private Action<DikeNodeOptions> _configure = static _ => { };
    private long _acknowledged;

    [SlowFact]
    public async Task PlaintextCluster_GetsASecret_AndLosesNoCall()
    {
        await using TestCluster cluster = await StartAsync();

        await RollAsync(cluster, With(null), options => Protect(options, TlsMode.Allowed));
        await RollAsync(cluster, With(Old), options => Protect(options, TlsMode.Preferred));
        await RollAsync(cluster, With(Old), options => Protect(options, null));

        await RefusalAsync<DikeAccessDeniedException>(cluster, With(null));

        static void Protect(DikeNodeOptions options, TlsMode? mode)
        {
            options.Cluster.Secret = Old;
            options.Tls.Mode = mode;
        }
    }

    [SlowTheory]
    [InlineData($"{Old},{New}")]
    [InlineData($"{New},{Old}")]
    public async Task Secret_IsRotatedInTwoRestarts_AndLosesNoCall(string both)
    {
        _configure = options => options.Cluster.Secret = Old;
        await using TestCluster cluster = await StartAsync();

        await RollAsync(cluster, With(Old), options => options.Cluster.Secret = both);
        await RollAsync(cluster, With(New), options => options.Cluster.Secret = New);

        await RefusalAsync<DikeConfigurationException>(cluster, With(Old));
    }

    [SlowFact]
    public async Task Certificates_GiveWayToASecret_AndLoseNoCall()
    {
        using var ca = new TestAuthority();
        _configure = options => ca.Issue(options.Tls, options.Node.Name, DikeRole.Node);
        await using TestCluster cluster = await StartAsync();

        await RollAsync(cluster, ca.WithCertificate("shop", DikeRole.Client), _configure + AddSecret);
        await RollAsync(cluster, With(Old), options =>
        {
            AddSecret(options);
            options.Tls.TrustedCa = ca.RootPath;
        });
        await RollAsync(cluster, With(Old), AddSecret);

        static void AddSecret(DikeNodeOptions options) => options.Cluster.Secret = Old;
    }

    private Task<TestCluster> StartAsync() => TestCluster.StartAsync(3, (_, options) =>
    {
        options.StateMachines.OptionsOf("Tally").Partitions = 2;
        _configure(options);
    });

    private async Task RollAsync(TestCluster cluster, DikeClientOptions caller, Action<DikeNodeOptions> configure)
    {
        await using DikeClient dike = await DikeClient.ConnectAsync(cluster.Addresses, caller);
        using var stop = new CancellationTokenSource();
        Task load = Task.WhenAll(Enumerable.Range(0, Keys).Select(key => WriteAsync(dike, $"k{key}", stop.Token)));
        _configure = configure;
        try
        {
            for (int index = 0; index < 3; index++)
            {
                // While the second node is down, the quorum is one node with the old settings and one with the new.
                await cluster.StopNodeAsync(index);
                await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => AddAsync(dike, $"k{key}")));
                await cluster.StartAllAsync();
            }
        }
        finally
        {
            await stop.CancelAsync();
            await load;
        }

        long[] totals = await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => dike.Tally($"k{key}").ReadAsync()));
        Assert.Equal(_acknowledged, totals.Sum());
    }

    private async Task WriteAsync(DikeClient dike, string key, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await AddAsync(dike, key);
        }
    }

    private async Task AddAsync(DikeClient dike, string key)
    {
        await dike.Tally(key).AddAsync(1);
        Interlocked.Increment(ref _acknowledged);
    }
}
