using Dike.Client;
using Dike.Node.Directory;
using Dike.Node.Shards;
using Dike.Wire;

namespace Dike.Node.Runtime;

/// <summary>
/// Refuses a machine its first ring while a ring with data has lost its machine. The new one may be the old one renamed, and would start empty.
/// Safe from any thread.
/// </summary>
internal sealed class LostRings(NodeParts parts, Func<RoutingTable> routes)
{
    public const string Code = "machine-lost";

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The answer that refuses a request, or null. It completes at once if this node has the machines of all rings.</summary>
    public async Task<RingCreated?> RefuseAsync(CreateRing request)
    {
        RoutingTable table = routes();
        if (table.Version == RoutingTable.Empty.Version)
        {
            return new RingCreated(request.Correlation, CallStatus.NoQuorum, Outcome.NotApplied, "", "It has not caught up with the directory.");
        }

        // A node that has both machines shows that they are two.
        RingRoute[] lost =
        [
            .. table.Rings.Where(ring =>
                parts.Options.StateMachines.Find(ring.Machine) is null && !parts.Builds.HasBoth(ring.Machine, request.Machine)),
        ];
        if (lost.Length == 0 || table.Rings.Any(ring => ring.Machine == request.Machine || ring.Name == request.Name))
        {
            return null;
        }

        IReadOnlyList<NodeStatus> nodes = await AskAsync().ConfigureAwait(false);
        ILookup<int, GroupStatus> replicas = nodes.SelectMany(node => node.Groups).ToLookup(replica => replica.Group);
        if (Array.Find(lost, ring => ring.Partitions.Any(partition => replicas[partition.Group].Any(HasData))) is { } used)
        {
            return new RingCreated(request.Correlation, CallStatus.Rejected, Outcome.NotApplied, Code, LostRing.Blocks(used, request.Machine));
        }

        // A majority has every decided command.
        return Array.Find(lost, ring => ring.Partitions.Any(one => 2 * replicas[one.Group].Count(IsEmpty) <= one.Members.Length)) is { } unknown
            ? new RingCreated(request.Correlation, CallStatus.NoQuorum, Outcome.NotApplied, "", LostRing.Blocks(unknown, request.Machine))
            : null;
    }

    private static bool HasData(GroupStatus replica) =>
        replica.Version > 0 || (replica.Problem is { } problem && DroppedMachine.IsCauseOf(problem) && !DroppedMachine.IsEmpty(problem));

    private static bool IsEmpty(GroupStatus replica) =>
        replica is { Role: <= GroupRole.Leader, Problem: null } || DroppedMachine.IsEmpty(replica.Problem);

    private async Task<IReadOnlyList<NodeStatus>> AskAsync()
    {
        string address = parts.Addresses.Find(parts.Files.Identity.Name);
        DikeClient client = OwnClients.Create(parts.Options, address, () => parts.Local.DurableClusterId, ClusterLayout.MaxNodes);
        await using (client.ConfigureAwait(false))
        {
            try
            {
                return await ((AdminClient)client.Admin).WithTimeout(StatusTimeout).GetStatusAsync().ConfigureAwait(false);
            }
            catch (DikeException)
            {
                // Then no ring is known to be empty, and the caller asks again.
                return [];
            }
        }
    }
}
