using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>When the sources in a package are read, and that this is done as its own compiler did. Only they show a recursion; its facts do not.</summary>
public sealed class PackageSourcesTests(PackageFolder packages) : IClassFixture<PackageFolder>
{
    private const string Recursion = "DIKE0055 A → Rules.Of";
    private const string Clock = "DIKE0001 A → Rules.Of";
    private const string Inner = "public static class Inner { public static int Now => Environment.TickCount; public static int One => 1; }";

    [Fact]
    public async Task Symbols_OfThePackage_Count() => AssertSays(Recursion, await CallAsync(Pack(Rules("\n#if DEEP\nOf(n - 1) +\n#endif\n1"), "DEEP")));

    [Fact]
    public async Task Document_ThatOnlyALineDirectiveNames_IsNotMissed() => AssertSays(Recursion, await CallAsync(Pack(Rules("\n#line 1 \"Page.razor\"\nOf(n - 1)"))));

    [Theory]
    [InlineData(true, Clock)]
    [InlineData(false, "")]
    public async Task CheckForOverflow_InThePackage_Counts(bool isChecked, string expected)
    {
        CSharpCompilation library = Rules("-new Sum(); struct Sum { public static int operator -(Sum one) => 0; public static int operator checked -(Sum one) => Environment.TickCount; }");

        AssertSays(expected, await CallAsync(Pack(library.WithOptions(library.Options.WithOverflowChecks(isChecked)))));
    }

    [Fact]
    public async Task Alias_OfAReferenceOfThePackage_Counts()
    {
        PortableExecutableReference inner = PackInner(Inner);
        CSharpCompilation library = AnalyzerRun.Compile("extern alias Old; public static class Rules { public static int Of(int n) => Of(n - Old::Inner.One); }").WithAssemblyName("Library");

        AssertSays(Recursion, await CallAsync(Pack(library.AddReferences(inner.WithAliases(["New", "Old"]))), inner));
    }

    [Fact]
    public async Task Facts_OfAPackageThatLacksAFile_Count() =>
        AssertSays(Clock, await CallAsync(packages.Pack(WithFacts(Rules("Of(n - Environment.TickCount)"), FactsGenerator.Always), leftOut: 1)));

    [Fact]
    public async Task Facts_OfAPackageThatKeepsAReferenceToItself_Count() => AssertSays(Clock, await CallAsync(Pack(Rules("Of(n - Inner.Now)").AddReferences(PackInner(Inner)))));

    [Fact]
    public async Task Facts_ThatWereWrittenUnasked_CountThereToo()
    {
        CSharpCompilation library = Rules("Of(n - Inner.Now); } [StateMachine] public partial class Other { [Command] public int B() => 1").AddReferences(PackInner(Inner));

        AssertSays(Clock, await CallAsync(packages.Pack(WithFacts(library, FactsGenerator.Unasked))));
    }

    [Fact]
    public async Task Facts_OfAPackageThatWasBuiltWithAnotherVersionOfAReference_Count()
    {
        const string Older = "public static int Get(long n) => Environment.TickCount;";

        AssertSays(Clock, await CallAsync(
            Pack(Rules("Inner.Get(n)").AddReferences(PackInner($"public static class Inner {{ {Older} }}"))),
            PackInner($"[assembly: System.Reflection.AssemblyVersion(\"2.0\")] public static class Inner {{ {Older} public static int Get(int n) => n; }}")));
    }

    [Fact]
    public async Task Implementation_InAPackageWithoutSources_IsNotMissed()
    {
        PortableExecutableReference inner = PackInner("public interface IClock { int Now(); static int Ask(IClock clock) => clock.Now(); } public class Still : IClock { public int Now() => 1; }");
        PortableExecutableReference heir = Compiled(WithFacts(Library("public class Wall : IClock { public int Now() => Environment.TickCount; }").AddReferences(inner), FactsGenerator.Always));

        AssertSays("DIKE0001", await ReturnAsync("IClock.Ask(new Wall())", inner, heir));
    }

    [Theory]
    [InlineData("Deterministic(\"P:System.Environment.TickCount\")", "Environment.TickCount", "DIKE0001")]
    [InlineData("Deterministic(\"P:System.Environment.TickCount\")", "Inner.Now", "")]
    [InlineData("Nondeterministic(\"T:System.Math\")", "Math.Abs(Inner.One)", "")]
    public async Task Word_OfAPackageAboutOtherCode_CountsForItAlone(string word, string value, string expected) => AssertSays(expected, await ReturnAsync(value, PackInner($"[assembly: {word}] {Inner}")));

    [Fact]
    public async Task Sources_OfAPackageWithoutFacts_AreNotRead() => AssertSays("DIKE0007", await CallAsync(packages.Pack(Rules("Environment.TickCount"))));

    [Fact]
    public async Task Sources_ThatDoNotFitANewerReference_AreRefused()
    {
        ImmutableArray<Diagnostic> said = await CallAsync(Pack(Rules("Inner.Now").AddReferences(PackInner(Inner))), PackInner("public static class Inner;"));

        AssertSays("DIKE0007 A → Rules.Of; the sources in Library do not fit", said);
        Assert.Equal(DiagnosticSeverity.Error, said[0].Severity);
    }

    private static CSharpCompilation Rules(string value) => Library($"public static class Rules {{ public static int Of(int n) => {value}; }}");

    private static Task<ImmutableArray<Diagnostic>> CallAsync(params MetadataReference[] references) => ReturnAsync("Rules.Of(n)", references);

    private static Task<ImmutableArray<Diagnostic>> ReturnAsync(string value, params MetadataReference[] references) =>
        AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(Shop.Source($"[Command] public int A(int n) => {value};")).AddReferences(references));

    private PortableExecutableReference Pack(CSharpCompilation library, params string[] symbols) => packages.Pack(WithFacts(library, [FactsGenerator.Always, .. symbols]));

    private PortableExecutableReference PackInner(string source) => Pack(Library(source).WithAssemblyName("Inner"));
}
