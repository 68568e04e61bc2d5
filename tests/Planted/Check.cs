using System.Globalization;
using System.Text.RegularExpressions;

namespace Dike.Planted;

/// <summary>
/// What must catch a bug: a test class, as in <c>Dike.Node.Tests QueryTests</c>, one of its methods, as in <c>QueryTests.Name</c>,
/// or a bounded search, as in <c>Dike.Simulator outbox --shared-log --seeds 20</c>.
/// </summary>
/// <param name="Project">The project in <c>tests</c>.</param>
/// <param name="Selection">The tests, or the simulator's arguments.</param>
internal sealed partial record Check(string Project, string Selection)
{
    private const string Simulator = "Dike.Simulator";

    public bool IsSimulated => Project == Simulator;

    /// <summary>The program's arguments. It stops at the first failure, because each further one may wait for a timeout.</summary>
    public string[] Arguments => IsSimulated
        ? [.. Selection.Split(' '), Selection.StartsWith('-') ? "--no-shrink" : "--fail-fast"]
        : ["-noColor", "-stopOnFail", Selection.Contains('.', StringComparison.Ordinal) ? "-method" : "-class", $"*.{Selection}"];

    /// <exception cref="CatalogueException">The text has neither form.</exception>
    public static Check Parse(string text) => Form().Match(text) is { Success: true } match
        ? new Check(match.Groups["project"].Value, match.Groups["selection"].Value)
        : throw new CatalogueException($"'{text}' is no check. Write 'PROJECT CLASS[.METHOD]' or '{Simulator} [ARGUMENTS] --seeds N'.");

    /// <summary>What has failed in a run that has ended, or null.</summary>
    public string? FailureIn(ProcessResult run)
    {
        if (run.ExitCode == 0)
        {
            return null;
        }

        if ((IsSimulated ? FailedSeed() : FailedTest()).Match(run.Output) is { Success: true } failed)
        {
            return Spaces().Replace(failed.Value, " ").Trim();
        }

        // The simulator also exits with 1 if too few of its seeds count, which a short search can meet by chance.
        return IsSimulated && run.ExitCode == 1 ? null : $"Exit code {run.ExitCode}: {run.Output.Trim().Split('\n')[0].Trim()}";
    }

    /// <summary>The part of this check that a failed run has needed: a search ends at its first failing seed.</summary>
    public Check Through(ProcessResult failed)
    {
        if (!IsSimulated || FailedSeed().Match(failed.Output) is not { Success: true } seed)
        {
            return this;
        }

        long first = FirstSeed().Match(Selection) is { Success: true } from ? SeedOf(from) : 1;
        return this with { Selection = $"{Selection[..Selection.LastIndexOf(' ')]} {SeedOf(seed) - first + 1}" };
    }

    public override string ToString() => $"{Project} {Selection}";

    private static long SeedOf(Match match) => long.Parse(match.Groups["seed"].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"--from (?<seed>\d+)")]
    private static partial Regex FirstSeed();

    [GeneratedRegex(@"^((?<project>Dike\.Simulator) (?<selection>(\S+ )*--seeds \d+)|(?<project>\S+\.Tests) (?<selection>\w+(\.\w+)?))$")]
    private static partial Regex Form();

    [GeneratedRegex(@"Seed (?<seed>\d+) failed[^:]*:\s*.*")]
    private static partial Regex FailedSeed();

    [GeneratedRegex(@"\w+\.\w+(\(.*\))? \[FAIL\]\s*.*")]
    private static partial Regex FailedTest();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
