using System.Text.RegularExpressions;
using Dike.Analyzers.Rules;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests;

/// <summary>A rule is complete only with its page, its release line and its tests; whatever is missing is named here.</summary>
public sealed class DescriptorTests
{
    private static readonly DiagnosticDescriptor[] Descriptors =
        [.. new DiagnosticAnalyzer[] { new HandlerDeterminismAnalyzer(), new MachineShapeAnalyzer(), new ContractAnalyzer(), new HintAnalyzer(),
            new LargeStateAnalyzer(), new BlockAnalyzer() }
            .SelectMany(analyzer => analyzer.SupportedDiagnostics).Distinct()];

    public static TheoryData<string> Rules { get; } = [.. Descriptors.Select(descriptor => descriptor.Id)];

    [Theory]
    [MemberData(nameof(Rules))]
    public void Rule_IsComplete(string id)
    {
        DiagnosticDescriptor rule = Descriptors.Single(descriptor => descriptor.Id == id);
        string releases = string.Concat(
            Directory.GetFiles(Repository.PathOf("analyzers/Dike.Analyzers"), "AnalyzerReleases.*.md").Select(File.ReadAllText));
        Assert.Matches(
            $@"{id} \| {rule.Category} \| {rule.DefaultSeverity} \| (\S+ \| \w+ \| )?{Regex.Escape(rule.Title.ToString(null))}\n", releases);
        Assert.True(rule.IsEnabledByDefault);
        Assert.NotEmpty(rule.Description.ToString(null));

        Assert.Equal($"{DocsAddress.Root}analyzers/rules/{id}{DocsAddress.Extension}", rule.HelpLinkUri);
        string page = File.ReadAllText(Repository.PathOf($"analyzers/rules/{id}.md"));
        Assert.StartsWith($"# {id}: {rule.Title}\n", page, StringComparison.Ordinal);
        Assert.All(["## Wrong", "## Why", "## Right", "## When to suppress"], heading => Assert.Contains(heading, page, StringComparison.Ordinal));

        Assert.Contains($"| [{id}](", File.ReadAllText(Repository.PathOf("docs/reference/diagnostics.md")), StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(Repository.PathOf("analyzers/Dike.Analyzers/Rules"), id + "_*.cs"));
        Assert.NotNull(typeof(DescriptorTests).Assembly.GetType($"Dike.Analyzers.Tests.Rules.{id}Tests"));
    }

    public static TheoryData<string> RulesOfHandlers { get; } =
        [.. Descriptors.Where(descriptor => descriptor.Category != RuleCategory.Contract).Select(descriptor => descriptor.Id).Where(id => id is "DIKE0006" or "DIKE0007" or "DIKE0018" || string.CompareOrdinal(id, "DIKE0030") >= 0)
            .Where(id => id is not (DIKE0069_GeneratedCodeUnseen.Id or DIKE0075_CouldBeStateCollection.Id or DIKE0077_ByteOrderIsUsed.Id))];

    /// <summary>These pages show members of a machine, or converters beside one: the wrong ones are reported on just the lines that say so, the right ones not at all.</summary>
    [SlowTheory]
    [MemberData(nameof(RulesOfHandlers))]
    public async Task Page_ItsExamples_AreTrue(string id)
    {
        string page = await File.ReadAllTextAsync(Repository.PathOf($"analyzers/rules/{id}.md"), TestContext.Current.CancellationToken);
        page = id == DIKE0074_LineEndingInLiteral.Id ? page.ReplaceLineEndings("\r\n") : page;
        if (id is DIKE0081_HandlerCallsEffect.Id or DIKE0082_RequestIsLost.Id or DIKE0110_ReplyCommandInvalid.Id)
        {
            // These call generated methods.
            await Task.WhenAll(page.Split("```csharp").Skip(1).Select(block => MarkedLines.AssertAsync(Verify.InMachine(block.Split("```")[0]))));
            return;
        }

        if (id is DIKE0100_WorkflowInvalid.Id or DIKE0101_ForeignAwait.Id or DIKE0103_CompensationSkipped.Id
            or DIKE0104_RaceLoserGoesOn.Id or DIKE0105_BlockIsUnclear.Id or DIKE0106_CancelSwallowed.Id or DIKE0107_RefusalSwallowed.Id
            or DIKE0165_ValidationBypassed.Id
            or DIKE0134_WorkflowStateWritten.Id or DIKE0135_ValidatorWrites.Id or DIKE0140_ProcedureCallInvalid.Id
            or DIKE0141_ProcedureContextEscapes.Id or DIKE0142_ProcedureInTransaction.Id or DIKE0143_RejectionCaught.Id
            or DIKE0144_LookUpCutShort.Id or DIKE0078_LazyTransactionCommands.Id)
        {
            await Task.WhenAll(page.Split("```csharp").Skip(1).Select(block => MarkedLines.AssertAsync(Verify.WithUsings(block.Split("```")[0]))));
            return;
        }

        const string Generated = "partial void OnRestored();";
        foreach (string example in page.Split("```csharp").Skip(1).Take(2).Select(block => block.Split("```")[0])
            .Select(code => id is DIKE0083_EventInvalid.Id or DIKE0085_AttributeIgnored.Id or DIKE0115_IndexInvalid.Id or DIKE0116_UniqueInvalid.Id
                ? Verify.WithUsings(code)
                : code.Contains("[assembly: S", StringComparison.Ordinal) ? Verify.WithUsings(code + "[StateMachine] partial class M;")
                : Verify.InMachine(Generated + code)))
        {
            Assert.Empty(AnalyzerRun.Compile(example).GetDiagnostics(TestContext.Current.CancellationToken).Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error));
            Assert.Equal(
                example.Split('\n').Index().Where(line => line.Item.TrimEnd().EndsWith("// " + id, StringComparison.Ordinal)).Select(line => (line.Index, id)),
                (await AnalyzerRun.DiagnosticsAsync(id == DIKE0064_CouldBeProven.Id ? AnalyzerRun.CompileWithProofs(example) : AnalyzerRun.Compile(example)))
                    .Select(said => (said.Location.GetLineSpan().StartLinePosition.Line, said.Id)).Order());
        }
    }

    [Fact]
    public void Pages_HaveARuleEach() => Assert.Equal(
        Descriptors.Select(descriptor => descriptor.Id + ".md").Order(StringComparer.Ordinal),
        Directory.GetFiles(Repository.PathOf("analyzers/rules")).Select(Path.GetFileName).Order(StringComparer.Ordinal));

    [Fact]
    public void Ids_AreUnique() => Assert.Distinct(Descriptors.Select(descriptor => descriptor.Id));
}
