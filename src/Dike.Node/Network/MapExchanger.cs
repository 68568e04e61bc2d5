using System.Net.Sockets;
using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Planning;
using Dike.Node.Shards;
using Dike.Node.Shards.Scaling;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>Both ends of a <see cref="MapExchange"/>. Safe from any thread.</summary>
internal sealed class MapExchanger(
    LocalNode local, NodeOptions options, MapStore maps, MemberAddresses addresses, ShardQueue queue, TransportLimits limits)
{
    private const string NoMap = "the cluster has no map until its directory has had a quorum";

    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);

    private volatile MapExchange? _joinRequest;
    private volatile string? _lastCaller;

    public MapStore Maps => maps;

    /// <summary>Copies that ran by themselves have maps of a different history, and their addresses would draw clients to them.</summary>
    public required Func<PeerStart, bool> MayBeCopy { get; init; }

    /// <inheritdoc cref="DikeNodeOptions.GrowsWithoutSeeds"/>
    public bool GrowsWithoutSeeds { get; init; }

    /// <summary>The address of the member that last dialed this node while it joins. It may be the only live one that the node knows.</summary>
    public string[] Callers => _lastCaller is { } address ? [address] : [];

    public NodeClaim Claim()
    {
        string address = options.Advertise ?? addresses.Find(local.Identity.Name);
        return new(local.Identity.Name, local.Identity.Incarnation, MemberAddresses.IsUsable(address) ? address : "", options.Zone, IsJoining: false);
    }

    /// <summary>Afterwards both nodes have the newer of their maps.</summary>
    /// <returns>The answer, or null if there is none.</returns>
    public async Task<MapExchange?> AskAsync(string address, Guid clusterId, bool isJoining, CancellationToken cancellationToken)
    {
        ClusterMap? own = maps.Of(clusterId);
        var question = new MapExchange(clusterId, Claim() with { IsJoining = isJoining }, own?.Version ?? 0) { Dialed = address };
        _joinRequest = isJoining ? question : null;
        MapExchange? answer = await SendAsync(question, cancellationToken).ConfigureAwait(false);
        maps.Offer(answer?.Map, clusterId);
        if (answer?.ClusterId == clusterId)
        {
            addresses.Met(answer.Claim.Name, answer.Claim.Address);
        }

        return answer?.ClusterId == clusterId && answer.Version < question.Version
            ? await SendAsync(question with { Map = IfItFits(own) }, cancellationToken).ConfigureAwait(false)
            : answer;
    }

    /// <param name="asking">The node that the connection's Hello named.</param>
    /// <param name="question">What it asks.</param>
    /// <exception cref="InvalidFrameException">It speaks for another node.</exception>
    public MapExchange Answer(PeerStart asking, MapExchange question)
    {
        NodeClaim claim = question.Claim;
        if (claim.Name != asking.Name || claim.Incarnation == 0)
        {
            throw new InvalidFrameException($"node '{asking.Name}' makes a claim for another node, or without a data directory");
        }

        Guid cluster = local.DurableClusterId;
        bool hasAskedToJoin = cluster == Guid.Empty && (_joinRequest?.ClusterId == question.ClusterId || maps.Of(question.ClusterId) is not null);
        if (hasAskedToJoin && MemberAddresses.IsUsable(claim.Address))
        {
            _lastCaller = claim.Address;
        }

        if (question.ClusterId != cluster || cluster == Guid.Empty)
        {
            return new MapExchange(cluster, Claim(), 0);
        }

        bool isTwin = asking.Incarnation == local.Identity.Incarnation && asking.StartId != local.Identity.StartId;
        string? refusal = claim.IsJoining ? RefuseJoiner(claim.Name, maps.Of(cluster)) : null;
        if (!isTwin && !MayBeCopy(asking) && refusal is null)
        {
            Take(question, cluster);
        }

        // An empty node would dial the map's addresses, and join the cluster that this one was copied from.
        ClusterMap? map = question.Version > 0 || addresses.TrustsMap ? maps.Of(cluster) : null;
        return new MapExchange(cluster, Claim(), map?.Version ?? 0)
        {
            Map = map?.Version > question.Version ? IfItFits(map) : null,
            Obstacle = refusal ?? (local.Features.Reached < FeatureLevels.Layout ? NoMap : ""),
        };
    }

    /// <summary>A single seed of a cluster of one is that node itself, however it is spelled.</summary>
    private string? RefuseJoiner(string name, ClusterMap? map)
    {
        bool isMember = map is null ? local.Membership?.IndexOf(name) >= 0 : map.Layout.FindNode(name) is not null;
        bool namesOthers = local.Seeds.Length > 1 || (local.Seeds is [var only] && map?.Layout.Nodes.Length > 1 && only != Claim().Address);
        if (isMember || namesOthers || GrowsWithoutSeeds)
        {
            return null;
        }

        return $"node '{local.Identity.Name}' lets no node join, because its Dike:Cluster:Seeds names no other node. After a lost disk, it would "
            + "bootstrap a second, empty cluster. List the addresses of all nodes in its seeds, and restart it";
    }

    private void Take(MapExchange question, Guid cluster)
    {
        NodeClaim claim = question.Claim;
        maps.Offer(question.Map, cluster);
        if (Claim().Address.Length == 0)
        {
            addresses.Set(local.Identity.Name, question.Dialed);
        }

        if (maps.Of(cluster)?.Nodes.Find(claim.Name)?.Incarnation == claim.Incarnation)
        {
            addresses.Announce(claim.Name, claim.Address);
        }
        else if (local.Membership is not null)
        {
            queue.Post(new ClaimReceived(claim));
        }
    }

    private ClusterMap? IfItFits(ClusterMap? map) => map?.Bytes.Length <= limits.MaxFrameBytes - FrameLimits.MaxMessageBytes ? map : null;

    private async Task<MapExchange?> SendAsync(MapExchange question, CancellationToken cancellationToken)
    {
        try
        {
            IConnection connection = await local.Platform.ConnectAsync(question.Dialed, limits, cancellationToken).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false))
            {
                var receiver = new OutboundConnection(local.Platform);
                connection.Start(receiver, hasOwnThread: true);
                connection.Send(local.MakeHello(ConnectionRole.Founding));
                Frame hello = await receiver.HelloAnswer.WaitPinnedAsync(AskTimeout, local.Platform.Time, cancellationToken)
                    .ConfigureAwait(false);
                if (hello is not Welcome welcome)
                {
                    string obstacle = ((Refused)hello).Reason;
                    return new MapExchange(Guid.Empty, new NodeClaim("", 0, "", "", IsJoining: false), 0) { Obstacle = obstacle };
                }

                connection.Send(FrameKind.MapExchange, question.Write);
                byte[] body = await receiver.FoundingAnswer.WaitPinnedAsync(AskTimeout, local.Platform.Time, cancellationToken)
                    .ConfigureAwait(false);
                MapExchange answer = MapExchange.Read(body);
                return MayBeCopy(PeerStart.Of(welcome)) ? answer with { Map = null } : answer;
            }
        }
        catch (Exception error) when (error is SocketException or IOException or TimeoutException or InvalidFrameException)
        {
            return null;
        }
    }
}
