using System.Collections.Concurrent;
using Dike.Node.Diagnostics;
using Dike.Node.Identity;
using Dike.Node.Security;
using Dike.Node.Shards;
using Dike.Storage;
using Dike.Transport;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Network;

/// <summary>
/// The listening side of a node: takes connections, lets each say Hello within a time, keeps them until they end, and writes the one log line that a
/// refused or hostile one is worth. Lives as long as the node.
/// </summary>
internal sealed class Acceptor(LocalNode local, PeerBoots boots, ShardQueue queue, Router router, ILogger logger, Action<Exception> onFailed)
{
    private readonly ConcurrentDictionary<IConnection, (long Number, InboundConnection Inbound)> _connections = new();
    private readonly OnceLog _refusals = new();
    private long _lastLink;
    private volatile bool _isEnded;

    public LocalNode Local => local;

    public Misfits Misfits { get; } = new(local);

    public RunningPeers Running { get; } = new(local.Platform);

    public ShardQueue Queue => queue;

    public Router Router => router;

    public ReaderThreads Readers { get; } = new();

    public required ConnectionGate Gate { get; init; }

    /// <summary>What the calls of one client may hold on this node, in bytes.</summary>
    public long MaxConnectionInFlightBytes { get; init; } = ConnectionBudget.DefaultMaxBytes;

    /// <summary>Now, in the time of <see cref="PeerBoots"/>.</summary>
    public long Moment => boots.Moment;

    /// <summary>A number for a link between nodes, never used twice by this process.</summary>
    public long NextLink() => Interlocked.Increment(ref _lastLink);

    /// <summary>Takes over an accepted connection.</summary>
    public void OnAccepted(IConnection connection)
    {
        var inbound = new InboundConnection(connection, this);
        _connections.TryAdd(connection, (NextLink(), inbound));
        Gate.OnAccepted(connection);
        connection.Start(inbound, hasOwnThread: true);
        _ = WatchAsync(connection, inbound);
        if (_isEnded)
        {
            connection.Abort("the node has stopped"); // Accepted while the others were being closed.
        }
    }

    /// <summary>Why whoever sent this Hello is refused, or null. Logged here, once for each reason.</summary>
    /// <param name="hello">What was said.</param>
    /// <param name="connected">The <see cref="Moment"/> at which its connection was accepted.</param>
    /// <param name="cut">Ends the connection.</param>
    /// <param name="link">The link that counts from now on, if this is a member; to be closed in the roster.</param>
    public string? Refuse(Hello hello, long connected, Action<string> cut, out RosterLink? link)
    {
        link = null;
        string? refusal = HandshakeRule.Refuse(hello, local);
        Misfits.Note(hello, isRefused: refusal is not null);
        if (refusal is null && hello.Role == ConnectionRole.Peer && !HandshakeRule.IsOwn(hello, local))
        {
            refusal = Open(hello.NodeName, hello.Incarnation, () => RefusePeer(hello, connected), cut, out link);
        }

        // A cluster that is not founded yet refuses everybody for a moment: no news.
        if (refusal is not null && !Refused.IsTransient(refusal) && local.Membership is not null && _refusals.IsNew(refusal))
        {
            // A member that brings another cluster's data directory stays out until somebody puts its own back.
            bool isLasting = hello.Role == ConnectionRole.Peer && hello.ClusterId != Guid.Empty && hello.ClusterId != local.Membership.ClusterId;
            NodeLog.HelloRefused(logger, isLasting ? LogLevel.Error : LogLevel.Warning, local.Identity.Name, hello.NodeName.Length > 0 ? $"'{hello.NodeName}'" : "a client", refusal);
        }

        return refusal;
    }

    /// <summary>Why this process of a member does not count, or null. One that counts is noted durably.</summary>
    public string? RefuseStart(PeerStart peer, long connected) => (boots.Contradicts(peer) ? null : Running.Refuse(peer))
        ?? boots.Refuse(peer.Name, peer.Incarnation, peer.Boot, peer.StartId, connected, peer.Earlier);

    public bool MayBeCopy(PeerStart peer) => boots.Contradicts(peer) || Running.Refuse(peer) is not null;

    /// <summary>Lets a member in, as <see cref="Roster.Open"/> does. A full disk refuses it for now; one that fails ends the node, whichever side has connected.</summary>
    public string? Open(string name, ulong incarnation, Func<string?> refuse, Action<string> cut, out RosterLink? link)
    {
        try
        {
            return local.Roster!.Open(name, incarnation, refuse, cut, out link);
        }
        catch (DiskFullException error)
        {
            // Whoever was refused tries again, and by then there may be space.
            link = null;
            return $"this node cannot note who '{name}' is now: {error.Message}";
        }
        catch (IOException error)
        {
            onFailed(error);
            link = null;
            return "this node has a failing disk and stops";
        }
    }

    public void OnClosed(IConnection connection, string reason, bool hasSentFrame)
    {
        _connections.TryRemove(connection, out _);
        Gate.OnClosed(connection);
        if (connection.IsHostile)
        {
            NodeMetrics.HostileConnections.Add(1, NodeMetrics.Node(local.Identity.Name));

            // Load balancers and scanners probe ports with other protocols.
            LogLevel level = hasSentFrame ? LogLevel.Warning : LogLevel.Debug;
            NodeLog.HostileConnection(logger, level, local.Identity.Name, connection.RemoteAddress, reason);
        }
        else
        {
            NodeLog.ConnectionEnded(logger, local.Identity.Name, connection.RemoteAddress, reason);
        }
    }

    /// <summary>Sends a frame that answers no request to every client, in the order in which they connected.</summary>
    public void TellClients(Frame frame)
    {
        foreach ((_, InboundConnection client) in _connections.Values.Where(one => one.Inbound.IsClient).OrderBy(one => one.Number))
        {
            client.Answer(frame);
        }
    }

    /// <summary>Closes all connections after sending what is queued.</summary>
    public Task CloseAllAsync(string reason)
    {
        _isEnded = true;
        return Task.WhenAll(_connections.Keys.Select(connection => connection.CloseAsync(reason)));
    }

    /// <summary>Cuts all connections, as a crash would.</summary>
    public void AbortAll(string reason)
    {
        _isEnded = true;
        foreach (IConnection connection in _connections.Keys)
        {
            connection.Abort(reason);
        }
    }

    private string? RefusePeer(Hello hello, long connected)
    {
        string? refusal = RefuseStart(PeerStart.Of(hello), connected);
        if (refusal is null)
        {
            local.OnPeer?.Invoke(hello);
        }

        return refusal;
    }

    private async Task WatchAsync(IConnection connection, InboundConnection inbound)
    {
        try
        {
            TimeSpan timeout = Gate.HandshakeTimeout;
            if (!await EndsWithinAsync(connection.Completion, timeout, local.Platform.Time).ConfigureAwait(false) && !inbound.IsHandshaken)
            {
                connection.Abort($"no Hello within {timeout.TotalSeconds} s (Dike:Limits:HandshakeTimeout)");
            }

            await connection.Completion.ConfigureAwait(false);
        }
        catch (OutOfMemoryException error)
        {
            MemoryLog.Exhausted(logger, local.Identity.Name, "closed a connection", error);
        }
#pragma warning disable CA1031 // The connection is closed already; what its receiver threw is a bug of ours and must be seen.
        catch (Exception error)
#pragma warning restore CA1031
        {
            NodeLog.ReceiverFailed(logger, local.Identity.Name, connection.RemoteAddress, error);
        }
    }

    internal static async Task<bool> EndsWithinAsync(Task task, TimeSpan time, TimeProvider clock)
    {
        // The task may end just after the wait has timed out, so only the task itself says what happened.
        await task.WaitAsync(time, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
