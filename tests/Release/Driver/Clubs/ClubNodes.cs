using Dike.Node;

namespace Dike.Release;

/// <summary>Applies <see cref="NodeSetup.Clubs"/>, which needs the API of release 0.4.</summary>
internal static class ClubNodes
{
    /// <summary>More than the stored data has, so that only its first stage is in a snapshot.</summary>
    private const int RareSnapshots = 65_536;

    public static void Configure(DikeNodeOptions options, NodeSetup setup)
    {
        options.StateMachines.Add<Raffle>(Ring(partitions: 2)).AddConsumer<Raffle, Office.Press>(nameof(Office.Press))
            .Add<Member>(Ring()).Add<Pass>(Ring()).Add<Trip>(Ring()).Add<Visa>(Ring());
        ConfigureShared(options, setup);
    }

    /// <summary>What the fairs need too.</summary>
    public static void ConfigureShared(DikeNodeOptions options, NodeSetup setup)
    {
        if (setup.HasFlag(NodeSetup.KeepsLogTail))
        {
            NodeHost.SetInternal(options, nameof(NodeHost.SnapshotEverySlots), RareSnapshots);
        }

        options.Services = new Office(options.Services);
        options.StateMachines.AddUniqueValues(Ring());
    }

    /// <summary>The nodes create their rings after they have started.</summary>
    public static Task RingsAsync(IDikeClient client) => Expect.EventuallyAsync(
        async () =>
        {
            string[] rings = [nameof(Raffle), nameof(Member), nameof(Pass), nameof(Trip), nameof(Visa), "dike.unique"];
            RoutingTable table = await client.Admin.GetRoutingTableAsync();
            return !rings.Except(table.Rings.Select(ring => ring.Name)).Any();
        },
        "the rings of the clubs");

    public static Action<StateMachineOptions> Ring(int partitions = 1) => ring =>
    {
        ring.Partitions = partitions;
        ring.Replicas = ProcessCluster.Size;
        ShopNodes.KeepEvents(ring);
    };
}
