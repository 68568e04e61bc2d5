using Dike.Node;

namespace Dike.Release;

/// <summary>The code hashes and schemas of the fairs' machines, as this build makes them.</summary>
internal static class FairTexts
{
    public static string CodeHashes => string.Concat(
        BuildTexts.HashesOf<Stall>(), BuildTexts.HashesOf<Lamp>(), BuildTexts.HashesOf<Booth>(), BuildTexts.HashesOf<Show>(),
        BuildTexts.HashesOf<Tab>(), BuildTexts.HashesOf<KeptTab>(), BuildTexts.HashesOf<HastyTab>(), BuildTexts.HashesOf<HastyKeptTab>());

    /// <summary>Also those of the clubs.</summary>
    public static string Schemas => BuildTexts.SchemasOf(
        FairNodes.AddMachines(new StateMachineCollection(), _ => { }).Add<Raffle>().Add<Member>().Add<Pass>().Add<Trip>().Add<Visa>());
}
