using Dike.Client;
using Dike.Wire;

namespace Dike.Testing.Simulation;

/// <summary>Brings a cluster up, as people do: all nodes are started, the rings are created, and then every group must find a leader.</summary>
internal static class ClusterStart
{
    private const long LongestUs = 30_000_000;

    /// <summary>Runs the world until its groups are led.</summary>
    /// <returns>Why they are not, or null.</returns>
    public static string? Run(SimulatedWorld world)
    {
        world.DrawKeys();
        foreach (SimulatedNode node in world.Nodes)
        {
            world.Time.In(world.Random.Next(200_000), () => world.Revive(node));
        }

        bool isCreated = false;
        void Create() => world.Clients[0].Begin(
            new CreateRingRequest(PlanRings.Partitioned, "simulated", world.Plan.Groups, world.Sizes.Founded) { Timeout = TimeSpan.FromSeconds(5) },
            (reply, error) =>
            {
                isCreated = error is null && reply is RingCreated;
                if (!isCreated)
                {
                    world.Time.In(200_000, Create);
                }
            });
        world.Time.In(1_000_000, world.Plan.SharesLog ? new SharedRingCreator(world, () => isCreated = true).Advance : Create);
        bool Leads() => world.Rings.Logs.All(group => world.Observer.LeaderOf(group) >= 0);
        return world.Time.Run(LongestUs, () => world.Failure is not null || (isCreated && Leads() && world.Sizes.AreReached()))
            ? world.Failure
            : "The cluster did not come up within 30 s, before any fault.";
    }
}
