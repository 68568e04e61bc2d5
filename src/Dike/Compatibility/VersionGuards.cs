using System.Globalization;

namespace Dike.Compatibility;

/// <summary>What the generator knows of how a part of a machine's code keeps its old behaviour.</summary>
/// <param name="Name">As in <see cref="CodePart"/>.</param>
/// <param name="Newest">The highest version that it tells from the one before; 0 if it does not read the version.</param>
/// <param name="Hashes">Its hash, and those that it has without the members that were added for the newest version.</param>
internal sealed record PartGuard(string Name, int Newest, string[] Hashes);

/// <summary>Checks the claim of a raised <c>Version</c>: that the build gives older commands their old results. Pure.</summary>
internal static class VersionGuards
{
    /// <summary>The stored string begins with this, so tools find it without loading the assembly.</summary>
    public static string HeaderOf(string machine) => $"Dike.Guards.1 {machine}\n";

    public static string Format(string machine, IEnumerable<PartGuard> parts) => HeaderOf(machine) + string.Concat(
        parts.Select(part => $"{part.Name}\t{part.Newest.ToString(CultureInfo.InvariantCulture)}\t{string.Join("\t", part.Hashes)}\n"));

    /// <summary>The parts of the older build that the newer one may run differently. If there is one, the state is handed over.</summary>
    /// <param name="older">The hash of each part, by name.</param>
    /// <param name="newer">The same of the newer build.</param>
    /// <param name="olderVersion">The <c>Version</c> of the older build.</param>
    /// <param name="newerVersion">That of the newer build.</param>
    /// <param name="guards">Of the newer build. If its generator has left none, a raised version is believed.</param>
    public static string[] Unguarded(
        IReadOnlyDictionary<string, string> older, IReadOnlyDictionary<string, string> newer, int olderVersion, int newerVersion, string guards)
    {
        ILookup<string, PartGuard> known = Parse(guards).ToLookup(part => part.Name);
        return [.. older.Keys.Where(name => !IsSame(name) && !IsGuarded(name)).OrderBy(name => name, StringComparer.Ordinal)];

        bool IsSame(string name) => newer.TryGetValue(name, out string? hash) && hash == older[name];

        bool IsGuarded(string name) => newerVersion > olderVersion
            && (guards.Length == 0 || known[name].Any(part => part.Newest > olderVersion || HasOnlyGrown(part)));

        // The newer hash is another than the generator's if a library was swapped after the build.
        bool HasOnlyGrown(PartGuard part) => part.Hashes.Contains(older[part.Name]) && part.Hashes[0] == newer[part.Name];
    }

    private static IEnumerable<PartGuard> Parse(string guards) =>
        from line in guards.Split(['\n'], StringSplitOptions.RemoveEmptyEntries).Skip(1)
        let cells = line.Split('\t')
        select new PartGuard(cells[0], int.Parse(cells[1], CultureInfo.InvariantCulture), [.. cells.Skip(2)]);
}
