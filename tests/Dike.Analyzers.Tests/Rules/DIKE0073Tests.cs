using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0073Tests
{
    private const string Types = """
        public sealed class Marked : List<string>;
        public sealed class Index : Dictionary<int, int>;
        public record Animal(int Legs);
        public sealed record Dog() : Animal(4);
        public sealed record Page(List<string> Lines);
        public sealed record Draft(List<string> Lines);
        private List<string> lines = [];
        private Dictionary<int, int> index = [];
        private Animal[] animals = [];
        private Page? page;
        private List<List<string>> pages = [];

        """;

    [SampledTheory]
    [InlineData("[Command] public void A() => lines = [|new Marked()|];")]
    [InlineData("[Command] public void A() => index ??= [|new Index()|];")]
    [InlineData("[Command] public void A() => animals = [|animals.OfType<Dog>().ToArray()|];", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public void A() => lines = count > 0 ? [|new Marked()|] : new List<string>();")]
    [InlineData("[Command] public void A() { List<string> made = [|new Marked()|], other; other = made; lines = other; }")]
    [InlineData("[Command] public void A() => current = new() { Notes = [|new Marked()|] };")]
    [InlineData("[Command] public void A() => page = new([|new Marked()|]);")]
    [InlineData("[Command] public void A() => pages.Add([|new Marked()|]);")]
    [InlineData("[Command] public void A() => pages[0] = [|new Marked()|];")]
    [InlineData("[Command] public void A() => pages = [[|new Marked()|]];")]
    [InlineData("[Command] public void A() => [|Mark(current)|]; static void Mark(Order order) => order.Notes = new Marked();")]
    [InlineData("[Command] public void A() => (count, lines) = (1, [|new Marked()|]);")]
    [InlineData("[Command] public void A() => pages = new() { [|new Marked()|] };")]
    [InlineData("[Command] public void A() => pages = new(pages) { [0] = [|new Marked()|] };")]
    [InlineData("[Command] public void A() => pages?.Add([|new Marked()|]);")]
    [InlineData("[Command] public void A() => page = page! with { Lines = [|new Marked()|] };")]
    [InlineData("private List<string>[] rows = { [|new Marked()|] };")]
    [InlineData("private (int, List<string>) pair = (1, [|new Marked()|]);")]
    [InlineData("sealed class Book { public List<List<string>> Pages = []; } private Book book = new() { Pages = { [|new Marked()|] } };")]
    [InlineData("private List<string> first = [|new Marked()|];")]
    [InlineData("private readonly Animal[] kennel = [|new Dog[2]|];", DiagnosticSeverity.Warning)]
    public Task Collection_OfAnotherClass_IsReported(string members, DiagnosticSeverity? severity = null) =>
        Shop.FlagsAsync("DIKE0073", Types + members, severity);

    [SampledTheory]
    [InlineData("[Command] public void A() { lines = [.. new Marked()]; animals = [.. new Dog[1]]; lines.AddRange(new Marked()); }")]
    [InlineData("[Command] public void A() { List<string> made = new Marked(); lines = new(made); count = made.Count; }")]
    [InlineData("[Command] public List<string> A() => new Marked();")]
    [InlineData("[Command] public Draft A() => new(new Marked());")]
    [InlineData("[Query] public Order A() { var copy = new Order(); copy.Notes = new Marked(); return copy; }")]
    [InlineData("[Command] public Page A() => new(new Marked());")]
    [InlineData("[Command] public Order A() => new() { Notes = new Marked() };")]
    [InlineData("[Transient] private Page cache = new(new Marked());")]
    [InlineData("sealed record Copy(List<string> Lines) { public List<string> Lines { get; } = [.. Lines]; } private Copy copy = new(new Marked());")]
    [InlineData("[Command] public void A() { List<string> made = new Marked(); made = made.ToList(); lines = made; }")]
    [InlineData("[Command] public void A() { List<string> made; (made, lines) = (new Marked(), []); }")]
    [InlineData("[Command] public void A() => count = Size(new Dog[1]); static int Size(Animal[] all) => all.Length;")]
    [InlineData("[Command] public void A() { lines = null!; animals = (Animal[])animals.Clone(); }")]
    [InlineData("private readonly List<string> kept = new Marked();")]
    [InlineData("private IReadOnlyList<string> copied = []; [Command] public void A() { List<string> made = new Marked(); copied = made; }")]
    [InlineData("[Transient] private List<string> scratch = new Marked();")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(Types + members);

    [Fact]
    public async Task Machine_ThatImportsByItself_IsQuiet() => Assert.Empty(await AnalyzerRun.DiagnosticsAsync(Verify.WithUsings("""
        public sealed class Marked : List<int>;
        [StateMachine] public partial class M : ISnapshotState<int[]>
        {
            private List<int> all = new Marked();
            public int[] Export() => [.. all];
            public void Import(int[] saved) => all.AddRange(saved);
        }
        """)));

    [Theory]
    [InlineData("private readonly Book book = new(); [Command] public void A() => book.Mark();", "DIKE0073 A → Book.Mark → Marked in Lines")]
    [InlineData("[Command] public void A() => new Book().Mark();", "")]
    public async Task Member_InAPackage_CountsIfItIsState(string members, string expected) => AssertSays(expected, await AnalyzerRun.DiagnosticsAsync(
        AnalyzerRun.Compile(Shop.Source(members)).AddReferences(Compiled(WithFacts(
            Library("class Marked : List<int>; public sealed class Book { public List<int> Lines { get; set; } = []; public void Mark() => Lines = new Marked(); }"), FactsGenerator.Always)))));
}
