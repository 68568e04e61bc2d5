using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Dike.Planted;

/// <summary>All planted bugs, as bugs.json lists them.</summary>
/// <param name="Canary">An obvious bug, which runs first. If it is not caught, the tool or the simulator is broken.</param>
/// <param name="Bugs">The bugs.</param>
internal sealed record Catalogue(string Canary, IReadOnlyList<Bug> Bugs)
{
    /// <summary>Where the catalogue is, from the top of the repository.</summary>
    public const string File = "tests/Planted/bugs.json";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Strict) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    /// <exception cref="CatalogueException">The JSON is no sound catalogue.</exception>
    public static Catalogue Parse(string json)
    {
        Catalogue catalogue;
        try
        {
            catalogue = JsonSerializer.Deserialize<Catalogue>(json, Json) ?? throw new CatalogueException($"{File}: empty.");
        }
        catch (JsonException error)
        {
            throw new CatalogueException($"{File}: {error.Message}");
        }

        return catalogue.Faults().FirstOrDefault() is { } fault ? throw new CatalogueException($"{File}: {fault}") : catalogue;
    }

    /// <summary>The canary, then the bugs whose ids begin with one of the prefixes. No prefix chooses all.</summary>
    /// <exception cref="CatalogueException">A prefix chooses nothing.</exception>
    public IReadOnlyList<Bug> Choose(IReadOnlyCollection<string> prefixes)
    {
        if (prefixes.FirstOrDefault(prefix => !Bugs.Any(bug => Begins(bug, prefix))) is { } unknown)
        {
            throw new CatalogueException($"No bug's id begins with '{unknown}'. See {File}.");
        }

        return [.. CanaryFirst(Bugs).Where(bug => bug.Id == Canary || prefixes.Count == 0 || prefixes.Any(prefix => Begins(bug, prefix)))];
    }

    /// <summary>The canary, then others up to the count. Each commit draws its own.</summary>
    public IReadOnlyList<Bug> Sample(int count, string commit)
    {
        return [.. CanaryFirst(Bugs.OrderBy(Rank, StringComparer.Ordinal)).Take(count)];

        string Rank(Bug bug) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(commit + bug.Id)));
    }

    private static bool Begins(Bug bug, string prefix) => bug.Id.StartsWith(prefix, StringComparison.Ordinal);

    private IEnumerable<Bug> CanaryFirst(IEnumerable<Bug> bugs) => bugs.OrderBy(bug => bug.Id != Canary);

    private IEnumerable<string> Faults()
    {
        if (Bugs.All(bug => bug.Id != Canary))
        {
            yield return $"the canary '{Canary}' is none of the bugs.";
        }

        foreach ((string id, int count) in Bugs.CountBy(bug => bug.Id).Where(same => same.Value > 1))
        {
            yield return $"{count} bugs are called '{id}'.";
        }

        foreach (Bug bug in Bugs)
        {
            if (bug.Places.FirstOrDefault(place => !place.Replace.Contains(Bug.Placeholder, StringComparison.Ordinal)) is { } place)
            {
                yield return $"bug '{bug.Id}' would always be active in {place.File}: its replacement must hold {Bug.Placeholder}.";
            }
        }
    }
}
