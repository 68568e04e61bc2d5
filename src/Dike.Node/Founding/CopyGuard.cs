using System.Net.Sockets;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Transport;
using Dike.Wire;

namespace Dike.Node.Founding;

/// <summary>
/// Stops a node that runs on a copy of a live node's data directory. It asks who is at the address that the cluster map has for this node,
/// with a handshake that changes nothing there.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="files">Its data directory.</param>
/// <param name="addresses">Its peers' addresses.</param>
/// <param name="limits">For the connection.</param>
/// <param name="bound">The address that it listens at, where no other node can be.</param>
internal sealed class CopyGuard(LocalNode local, NodeFiles files, MemberAddresses addresses, TransportLimits limits, string bound)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private bool IsOutside => !addresses.TrustsMap || !local.HasPeer;

    /// <exception cref="DikeConfigurationException">The original answers.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        NodeIdentity self = local.Identity;
        Guid cluster = local.DurableClusterId;
        if (local.Exchanger!.Maps.Of(cluster)?.Layout is not { Nodes.Length: > 1 } layout
            || layout.FindNode(self.Name)?.Address is not { Length: > 0 } saved
            || saved == bound
            || await AskAsync(saved, cancellationToken).ConfigureAwait(false) is not { } there
            || there.Incarnation != self.Incarnation)
        {
            return;
        }

        // A node that is still loading its data names no cluster. One that descends from this start is itself the copy.
        bool isOriginal = (there.ClusterId == cluster || there.ClusterId == Guid.Empty) && !there.EarlierStarts.Contains(self.StartId);
        if (there.StartId == self.StartId)
        {
            addresses.Met(self.Name, saved);
        }
        else if (isOriginal)
        {
            var mark = new CopyMark(cluster, saved);
            mark.Write(files.Directory);
            throw mark.Refuse(files.Directory);
        }
    }

    /// <summary>Checks again whenever the node is outside its cluster: the original may have been restarting, or out of reach.</summary>
    /// <remarks>It makes a guard for each check, because a damaged node can come back as a new incarnation.</remarks>
    public static async Task WatchAsync(Func<CopyGuard> makeGuard, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
            if (makeGuard() is { IsOutside: true } guard)
            {
                await guard.CheckAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<Welcome?> AskAsync(string address, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(Patience, local.Platform.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            IConnection connection = await local.Platform.ConnectAsync(address, limits, either.Token).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false))
            {
                var receiver = new OutboundConnection(local.Platform);
                connection.Start(receiver);
                connection.Send(local.MakeHello(ConnectionRole.Founding));
                return await receiver.HelloAnswer.WaitAsync(either.Token).ConfigureAwait(false) as Welcome;
            }
        }
        catch (Exception error) when (error is SocketException or IOException or TimeoutException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
