using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Groups;
using Dike.Node.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Dike.Node.Hosting;

/// <summary>
/// Runs a node with its host. It starts before other hosted services and stops after them, unless they outlast the
/// <see cref="StopCountdown"/>. A node that stops by itself fails the host: a process without its node would only answer health checks.
/// </summary>
internal sealed class HostedNode : IHostedLifecycleService, IAsyncDisposable, IDisposable
{
    // EX_CONFIG of sysexits.h. A supervisor can tell it from failures that a restart may cure.
    private const int RemovedExitCode = 78;

    private readonly IOptions<DikeNodeOptions> _options;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly IServiceProvider _services;
    private readonly Lazy<DikeClient> _client;
    private readonly Lazy<Task> _stop;
    private volatile DikeNode? _node;
    private volatile StopCountdown? _countdown;
    private volatile bool _hasHostBegun;
    private bool _hasLifecycle;
    private bool _isStopped;
    private volatile bool _isClientClosed;

    public HostedNode(IOptions<DikeNodeOptions> options, IHostApplicationLifetime lifetime, IServiceProvider services)
    {
        _services = services;
        _options = options;
        _lifetime = lifetime;
        _client = new Lazy<DikeClient>(CreateClient);
        _stop = new Lazy<Task>(StopOnceAsync);
    }

    /// <summary>Makes the host run the node. A test cluster removes it.</summary>
    public static ServiceDescriptor Registration { get; } = ServiceDescriptor.Singleton<IHostedService, HostedNode>(static provider =>
    {
        // A host resolves its services when it starts, and their constructors may already call.
        HostedNode hosted = provider.GetRequiredService<HostedNode>();
        hosted._hasHostBegun = true;
        StartupCalls.MarkCaller();
        return hosted;
    });

    public DikeNodeOptions Options => _options.Value;

    /// <summary>The running node, or null before the start and after the stop.</summary>
    public DikeNode? Node => Volatile.Read(ref _isStopped) ? null : _node;

    /// <summary>The host's client, or null after the stop. Before the start its calls wait.</summary>
    public IDikeClient? Client => _isClientClosed ? null : _client.Value;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _hasLifecycle = true;
        return StartNodeAsync(cancellationToken);
    }

    // Some hosts know only IHostedService.
    public Task StartAsync(CancellationToken cancellationToken) => _hasLifecycle ? Task.CompletedTask : StartNodeAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _countdown?.Begin();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => _hasLifecycle ? Task.CompletedTask : StoppedAsync(cancellationToken);

    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        // A request that outlasts the shutdown timeout has cancelled the token. That must not make Run throw.
        await DisposeAsync().ConfigureAwait(false);
        if (_node is { Completion.IsFaulted: true } failed && !IsRemoval(failed.Completion.Exception.InnerException))
        {
            // Thrown out of the host's Run, because a Main that returns a number overrides Environment.ExitCode.
            await failed.Completion.ConfigureAwait(false);
        }
    }

    /// <summary>Also reached without a stop, when another service fails the host's start.</summary>
    public ValueTask DisposeAsync() => new(_stop.Value);

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>The host waits for it even after the shutdown timeout, because the next build needs the node's snapshots.</summary>
    private async Task StopOnceAsync()
    {
        Volatile.Write(ref _isStopped, true);
        if (_node is { } node && _countdown is { } countdown)
        {
            countdown.End();
            node.BeginStop(countdown.Left);
            await node.DisposeAsync().ConfigureAwait(false);
        }

        // Only now, because the effects and consumers that the node has waited for may call the cluster.
        _isClientClosed = true;
        if (_client.IsValueCreated)
        {
            await _client.Value.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static bool IsRemoval(Exception? error) => error is DikeConfigurationException { IsRemoval: true };

    private DikeClient CreateClient()
    {
        if (BuildTimeHost.IsCurrent)
        {
            ILogger logger = _services.GetService<ILoggerFactory>()?.CreateLogger(NodeLog.Category) ?? NullLogger.Instance;
            return BuildTimeCalls.CreateClient(logger, NodePlatform.Default, _lifetime.ApplicationStarted);
        }

        DikeNodeOptions options = _options.Value;
        DevSettings.Check(options, Environment.GetEnvironmentVariable);
        OptionsCheck.Validate(options);

        // The node's start loads the certificates again, and the client uses those.
        options.Certificates?.Dispose();
        var startup = new StartupCalls(_lifetime, options, () => _node?.Monitor.Rings) { HasBegun = () => _hasHostBegun };
        Func<bool>? waitsLong = options.Cluster.WaitForRestore ? () => _node?.RestoreGate?.IsShut != false && startup.IncludeCaller : null;
        return OwnClients.CreateUnopened(options, () => _node?.ClusterId ?? Guid.Empty, maxInFlight: null, waitsLong, startup);
    }

    private async Task StartNodeAsync(CancellationToken cancellationToken)
    {
        // A build must not take the node's port and directory, or join a cluster.
        if (BuildTimeHost.IsCurrent)
        {
            return;
        }

        DikeClient client = _client.Value;
        CancellationToken started = _lifetime.ApplicationStarted;
        _options.Value.HostPhase = () => _countdown?.Left < _options.Value.MaxStopDelay / 2 ? HostPhase.Stopping
            : started.IsCancellationRequested ? HostPhase.Running
            : HostPhase.Starting;
        DikeNode node;
        try
        {
            node = await DikeNode.StartAsync(_options.Value, cancellationToken).ConfigureAwait(false);
        }
        catch (DikeConfigurationException error) when (error.IsRemoval)
        {
            ClusterLog.Dismissed(CreateLogger(), _options.Value.Node.Name, error.Message);
            FailHost(error);
            return;
        }

        _countdown = new StopCountdown(_options.Value.MaxStopDelay, _options.Value.Platform.Time);
        _node = node;
        client.Open(OwnClients.EndpointsOf(_options.Value, node.AdvertisedAddress));
        _ = _countdown.RunAsync(client.CancelWaits, () => StopBeforeHost(node), _lifetime.ApplicationStopping);
        _ = node.Completion.ContinueWith(
            failed => FailHost(failed.Exception!.InnerException),
            CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
    }

    private void StopBeforeHost(DikeNode node)
    {
        if (!node.Completion.IsCompleted)
        {
            node.BeginStop(TimeSpan.Zero);
            NodeLog.StopsBeforeHost(CreateLogger(), node.Name, _options.Value.MaxStopDelay);
        }
    }

    private ILogger CreateLogger() => _options.Value.LoggerFactory?.CreateLogger(NodeLog.Category) ?? NullLogger.Instance;

    private void FailHost(Exception? error)
    {
        if (IsRemoval(error))
        {
            // A stop during the host's start would make Run throw a cancellation.
            Environment.ExitCode = RemovedExitCode;
            _lifetime.ApplicationStarted.Register(_lifetime.StopApplication);
            return;
        }

        Environment.ExitCode = 1;
        _lifetime.StopApplication();
    }
}
