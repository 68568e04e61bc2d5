using System.Collections.Concurrent;
using Dike.Node;
using Dike.Testing.Tests.Cli;
using Dike.Tests;

namespace Dike.Cli.Tests;

/// <summary>
/// One node with TLS, the admin "ops", the client "shop", and a rule that forbids the key "secret", and all to "guest" and the admin "auditor".
/// </summary>
public sealed class KioskNode : IAsyncLifetime
{
    private readonly RecordedCommandLine _files = new();
    private DikeNode? _node;

    public ConcurrentQueue<AccessRequest> Judged { get; } = [];

    /// <summary>Narrows the rule.</summary>
    public Func<AccessRequest, bool> Allows { get; init; } = _ => true;

    public IDikeClient Client => _node!.Client;

    public async ValueTask InitializeAsync()
    {
        await _files.RunAsync("certs", _files.Directory, "--nodes", "a", "--admins", "ops,auditor", "--clients", "shop,guest");
        await DeployAsync<Kiosk>();
    }

    public async Task DeployAsync<T>()
        where T : class, IStateMachine<T>
    {
        await RestartAsync(machines => machines.Add<T>(machine => machine.Partitions = 2).AddConsumer<T, KioskAudit>("audit"));
        await Client.Kiosk("first").StockAsync(1, TestContext.Current.CancellationToken);
    }

    public async Task RestartAsync(Action<StateMachineCollection>? register)
    {
        var options = new DikeNodeOptions
        {
            Node = { Name = "a", Listen = _node?.Address ?? Loopback.OfItsOwn(), DataDirectory = _files.PathOf("data") },
            Client = { Timeout = TimeSpan.FromMinutes(1) },
            Access = { ShowData = true },
            OpenStore = SmallJournal.Open,
        };
        Identify(options.Tls, "a");
        options.Access.Authorize = request =>
        {
            Judged.Enqueue(request);
            return request is { Key: not "secret", Caller: not ("guest" or "auditor") } && Allows(request);
        };
        register?.Invoke(options.StateMachines);
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        _node = await DikeNode.StartAsync(options, TestContext.Current.CancellationToken);
    }

    public string[] As(string name) =>
    [
        "--node", _node!.Address, "--timeout", "60", "--tls-ca", _files.PathOf("ca.crt"),
        "--tls-cert", _files.PathOf($"{name}.crt"), "--tls-key", _files.PathOf($"{name}.key"),
    ];

    public Task<DikeClient> ConnectAsync(string name)
    {
        var options = new DikeClientOptions { Timeout = TimeSpan.FromMinutes(1) };
        Identify(options.Tls, name);
        return DikeClient.ConnectAsync([_node!.Address], options, TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        _files.Dispose();
    }

    private void Identify(DikeTlsOptions tls, string name) => (tls.TrustedCa, tls.Certificate.Path, tls.Certificate.KeyPath) =
        (_files.PathOf("ca.crt"), _files.PathOf($"{name}.crt"), _files.PathOf($"{name}.key"));
}
