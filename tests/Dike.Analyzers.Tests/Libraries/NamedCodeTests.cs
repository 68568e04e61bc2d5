using Dike.Analyzers.Engine;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>A build opens other projects only for machines that can get to one. Each case has a single way there.</summary>
public sealed class NamedCodeTests
{
    private const string Rules = "public class Rules { public static int Now => Environment.TickCount; }";

    [SampledTheory]
    [InlineData("", "Far.Off.Rules.Now", "")]
    [InlineData("", "Far.Off.@R\\u0075les.Now", "")]
    [InlineData("using Far.Off;", "Rules.Now", "")]
    [InlineData("namespace Far.Off.Below;", "Rules.Now", "")]
    [InlineData("namespace Far; using static Off.Rules;", "Now", "")]
    [InlineData("", "Now", "global using static Far.Off.Rules;")]
    [InlineData("", "R.Now", "global using R = Far.Off.Rules;")]
    [InlineData("", "Help()", "using Far.Off; partial class M { int Help() => Rules.Now; }")]
    [InlineData("", "One.Of()", "class One { public static int Of() => Two.Now; } class Two : Far.Off.Rules;")]
    [InlineData("", "1.Late()", "static class Own { public static int Late(this int n) => Far.Off.Rules.Now; }")]
    [InlineData("", "default(IClock)!.Read()", "interface IClock { int Read(); } class Host : Far.Off.Rules { class Clock : IClock { public int Read() => Now; } }")]
    public Task Type_ThatIsNamedOnTheWay_IsRead(string head, string value, string otherFile) => FindsTheClockAsync(Rules, head, $"return {value};", otherFile);

    [SampledTheory]
    [InlineData("public static int Late(this int n) => Now;", "return 1.Late();")]
    [InlineData("extension(int n) { public int Late => Now; }", "return 1.Late;")]
    [InlineData("extension(string) { public static int operator -(string text) => Now; }", "return -\"\";")]
    [InlineData("public static void Deconstruct(this int n, out int a, out int b) => a = b = Now;", "var (a, b) = 1; return a;")]
    [InlineData("public static IEnumerator<int> GetEnumerator(this int n) { yield return Now; }", "foreach (int n in 1) return n; return 0;")]
    [InlineData("public static int Select(this int n, Func<int, int> map) => Now;", "return from n in 1 select n;")]
    [InlineData("public static void Add(this Stack<int> all, int n) => all.Push(Now);", "return new System.Collections.Generic.Stack<int> { 1 }.Pop();")]
    public Task Extension_OfATypeThatNobodyNames_IsRead(string extension, string body) =>
        FindsTheClockAsync($"public static class More {{ static int Now => Environment.TickCount; {extension} }}", "using Far.Off;", body, "");

    [Fact]
    public Task Type_ThatOnlyAConverterNames_IsRead() => FindsTheClockAsync(Rules, "", "return 0;", """
        [assembly: Dike.SurrogateConverter(typeof(Days))]
        public record struct Day(int N);
        public sealed class Days : Dike.ISurrogateConverter<Day, int> { public static int ToSurrogate(Day day) => Far.Off.Rules.Now; public static Day FromSurrogate(int n) => new(n); }
        """);

    [Fact]
    public async Task Type_ThatOnlyAPackageNames_IsRead()
    {
        CSharpCompilation library = Library(Rules);
        PortableExecutableReference package = Compiled(Library("public class Heir : Rules;").WithAssemblyName("Package").AddReferences(Compiled(library)));

        AssertSays("DIKE0001", await BuildAsync(Project("", "return Heir.Now;", "").AddReferences(package), library));
    }

    [Theory]
    [InlineData("public static readonly System.Collections.Generic.List<int> All = [];")]
    [InlineData("public static System.Collections.Generic.List<int> All { get; } = [];")]
    public async Task Change_OfAStaticByCodeThatNoMachineNames_IsSeen(string member) => AssertSays("DIKE0037 A → Rates.All; Host.Start changes it", await BuildAsync(
        Project($"static class Rates {{ {member} }}", "return Rates.All.Count;", "using Far; class Host { void Start() => Rates.All.Seed(); }"),
        Library("namespace Far; public static class Loader { public static void Seed(this List<int> all) => all.Add(1); }")));

    [Fact]
    public async Task Word_OfAProjectThatNobodyNames_Counts() =>
        AssertSays("DIKE0006", await BuildAsync(Project("", "return System.Math.Abs(1);", ""), Library("[assembly: Nondeterministic(\"T:System.Math\")]")));

    [SampledTheory]
    [InlineData("", "1", "class Host { int Start() => new M().A() + Far.Off.Rules.Now; }")]
    [InlineData("using Far.Off;", "1", "")]
    [InlineData("static class Rates { public static readonly int Most = 1; }", "Rates.Most", "class Host { int Start() => Rates.Most + Far.Off.Rules.Now; }")]
    [InlineData("", "Rules.Now", "class Rules { public static int Now => 1; }")]
    public void Project_ThatNoMachineGetsTo_IsNotOpened(string head, string value, string otherFile)
    {
        CSharpCompilation library = Library("namespace Far.Off; " + Rules);
        CSharpCompilation project = Project(head, $"return {value};", otherFile).AddReferences(Compiled(library));

        Assert.Same(project, DeterminismEngine.Across(project, [.. SourcesOf(library)]).Compilation);
    }

    private static CSharpCompilation Project(string head, string body, string otherFile) =>
        AnalyzerRun.Compile($"{head} [Dike.StateMachine] public partial class M {{ [Dike.Command] public int A() {{ {body} }} }}", otherFile);

    private static async Task FindsTheClockAsync(string library, string head, string body, string otherFile) =>
        AssertSays("DIKE0001", await BuildAsync(Project(head, body, otherFile), Library("namespace Far.Off; " + library)));
}
