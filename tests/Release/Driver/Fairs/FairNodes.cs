using System.Globalization;
using Dike.Node;
using Microsoft.Extensions.Configuration;

namespace Dike.Release;

/// <summary>Applies <see cref="NodeSetup.Fairs"/>, which needs the API of release 0.5.</summary>
internal static class FairNodes
{
    private static readonly string[] Rings =
    [
        nameof(Stall), nameof(Lamp), nameof(Booth), nameof(Show), nameof(Tab), nameof(KeptTab), nameof(HastyTab), nameof(HastyKeptTab), "dike.unique",
    ];

    /// <summary>Gives the whole process a decimal comma. A node must replay <see cref="Stall.Label"/> in the culture that first ran it.</summary>
    public static void UseGermanCulture() => CultureInfo.DefaultThreadCurrentCulture = CultureInfo.GetCultureInfo("de-DE");

    public static void Configure(DikeNodeOptions options, NodeSetup setup)
    {
        if (!setup.HasFlag(NodeSetup.Clubs))
        {
            ClubNodes.ConfigureShared(options, setup);
        }

        Action<StateMachineOptions> ring = ClubNodes.Ring();
        AddMachines(options.StateMachines, ring);
        SetRent(options, "4.90");
    }

    public static StateMachineCollection AddMachines(StateMachineCollection machines, Action<StateMachineOptions> ring) => machines
        .Add<Stall>(ring).Add<Lamp>(ring).Add<Booth>(ring).Add<Show>(ring)
        .Add<Tab>(ring).Add<KeptTab>(ring).Add<HastyTab>(ring).Add<HastyKeptTab>(ring);

    public static void SetRent(DikeNodeOptions options, string rent) => options.StateMachines.OptionsOf(nameof(Stall)).Settings =
        new ConfigurationBuilder().AddInMemoryCollection([new("Stall:Rent", rent)]).Build().GetSection("Stall");

    /// <summary>The nodes create their rings after they have started.</summary>
    public static Task RingsAsync(IDikeClient client) => Expect.EventuallyAsync(
        async () => !Rings.Except((await client.Admin.GetRoutingTableAsync()).Rings.Select(ring => ring.Name)).Any(), "the rings of the fairs");
}
