using System.Net.Sockets;
using Dike.Node.Diagnostics;
using Dike.Node.Identity;
using Dike.Node.Liveness;
using Dike.Node.Planning;
using Dike.Node.Shards;
using Dike.Transport;
using Dike.Wire;
using Microsoft.Extensions.Logging;

namespace Dike.Node.Network;

/// <summary>
/// Keeps the connection to one address on which this node sends: connects, says Hello, checks who answers, reports the link and its end to the
/// shard, and begins anew. Ends for good when the seed turns out to be this node itself.
/// </summary>
/// <remarks>Runs as a <see cref="PinnedFlow"/>, so every wait here and in what it calls must be a pinned one.</remarks>
internal sealed class PeerDialer(string seed, Acceptor acceptor, MemberAddresses addresses, TransportLimits limits, PeerBoots boots, ILogger logger)
{
    private const int LongestPauseMs = 1000;

    /// <summary>At 100 Mbit/s a heartbeat waits 20 to 40 ms behind as much; within a data centre it is no brake.</summary>
    private const int SendBufferBytes = 256 << 10;

    /// <summary>While a cluster is founded or restarted, refusals that pass are no news; one that comes again and again is.</summary>
    private const int RepeatsWorthALine = 4;

    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(5);

    private readonly TransportLimits _limits = limits with { SendBufferBytes = SendBufferBytes };
    private readonly NodePlatform _platform = acceptor.Local.Platform;
    private string _lastTrouble = "";
    private int _repeats;
    private IConnection? _current;

    /// <summary>Runs until it is cancelled, or has no link and is no longer wanted.</summary>
    public async Task RunAsync(Func<bool> isWanted, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(LongestPauseMs, _platform);
        for (bool isFirst = true; !cancellationToken.IsCancellationRequested && isWanted(); isFirst = false)
        {
            (string, int) before = (_lastTrouble, _repeats);
            bool isSpare = !isFirst && addresses.AreAllDialed(acceptor.Local.Identity.Name);
            DialEnd end = isSpare ? DialEnd.Failed : await DialAsync(cancellationToken).ConfigureAwait(false);
            addresses.Release(seed);
            if (before == (_lastTrouble, _repeats))
            {
                acceptor.Local.RefusedLinks.TryRemove(seed, out _);
            }

            if (end == DialEnd.IsSelf)
            {
                return;
            }

            await backoff.WaitAsync(wasLinked: end == DialEnd.WasLinked, cancellationToken).ConfigureAwait(false);
        }

        acceptor.Local.RefusedLinks.TryRemove(seed, out _);
    }

    /// <summary>Cuts the connection, as a crash would.</summary>
    public void Abort(string reason) => Volatile.Read(ref _current)?.Abort(reason);

    private async Task<DialEnd> DialAsync(CancellationToken cancellationToken)
    {
        long connected = boots.Moment;
        try
        {
            if (!await IdentifyAsync(cancellationToken).ConfigureAwait(false))
            {
                return DialEnd.Failed;
            }

            IConnection connection = await _platform.ConnectAsync(seed, _limits, cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _current, connection);
            await using (connection.ConfigureAwait(false))
            {
                using CancellationTokenRegistration stop = cancellationToken.Register(() => connection.Abort("the node stops"));
                return await LinkAsync(connection, connected).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is SocketException or IOException or TimeoutException)
        {
            // Nobody there or gone again: the usual state of a member that is down. It shows as down already; it is tried again.
            return DialEnd.Failed;
        }
        catch (DikeConfigurationException error)
        {
            // The options were checked at the start, so this is a seed that the check let through: the dialer must say so, and the node goes on without it.
            Complain(error.Message);
            return DialEnd.Failed;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return DialEnd.Failed;
        }
    }

    /// <summary>
    /// Exchanges maps, and finds out which node has the address: a Hello to a node that is linked at another address would cut that link.
    /// A node without a map does so only after a refusal, which may mean that the others have one.
    /// </summary>
    /// <returns>Whether to link.</returns>
    private async Task<bool> IdentifyAsync(CancellationToken cancellationToken)
    {
        LocalNode local = acceptor.Local;
        if (local.Exchanger!.Maps.Current is null && _lastTrouble.Length == 0)
        {
            return true;
        }

        MapExchange? answer = await local.Exchanger.AskAsync(seed, local.DurableClusterId, isJoining: false, cancellationToken).ConfigureAwait(false);
        if (answer?.ClusterId != local.DurableClusterId || local.Exchanger.Maps.Current is not { } map)
        {
            return answer is not null;
        }

        if (answer.Claim.Name == local.Identity.Name)
        {
            // Only a seed tells a node its own address. Another node may have advertised a loopback address.
            return local.Seeds.Contains(seed);
        }

        if (map.Nodes.Find(local.Identity.Name) is not { } self || map.Nodes.Retired.Contains(local.Identity.Incarnation))
        {
            return false;
        }

        if (self.Incarnation != local.Identity.Incarnation && NodeRules.Obstacle(map.Layout, self.Name) is { } obstacle)
        {
            Complain(obstacle);
            return false;
        }

        return map.Nodes.Find(answer.Claim.Name)?.Incarnation == answer.Claim.Incarnation && addresses.Claim(answer.Claim.Name, seed) is null;
    }

    private async Task<DialEnd> LinkAsync(IConnection connection, long connected)
    {
        var receiver = new OutboundConnection(_platform);
        connection.Start(receiver, hasOwnThread: true);
        connection.Send(acceptor.Local.MakeHello(ConnectionRole.Peer));
        Frame answer = await receiver.HelloAnswer.WaitPinnedAsync(HelloTimeout, _platform.Time).ConfigureAwait(false);
        ClusterMembership membership = acceptor.Local.Membership!;
        if (answer is not Welcome welcome)
        {
            Complain(((Refused)answer).Reason);
            return DialEnd.Failed;
        }

        NodeIdentity self = acceptor.Local.Identity;
        if (welcome.NodeName == self.Name && welcome.Incarnation == self.Incarnation)
        {
            addresses.Set(self.Name, seed);
            return DialEnd.IsSelf;
        }

        RosterLink? admitted = null;
        string? refusal = HandshakeRule.RefuseWelcome(welcome, membership)
            ?? HandshakeRule.RefuseLevel(welcome.NodeName, welcome.Extensions, acceptor.Local)
            ?? acceptor.Open(welcome.NodeName, welcome.Incarnation, () => Refuse(welcome, connected), connection.Abort, out admitted);
        if (refusal is not null)
        {
            Complain(refusal);
            return DialEnd.Failed;
        }

        int member = admitted!.Place;
        _repeats = 0;
        acceptor.Local.RefusedLinks.TryRemove(seed, out _);
        addresses.Set(welcome.NodeName, seed);
        var sender = new PeerLink(connection, welcome.NodeName, welcome.Extensions.FeatureLevel, acceptor.Local.Features);
        long link = acceptor.NextLink();
        acceptor.Queue.Post(new LinkOpened(member, welcome.Incarnation, LinkDirection.Outgoing, link, sender));
        acceptor.Local.CountLinks(1);
        try
        {
            await connection.Completion.WaitPinnedAsync().ConfigureAwait(false);
        }
        finally
        {
            acceptor.Local.CountLinks(-1);
            acceptor.Queue.Post(new LinkClosed(member, LinkDirection.Outgoing, link, "the connection to it broke"));
            acceptor.Local.Roster!.Close(admitted);
        }

        return DialEnd.WasLinked;
    }

    private string? Refuse(Welcome welcome, long connected) =>
        acceptor.RefuseStart(PeerStart.Of(welcome), connected)
        ?? (addresses.Claim(welcome.NodeName, seed) is { } other
            ? $"node '{welcome.NodeName}' answers there and at {other}; list every node once in Dike:Cluster:Seeds"
            : null);

    private void Complain(string reason)
    {
        _repeats = reason == _lastTrouble ? _repeats + 1 : 1;
        _lastTrouble = reason;
        if (_repeats >= RepeatsWorthALine && !Refused.IsTransient(reason))
        {
            acceptor.Local.RefusedLinks[seed] = reason;
        }

        if (_repeats == RepeatsWorthALine)
        {
            LogLevel level = Refused.IsTransient(reason) ? LogLevel.Debug : LogLevel.Warning;
            NodeLog.LinkRefused(logger, level, acceptor.Local.Identity.Name, seed, reason);
        }
    }

    private enum DialEnd
    {
        Failed,
        WasLinked,
        IsSelf,
    }
}
