using Dike.Compatibility;

namespace Dike.Cli.Contracts;

/// <summary>What <c>contract diff</c> reports, for two output directories whose machines may be in any assembly.</summary>
internal static class BuildChanges
{
    public static IEnumerable<string> Between(string olderFolder, string newerFolder)
    {
        Dictionary<string, BuiltMachine> older = MachinesIn(olderFolder);
        Dictionary<string, BuiltMachine> newer = MachinesIn(newerFolder);
        return from machine in older.Keys.Union(newer.Keys).Order(StringComparer.Ordinal)
               from change in ChangesOf(machine, older.GetValueOrDefault(machine), newer.GetValueOrDefault(machine))
               select $"{machine}: {change}";
    }

    private static IEnumerable<string> ChangesOf(string machine, BuiltMachine? older, BuiltMachine? newer)
    {
        if (older is null || newer is null)
        {
            return [older is null ? "the machine is new" : "the new build lacks this machine"];
        }

        // The forecast repeats the lines about migration.
        string[] changes =
        [
            .. ContractDiff.Of(older.Schema.Sheet, newer.Schema.Sheet).Select(change => change.Text),
            .. BuildDiff.Of(machine, older, newer).Where(one => one.Verdict != BuildDiff.Migration).Select(one => one.Change),
        ];
        var forecast = new DeployForecast(older, newer);
        return changes.Length + forecast.Refusals.Length == 0 ? [] : [.. changes, .. forecast.Lines.Select(line => $"=> {line}")];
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
