using System.Collections.Concurrent;
using Dike.Node.Identity;

namespace Dike.Node.Network;

/// <summary>
/// Which start of each peer is sending to this node. A snapshot of a running node looks like its restart, except that the original keeps
/// sending. Safe from any thread.
/// </summary>
internal sealed class RunningPeers(NodePlatform platform)
{
    /// <summary>A host that lost power leaves its connections open, so a silent one must stop counting.</summary>
    private const long SilenceMs = 5_000;

    private readonly ConcurrentDictionary<ulong, Sender> _senders = new();

    public Sender Add(PeerStart peer) => _senders[peer.Incarnation] = new Sender(peer) { HeardMs = platform.MonotonicMs };

    public void Remove(Sender sender) => _senders.TryRemove(new(sender.Start.Incarnation, sender));

    /// <summary>Why this start must wait, or null.</summary>
    public string? Refuse(PeerStart peer) =>
        _senders.TryGetValue(peer.Incarnation, out Sender? other) && other.Start.StartId != peer.StartId
        && platform.MonotonicMs - other.HeardMs < SilenceMs
            ? $"node '{peer.Name}' is still connected from another process. If that lasts, this one runs on a copy of its data directory: "
                + "stop it. To copy a cluster, use 'dike backup create' and 'dike backup restore'"
            : null;

    internal sealed class Sender(PeerStart start)
    {
        public PeerStart Start => start;

        public long HeardMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
    }
}
