using Dike.Node.Directory;
using Dike.Node.Identity;
using Dike.Node.Network;
using Dike.Node.Planning;

namespace Dike.Node.Founding;

/// <summary>Gets a node's name into the cluster map, and the map onto the node. It asks all nodes, because only the leader acts.</summary>
internal sealed class Joiner(LocalNode local, SeedPoll seeds)
{
    /// <summary>One attempt.</summary>
    /// <returns>What the node still waits for, or null if it has a place.</returns>
    /// <exception cref="DikeConfigurationException">It cannot join.</exception>
    public async Task<string?> TryAsync(ClusterMembership cluster, CancellationToken cancellationToken)
    {
        MapExchanger exchanger = local.Exchanger!;
        NodeClaim self = exchanger.Claim();
        MapExchange?[] answers = await Task.WhenAll(
            seeds.Addresses.Select(address => exchanger.AskAsync(address, cluster.ClusterId, self.Address.Length > 0, cancellationToken)))
            .ConfigureAwait(false);
        string? obstacle = answers.Select(answer => answer?.Obstacle).FirstOrDefault(text => text?.Length > 0);
        if (exchanger.Maps.Of(cluster.ClusterId) is not { Layout: var layout })
        {
            // Before the first map, a founder's place is fixed, and there are no others.
            return obstacle is not null && cluster.IndexOf(self.Name) >= 0 ? null : obstacle ?? "waiting for the cluster map";
        }

        LayoutNode? known = layout.FindNode(self.Name);
        if (known?.Incarnation == self.Incarnation || layout.Retired.Contains(self.Incarnation))
        {
            return null;
        }

        string? refusal = NodeRules.Obstacle(layout, self.Name);
        if (known is not null)
        {
            return refusal;
        }

        refusal ??= self.Address.Length == 0 ? "it listens on all interfaces, and the others need one address. Set Dike:Node:Advertise" : null;
        return refusal is null
            ? obstacle ?? "waiting for the directory to admit it, which needs a quorum"
            : throw Refusal.Configuration($"Node '{self.Name}' cannot join cluster '{cluster.ClusterName}': {refusal}.");
    }
}
