namespace Dike.Migration;

/// <summary>The rule that Dike and a machine change in separate deploys, shared by nodes and the forecast of a deploy.</summary>
internal static class ReleaseRule
{
    /// <summary>The release that an assembly version of Dike belongs to. A patch changes no format, so it does not count.</summary>
    public static Version Of(Version assembly) => new(assembly.Major, assembly.Minor);

    /// <summary>Why the two changes do not belong in one deploy, and what to do.</summary>
    public static string Explain(string[] machines, Version release)
    {
        IEnumerable<string> settings = machines.Select(machine => $"Dike:StateMachines:{machine}:AcceptUpgrade");
        return $"This build upgrades Dike to {release} and also changes {string.Join(", ", machines)}. Once the feature level rises, the previous "
            + "build cannot return, even if that change is faulty. Deploy the new Dike with the previous code first. "
            + $"If the upgrade alone has changed the code's hashes, or needs the edit, set {string.Join(" and ", settings)} to {release}.";
    }
}
