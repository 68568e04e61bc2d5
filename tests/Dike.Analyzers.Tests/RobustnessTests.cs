using System.Collections.Immutable;
using CsCheck;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Analyzers.Tests;

/// <summary>Whatever the source, broken or strange, the analyzers end and never fail (DIKE0000).</summary>
public sealed class RobustnessTests
{
    /// <summary>One of every construct the engine looks into.</summary>
    private const string Everything = """
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using System.Threading.Tasks;
        using Dike;

        [StateMachine("all", Version = 2)]
        public sealed partial class All : IDisposable
        {
            private readonly Dictionary<string, List<(int A, Money B)>> map = new() { ["a"] = [(1, new Money(2))] };
            private long value = DateTime.UtcNow.Ticks;
            [Transient] private Func<int, int>? cached;
            public event Action? Changed { add { Now(); } remove { } }
            public int this[Index at] { get => map.Count; set => value = value + at.Value; }
            public All() : base() => value = Guid.NewGuid().GetHashCode();
            public void Dispose() => Console.WriteLine(nameof(DateTime.UtcNow));
            [Command]
            public Reply<int> Do(int n, string? text = null, CommandContext? context = null)
            {
                int[] numbers = [1, .. Enumerable.Range(0, n), ^1 is var end ? end.Value : 2];
                Money total = numbers.Aggregate(new Money(0), (sum, next) => sum + next) with { Cents = 3 };
                total += 1; total++; (int a, Money b) = (1, total); var (c, d) = total;
                foreach (var (key, list) in map) { lock (list) { value += list[^1].A; } }
                foreach (ref readonly int item in numbers.AsSpan()) { value ^= item; }
                using (this) { using All other = new() { [0] = 1 }; other.Changed += () => Now(); }
                value = text switch { null => 0, { Length: > 3 and < 9 } => Now(), [var first, .., 'z'] => first, _ => throw new InvalidOperationException($"{total}:{text,5:x}" + total) };
                Func<ReplyContext, Task> mail = async reply => await Task.Run(() => Console.WriteLine(Random.Shared.Next()));
                static long Local<T>(T it) where T : IRead<T> => T.Read(it) + Even(1);
                return Reply.With((int)(value + Local(new Reader()) + (cached?.Invoke(a) ?? c))).Then(mail).Then(r => { }).Then(Mail);
            }
            [Query] public IReadOnlyList<string> Keys() => (from key in map.Keys where key.Length > 1 orderby key select key + Now()).ToList();
            private static Task Mail(ReplyContext reply) => Task.CompletedTask;
            private static long Now() => Environment.TickCount64;
            private static long Even(int n) => n == 0 ? 0 : Odd(n - 1);
            private static long Odd(int n) => n == 0 ? 1 : Even(n - 1);
        }

        public record struct Money(long Cents)
        {
            public static Money operator +(Money a, Money b) => new(a.Cents + b.Cents);
            public static Money operator ++(Money a) => a + 1;
            public static implicit operator Money(int n) => new(n);
            public void Deconstruct(out int whole, out int rest) => (whole, rest) = ((int)Cents / 100, (int)Cents % 100);
        }

        public interface IRead<TSelf> where TSelf : IRead<TSelf> { static abstract long Read(TSelf self); long Again() => 1; }
        public class Reader : IRead<Reader> { public static long Read(Reader self) => self.Again(); public virtual long Again() => DateTime.Now.Ticks; }
        public class Derived(int n) : Reader { public override long Again() => base.Again() + n; }
        """;

    /// <summary>Apart, because the compiler itself fails on some broken extension blocks.</summary>
    private const string Extension = """
        public static class Extensions { extension(Money money) { public long Twice => money.Cents * 2 + System.DateTime.Now.Ticks; public Money Plus(int n) => money + n; } }
        [Dike.StateMachine] public partial class Extending { [Dike.Command] public long A(Money money) => money.Plus(1).Twice; }
        """;

    [SlowFact]
    public async Task Everything_Compiles_AndIsJudged()
    {
        ImmutableArray<Diagnostic> diagnostics = await AnalyzerRun.DiagnosticsAsync(Everything, Extension);
        Assert.Equal(
            ["DIKE0001", "DIKE0003", "DIKE0004", "DIKE0032", "DIKE0034"],
            diagnostics.Select(diagnostic => diagnostic.Id).Distinct().Order(StringComparer.Ordinal));
        Assert.Contains(diagnostics, diagnostic => diagnostic.GetMessage(null).Contains("A → extension(Money).Twice → DateTime.Now", StringComparison.Ordinal));
    }

    /// <summary>What an editor shows the analyzers between two keystrokes: the same source with tokens missing.</summary>
    [SlowFact]
    public Task SourceWithMissingTokens_NeverFails()
    {
        SyntaxToken[] tokens = [.. CSharpSyntaxTree.ParseText(Everything, AnalyzerRun.Parse, cancellationToken: TestContext.Current.CancellationToken).GetRoot(TestContext.Current.CancellationToken).DescendantTokens()];
        return Gen.Int[0, tokens.Length - 1].Array[1, 8].Seeded().SampleAsync(
            async cut =>
            {
                string text = string.Concat(tokens.Where((_, index) => !cut.Contains(index)).Select(token => token.ToFullString()));
                await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(text));
            },
            iter: Tier.Pick(quick: 3, full: 60),
            threads: 1);
    }

    [Fact]
    public async Task SumOfManyTerms_IsWalked()
    {
        string sum = string.Join(" + ", Enumerable.Repeat("n", 3_000));
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine(
            $"[Command] public long Add(int n) => {sum} + DateTime.UtcNow.Ticks;")));
        Assert.Equal("DIKE0001", diagnostic.Id);
    }

    /// <summary>Followed anew at each call, these would take time that grows by powers.</summary>
    [Theory]
    [InlineData("void R(int[] v, Action<int[]> f) { f(v); # } [Query] public int A() { R(slots, v => v[0]++); return 0; }", "R(v, x => f(x));")]
    [InlineData("Order R(Order o) { # return o; } [Query] public int A() => R(current).Amount++;", "if (count > 0) return R(R(R(R(R(R(open[o.Amount]))))));")]
    [InlineData("void R(out Order o) { o = current; # } [Query] public int A() { R(out Order o); return o.Amount++; }", "R(out o);")]
    public async Task RecursionThroughValues_Ends(string members, string repeated) => Assert.Contains(
        await AnalyzerRun.DiagnosticsAsync(Shop.Source(members.Replace("#", string.Concat(Enumerable.Repeat(repeated, 10)), StringComparison.Ordinal))), said => said.Id == "DIKE0052");

    [Fact]
    public async Task ManyMachinesAtOnce_GiveTheSameOnEveryRun()
    {
        string[] sources =
        [
            .. Enumerable.Range(0, 40).Select(index => $$"""
                [Dike.StateMachine] public sealed partial class M{{index}} { private long at; [Dike.Command] public void A() => at = Shared.Now(); [Dike.Command] public void B() => at = Shared.Deep(); }
                """),
            "public static class Shared { public static long Now() => System.DateTime.UtcNow.Ticks; public static long Deep() => Deeper(); private static long Deeper() => Now() + Deep(); }",
        ];
        string[] first = await TextsAsync(sources);
        Assert.Equal(40 * 3, first.Length);
        Assert.Equal(first, await TextsAsync(sources));
    }

    /// <summary>
    /// The product, with what depends on each other in one compilation and the packages that lie beside these tests. Little of it is reached from handlers, so each method is judged as if it were one.
    /// What needs other packages or a generator does not bind.
    /// </summary>
    [Theory]
    [InlineData("src")]
    [InlineData("analyzers", "generators", "src/Dike/Compatibility")]
    public async Task ProductOfThisRepository_NeverFails(params string[] folders)
    {
        Tier.FullOnly();
        CSharpCompilation compilation = CompileFolders(folders);
        await AnalyzerRun.DiagnosticsAsync(compilation);

        // Each body has its own turn, so none need be followed far.
        var near = new CheckOptions(EditorConfig.OptionsOf("dike.max_methods = 30"));
        var engine = new DeterminismEngine(compilation, KnownTypes.TryCreate(compilation)!);
        IMethodSymbol[] methods = [.. compilation.Assembly.GlobalNamespace.AllTypes().SelectMany(type => type.GetMembers()).OfType<IMethodSymbol>()];
        Assert.All(methods.SelectMany(method => new RootCheck(engine, method, near).Findings(new(true))), finding => Assert.NotEmpty(finding.Steps));
        Assert.InRange(methods.Average(method => engine.NodeOf(Callee.Of(method)).Summary.IsIncomplete ? 0 : 1), 0.95, 1);
    }

    /// <summary>These have machines, project by project. Of the product they get <c>Dike</c> alone, which is all that a handler uses.</summary>
    [Theory]
    [InlineData("samples")]
    [InlineData("tests")]
    public async Task MachinesOfThisRepository_NeverFail(string folder)
    {
        Tier.FullOnly();
        foreach (string project in Directory.GetFiles(Repository.PathOf(folder), "*.csproj", SearchOption.AllDirectories))
        {
            await AnalyzerRun.DiagnosticsAsync(CompileFolders(Path.GetDirectoryName(project)!));
        }
    }

    /// <summary>Machines of statements drawn from all that the rules look at, a line each. Each handler ends in a fault that must still be found.</summary>
    [SlowFact]
    public async Task ThousandsOfLines_NeverFail()
    {
        const int Handlers = 20, Statements = 50;
        int machines = Tier.Pick(quick: 2, full: 100);
        string[] statements =
        [
            "count++;", "n += count;", "o = current;", "o = o.Copy();", "list = numbers;", "list = [.. list];", "list.Add(n);", "name += n;", "orders[name] = o;", "o.Grow();", "slots[^1] = n;",
            "corner.Move();", "if (n > count) return default;", "foreach (string tag in tags) name = tag;", "try { n /= n; } catch { n = 0; }", "o = open.Find(one => one.Amount > n) ?? o;",
            "_ = Reply.Done.Then(reply => o.Amount = n);", "while (n-- > 0) o = waiting.Peek();", "(n, count) = (count, n);",
        ];
        var random = new Random(6);
        string Body() => string.Join('\n', random.GetItems(statements, Statements));
        string Handler(int index) => $$"""
            [{{(index % 2 == 0 ? "Command" : "Query")}}] public Guid Do{{index}}(int n) { Order o = new(); List<int> list = [];
            {{Body()}} return Help{{index}}(o, list); }
            private Guid Help{{index}}(Order o, List<int> list) { int n = 0;
            {{Body()}} return Guid.NewGuid(); }
            """;
        string[] sources = [.. Enumerable.Range(0, machines).Select(index => $"namespace Shop{index};\n" + Shop.Source(string.Join('\n', Enumerable.Range(0, Handlers).Select(Handler))))];
        Assert.InRange(sources.Sum(source => source.AsSpan().Count('\n')), machines * 2_000, machines * 2_200);

        // The compiler's own analysis of nulls would take most of the time.
        CSharpCompilation compilation = AnalyzerRun.Compile(sources);
        ImmutableArray<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(compilation.WithOptions(compilation.Options.WithNullableContextOptions(NullableContextOptions.Disable)));

        Assert.Equal(machines * Handlers, said.Count(one => one.Id == "DIKE0003"));
    }

    private static CSharpCompilation CompileFolders(params string[] folders)
    {
        const string ImplicitUsings = "global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq; global using System.Net.Http; "
            + "global using System.Threading; global using System.Threading.Tasks; global using Xunit;";
        string[] packages = ["Microsoft.CodeAnalysis.dll", "Microsoft.CodeAnalysis.CSharp.dll", "*.Workspaces.dll", "System.Composition.*.dll", "System.IO.Hashing.dll", "xunit.v3.assert.dll", "xunit.v3.core.dll"];
        IEnumerable<string> sources =
            from folder in folders.Select(Repository.PathOf)
            from file in Directory.GetFiles(folder, "*.cs", SearchOption.AllDirectories)
            where !Path.GetRelativePath(folder, file).Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj")
            select File.ReadAllText(file);

        // The compiler's own analysis of nulls would take most of the time.
        CSharpCompilation compilation = AnalyzerRun.Compile([.. sources, ImplicitUsings]);
        return compilation.WithOptions(compilation.Options.WithNullableContextOptions(NullableContextOptions.Disable))
            .AddReferences(packages.SelectMany(name => Directory.GetFiles(AppContext.BaseDirectory, name)).Select(path => MetadataReference.CreateFromFile(path)));
    }

    private static async Task<string[]> TextsAsync(string[] sources) =>
        [.. (await AnalyzerRun.DiagnosticsAsync(sources)).Select(diagnostic => diagnostic.ToString()).Order(StringComparer.Ordinal)];
}
