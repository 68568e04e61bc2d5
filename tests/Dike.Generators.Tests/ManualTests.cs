extern alias Analysis;

using System.Reflection;
using Analysis::Dike.Analyzers;
using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Generators.Tests;

/// <summary>Compiles each page's examples as one web project, with the generator and the analyzers.</summary>
public sealed class ManualTests
{
    private const string Scope = """
        global using System.IO;
        global using System.Net.Http;
        global using Dike.Node;
        global using Dike.Testing;
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.AspNetCore.Http;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Hosting;
        global using Xunit;

        public static partial class Examples
        {
            private static string[] args => [];
            private static IDikeClient dike => throw new NotSupportedException();
            private static WebApplicationBuilder builder => throw new NotSupportedException();
        }
        """;

    private static readonly string[] Libraries =
    [
        "Microsoft.AspNetCore.", "Microsoft.Extensions.", "Dike.AspNetCore.", "Dike.Node.", "Dike.OpenApi.", "Dike.Storage.", "Dike.Testing.",
        "Dike.Backup.S3.", "Dike.Paxos.", "NodaTime.", "xunit.v3.assert.",
    ];

    internal static readonly MetadataReference[] References =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Libraries.Any(prefix => Path.GetFileName(path).StartsWith(prefix, StringComparison.Ordinal)))
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    /// <summary>An AppHost's code needs Aspire, which the solution does not download.</summary>
    public static TheoryData<string> Pages { get; } =
        [.. DocsPage.All.Where(page => !page.Contains("aspire", StringComparison.OrdinalIgnoreCase) && DocsPage.Blocks(page).Length > 0)];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(Pages))]
    public async Task Examples_Compiled_GiveOnlyTheErrorsThatThePageShows(string page)
    {
        IEnumerable<string> shown = DocsPage.Blocks(page, "text").SelectMany(block => block.Split('\n'))
            .Where(line => line.Contains(": error DIKE", StringComparison.Ordinal));

        IEnumerable<Diagnostic> found = await ProblemsAsync(ProjectOf(page));

        string printed = string.Join('\n', found);
        Assert.True(string.Join('\n', shown) == printed, $"For {page} the compiler prints:\n{printed}");
    }

    [SlowFact]
    public async Task Examples_OfTheTestingGuide_Pass()
    {
        MethodInfo[] tests = Consumer.WithWorkflows(ProjectOf("docs/guides/testing.md")).Load().GetType("Examples")!
            .GetMethods(BindingFlags.Public | BindingFlags.Static);

        Assert.NotEmpty(tests);
        await Task.WhenAll(tests.Select(test => (Task)test.Invoke(null, null)!));
    }

    [SlowFact]
    public Task Test_OfTheProceduresGuide_Passes() => (Task)Consumer.WithWorkflows(ProjectOf("docs/guides/procedures.md")).Load().GetType("Examples")!
        .GetMethod($"Block{DocsPage.Blocks("docs/guides/procedures.md").Length - 1}")!.Invoke(null, null)!;

    internal static async Task<Diagnostic[]> ProblemsAsync(CSharpCompilation project)
    {
        IEnumerable<Diagnostic> found = await Consumer.Generated(project)
            .WithAnalyzers([new HandlerDeterminismAnalyzer(), new MachineShapeAnalyzer()])
            .GetAllDiagnosticsAsync(TestContext.Current.CancellationToken);
        return [.. found.Where(diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning)];
    }

    /// <summary>A page may use the tutorial's Counter and the machine guide's Account without declaring them.</summary>
    internal static CSharpCompilation ProjectOf(string page, Func<string, string[]> blocksOf)
    {
        IEnumerable<SyntaxTree> own = blocksOf(page)
            .Select(block => Tier.IsFull ? block : block.Replace("seeds: 5,", "seeds: 1,", StringComparison.Ordinal)).Select(FileOf);
        string[] shared = [blocksOf("docs/start/tutorial.md")[0], blocksOf("docs/guides/machines.md")[0]];
        IEnumerable<SyntaxTree> missing = shared.Select(FileOf).ExceptBy(own.Select(file => file.FilePath), file => file.FilePath);
        return Consumer.Compile(Scope).AddReferences(References).AddSyntaxTrees(own.Concat(missing));
    }

    private static CSharpCompilation ProjectOf(string page) => ProjectOf(page, name => DocsPage.Blocks(name));

    /// <summary>Statements become a method of Examples. Declarations stay as written, so diagnostics have the lines that a reader sees.</summary>
    private static SyntaxTree FileOf(string block, int index)
    {
        CompilationUnitSyntax unit = SyntaxFactory.ParseCompilationUnit(block, options: Consumer.ParseOptions);
        if (unit.Members.OfType<GlobalStatementSyntax>().LastOrDefault() is { } last)
        {
            block = block.Insert(last.FullSpan.End, "} }\n")
                .Insert(unit.Members[0].SpanStart, $"partial class Examples {{ public static async Task Block{index}() {{ ");
        }

        string name = unit.Members.OfType<TypeDeclarationSyntax>().LastOrDefault()?.Identifier.ValueText ?? $"Block{index}";
        return CSharpSyntaxTree.ParseText(block, Consumer.ParseOptions, name + ".cs");
    }
}
