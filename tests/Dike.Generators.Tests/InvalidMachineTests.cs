using Dike.Generators.Shapes;
using Dike.Generators.Tests.Consumers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests;

/// <summary>
/// A faulty class gets a stub, and its one diagnostic from the analyzers: the generator neither fails nor adds compiler errors,
/// and code that calls the machine goes on compiling.
/// </summary>
public sealed class InvalidMachineTests
{
    [SampledTheory]
    [InlineData("[StateMachine] public class M { [Command] public int F(int n) => n; }", "NotPartial")]
    [InlineData("[StateMachine] public partial class M<T> { [Command] public int F(int n) => n; [Command] public T? G(T x) => x; }", "Generic")]
    [InlineData("public class Outer { [StateMachine] public partial class M { [Command] public int F(int n) => n; } }", "NotPartial")]
    [InlineData("[StateMachine] public abstract partial class M { [Command] public int F(int n) => n; }", "Abstract")]
    [InlineData("public class B { private int hidden; public int H => ++hidden; } [StateMachine] public partial class M : B { [Command] public int F(int n) => n; }", "HasBaseClass")]
    [InlineData("[StateMachine] public partial class M : MarshalByRefObject { [Command] public int F(int n) => n; }", "HasBaseClass")]
    [InlineData("public class B<T> { public T? X; } [StateMachine] public partial class M : B<int> { [Command] public int F(int n) => X += n; }", "HasBaseClass")]
    [InlineData("public abstract class B { private int a; public int N() => ++a; } [StateMachine] public partial class M : B { private int a; [Command] public int F(int n) => a += n; }", "StateType")]
    [InlineData("public abstract class B { private Func<int> f = () => 1; public int N() => f(); } [StateMachine] public partial class M : B { [Command] public int F(int n) => n; }", "StateType")]
    [InlineData("public abstract class B(int start) { public int N() => start; } [StateMachine] public partial class M : B { public M() : base(1) { } [Command] public int F(int n) => n; }", "HiddenState")]
    [InlineData("public abstract class B { public required int X { get; set; } } [StateMachine] public partial class M : B { [Command] public int F(int n) => n; }", "NoEmptyConstructor")]
    [InlineData("[StateMachine] public partial class M(int start) { [Command] public int F(int n) => n + start; }", "HiddenState")]
    [InlineData("[StateMachine] public partial class M(int start) { public M() : this(1) { } [Command] public int F(int n) => n + start; }", "HiddenState")]
    [InlineData("[StateMachine] public partial class M { public M(int x) { } [Command] public int F(int n) => n; }", "NoEmptyConstructor")]
    [InlineData("[StateMachine] public partial class M { public required int X { get; set; } [Command] public int F(int n) => n; }", "NoEmptyConstructor")]
    [InlineData("[StateMachine(\"a\\nb\")] public partial class M { [Command] public int F(int n) => n; }", "WireName")]
    [InlineData("[StateMachine(Version = 1, MinVersion = 2)] public partial class M { [Command] public int F(int n) => n; }", "Version")]
    [InlineData("[StateMachine] public partial class M { private Action? a; [Command] public int F(int n) { a?.Invoke(); a = null; return n; } }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private object? o; [Command] public int F(int n) { bool first = o is null; o = n; return first ? 1 : 0; } }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private IDictionary<int, int> d = new SortedDictionary<int, int>(); [Command] public int "
        + "F(int n) => d.Count + n; }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private StateList<int> a = []; [Command] public int F(int n) => a[0] + n; }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private Memory<int[]> a; [Command] public int F(int n) => a.Length + (a = new int[n][]).Length; }", "StateType")]
    [InlineData("[MemoryPack.MemoryPackable(MemoryPack.GenerateType.NoGenerate)] public class P { public int X; } [StateMachine] public partial class M { private P a = new(); [Command] public int F(int n) => a.X += n; }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private nint p; [Command] public int F(int n) => (int)(p += n); }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private PriorityQueue<int, int[]> p = new(); [Command] public int F(int n) => p.Count + "
        + "n; }", "StateType")]
    [InlineData("public class Opaque { [Transient] public int Cached; public Opaque() => Cached = x; private int x = 1; public int Twice() => x++ "
        + "* 2; } [StateMachine] public partial class M { private Opaque o = new(); [Command] public int F(int n) => o.Twice() + n; }", "StateType")]
    [InlineData("[System.Runtime.CompilerServices.InlineArray(4)] public struct Four { public int E; } [StateMachine] public partial class M { private Four f; [Command] public int F(int n) => f[2] += n; }", "StateType")]
    [InlineData("public class C { public int N; [Transient] public required int T { get; init; } } [StateMachine] public partial class M { public C? Held; [Command] public int F(int n) => n; }", "StateType")]
    [InlineData("[StateMachine] public partial class M { private nint p; private void OnRestored() => p = 0; [Command] public int F(int n) => (int)p; }", "StateType")]
    [InlineData("public class MyList : List<int>; [StateMachine] public partial class M { private MyList o = []; [Command] public int F(int n) => o.Count + n; }", "StateType")]
    [InlineData("[StateMachine] public partial class M : ISnapshotState<Action> { public Action Export() => () => { }; public void Import(Action a) { } [Command] public int F(int n) => n; }", "SnapshotType")]
    [InlineData("[StateMachine] public partial class M : ISnapshotState<IEnumerable<int>> { public IEnumerable<int> Export() => []; public void Import(IEnumerable<int> a) { } [Command] public int F(int n) => n; }", "SnapshotType")]
    [InlineData("[StateMachine] public partial class M : ISnapshotState<int>, ISnapshotState<long> { public int Export() => 1; long ISnapshotState<long>.Export() => 1; public void Import(int a) { } public void Import(long a) { } [Command] public int F(int n) => n; }", "SeveralSnapshots")]
    [InlineData("[StateMachine] public partial class M { public bool OnRestored { get; set; } [Command] public int F(int n) => n; }", "OnRestoredTaken")]
    [InlineData("[StateMachine] public partial class M { public static void OnRestored() { } [Command] public int F(int n) => n; }", "OnRestoredTaken")]
    [InlineData("public abstract class B { public int N; [Command] public void OnRestored() => N++; } [StateMachine] public partial class M : B { [Command] public int F(int n) => n; }", "OnRestoredTaken")]
    [InlineData("public class N<T> { public N<(T, T)>? Next; } [StateMachine] public partial class M { public N<int>? First; [Command] public int F(int n) => n; }", "StateType")]
    public void Generate_FaultyMachine_StubAndNothingElse(string source, string problem)
    {
        var consumer = Consumer.Of(source, "public static class Usage { public static Task<int> Use(IDikeClient dike) => dike.M(\"k\").FAsync(1); }");
        consumer.AssertClean();
        Assert.Equal(problem, MachineOf(source).Problem.ToString());
    }

    [SampledTheory]
    [InlineData("[Command] public async Task<int> H() { await Task.Yield(); return 1; }", "Asynchronous", "int x = await d.HAsync();")]
    [InlineData("[Command] public ValueTask H() => default;", "Asynchronous", "await d.HAsync();")]
    [InlineData("[Command] public static int H() => 1;", "Static", "int x = await d.HAsync();")]
    [InlineData("[Command] public T H<T>(T x) => x;", "Generic", "int x = await d.HAsync(1);")]
    [InlineData("[Command] public T? H<T, U>(T? x, U? y) where T : struct, IComparable<T> where U : class?, new() => x;", "Generic", "int? x = await d.HAsync<int, object>(1, null);")]
    [InlineData("[Query] public T? H<T>() => default;", "Generic", "string? x = await d.HAsync<string>();")]
    [InlineData("[Command] private int H() => 1;", "NotAccessible", "int x = await d.HAsync();")]
    [InlineData("[Command] public int H(ref int x) => x;", "ParameterModifier", "int x = await d.HAsync(1);")]
    [InlineData("[Command] public int H(params Span<int> x) => x.Length;", "ParameterType", "int x = await d.HAsync([1, 2]);")]
    [InlineData("[Command] public int H(Action x) => 1;", "ParameterType", "int x = await d.HAsync(() => { });")]
    [InlineData("[Command] public int H(CancellationToken x) => 1;", "ParameterType", "int x = await d.HAsync(default);")]
    [InlineData("[Command] public int H(ReadOnlySpan<byte> x) => 1;", "ParameterType", "int x = await d.HAsync([1, 2]);")]
    [InlineData("[Command] public Func<int> H() => () => 1;", "ResultType", "Func<int> x = await d.HAsync();")]
    [InlineData("[Command] public ReadOnlySpan<byte> H() => default;", "ResultType", "int x = (await d.HAsync()).Length;")]
    [InlineData("private enum E { A, B } [Command] private List<E> H(E e, E other = E.B) => [];", "NotAccessible", "int x = (await d.HAsync(0)).Count;")]
    [InlineData("private class C; [Command] private void H<T>(T x, WeakReference<T>? y) where T : C { }", "Generic", "await d.HAsync(1, null);")]
    [InlineData("[Command, System.Diagnostics.Conditional(\"DEBUG\")] public void H() { }", "Conditional", "await d.HAsync();")]
    [InlineData("[Command] public void H(string? s) { } [Command] public void HAsync(string s) { }", "DuplicateClientMethod", "await d.HAsync(null);")]
    [InlineData("[Command] public void H((int A, int B) p) { } [Command] public void HAsync((int X, int Y) p) { }", "DuplicateClientMethod", "await d.HAsync((1, 2));")]
    [InlineData("[Command, Query] public int H() => 1;", "CommandAndQuery", "int x = await d.HAsync();")]
    [InlineData("[Query] public void H() { }", "QueryWithoutValue", "await d.HAsync();")]
    [InlineData("[Command] public int H(QueryContext c) => 1;", "CommandWithQueryContext", "int x = await d.HAsync();")]
    [InlineData("[Query] public int H(CommandContext c) => 1;", "QueryWithContext", "int x = await d.HAsync();")]
    [InlineData("[Command] public int H(CommandContext c, CommandContext d) => 1;", "SeveralContexts", "int x = await d.HAsync();")]
    [InlineData("[Command(\"F\")] public int H() => 1;", "DuplicateWireName", "int x = await d.HAsync();")]
    [InlineData("[Command(\"a\\n*/ b\")] public int H() => 1;", "WireName", "int x = await d.HAsync();")]
    [InlineData("[Command] public int FAsync(int n) => 1;", "DuplicateClientMethod", "int x = await d.FAsync(2);")]
    public void Generate_FaultyHandler_OthersWorkAndItsCallersCompile(string handler, string problem, string call)
    {
        string source = $"[StateMachine] public partial class M {{ private int x; [Command] public int F(int n) => x += n; {handler} }}";
        var consumer = Consumer.Of(source, $"public static class Usage {{ public static async Task<int> Use(IM d) {{ {call} return await d.FAsync(1); }} }}");
        Assert.All(consumer.Problems, diagnostic => Assert.Equal("CS0219", diagnostic.Id));
        HandlerShape faulty = Assert.Single(MachineOf(source).Handlers, shape => shape.Problem != HandlerProblem.None);
        Assert.Equal(problem, faulty.Problem.ToString());
    }

    /// <summary>The analyzers see the type once another generator has declared it, and have nothing to say.</summary>
    [Fact]
    public void Generate_HandlerWithAnUnknownType_ItsCallersDoNotCompile()
    {
        var consumer = Consumer.Of("[StateMachine] public partial class M { [Command] public void H(List<Later> x) { } }", "static class Usage { static Task Use(IM d) => d.HAsync(null); }");
        Assert.Contains(consumer.Problems, diagnostic => diagnostic.Id == "CS1061");
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("public partial class M { public List<Old::Shop.Item>? Held; }", true, "Old")]
    [InlineData("public partial class M { [Command] public Old::Shop.Item F(Old::Loose[] all) => new(1); }", true, "Old")]
    [InlineData("public partial class M { [Command] public Old::Shop.Item F(Old::Loose[] all) => new(1); }", false, "Old", "global")]
    public void Generate_TypeBehindAnAlias_StubUnlessItIsGlobalToo(string machine, bool isStub, params string[] aliases)
    {
        var consumer = Consumer.WithAliases($"extern alias Old; namespace Shop; [StateMachine] {machine}", "public enum Loose; namespace Shop { public record Item(int N); }", aliases);

        consumer.AssertClean();
        Assert.Equal(isStub, consumer.SingleFile().Contains("is not valid in a state machine", StringComparison.Ordinal));
    }

    /// <summary>Half-typed code is what a generator sees most.</summary>
    [SlowFact]
    public void Generate_EveryPrefixOfAFile_NeverThrows()
    {
        string source = Sources.Book;
        GeneratorDriver driver = Consumer.Driver();
        for (int length = 0; length < source.Length; length += 29)
        {
            driver = driver.RunGenerators(Consumer.Compile(source[..length]), TestContext.Current.CancellationToken);
            GeneratorRunResult result = driver.GetRunResult().Results.Single();
            Assert.True(result.Exception is null, $"First {length} characters: {result.Exception}");
            Assert.Empty(result.Diagnostics);
        }
    }

    [SampledTheory]
    [InlineData("[StateMachine] public partial struct M;")]
    [InlineData("[StateMachine] public static partial class M;")]
    [InlineData("[StateMachine] file partial class M { private int x; [Command] public int F() => ++x; }")]
    [InlineData("[StateMachine] public partial class M : Missing { private Unknown u; [Command] public Lost F(List<Lost> x) => throw null!; }")]
    [InlineData("[StateMachine(ClientName = \"no name\")] public partial class M { [Command] public int F() => 1; }")]
    [InlineData("public interface IM; [StateMachine] public partial class M { [Command] public int F() => 1; }")]
    public void Generate_CodeThatCannotCompile_NoErrorInGeneratedFiles(string source)
    {
        var consumer = Consumer.Of(source);
        Assert.DoesNotContain(consumer.Problems, diagnostic => diagnostic.Location.SourceTree?.FilePath.EndsWith(".g.cs", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData("[StateMachine] public sealed class M; [StateMachine] public class Other;", true)]
    [InlineData("[StateMachine] public partial struct M;", true)]
    [InlineData("[StateMachine] public partial class Other; public class M;", false)]
    public void Generate_ClassWithoutAGeneratedPartIsRegistered_CompilesOnlyIfItHasADiagnosticOfItsOwn(string source, bool compiles)
    {
        CSharpCompilation host = Consumer
            .Compile(source, "namespace App; static class Host { static void Add(Dike.Node.DikeBuilder dike) => dike.AddStateMachine<M>(_ => { }).Configure(options => options.StateMachines.Add<M>()); }")
            .AddReferences(MetadataReference.CreateFromFile(typeof(Node.DikeBuilder).Assembly.Location));

        Assert.Equal(compiles ? [] : ["CS0311"], Consumer.Generated(host).GetDiagnostics(TestContext.Current.CancellationToken).Where(said => said.Severity >= DiagnosticSeverity.Warning).Select(said => said.Id).Distinct());
    }

    private static MachineShape MachineOf(string source)
    {
        CSharpCompilation compilation = Consumer.Compile(source);
        INamedTypeSymbol type = Assert.Single(
            compilation.GetSymbolsWithName(name => name == "M", SymbolFilter.Type, TestContext.Current.CancellationToken).OfType<INamedTypeSymbol>());
        return MachineShape.Of(type, SymbolNames.FindAttribute(type, KnownNames.StateMachineAttribute)!, compilation);
    }
}
