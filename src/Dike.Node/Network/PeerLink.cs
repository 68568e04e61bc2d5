using Dike.Node.Directory;
using Dike.Node.Shards;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>A link to a member over its connection.</summary>
internal sealed class PeerLink(IConnection connection, string peer, int peerLevel, FeatureGate features) : IPeerLink
{
    /// <inheritdoc/>
    public bool IsBehind => connection.IsBehind;

    /// <inheritdoc/>
    public bool Send(FrameKind kind, Action<WireWriter> writeBody)
    {
        // This node may learn of the level after the handshake, for example while it replays its log.
        if (peerLevel < features.Active)
        {
            connection.Abort("its build does not support the cluster's feature level");
            return false;
        }

        // Such a peer is down, so the groups send again when it comes up. A note is for a peer that was up, and is not sent again.
        if (kind is not (FrameKind.Heartbeat or FrameKind.NodeNote) && EarlierPeers.Includes(peerLevel) && !features.Earlier.IsAdmitted(peer))
        {
            return true;
        }

        return connection.Send(kind, writeBody);
    }

    /// <inheritdoc/>
    public void Abort(string reason) => connection.Abort(reason);
}
