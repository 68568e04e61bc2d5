using System.Text.RegularExpressions;

namespace Dike.House.Tests;

/// <summary>The navigation of the documentation site. <c>.ci/site</c> checks that the site builds.</summary>
public sealed partial class SiteTests
{
    private static string[] Navigation => [.. Entry().Matches(Repository.Read("docs/toc.yml")).Select(entry => entry.Groups["page"].Value)];

    [Fact]
    public void Navigation_EveryPage_IsListed() =>
        Verdict.NoViolations(
            from path in Repository.Files
            where IsManualPage(path) && !Navigation.Contains(path["docs/".Length..], StringComparer.Ordinal)
            select $"docs/toc.yml: no entry for {path}.");

    [Fact]
    public void Navigation_Order_IsThatOfTheManual()
    {
        IEnumerable<string> contents = PageLink().Matches(Repository.Read("docs/README.md")).Select(link => link.Groups["page"].Value);

        Assert.Equal(["README.md", .. contents.Distinct(StringComparer.Ordinal)], Navigation);
    }

    /// <summary>The folder <c>docs/site</c> holds what only the site has.</summary>
    internal static bool IsManualPage(string path) =>
        path.StartsWith("docs/", StringComparison.Ordinal)
        && !path.StartsWith("docs/site/", StringComparison.Ordinal)
        && path.EndsWith(".md", StringComparison.Ordinal);

    [GeneratedRegex(@"href: (?<page>\S+)")]
    private static partial Regex Entry();

    [GeneratedRegex(@"\]\((?<page>\w[\w/-]*\.md)[#)]")]
    private static partial Regex PageLink();
}
