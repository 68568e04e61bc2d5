using Dike.Compatibility;

namespace Dike.Cli.Contracts;

/// <summary>What <c>contract diff</c> reports, for two output directories whose machines may be in any assembly.</summary>
internal static class BuildChanges
{
    private const string Lacks = "the new build lacks this machine";

    public static IEnumerable<string> Between(string olderFolder, string newerFolder)
    {
        Dictionary<string, BuiltMachine> older = MachinesIn(olderFolder);
        Dictionary<string, BuiltMachine> newer = MachinesIn(newerFolder);
        bool hasNew = newer.Keys.Except(older.Keys).Any();
        return from machine in older.Keys.Union(newer.Keys).Order(StringComparer.Ordinal)
               from change in ChangesOf(machine, older.GetValueOrDefault(machine), newer.GetValueOrDefault(machine), hasNew)
               select $"{machine}: {change}";
    }

    private static IEnumerable<string> ChangesOf(string machine, BuiltMachine? older, BuiltMachine? newer, bool hasNew)
    {
        if (older is null)
        {
            return ["the machine is new"];
        }

        if (newer is null)
        {
            return hasNew ? [Lacks, $"=> {DeployForecast.OfLost(machine)}"] : [Lacks];
        }

        // The forecast repeats the lines about migration.
        string[] changes =
        [
            .. ContractDiff.OfBuilds(older.Schema.Sheet, newer.Schema.Sheet).Select(change => change.Text),
            .. BuildDiff.Of(machine, older, newer).Where(one => one.Verdict != BuildDiff.Migration).Select(one => one.Change),
        ];
        var forecast = new DeployForecast(older, newer);
        return changes.Length == 0 && !forecast.HasNews ? [] : [.. changes, .. forecast.Lines.Select(line => $"=> {line}")];
    }

    private static Dictionary<string, BuiltMachine> MachinesIn(string folder) => Directory.GetFiles(folder, "*.dll")
        .Where(file => Path.GetFileName(file) != "Dike.Node.dll")
        .Order(StringComparer.Ordinal)
        .SelectMany(MachinesOf)
        .DistinctBy(machine => machine.Key)
        .ToDictionary();

    private static Dictionary<string, BuiltMachine> MachinesOf(string assembly)
    {
        try
        {
            return BuiltMachine.AllIn(assembly, ContractSource.Read(assembly));
        }
        catch (UsageException)
        {
            // Most files are libraries without machines.
            return [];
        }
    }
}
