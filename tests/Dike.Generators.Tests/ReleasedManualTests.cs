using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;

namespace Dike.Generators.Tests;

/// <summary>Compiles the examples of the last release's manual with today's build, as <see cref="ManualTests"/> does with today's.</summary>
public sealed class ReleasedManualTests
{
    private static readonly Dictionary<string, string[]> Released = DocsPage.Read("tests/Release/Data/7b06f86-manual.txt")
        .Split("=== ", StringSplitOptions.RemoveEmptyEntries)
        .ToDictionary(page => page[..page.IndexOf('\n', StringComparison.Ordinal)], page => DocsPage.BlocksIn(page));

    /// <summary>
    /// The rules that a page's examples break: those that it showed as wrong, and those that today's build refuses on purpose.
    /// Each of the latter needs an upgrade step in the changelog.
    /// </summary>
    private static readonly Dictionary<string, string[]> BrokenRules = new()
    {
        ["docs/guides/determinism.md"] = ["DIKE0001"],
        ["docs/guides/procedures.md"] = ["DIKE0144"],
    };

    /// <summary>The lower tiers leave a page to <see cref="ManualTests"/> while that compiles the same examples.</summary>
    public static TheoryData<string> Pages { get; } =
        [.. Released.Keys.Where(page => Tier.IsFull || BrokenRules.ContainsKey(page) || !IsUnchanged(page))];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Pages))]
    public async Task Examples_OfTheLastRelease_BreakOnlyTheListedRules(string page)
    {
        Diagnostic[] found = await ManualTests.ProblemsAsync(ManualTests.ProjectOf(page, name => Released[name]));

        IEnumerable<string> rules = found.Select(diagnostic => diagnostic.Id).Distinct().Order(StringComparer.Ordinal);
        Assert.True(
            rules.SequenceEqual(BrokenRules.GetValueOrDefault(page, [])),
            $"For the released {page} the compiler prints:\n{string.Join('\n', found.AsEnumerable())}");
    }

    private static bool IsUnchanged(string page) => DocsPage.All.Contains(page) && DocsPage.Blocks(page).SequenceEqual(Released[page]);
}
