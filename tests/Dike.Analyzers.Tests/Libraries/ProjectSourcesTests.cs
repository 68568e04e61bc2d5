using System.Collections.Immutable;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>A build must read another project's sources as that project's own compiler has. What they come to stands in <see cref="LibraryTests"/>.</summary>
public sealed class ProjectSourcesTests
{
    private const string Clock = "DIKE0001 A → Rules.Of → Environment.TickCount";
    private const string Late = "public static class Rules { public static int Of() => Environment.TickCount; }";
    private const string Outer = "public static class Outer { public static int Of() => Rules.Of(); }";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("TRACE;LATE", Clock)]
    [InlineData("TRACE", "")]
    public async Task Symbols_OfTheProject_Count(string symbols, string expected) => AssertSays(expected, await BuildAsync(
        Calling("Rules.Of()"),
        Parsed(AnalyzerRun.Parse.WithPreprocessorSymbols(symbols.Split(';')), "public static class Rules { public static int Of() =>\n#if LATE\nEnvironment.TickCount +\n#endif\n1; }")));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(LanguageVersion.CSharp12, "DIKE0001 A → Rules.Of → Rules.field → Environment.TickCount")]
    [InlineData(LanguageVersion.CSharp14, "")]
    public async Task LanguageVersion_OfTheProject_Counts(LanguageVersion version, string expected) => AssertSays(expected, await BuildAsync(
        Calling("new Rules().Of"), Parsed(new CSharpParseOptions(version), "public class Rules { static int field => Environment.TickCount; public int Of => field + 1; }")));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(true, "DIKE0001 A → Rules.Of → ")]
    [InlineData(false, "")]
    public async Task CheckForOverflow_InTheProject_Counts(bool isChecked, string expected)
    {
        CSharpCompilation library = Library("""
            public static class Rules { public static int Of() => -new Sum(); }
            public struct Sum { public static int operator -(Sum one) => 0; public static int operator checked -(Sum one) => Environment.TickCount; }
            """);

        AssertSays(expected, await BuildAsync(Calling("Rules.Of()"), library.WithOptions(library.Options.WithOverflowChecks(isChecked))));
    }

    [Fact]
    public async Task Assembly_ThatOnlyTheMachineReferences_IsNotSeenByTheProject() => AssertSays("", await BuildAsync(
        Calling("Rules.Of()"),
        Library("public static class Rules { public static int Of() => 1.Next(); static int Next(this object any) => 1; }"),
        Library("public static class Better { public static int Next(this int any) => Environment.TickCount; }").WithAssemblyName("Other")));

    [SlowFact]
    public async Task Project_BehindAnother_IsFollowed() => AssertSays(
        "DIKE0001 A → Outer.Of → Rules.Of → Environment.TickCount", await BuildAsync(Calling("Outer.Of()"), Library(Late), Above(Library(Late))));

    [Fact]
    public async Task Project_BehindAFriendWithAStrongName_IsFollowed()
    {
        byte[] key = typeof(object).Assembly.GetName().GetPublicKey()!;
        CSharpCompilation inner = Signed(Library(
            $"[assembly: System.Runtime.CompilerServices.InternalsVisibleTo(\"Outer, PublicKey={Convert.ToHexString(key)}\")] " + Late.Replace("public", "internal", StringComparison.Ordinal)));

        AssertSays("DIKE0001 A → Outer.Of → Rules.Of → Environment.TickCount", await BuildAsync(Calling("Outer.Of()"), inner, Signed(Above(inner))));

        CSharpCompilation Signed(CSharpCompilation project) => project.WithOptions(project.Options.WithCryptoPublicKey([.. key]).WithPublicSign(true));
    }

    [Fact]
    public async Task Assembly_ThatOnlyTheProjectReferences_IsRefused()
    {
        ImmutableArray<Diagnostic> said = await BuildAsync(Calling("Outer.Of()"), Above(Library(Late)));

        AssertSays("DIKE0007 A → Outer.Of; it may call Library, which Outer references and this build does not", said);
        Assert.Equal(DiagnosticSeverity.Error, said[0].Severity);
    }

    [Fact]
    public async Task Alias_OfAReferenceOfTheProject_Counts() => AssertSays("DIKE0001 A → Outer.Of → Rules.Of → Environment.TickCount", await BuildAsync(
        Calling("Outer.Of()"),
        Library(Late),
        AnalyzerRun.Compile("extern alias Old; " + Outer.Replace("Rules", "Old::Rules", StringComparison.Ordinal)).WithAssemblyName("Outer").AddReferences(Compiled(Library(Late)).WithAliases(["New", "Old"]))));

    [Theory]
    [InlineData("Rules.Mapped()", "DIKE0007 A; Library was built without debug symbols", DiagnosticSeverity.Error)]
    [InlineData("Rules.Of()", "DIKE0007 A → Rules.Of; Library was built without debug symbols", DiagnosticSeverity.Error)]
    [InlineData("Rules.Misspelt()", "", null)]
    public async Task Code_ThatAGeneratorWritesIntoTheProject_IsUnknown(string call, string expected, DiagnosticSeverity? severity)
    {
        CSharpCompilation written = Library("public static partial class Rules { public static int Of() => Mapped(); }");
        Compilation whole = written.AddSyntaxTrees(CSharpSyntaxTree.ParseText("partial class Rules { public static int Mapped() => System.Environment.TickCount; }", AnalyzerRun.Parse, cancellationToken: Token));

        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Calling(call).AddReferences(Compiled(whole)), new AnalyzerOptions([.. SourcesOf(written)]));

        AssertSays(expected, said);
        Assert.Equal(severity, said.FirstOrDefault()?.Severity);
    }

    [Fact]
    public async Task Sources_OfAProjectThatCarriesFacts_AreReadAllTheSame() => AssertSays(Clock, await AnalyzerRun.DiagnosticsAsync(
        Calling("Rules.Of()").AddReferences(Compiled(WithFacts(Library("public static class Rules { public static int Of() => 1; }"), FactsGenerator.Always))),
        new AnalyzerOptions([.. SourcesOf(Library(Late))])));

    [Fact]
    public async Task Facts_OfAProjectThatKeepsAReferenceToItself_CountInThePlaceOfItsSources()
    {
        CSharpCompilation outer = Parsed(AnalyzerRun.Parse.WithPreprocessorSymbols(FactsGenerator.Always), Outer).WithAssemblyName("Outer").AddReferences(Compiled(WithFacts(Library(Late), FactsGenerator.Always)));

        AssertSays("DIKE0001 A → Outer.Of → Rules.Of → Environment.TickCount", await AnalyzerRun.DiagnosticsAsync(
            Calling("Outer.Of()").AddReferences(Compiled(WithFacts(outer, FactsGenerator.Always))), new AnalyzerOptions([.. SourcesOf(outer)])));
    }

    /// <summary>The compiler wraps the symbols of such a project, so that they are not those of its bodies. The namesake would make a name ambiguous.</summary>
    [Fact]
    public async Task Project_ThatKeepsAReferenceToItself_IsFollowedInAnEditor()
    {
        CSharpCompilation inner = Library(Late + " public static class Twin { public static int Of() => 0; }");
        CSharpCompilation outer = Library(Outer).WithAssemblyName("Outer").AddReferences(inner.ToMetadataReference());
        PortableExecutableReference namesake = Compiled(Library("public static class Twin { public static int Of() => 1; }").WithAssemblyName("Other"));

        AssertSays("DIKE0001 A → Outer.Of → Rules.Of → Environment.TickCount", await AnalyzerRun.DiagnosticsAsync(Calling("Outer.Of() + Twin.Of()").AddReferences(outer.ToMetadataReference(), namesake)));
    }

    /// <summary>Either gives the package other symbols in the project than in the machine's, unless something is done about it.</summary>
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("public class Token : Key;")]
    [InlineData("[assembly: System.Runtime.CompilerServices.InternalsVisibleTo(\"Library\")]")]
    public async Task Project_WithAPackageThatTheMachineSeesOtherwise_IsFollowed(string source)
    {
        PortableExecutableReference behind = Compiled(Library("public class Key;").WithAssemblyName("Behind"));
        PortableExecutableReference package = Compiled(Library(source).WithAssemblyName("Package").AddReferences(behind));
        (CSharpCompilation machine, CSharpCompilation library) = (Calling("Rules.Of()").AddReferences(package, behind), Library(Late).AddReferences(package));

        AssertSays(Clock, await BuildAsync(machine, library));
        AssertSays(Clock, await AnalyzerRun.DiagnosticsAsync(machine.AddReferences(library.ToMetadataReference())));
    }

    /// <summary>The user may suppress the failure, and the mark would then count and the clock pass.</summary>
    [SlowFact]
    public async Task OwnCode_BesideAProjectThatCannotBeOpened_IsStillChecked()
    {
        CSharpCompilation machine = AnalyzerRun.Compile(Shop.Source("[Command(Proven = true)] public void A() => open.Add(current); [Command] public int B() => Rules.Of() + Environment.TickCount;"))
            .AddReferences(Compiled(Library(Late)));

        ImmutableArray<Diagnostic> said = await machine.WithAnalyzers([new HandlerDeterminismAnalyzer()], new AnalyzerOptions([new Unreadable()])).GetAnalyzerDiagnosticsAsync(Token);

        Assert.Equal(["DIKE0000", "DIKE0001", "DIKE0007", "DIKE0061"], said.Select(one => one.Id).Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Project_ThatIsNotRead_IsRefused()
    {
        CSharpCompilation machine = Calling("Rules.Of()").AddReferences(Library(Late).ToMetadataReference());

        Finding said = Assert.Single(new DeterminismEngine(machine, KnownTypes.TryCreate(machine)!).NodeOf(Callee.Of(machine.GetTypeByMetadataName("Rules")!.GetMembers("Of")[0])).Findings);

        Assert.Equal((Fault.Unknown, Verdict.Error), (said.Fault, said.Verdict));
    }

    [Fact]
    public async Task Word_OfAProjectAboutAPackage_Counts()
    {
        PortableExecutableReference package = Compiled(Library(Late));
        CSharpCompilation outer = Library("[assembly: Deterministic(\"T:Rules\")] " + Outer).WithAssemblyName("Outer").AddReferences(package);

        AssertSays("", await BuildAsync(Calling("Outer.Of()").AddReferences(package), outer));
    }

    [Fact]
    public void Facts_OfAPackage_GoOnIntoTheProjectsBehindIt()
    {
        CSharpCompilation outer = Parsed(AnalyzerRun.Parse.WithPreprocessorSymbols(FactsGenerator.Always), Outer).WithAssemblyName("Outer").AddReferences(Compiled(Library(Late), isReference: true));

        CSharpGeneratorDriver.Create([new FactsGenerator().AsSourceGenerator()], SourcesOf(Library(Late)), AnalyzerRun.Parse)
            .RunGeneratorsAndUpdateCompilation(outer, out Compilation packed, out ImmutableArray<Diagnostic> failures, Token);

        Assert.Empty(failures);
        Assert.Contains("Rules.Of → Environment.TickCount", Assert.Single(Facts.Of(packed.Assembly)["M:Outer.Of"]), StringComparison.Ordinal);
    }

    private static CSharpCompilation Calling(string value) => AnalyzerRun.Compile(Shop.Source($"[Command] public int A() => {value};"));

    private static CSharpCompilation Above(CSharpCompilation inner) => Library(Outer).WithAssemblyName("Outer").AddReferences(Compiled(inner, isReference: true));

    private static CSharpCompilation Parsed(CSharpParseOptions options, string source) =>
        Library("").RemoveAllSyntaxTrees().AddSyntaxTrees(CSharpSyntaxTree.ParseText("using System;\n" + source, options, "Rules.cs", cancellationToken: Token));

    private sealed class Unreadable : AdditionalText
    {
        public override string Path => "Library" + ProjectSources.ListSuffix;

        public override SourceText GetText(CancellationToken cancellationToken = default) => throw new IOException("The disk has failed.");
    }
}
