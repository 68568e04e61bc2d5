using System.Diagnostics;

namespace Dike.Planted;

/// <summary>One run of the tool: the build, the canary, then bug after bug, with a line for each.</summary>
/// <param name="Only">Prefixes of ids; none for all bugs.</param>
/// <param name="Sample">The size of a sample, in place of <paramref name="Only"/>.</param>
/// <param name="BuildsOnly">Whether it ends after the build.</param>
/// <param name="Limit">How long one check may run.</param>
internal sealed record PlantedRun(IReadOnlyCollection<string> Only, int? Sample, bool BuildsOnly, TimeSpan Limit)
{
    private const int ReasonLength = 200;

    /// <returns>Whether every chosen bug was caught.</returns>
    /// <exception cref="CatalogueException">The catalogue does not fit, or the canary was not caught.</exception>
    public async Task<bool> RunAsync(string repository, CancellationToken cancellationToken)
    {
        string file = Path.Combine(repository, Catalogue.File);
        var catalogue = Catalogue.Parse(File.Exists(file)
            ? await File.ReadAllTextAsync(file, cancellationToken)
            : throw new CatalogueException($"There is no {file}. Run the tool at the top of the repository."));
        var copy = new PlantedCopy(repository, cancellationToken);
        string commit = await copy.CommitAsync();
        IReadOnlyList<Bug> bugs = Sample is { } count ? catalogue.Sample(count, commit) : catalogue.Choose(Only);
        if (Sample is not null)
        {
            Console.WriteLine($"The sample of commit {commit}. Repeat it: {CommandFor(bugs)}");
        }

        var watch = Stopwatch.StartNew();
        await copy.BuildAsync(catalogue.Bugs, bugs.Select(bug => Check.Parse(bug.Check).Project).Distinct());
        Console.WriteLine($"Built the copy in {watch.Elapsed.TotalSeconds:F0} s.");
        if (BuildsOnly)
        {
            return true;
        }

        watch.Restart();
        List<Bug> missed = await MissedAsync(bugs, new Judge((check, bug) => copy.RunAsync(check, bug, Limit)), catalogue.Canary);
        Console.WriteLine($"Caught {bugs.Count - missed.Count} of {bugs.Count} bugs in {watch.Elapsed.TotalSeconds:F0} s, at commit {commit}.");
        if (missed.Count > 0)
        {
            Console.WriteLine($"Repeat the missed ones: {CommandFor(missed)}");
        }

        return missed.Count == 0;
    }

    private static async Task<List<Bug>> MissedAsync(IReadOnlyList<Bug> bugs, Judge judge, string canary)
    {
        List<Bug> missed = [];
        foreach (Bug bug in bugs)
        {
            var watch = Stopwatch.StartNew();
            (bool isCaught, string reason) = await judge.JudgeAsync(bug);
            string shown = isCaught && reason.Length > ReasonLength ? reason[..ReasonLength] : reason;
            Console.WriteLine($"{(isCaught ? "caught" : "MISSED")} {bug.Id,-42} {watch.Elapsed.TotalSeconds,3:F0} s  {shown}");
            if (!isCaught)
            {
                missed.Add(bug.Id != canary ? bug : throw new CatalogueException("The canary was missed, so other results would prove nothing."));
            }
        }

        return missed;
    }

    private static string CommandFor(IEnumerable<Bug> bugs) =>
        $"dotnet run --project tests/Planted -- --only {string.Join(' ', bugs.Select(bug => bug.Id))}";
}
