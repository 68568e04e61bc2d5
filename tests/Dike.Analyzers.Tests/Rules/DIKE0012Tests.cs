using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0012Tests
{
    [SampledTheory]
    [InlineData("[Command] public void Do(Action {|DIKE0012:work|}) { }")]
    [InlineData("[Command] public void Do(List<Stream> {|DIKE0012:work|}) { }")]
    [InlineData("[Command] public void Do(object {|DIKE0012:work|}) { }")]
    [InlineData("[Command] public void Do(IServiceProvider {|DIKE0012:work|}) { }")]
    [InlineData("[Command] public void Do(Type {|DIKE0012:work|}) { }")]
    [InlineData("[Command] public void Do(ReplyContext {|DIKE0012:reply|}) { }")]
    [InlineData("[Command] public void Do(ReadOnlySpan<byte> {|DIKE0012:bytes|}) { }")]
    [InlineData("[Query] public Stream {|DIKE0012:Read|}() => null!;")]
    [InlineData("[Command] public Reply<Task<int>> {|DIKE0012:Read|}() => default;")]
    [InlineData("private Func<int> {|DIKE0012:rule|} = () => 1;")]
    [InlineData("private Dictionary<int, Lazy<int>> {|DIKE0012:lazy|} = new();")]
    [InlineData("public System.Threading.CancellationTokenSource? {|DIKE0012:Source|} { get; set; }")]
    [InlineData("public event Action {|DIKE0012:Changed|} = null!;")]
    [InlineData("public sealed class Grow<T> { public Grow<List<T>>? Next { get; set; } } [Command] public void Do(Grow<int> {|DIKE0012:work|}) { }")]
    [InlineData("public class B { public int X { get; set; } } public class D : B { public new int X { get; set; } } private D? {|DIKE0012:held|};")]
    [InlineData("public class B { public int X; } public class D : B { public new int X; } private D? {|DIKE0012:held|};")]
    [InlineData("public class B { public int X; } public class D : B { public new int X => 1; } private D? {|DIKE0012:held|};")]
    [InlineData("public class B { private int X { get; set; } } public class D : B { public int X { get; set; } } private D? {|DIKE0012:held|};")]
    [InlineData("public class B { public event Action? Opened; } public class D : B { public int X; } private List<D> {|DIKE0012:held|} = [];")]
    [InlineData("private ValueTuple {|DIKE0012:nothing|};")]
    [InlineData("private (Deferred<IImmutableSet<string>> Waiter, IImmutableSet<string>? Names) {|DIKE0012:job|};")]
    [InlineData("private enum Kind { A } internal sealed class Open { private List<Kind> kinds = []; } private Open? {|DIKE0012:held|};")]
    [InlineData("public class Pairs<T> { public Pairs<(T, T)>? Next; } public Pairs<int>? {|DIKE0012:First|};")]
    public Task Type_WithoutContent_IsFlaggedOnce(string members) => Verify.MachineAsync(members);

    [SampledTheory]
    [InlineData("private readonly Dictionary<string, List<(int A, DateTimeOffset? B)>> state = new();")]
    [InlineData("private SortedDictionary<Guid, Bid> bids = new(); public sealed record Bid(string Who, decimal Amount, Bid? Previous);")]
    [InlineData("[Transient] private Func<int>? cached; [Transient] public Stream? Log { get; set; }")]
    [InlineData("private static readonly Func<int, int> Twice = x => 2 * x; private const int Limit = 3;")]
    [InlineData("public enum Colour { Red } [Command] public void Paint(Colour colour, Colour? other, byte[] raw, int[][] jagged, Int128 big) { }")]
    [InlineData("[Query] public IReadOnlyList<KeyValuePair<string, Uri>> All() => [];")]
    [InlineData("public class B { public virtual int X { get; set; } } public class D : B { public override int X { get; set; } } private D? held;")]
    [InlineData("public class D { public int X; public event Action? Opened; } [Command] public int Do(D door) => door.X;")]
    [InlineData("public class D { public int X; [Transient] private Action? opened; public event Action Opened { add => opened += value; remove => opened -= value; } } private D? held;")]
    [InlineData("public class D { public int X; [field: Transient] public event Action? Opened; } private D? held;")]
    [InlineData("public partial class D { public int X; public partial event Action E; public partial event Action E { add { } remove { } } } private D? held;")]
    [InlineData("public class B(int n) { public int Next() => n++; } public class D() : B(1) { public int X { get; set; } } private D? held;")]
    public Task Data_IsQuiet(string members) => Verify.MachineAsync(members);

    [SampledTheory]
    [InlineData("System.Net.IPAddress", "; use its text")]
    [InlineData("Tuple<int, int>", "; use a tuple in parentheses, or a record")]
    [InlineData("System.Collections.Concurrent.ConcurrentDictionary<int, int>", "; use a Dictionary: commands run one at a time")]
    [InlineData("List<System.Text.Json.JsonDocument>", "; use a JsonElement")]
    [InlineData("Lazy<int>", "")]
    public async Task Message_OfATypeWithASubstitute_NamesThat(string type, string advice)
    {
        IEnumerable<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"public {type}? Held;"));

        Assert.EndsWith("hides its content" + advice, Assert.Single(said).GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("System.Collections.ObjectModel.ReadOnlyCollection<int>", "make the view in a getter")]
    [InlineData("IImmutableSet<int>", "use an ImmutableHashSet")]
    public async Task Message_OfACollectionThatIsNoState_SaysWhy(string type, string end)
    {
        IEnumerable<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"public {type}? Held; [Query] public {type} Echo({type} given) => given;"));

        Assert.EndsWith(end, Assert.Single(said).GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PackableType_CompiledWithoutItsGenerator_NamesThePackage()
    {
        IEnumerable<Diagnostic> said = await SharedProject.DiagnosticsAsync("[MemoryPack.MemoryPackable] public partial record Shared(int N);", SeenAs.ReferenceAssembly);

        Assert.Contains("lacks the package MemoryPack.Generator", Assert.Single(said).GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Message_NamesTheOffendingMember()
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.InMachine("""
            public sealed class Order { public Order? Before { get; set; } public List<Line> Lines { get; set; } = []; }
            public sealed class Line { public Action? Done { get; set; } }
            [Command] public void Place(Order order) { }
            """)));
        Assert.StartsWith(
            "Parameter 'order' of 'Place' cannot be serialized: order.Lines.Done: System.Action? is not serializable",
            diagnostic.GetMessage(null),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Action", "The snapshot of 'M' cannot be serialized: System.Action is not serializable")]
    [InlineData("Held", "The snapshot of 'M' cannot be serialized: snapshot.Lock: System.Threading.SemaphoreSlim? is not serializable")]
    [InlineData("IEnumerable<int>", "The snapshot of 'M' cannot be serialized: System.Collections.Generic.IEnumerable<int> is not serializable: as part of the state a collection must be named by its class")]
    public async Task Snapshot_WithoutContent_IsFlaggedAtItsMachine(string snapshot, string message)
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Verify.WithUsings($$"""
            public sealed class Held { public System.Threading.SemaphoreSlim? Lock { get; set; } }

            [StateMachine]
            public sealed partial class M : ISnapshotState<{{snapshot}}>
            {
                [Command] public void Do() { }
                public {{snapshot}} Export() => null!;
                public void Import({{snapshot}} snapshot) { }
            }
            """)));
        Assert.Equal("DIKE0012", diagnostic.Id);
        Assert.StartsWith(message, diagnostic.GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public Task TypeThatCallersCannotName_IsFlaggedAtItsParameter() => Verify.SourceAsync("""
        internal sealed partial class Outer
        {
            private sealed record Hidden(int N);

            [StateMachine]
            private sealed partial class Inner { [Command] public void Place(int a, Hidden[] {|DIKE0012:hidden|}) { } }
        }
        """);

    [SampledTheory]
    [InlineData("class T { readonly List<int> a = []; [Transient] public IList<int> View; public T() => View = a.AsReadOnly(); }", "its member a cannot be read from outside, and nothing would rebuild T.View")]
    [InlineData("class T { T(P[] a) => A = a; public P[] A { get; } } public class P { public int N; [field: Transient] public event Action? Changed; }", "or by setters, and nothing would rebuild P.Changed")]
    [InlineData("class T { T(int a) => A = a; public int A { get; } public static T One { get; } = new(1); public static T Two { get; } = new(2); }", "equal to none of its static ones")]
    [InlineData("class T { P? a; class P { public int N; } }", "not accessible")]
    [InlineData("class T : IProgress { int IProgress.A { get; } } public interface IProgress { int A { get; } }", "cannot be read from outside")]
    [InlineData("class T { readonly int a; public T(long b) => a = (int)b; [Transient] List<int> c = []; }", "add 'internal T() { }'")]
    [InlineData("class T { readonly List<P> a = []; } public class P { public int N; [Transient] public int Cached; public P() => Cached = N; }",
        "nothing would rebuild P.Cached")]
    [InlineData("record T { readonly int[] next; T(params int[] all) => next = all; public static readonly T Open = new(1), Shut = new(); }", "equal to none of its static ones")]
    [InlineData("class T { internal T(long a) => A = (int)a; public int A { get; } public static class Known { public static readonly List<T> All = []; } }", "equal to none of its static ones")]
    public async Task ClosedType_IsMoreThanItsFields_IsRefused(string types, string words)
    {
        using var project = new UserProject($"public {types} [StateMachine] public partial class M {{ public T? Held; }}");

        await project.AssertSaysAsync("DIKE0012", words);
    }

    [Theory]
    [InlineData("class T { T(int a) => A = a; public int A { get; } public static T Zero { get; } = new(0); public static T Of(int a) => new(a); }")]
    [InlineData("record T { readonly ImmutableList<int> all; T(ImmutableList<int> all) => this.all = all; public static readonly T Empty = new([]); public T Add(int n) => new(all.Add(n)); }")]
    public Task ClosedType_HasOneStaticObject_IsNoEnum(string types) => Verify.SourceAsync($"public {types} [StateMachine] public partial class M {{ public T? Held; }}");

    [Fact]
    public async Task ClosedType_IsNeverConstructedAndHasAComparer_IsReportedWhereItIsGiven()
    {
        using var project = new UserProject(
            "public class T(int n) { readonly HashSet<string> a = new(n, StringComparer.OrdinalIgnoreCase); } [StateMachine] public partial class M { T? held; [Command] public void A() => held = new(1); }");

        Assert.Contains(await project.DiagnosticsAsync(), diagnostic => diagnostic.Id == "DIKE0017");
    }

    [Theory]
    [InlineData(SeenAs.Source)]
    [InlineData(SeenAs.Assembly)]
    [InlineData(SeenAs.ReferenceAssembly)]
    public async Task ClosedType_HasABaseClassInAnotherProjectAndNoConstructor_IsRefused(SeenAs seenAs) => Assert.Contains(
        await SharedProject.DiagnosticsAsync("public abstract class Shared { [Transient] readonly List<int> events = []; }", seenAs, "Own? held; public class Own : Shared { int n; Own() { } }"),
        diagnostic => diagnostic.Id == "DIKE0012");

    [SampledTheory]
    [InlineData("public class Shared(int id) { public int Id { get; } = id; public int Tries { get; private set; } }", true)]
    [InlineData("public class Shared { Shared() { } public int N { get; } public const int Most = 1; }", true)]
    [InlineData("public class Shared { public static readonly int Most = 1; public Shared(long n) { } public int N { get; } }", true)]
    [InlineData("public class Shared { Shared() { } public int N { get; } static readonly Dictionary<int, Shared> known = []; }", false)]
    [InlineData("public class Shared { public List<int> All { get; } = []; [Transient] readonly List<int> view; public Shared() => view = All; }", false)]
    [InlineData("public class Shared { public Part Part { get; } = new(); public Shared() => Part.Inner.Rate = 2; } public class Part { public Inner Inner { get; set; } = new(); } "
        + "public class Inner { public int N; [Transient] public int Rate; }", false)]
    [InlineData("public class B { public virtual int N { get; protected set; } } public class Shared : B { public override int N => base.N + 1; }", false)]
    [InlineData("public sealed record Shared { Shared() { } public List<int> All { get; } = []; public static readonly Shared One = new(), Two = new(); }", false)]
    [InlineData("public class Shared { Shared() { } public int N { get; } public static class Known { public static Shared One { get; } = new(); } }", false)]
    [InlineData("public class Shared { internal Shared() { } public int N { get; } }", false)]
    [InlineData("public class Shared { internal Shared() { } public int N { get; private set; } public const decimal Most = 1; public int Twice() => new[] { N }.Sum(n => 2 * n); }", true)]
    [InlineData("public class Shared { public List<Line> All { get; } = []; } public class Line { public int N; internal event Action? Grows; public void Grow() => Grows?.Invoke(); }", false)]
    [InlineData("public class Shared { public List<int> All { get; } = []; public IReadOnlyList<int> View { get; } public Shared() => View = All.AsReadOnly(); }", false)]
    public async Task ClosedType_InAnotherProject_IsServedAlikeInEditorAndBuild(string shared, bool isServed)
    {
        foreach (SeenAs seenAs in (SeenAs[])[SeenAs.Source, SeenAs.Assembly])
        {
            Assert.Equal(isServed ? [] : ["DIKE0012"], (await SharedProject.DiagnosticsAsync(shared, seenAs, "Shared? held;")).Select(diagnostic => diagnostic.Id));
        }
    }

    [Fact]
    public async Task PrivateSetter_InAReferenceAssembly_IsNamed() => Assert.Contains(
        "; give Tries a setter that is public, or internal",
        Assert.Single(await SharedProject.DiagnosticsAsync("public class Shared(int id) { public int Id { get; } = id; public int Tries { get; private set; } }", SeenAs.ReferenceAssembly, "Shared? held;")).GetMessage(null),
        StringComparison.Ordinal);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("E")]
    [InlineData("(int, E?)")]
    public async Task Struct_ContainsItself_IsRefusedAndCrashesNothing(string type)
    {
        using var project = new UserProject($"public struct E {{ public {type} Next; }} [StateMachine] public partial class M {{ [Command] public void A(E e) {{ }} }}");

        Assert.Equal(["CS0523", "DIKE0012"], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order());
    }
}
