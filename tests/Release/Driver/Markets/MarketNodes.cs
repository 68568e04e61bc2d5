using Dike.Node;

namespace Dike.Release;

/// <summary>Applies the parts of a <see cref="NodeSetup"/> that need the API of release 0.6. All these rings share one log.</summary>
internal static class MarketNodes
{
    private static readonly string[] Rings =
        [nameof(Ware), nameof(Receipt), nameof(Purse), nameof(Voucher), nameof(Folder), nameof(Seating), nameof(Loan), "dike.unique"];

    public static void Configure(DikeNodeOptions options, NodeSetup setup)
    {
        AddMachines(options.StateMachines);
        if (!setup.HasFlag(NodeSetup.Clubs))
        {
            ClubNodes.ConfigureShared(options, setup);
        }

        if (setup.HasFlag(NodeSetup.FormerTallies))
        {
            options.StateMachines.AddRing<FormerTally>().AddRing<Lamp>();
        }

        if (setup.HasFlag(NodeSetup.Tallies))
        {
            options.StateMachines.AddRing<Tally>();
        }
    }

    public static StateMachineCollection AddMachines(StateMachineCollection machines) =>
        machines.AddRing<Ware>().AddRing<Receipt>().AddRing<Purse>().AddRing<Voucher>().AddRing<Folder>().AddRing<Seating>().AddRing<Loan>();

    /// <summary>The nodes create their rings after they have started.</summary>
    public static Task RingsAsync(IDikeClient client) => Expect.EventuallyAsync(
        async () => !Rings.Except((await client.Admin.GetRoutingTableAsync()).Rings.Select(ring => ring.Name)).Any(), "the rings of the markets");
}
