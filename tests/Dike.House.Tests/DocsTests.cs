using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Dike.House.Tests;

/// <summary>The pages may not promise what is not there: commands, anchors, names of tests, links.</summary>
public sealed partial class DocsTests
{
    private static IEnumerable<string> Pages => Repository.Files.Where(path => path.EndsWith(".md", StringComparison.Ordinal));

    [Fact]
    public void Readme_ShellBlocks_HoldExactlyTheTwoCommands()
    {
        string[] commands =
        [
            .. ShellBlock().Matches(Repository.Read("README.md")).SelectMany(block => block.Groups["text"].Value.Split('\n'))
                .Select(line => line.Split('#')[0].Trim()).Where(line => line.Length > 0),
        ];

        Assert.Equal(["dotnet run --project samples/Arithmetic", "dotnet test"], commands);
    }

    [Fact]
    public void Readme_MachineAndCall_StandInATest()
    {
        string code = WithoutIndentation(Repository.Read("tests/Dike.EndToEnd.Tests/QuickStartTests.cs"));
        string[] blocks = [.. CodeBlock().Matches(Repository.Read("README.md")).Select(block => WithoutIndentation(block.Groups["text"].Value))];

        // FirstStepsTests runs the last block.
        Assert.Equal(4, blocks.Length);
        Verdict.NoViolations(
            blocks[..^1].Where(block => !code.Contains(block.Split("using Dike;")[^1].Trim(), StringComparison.Ordinal))
                .Select(block => $"README.md: not in QuickStartTests.cs:\n{block}"));
    }

    [Theory]
    [InlineData("docs/operations/dashboard.md")]
    [InlineData("src/Dike.Templates/content/README.md")]
    public void Dashboard_Example_StandsInATest(string page)
    {
        string code = WithoutIndentation(Repository.Read("tests/Dike.TestCluster.Tests/Web/DashboardExampleTests.cs"));
        string[] blocks = [.. CodeBlock().Matches(Repository.Read(page)).Select(block => WithoutIndentation(block.Groups["text"].Value))];

        Assert.NotEmpty(blocks);
        Assert.All(blocks, block => Assert.Contains(block, code, StringComparison.Ordinal));
    }

    [Fact]
    public void Errors_EveryCode_HasTheAnchorItsHelpLinkNames()
    {
        string page = Repository.Read("docs/errors.md");
        string[] headings = [.. Heading().Matches(page).Select(match => match.Groups["text"].Value.Trim().ToLowerInvariant())];

        Verdict.NoViolations(
            EnumMembers("DikeErrorCode").Select(code => code.ToLowerInvariant())
                .Where(code => !headings.Contains(code, StringComparer.Ordinal) && !page.Contains($"id=\"{code}\"", StringComparison.Ordinal))
                .Select(code => $"docs/errors.md: no heading '{code}'."));
    }

    [Fact]
    public void Faults_EveryTestNamed_Exists()
    {
        HashSet<string> tests =
        [
            .. from file in Repository.SourcesBelow("tests")
               from method in file.Unit.DescendantNodes().OfType<MethodDeclarationSyntax>()
               where method.AttributeLists.SelectMany(list => list.Attributes)
                   .Any(attribute => attribute.Name.ToString() is "Fact" or "SlowFact" or "Theory" or "SlowTheory" or "SampledTheory")
               select $"{((BaseTypeDeclarationSyntax)method.Parent!).Identifier.ValueText}.{method.Identifier.ValueText}",
        ];
        string[] named = [.. TestName().Matches(Repository.Read("docs/internals/faults.md")).Select(match => match.Groups["name"].Value)];

        Assert.NotEmpty(named);
        Verdict.NoViolations(named.Where(name => !tests.Contains(name)).Select(name => $"docs/internals/faults.md: no test {name}."));
    }

    /// <summary>The faults of the original, and the weak spots of the Omni-Paxos library.</summary>
    [Theory]
    [InlineData("Z", 20)]
    [InlineData("O", 6)]
    public void Faults_AllOfAList_AreThere(string list, int count)
    {
        string page = Repository.Read("docs/internals/faults.md");

        Verdict.NoViolations(
            Enumerable.Range(1, count).Select(number => $"| {list}{number} |").Where(row => !page.Contains(row, StringComparison.Ordinal))
                .Select(row => $"docs/internals/faults.md: no row '{row}'."));
    }

    [Fact]
    public void Pages_EveryFileNamed_Exists() =>
        Verdict.NoViolations(
            from path in Repository.Files
            where path.StartsWith("docs/", StringComparison.Ordinal)
            from Match name in FileName().Matches(Repository.Read(path))
            let full = Path.Combine(Repository.Root, name.Groups["path"].Value)
            where !File.Exists(full) && !Directory.Exists(full)
            select $"{path}: there is no {name.Groups["path"].Value}.");

    [Fact]
    public void Links_EveryRelativeOne_LeadsSomewhere() =>
        Verdict.NoViolations(
            from path in Pages
            from Match link in MarkdownLink().Matches(Prose(path))
            let target = link.Groups["target"].Value
            where !target.Contains("://", StringComparison.Ordinal)
            where !Resolves(target.StartsWith('#') ? path + target : Path.Combine(Path.GetDirectoryName(path)!, target))
            select $"{path}: the link to {target} leads nowhere.");

    [Fact]
    public void Sources_EveryPageNamed_Exists() =>
        Verdict.NoViolations(
            from path in Repository.Files
            where Path.GetExtension(path) is ".cs" or ".csproj" or ".props" or ".targets" or ".md"
            from Match page in PagePath().Matches(Repository.Read(path))
            where !Resolves(page.Value)
            select $"{path}: there is no {page.Value}.");

    [Fact]
    public void Index_EveryPage_IsLinked() =>
        Verdict.NoViolations(
            from path in Pages
            where SiteTests.IsManualPage(path) && path != "docs/README.md"
            where !Repository.Read("docs/README.md").Contains($"]({path["docs/".Length..]})", StringComparison.Ordinal)
            select $"docs/README.md: no link to {path}.");

    [Theory]
    [InlineData("docs/errors.md#timeout", true)]
    [InlineData("docs/start/tutorial.md#1-create-the-project", true)]
    [InlineData("README.md#missing", false)]
    [InlineData("missing.md", false)]
    public void Resolves_Link_NeedsItsFileAndHeading(string link, bool expected) => Assert.Equal(expected, Resolves(link));

    /// <summary>Whoever is refused a start looks for the words of the message. In the tables three dots stand for what differs.</summary>
    [Fact]
    public void Runbook_EveryRefusalOfADirectory_IsThere()
    {
        Regex[] phrases =
        [
            .. from path in Pages
               where path.StartsWith("docs/operations/", StringComparison.Ordinal)
               from Match row in TableRow().Matches(Repository.Read(path))
               from Match phrase in Quoted().Matches(row.Groups["cell"].Value)
               where phrase.Groups["text"].Length > 10
               select new Regex(Regex.Escape(phrase.Groups["text"].Value).Replace(@"\.\.\.", ".+", StringComparison.Ordinal)),
        ];
        (SourceFile File, SyntaxNode Node, string Text)[] refusals =
        [
            .. from file in Repository.SourcesBelow("src")
               where !file.Path.StartsWith("src/Dike.Testing/", StringComparison.Ordinal)
               from node in file.Unit.DescendantNodes()
               where IsRefusal(node)
               let text = TextOf(node)
               where text.Any(char.IsLetter)
               select (file, node, text),
        ];

        Assert.True(refusals.Length > 20, $"{refusals.Length} refusals");
        Verdict.NoViolations(refusals.Where(refusal => !phrases.Any(phrase => phrase.IsMatch(refusal.Text))).Select(refusal => refusal.File.At(refusal.Node, $"no row of a runbook has the words of '{refusal.Text}'.")));
    }

    private static bool Resolves(string link) => link.Split('#') is [string page, string anchor]
        ? Repository.Exists(page) && Heading().Matches(Prose(page)).Any(heading => AnchorOf(heading.Groups["text"].Value) == anchor)
        : Path.Exists(Path.Combine(Repository.Root, link));

    /// <summary>The anchor that GitHub gives a heading.</summary>
    private static string AnchorOf(string heading) =>
        string.Concat(heading.Trim().ToLowerInvariant().Replace(' ', '-').Where(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_'));

    /// <summary>A page without its code blocks, where a shell comment would look like a heading.</summary>
    private static string Prose(string page) => string.Concat(Repository.Read(page).Split("```").Where((_, index) => index % 2 == 0));

    private static bool IsRefusal(SyntaxNode node) => node switch
    {
        ObjectCreationExpressionSyntax made => made.Type.ToString() is "LogDamagedException" or "LogReplayException",
        ImplicitObjectCreationExpressionSyntax made => made.FirstAncestorOrSelf<MethodDeclarationSyntax>()?.ReturnType.ToString() == "LogDamagedException",
        InvocationExpressionSyntax call => call.Expression.ToString() == "Refusal.Storage",
        _ => false,
    };

    /// <summary>What the first argument says, with a mark for each value.</summary>
    private static string TextOf(SyntaxNode node) => string.Concat(
        (node.ChildNodes().OfType<ArgumentListSyntax>().Single().Arguments.FirstOrDefault()?.DescendantNodes() ?? []).Select(part => part switch
        {
            InterpolatedStringTextSyntax text => text.TextToken.ValueText,
            InterpolationSyntax => "~",
            LiteralExpressionSyntax literal when literal.Ancestors().OfType<InterpolationSyntax>().FirstOrDefault() is null => literal.Token.ValueText,
            _ => "",
        }));

    private static string WithoutIndentation(string text) => string.Join('\n', text.Split('\n').Select(line => line.Trim()));

    private static IEnumerable<string> EnumMembers(string name) =>
        Repository.SourcesBelow("src").SelectMany(file => file.Unit.DescendantNodes().OfType<EnumDeclarationSyntax>())
            .Single(declaration => declaration.Identifier.ValueText == name).Members.Select(member => member.Identifier.ValueText);

    [GeneratedRegex(@"^```(?:sh|bash|shell|console)\n(?<text>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex(@"^```csharp\n(?<text>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"^#{1,4} (?<text>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^\|(?<cell>[^|]+)\|", RegexOptions.Multiline)]
    private static partial Regex TableRow();

    [GeneratedRegex("`(?<text>[^`]+)`")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"`(?<name>[A-Za-z0-9_]+Tests\.[A-Za-z0-9_]+)`")]
    private static partial Regex TestName();

    [GeneratedRegex(@"`(?<path>(?:src|tests|samples|generators|analyzers)/[\w./-]+\.\w+)`")]
    private static partial Regex FileName();

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex MarkdownLink();

    [GeneratedRegex(@"(?<![\w-]/?)docs/[\w/-]+\.md(?:#[\w-]+)?")]
    private static partial Regex PagePath();
}
