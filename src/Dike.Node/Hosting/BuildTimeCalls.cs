using Dike.Client;
using Dike.Node.Diagnostics;
using Dike.Node.Runtime;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Hosting;

/// <summary>
/// The calls of a host that a build has started, which has no node. They wait, because a background service that fails would stop the host.
/// </summary>
internal sealed class BuildTimeCalls(ILogger logger, CancellationToken started) : IStartupCalls
{
    private bool _hasWarned;

    public bool IsHostStopping => false;

    public bool IncludeCaller => false;

    /// <summary>It ignores the host's options, because the build machine may lack the certificates.</summary>
    public static DikeClient CreateClient(ILogger logger, NodePlatform platform, CancellationToken started)
    {
        // A call keeps the short default timeout only while the host has not started, and so may be waiting for it.
        var options = new DikeNodeOptions { Platform = platform, ExcusesDelay = _ => started.IsCancellationRequested };
        return OwnClients.CreateUnopened(options, () => Guid.Empty, maxInFlight: null, startup: new BuildTimeCalls(logger, started));
    }

    public string? RefuseEarlyCall()
    {
        if (!started.IsCancellationRequested && !Interlocked.Exchange(ref _hasWarned, true))
        {
            NodeLog.CalledTooEarly(logger, BuildTimeHost.Advice);
        }

        return null;
    }

    public bool Hold(string ring) => false;

    public string? RefuseHeldCall(TimeSpan age) => null;
}
