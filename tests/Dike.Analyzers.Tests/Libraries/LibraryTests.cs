using System.Collections.Immutable;
using System.Globalization;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>Code of other assemblies, in each of the forms in which a compiler gets it.</summary>
public sealed class LibraryTests
{
    private const string Helpers = """
        public static class Rules
        {
            public static readonly int Started = Environment.TickCount;
            public static int Twice(int n) => 2 * n;
            public static int Stamp() => Now();
            public static void Move(List<int> from, List<int> to) => to.AddRange(from);
            public static string Any(HashSet<string> all) => all.First();
            public static T Least<T>(T[] all) => all.Order().First();
            [Deterministic] public static int Timed() => Now() * 0;
            [Nondeterministic(Reason = "ask the bank")] public static int Rate() => 1;
            public static IFee Fee() => new Late();
            private static int Now() => Environment.TickCount;
            private sealed class Late : IFee { int IFee.Of() => Now(); }
            extension(int n) { public int Later => Now(); public int Half() => n / 2; }
        }

        public interface IFee { int Of(); }
        public sealed record Money(decimal Amount) { public static Money operator +(Money a, Money b) => new(a.Amount + b.Amount); }
        public sealed class Cart { public int Size { get; set; } public void Grow() => Size++; }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [SampledTheory]
    [InlineData("[Command] public int A() => Rules.Twice(count).Half() + Rules.Timed() + Rules.Least(slots);", "")]
    [InlineData("[Command] public bool A(Money m) { var cart = new Cart { Size = 1 }; cart.Grow(); return m + m == m with { Amount = m.Amount }; }", "")]
    [InlineData("[Command] public int A() => Rules.Stamp();", "DIKE0001 A → Rules.Stamp → Rules.Now → Environment.TickCount; use context.Time")]
    [InlineData("[Command] public int A() => Rules.Started;", "DIKE0001 A → Rules.Started → Environment.TickCount")]
    [InlineData("[Command] public int A() => count.Later;", "DIKE0001 A → extension(Int32).Later → Rules.Now")]
    [InlineData("[Command] public int A() => Rules.Fee().Of();", "DIKE0001 A → Late.Of → Rules.Now", "DIKE0001 A → IFee.Of → Rules.Now")]
    [InlineData("[Command] public int A() => Rules.Rate();", "DIKE0006 A → Rules.Rate; ask the bank")]
    [InlineData("[Command] public string A() => Rules.Any(tags);", "DIKE0005 A → Rules.Any → tags", "DIKE0005 A → tags; the code of this call cannot be read")]
    [InlineData("[Command] public string A(string[] all) => Rules.Least(all);", "DIKE0032 A → Rules.Least → Enumerable.Order")]
    [InlineData("static readonly string Fee = $\"{default(Money)}\"; [Command] public string A() => Fee;", "DIKE0032 A → Fee → Money as text")]
    [InlineData("[Query] public int A() { Rules.Move(numbers, []); return 0; }", "")]
    [InlineData("[Query] public int A() { Rules.Move([], numbers); return 0; }", "DIKE0052 A → Rules.Move → List.AddRange")]
    [InlineData("#pragma warning disable DIKE0019\nprivate readonly Cart cart = new(); [Query] public int A() { cart.Grow(); return 0; }", "DIKE0052 A → Cart.Grow → Cart.Size")]
    public Task Project_SaysTheSameInTheEditorByItsSourcesAndByItsFacts(string members, string expected, string? byFacts = null) =>
        ExpectInEachFormAsync(expected, members, Library(Helpers), isReference: true, byFacts);

    [SampledTheory]
    [InlineData("Ticket.Open(new Fixed())", "")]
    [InlineData("Ticket.OpenAll(new Fixed())", "")]
    [InlineData("Ticket.Open(new Zero())", "")]
    [InlineData("new Fixed().Now() + Ticket.Open(SystemClock.Instance)", "DIKE0001 A → Ticket.Open → SystemClock.Now")]
    [InlineData("new Fixed().Now() + Ticket.Open(Ticket.Usual())", "DIKE0001 A → Ticket.Open → SystemClock.Now")]
    [InlineData("Ticket.Open(null!)", "DIKE0001 A → Ticket.Open → SystemClock.Now")]
    [InlineData("Ticket.OpenOr(new Fixed())", "DIKE0001 A → Ticket.OpenOr → Ticket.Open → SystemClock.Now")]
    [InlineData("Ticket.Loud(new Fixed())", "DIKE0001 A → Ticket.Loud → Environment.TickCount")]
    [InlineData("Ticket.Open(new Late())", "DIKE0001 A → Ticket.Open → Late.Now", "DIKE0001 A → Late.Now")]
    [InlineData("new Stamper().Skew(new Fixed())", "DIKE0001 A → Stamper.Skew → Ticket.Open → SystemClock.Now")]
    [InlineData("new Fixed().Now() + (Ticket.TryGet(out IClock clock) ? Ticket.Open(clock) : 0)", "DIKE0001 A → Ticket.Open → SystemClock.Now")]
    public async Task ImplementationOfALibrary_CountsForWhoCanGiveIt(string value, string expected, string? byFacts = null)
    {
        CSharpCompilation library = Library("""
            public interface IClock { int Now(); }
            public sealed class SystemClock : IClock { public static readonly IClock Instance = new SystemClock(); public int Now() => Environment.TickCount; }
            public sealed class Zero : IClock { public int Now() => 0; }
            public static class Ticket
            {
                public static int Open(IClock clock) => clock.Now();
                public static int OpenAll(IClock clock) => Open(clock) + 1;
                public static int OpenOr(IClock? clock) => Open(clock ?? new SystemClock());
                public static int Loud(IClock clock) => clock.Now() + Environment.TickCount;
                public static IClock Usual() => new SystemClock();
                public static bool TryGet(out IClock clock) => (clock = Usual()) != null;
            }
            public sealed class Stamper { readonly IClock own = Ticket.Usual(); public int Skew(IClock clock) => Ticket.Open(clock) - Ticket.Open(own); }
            """);
        string members = $"[Command] public int A() => {value}; class Fixed : IClock {{ public int Now() => 1; }}";
        members += value.Contains("Late", StringComparison.Ordinal) ? "class Late : IClock { public int Now() => Environment.TickCount; }" : "";

        await ExpectInEachFormAsync(expected, members, library, byFacts: byFacts);
    }

    [SampledTheory]
    [InlineData("readonly List<Invoice> all = []; [Query] public bool A() => all[0].IsOpen;", "DIKE0063 A → Invoice.IsOpen → Status and Open")]
    [InlineData("Book? book; [Query] public bool A() => book!.IsOpen();", "DIKE0063 A → Book.IsOpen → Invoice.IsOpen → Status and Open")]
    [InlineData("[Query] public bool A() => new Invoice(Status.Open).IsOpen;", "")]
    [InlineData("Tags held; [Query] public bool A(Tags given) => held == given;", "DIKE0063 A → held and a new value")]
    [InlineData("Sum held; [Query] public bool A(Sum given) => held.Equals(given);", "")]
    public async Task ComparisonByIdentity_InALibrary_CountsIfTheStateHoldsItsClass(string members, string expected)
    {
        CSharpCompilation library = Library("""
            public sealed class Status(int id) { public static readonly Status Open = new(1); public int Id { get; } = id; }
            public sealed record Invoice(Status Status) { public bool IsOpen => Status == Status.Open; }
            public readonly record struct Tags(int[] All);
            public readonly record struct Sum(long Cents);
            public sealed record Book(Invoice Last) { public bool IsOpen() => Last.IsOpen; }
            """);

        await ExpectInEachFormAsync(expected, members, library);
    }

    [SampledTheory]
    [InlineData("new Late(1) == new Late(2)", "DIKE0001 A → Late.Equals → Environment.TickCount")]
    [InlineData("new Plain(1) != new Plain(2)", "")]
    [InlineData("Rules.Hidden > 0", "DIKE0037 A → Rules.Hidden")]
    [InlineData("Rules.Open > 0", "DIKE0037 A → Rules.Open")]
    [InlineData("Rules.Fixed > 0", "")]
    public Task Member_ThatTheCompilerWritesIntoALibrary_CountsAsAtHome(string value, string expected) => ExpectInEachFormAsync(expected, $"[Command] public bool A() => {value};", Library("""
        public sealed record Late(int N) { public bool Equals(Late? other) => Environment.TickCount > N; public override int GetHashCode() => 0; }
        public sealed record Plain(int N);
        public static class Rules { public static int Hidden { get; private set; } public static int Open { get; set; } public static int Fixed { get; } = 1; }
        """));

    [SampledTheory]
    [InlineData("bin/Release/net10.0", "DateTime.UtcNow", "add <DebugType>portable</DebugType> to Library")]
    [InlineData("bin/Release/net10.0", "1", "add <DebugType>portable</DebugType> to Library")]
    [InlineData("library/1.0.0/lib/net10.0", "DateTime.UtcNow", "say so with [assembly: Deterministic(\"M:Rules.One\")]")]
    public async Task Library_ThatCannotBeRead_FailsTheBuild(string folder, string value, string advice)
    {
        PortableExecutableReference library = Compiled(Library($"public static class Rules {{ public static int One() => 1; static object Other() => {value}; }}"), path: $"{folder}/Library.dll");

        Diagnostic said = Assert.Single(await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(Shop.Source("[Command] public int A() => Rules.One();")).AddReferences(library)));

        Assert.Equal(("DIKE0007", DiagnosticSeverity.Error), (said.Id, said.Severity));
        Assert.Contains(advice, said.GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bin/Release/net10.0")]
    [InlineData("outer/1.0.0/lib/net10.0")]
    public async Task Library_ThatAnotherKeepsToItself_FailsTheBuild(string folder)
    {
        CSharpCompilation outer = Library("public static class Outer { public static int Of() => Rules.Stamp(); }").WithAssemblyName("Outer").AddReferences(Compiled(Library(Helpers), isReference: true));

        Diagnostic said = Assert.Single(await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(Shop.Source("[Command] public int A() => Outer.Of();"))
            .AddReferences(Compiled(WithFacts(outer, FactsGenerator.Always), path: $"{folder}/Outer.dll"))));

        Assert.Equal(("DIKE0007", DiagnosticSeverity.Error), (said.Id, said.Severity));
        Assert.EndsWith("from here; if it is deterministic, say so with [assembly: Deterministic(\"M:Outer.Of\")]", said.GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData("", "")]
    [InlineData("static IEnumerable<int> All(int[] some) { foreach (int n in some.Select(n => n + 1)) yield return n; }", "")]
    [InlineData("static long Now() => DateTime.UtcNow.Ticks;", "DIKE0007 A → Rules.One; some code of Library uses System.DateTime.UtcNow; if it is deterministic, say so with [assembly: Deterministic(\"M:Rules.One\")]")]
    [InlineData("static object Local() => new ThreadLocal<int>();", "DIKE0007 A → Rules.One; some code of Library uses System.Threading.ThreadLocal`1")]
    [InlineData("public static int Next;", "DIKE0007 A → Rules.One; some code of Library uses the static field Rules.Next")]
    [InlineData("static readonly List<int> Seen = [];", "DIKE0007 A → Rules.One; some code of Library uses the static field Rules.Seen")]
    [InlineData("static readonly string Name = nameof(One); static readonly decimal? Rate = 1;", "")]
    [InlineData("[DllImport(\"c\")] static extern int getpid();", "DIKE0007 A → Rules.One; some code of Library uses native code")]
    public Task Package_IsScreenedAsAWhole(string other, string expected) =>
        ExpectAsync(expected, "[Command] public int A() => Rules.One();", Compiled(Library($"public static class Rules {{ public static int One() => 1; {other} }}")));

    [SampledTheory]
    [InlineData("new Late().Run()", "DIKE0001 A → Late.Of → Environment.TickCount")]
    [InlineData("((Policy)new Late()).Run()", "DIKE0001 A → Late.Of → Environment.TickCount")]
    [InlineData("new Plain().Run()", "")]
    [InlineData("Use.Of(new Clock())", "DIKE0001 A → Clock.Now → Environment.TickCount")]
    [InlineData("Use.Make<Stamp>().At", "DIKE0001 A → new Stamp() → Stamp.At → Environment.TickCount")]
    public Task Package_ThatCallsTheProjectBack_IsFollowedThere(string value, string expected) => ExpectAsync(
        expected,
        $$"""
        [Command] public int A() => {{value}};
        class Late : Policy { protected override int Of() => Environment.TickCount; }
        class Plain : Policy { protected override int Of() => 1; public override void Send() => Console.WriteLine(); }
        class Clock : IClock { public int Now() => Environment.TickCount; }
        class Stamp { public int At = Environment.TickCount; }
        """,
        Compiled(Library("""
            public abstract class Policy { public int Run() => Of(); public virtual void Send() { } protected abstract int Of(); }
            public interface IClock { int Now(); }
            public static class Use { public static int Of<T>(T clock) where T : IClock => clock.Now(); public static T Make<T>() where T : new() => default!; }
            """)));

    [Theory]
    [InlineData("new Late().Run()", "DIKE0001 A → Policy.Run → Late.Of → Environment.TickCount")]
    [InlineData("Policy.Run(null!)", "DIKE0007 A → Policy.Run → Policy.Of")]
    public Task Facts_OfWhatCallsAnAbstractMethod_LeadToTheOverrideOrSayThatItIsUnknown(string call, string expected) => ExpectAsync(
        expected,
        $"[Command] public int A() => {call};" + "class Late : Policy { public override int Of() => Environment.TickCount; }",
        Compiled(WithFacts(Library("public abstract class Policy { public int Run() => Of(); public static int Run(Policy one) => one.Of(); public abstract int Of(); }"), FactsGenerator.Always)));

    [Theory]
    [InlineData("Of()")]
    [InlineData("Ask()")]
    public Task Override_ThatALibraryRunsOnAnotherObject_IsFollowed(string call) => ExpectAsync(
        "DIKE0001 A → Rule.Run → Mine.Of",
        "[Command] public int A() => new First { Next = new Mine() }.Run(); sealed class First : Rule; class Mine : Rule { protected override int Of() => Environment.TickCount; }",
        Compiled(WithFacts(Library($"public abstract class Rule {{ public Rule? Next; public int Run() => Next!.{call}; int Ask() => Of(); protected virtual int Of() => 0; }}"), FactsGenerator.Always)));

    [Fact]
    public Task Package_OnlyNamedLikeTheFramework_IsScreened() => ExpectAsync(
        "DIKE0007 A → Rules.Now; some code of System.Reactive uses System.DateTime.UtcNow",
        "[Command] public long A() => Rules.Now();",
        Compiled(Library("public static class Rules { public static long Now() => DateTime.UtcNow.Ticks; }").WithAssemblyName("System.Reactive")));

    [SlowTheory]
    [InlineData(false, "DIKE0007 A → Outer.Of; some code of Library uses")]
    [InlineData(true, "DIKE0001 A → Outer.Of → Rules.Stamp → Rules.Now → Environment.TickCount")]
    public Task LibraryBehindALibrary_Counts(bool hasFacts, string expected)
    {
        string symbol = hasFacts ? FactsGenerator.Always : "DEBUG";
        MetadataReference inner = Compiled(WithFacts(Library(Helpers), symbol));
        CSharpCompilation outer = Library("public static class Outer { public static int Of() => Rules.Stamp(); }").WithAssemblyName("Outer").AddReferences(inner);
        return ExpectAsync(expected, "[Command] public int A() => Outer.Of();", inner, Compiled(WithFacts(outer, symbol)));
    }

    [SampledTheory]
    [InlineData("", "", "DIKE0007 A → Rules.Twice; the code of Library cannot be seen")]
    [InlineData("[assembly: Deterministic]", "", "")]
    [InlineData("", "[assembly: Dike.Deterministic(\"T:Rules\")]", "")]
    [InlineData("[assembly: Nondeterministic(\"M:Rules.Twice(*)\")] [assembly: Deterministic]", "", "DIKE0006 A → Rules.Twice")]
    [InlineData("[assembly: Deterministic]", "[assembly: Dike.Nondeterministic(\"T:Rules\")]", "DIKE0006 A → Rules.Twice")]
    [InlineData("[assembly: System.Reflection.AssemblyMetadata(\"Dike.Facts.2\", \"M:Rules.Twice(System.Int32)\\tnews\")]", "", "DIKE0007 A → Rules.Twice; Library says 'news'")]
    public async Task ReferenceAssemblyWithoutFacts_IsUnknownUnlessSomebodySays(string itsWord, string ourWord, string expected) => AssertSays(
        expected,
        await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(Shop.Source("[Command] public int A() => Rules.Twice(1);"), ourWord).AddReferences(Compiled(Library(itsWord + Helpers), isReference: true))));

    [Fact]
    public Task Facts_OfWhatAnotherGeneratorCompletes_AreUnknown()
    {
        Compilation library = WithFacts(Library("public static partial class Rules { public static int One() => Mapped(); }"), FactsGenerator.Always);
        library = library.AddSyntaxTrees(CSharpSyntaxTree.ParseText("partial class Rules { static int Mapped() => 1; }", AnalyzerRun.Parse, cancellationToken: Token));
        return ExpectAsync("DIKE0007 A → Rules.One; it is too large, or calls what another generator writes", "[Command] public int A() => Rules.One();", Compiled(library));
    }

    [SampledTheory]
    [InlineData("DEBUG", "[StateMachine] partial class M;", false)]
    [InlineData(FactsGenerator.Unasked, "", false)]
    [InlineData(FactsGenerator.Always, "", true)]
    [InlineData(FactsGenerator.Unasked, "public abstract class B { [Command] public void A() { } }", true)]
    [InlineData(FactsGenerator.Unasked, "[StateMachine] partial class M;", true)]
    public void Facts_AreWrittenBesideMachinesOrWhereTheProjectAsks(string symbol, string machine, bool areWritten) =>
        Assert.Equal(areWritten, WithFacts(Library(Helpers + machine), symbol).Assembly.GetAttributes().Any());

    [Theory]
    [InlineData(FactsGenerator.Unasked, 0, true)]
    [InlineData(FactsGenerator.Unasked, 1, false)]
    [InlineData(FactsGenerator.Always, 1, true)]
    public void Facts_OfALargeLibraryThatHasNotAsked_AreThoseOfItsMachinesAndTheirData(string symbol, int tooMany, bool hasHelpers)
    {
        string helpers = string.Concat(Enumerable.Range(0, FactsGenerator.MostUnasked - 4 + tooMany).Select(number => $"public static int F{number}() => 1;"));
        CSharpCompilation library = Library($$"""
            public static class Rules { {{helpers}} }
            public class Kept { public int G() => 1; }
            public class Sent { public int G() => 1; }
            public abstract class Base { private Kept? kept; protected int G() => 1; [Command] public void Put(Sent sent) { } }
            [StateMachine] public partial class M : Base;
            """);

        ILookup<string, string> facts = Facts.Of(WithFacts(library, symbol).Assembly);

        Assert.Equal([hasHelpers, true, true, true], ((string[])["M:Rules.F0", "M:Kept.G", "M:Sent.G", "M:Base.G"]).Select(facts.Contains));
    }

    [Theory]
    [InlineData("public static int P{0} {{ get; }} = 1;", false)]
    [InlineData("public int P{0} {{ get; set; }}", true)]
    public void Facts_OfManyMembersBesideAMachine_AreWrittenIfTheyHaveNoCode(string member, bool areWritten)
    {
        string members = string.Concat(Enumerable.Range(0, FactsGenerator.MostUnasked + 1).Select(number => string.Format(CultureInfo.InvariantCulture, member, number)));

        Assert.Equal(areWritten, Facts.Of(WithFacts(Library($"public class Rules {{ public int G() => 1; {members} }} [StateMachine] partial class M;"), FactsGenerator.Unasked).Assembly).Contains("M:Rules.G"));
    }

    [SampledTheory]
    [InlineData("name = Rules.Keys(stock).First();", "DIKE0005 A → stock; this use is not proven", "DIKE0005 A → stock; the code of this call cannot be read")]
    [InlineData("name = Rules.Copy(stock)[0];", "DIKE0005 A → stock; this use is not proven", "DIKE0005 A → stock; the code of this call cannot be read")]
    [InlineData("name = Rules.Fixed()[0];", "DIKE0005 A → Rules.Fixed")]
    [InlineData("count = Rules.Copy(stock).Count + Rules.Fixed().Length;", "", "DIKE0005 A → stock; the code of this call cannot be read")]
    [InlineData("name = Rules.Keys(stock).Order(StringComparer.Ordinal).First();", "", "DIKE0005 A → stock; the code of this call cannot be read")]
    [InlineData("name = Rules.Keys(new() { [name] = 1 }).First() + Rules.Sorted(stock)[0];", "", "DIKE0005 A → stock; the code of this call cannot be read")]
    public Task Order_ThatALibraryReturns_IsJudgedByWhatItsCallerDoes(string body, string expected, string? byFacts = null) => ExpectInEachFormAsync(
        expected,
        $"[Command] public void A() {{ {body} }}",
        Library("""
            public static class Rules
            {
                public static IEnumerable<string> Keys(Dictionary<string, int> all) => all.Keys;
                public static List<string> Copy(Dictionary<string, int> all) => Keys(all).ToList();
                public static List<string> Sorted(Dictionary<string, int> all) => [.. all.Keys.Order(StringComparer.Ordinal)];
                public static string[] Fixed() => [.. System.Collections.Immutable.ImmutableHashSet.Create("a", "b")];
            }
            """),
        byFacts: byFacts);

    [SampledTheory]
    [InlineData("Rules.Trim(numbers)", "DIKE0007 A → Rules.Trim; nothing says whether it changes what it is given")]
    [InlineData("Rules.Reset(new())", "DIKE0007 A → Rules.Reset; nothing says")]
    [InlineData("new Rules().Grow()", "DIKE0007 A → Rules.Grow; nothing says")]
    [InlineData("Rules.Size(name)", "")]
    public Task Member_OfAScreenedLibrary_IsUnknownIfItIsGivenWhatCanChange(string call, string expected) => ExpectAsync(
        expected,
        $"[Query] public int A() => {call};",
        Compiled(
            Library("public class Rules { public int N; public int Grow() => N++; public static int Reset(Rules of) => of.N = 0; public static int Trim(List<int> all) => all.RemoveAll(n => n > 0); "
                + "public static int Size(string text) => text.Length; }"),
            path: "lib/net10.0/Library.dll"));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("bids.Winner()")]
    [InlineData("bids.Leader")]
    [InlineData("Bids.First(bids.ByName)")]
    [InlineData("Bids.FirstOfAll([bids])")]
    public async Task Package_ThatGetsAHashCollection_FailsTheBuild(string call)
    {
        CSharpCompilation library = Library("""
            public sealed record Bids(Dictionary<string, int> ByName)
            {
                public string Leader => Winner();
                public string Winner() => ByName.MaxBy(bid => bid.Value).Key;
                public static string First(IReadOnlyDictionary<string, int> all) => all.Keys.First();
                public static string FirstOfAll(List<Bids> all) => all[0].Winner();
            }
            """);
        CSharpCompilation project = AnalyzerRun.Compile(Shop.Source($"[Command] public string A(Bids bids) => {call};"))
            .AddReferences(Compiled(library, path: "lib/net10.0/Library.dll"));

        DiagnosticSeverity[] said = [.. (await AnalyzerRun.DiagnosticsAsync(project)).Where(one => one.Id == "DIKE0007").Select(one => one.Severity)];

        Assert.Equal([DiagnosticSeverity.Error], said);
    }

    private static async Task ExpectInEachFormAsync(string expected, string members, CSharpCompilation library, bool isReference = false, string? byFacts = null)
    {
        await ExpectAsync(expected, members, library.ToMetadataReference());
        await ExpectAsync(byFacts ?? expected, members, Compiled(WithFacts(library, FactsGenerator.Always), isReference));
        AssertSays(expected, await BuildAsync(AnalyzerRun.Compile(Shop.Source(members)), library));
    }

    private static async Task ExpectAsync(string expected, string members, params MetadataReference[] libraries)
    {
        CSharpCompilation compilation = AnalyzerRun.Compile(Shop.Source(members)).AddReferences(libraries);
        Assert.DoesNotContain(compilation.GetDiagnostics(Token), one => one.Severity == DiagnosticSeverity.Error);
        AssertSays(expected, await AnalyzerRun.DiagnosticsAsync(compilation));
    }
}
