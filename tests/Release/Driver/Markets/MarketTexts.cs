using Dike.Node;

namespace Dike.Release;

/// <summary>The code hashes and schemas of the markets' machines, as this build makes them.</summary>
internal static class MarketTexts
{
    public static string CodeHashes => string.Concat(
        BuildTexts.HashesOf<Ware>(), BuildTexts.HashesOf<Receipt>(), BuildTexts.HashesOf<Purse>(), BuildTexts.HashesOf<Voucher>(),
        BuildTexts.HashesOf<Folder>(), BuildTexts.HashesOf<Seating>(), BuildTexts.HashesOf<Loan>(), BuildTexts.HashesOf<Tally>());

    public static string Schemas => BuildTexts.SchemasOf(MarketNodes.AddMachines(new StateMachineCollection()).Add<Tally>());
}
