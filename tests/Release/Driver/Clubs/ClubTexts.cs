namespace Dike.Release;

/// <summary>The code hashes of the clubs' machines, as this build makes them. Those of a workflow include its pin.</summary>
internal static class ClubTexts
{
    public static string CodeHashes => string.Concat(
        BuildTexts.HashesOf<Raffle>(), BuildTexts.HashesOf<Member>(), BuildTexts.HashesOf<Pass>(),
        BuildTexts.HashesOf<Trip>(), BuildTexts.HashesOf<Visa>());
}
