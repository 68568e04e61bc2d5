using Dike.Node.Directory;
using Dike.Node.Shards;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Network;

/// <summary>A link to a member over its connection.</summary>
internal sealed class PeerLink(IConnection connection, int peerLevel, FeatureGate features) : IPeerLink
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

        return connection.Send(kind, writeBody);
    }

    /// <inheritdoc/>
    public void Abort(string reason) => connection.Abort(reason);
}
