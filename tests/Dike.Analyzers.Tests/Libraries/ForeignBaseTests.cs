using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>A machine whose base class stands in another project, as an editor sees that and as a build does.</summary>
public sealed class ForeignBaseTests
{
    private const string Template = """
        public abstract class B
        {
            private int calls;
            protected B() => OnStart();
            [Command] public Reply Close() { calls++; Finish(); return Reply.Done.Then(_ => Tell()); }
            [Query] public int Size() => calls + Count();
            protected int Half() => Count() / 2;
            protected int Next() => calls++;
            protected virtual void OnStart() { }
            protected virtual void OnClose() { }
            protected virtual void Tell() { }
            protected virtual int Count() => 0;
            private void Finish() => OnClose();
        }
        """;

    private const string Aggregate = """
        public interface IState { void Apply(int change); int Peek(); }
        public abstract class B<T> where T : IState, new()
        {
            private readonly T state = new();
            [Command] public void Raise(int change) => state.Apply(change);
            [Query] public int Peek() => state.Peek() + new T().Peek();
        }
        """;

    [SampledTheory]
    [InlineData("protected override void OnClose() => n++; protected override int Count() => n; [Query] public int A() => Half();", "")]
    [InlineData("protected override void Tell() => Console.WriteLine(); [Command] public int A() => Half();", "")]
    [InlineData("protected override void OnClose() => n = Environment.TickCount;", "DIKE0001 B.Close → B.Finish → OnClose → Environment.TickCount", "DIKE0001 B.Close → OnClose → Environment.TickCount")]
    [InlineData("protected override void OnStart() => n = Environment.TickCount;", "DIKE0001 new M() → new B() → OnStart → Environment.TickCount")]
    [InlineData("protected override int Count() => n++;", "DIKE0052 B.Size → Count → n")]
    [InlineData("[Query] public int A() => Next();", "DIKE0052 A → B.Next → B.calls")]
    public Task Override_IsJudgedAsAPartOfWhatRunsIt(string members, string expected, string? byFacts = null) =>
        ExpectAsync(expected, Template, $"[StateMachine] public partial class M : B {{ public int n; {members} }}", byFacts);

    [Theory]
    [InlineData("N += change", "N", "")]
    [InlineData("N = Environment.TickCount", "N", "DIKE0001 B.Raise → S.Apply → Environment.TickCount")]
    [InlineData("N += change", "N++", "DIKE0052 B.Peek → S.Peek → S.N")]
    public Task TypeArgument_IsJudgedAsAPartOfWhatRunsIt(string apply, string peek, string expected) => ExpectAsync(
        expected, Aggregate, $"public sealed class S : IState {{ public int N; public void Apply(int change) => {apply}; public int Peek() => {peek}; }} [StateMachine] public partial class M : B<S>;");

    [SampledTheory]
    [InlineData("class B { protected void Raise(int n) => Apply(n); protected abstract void Apply(int n); }", "protected override void Apply(int n) { } [Command] public void A() => Raise(1);", "")]
    [InlineData("class B { protected void Raise(int n) => Apply(n); protected abstract void Apply(int n); }", "protected override void Apply(int n) => Guid.NewGuid(); [Command] public void A() => Raise(1);",
        "DIKE0003 A → B.Raise → Apply")]
    [InlineData("class B : A { protected override int Now() => Environment.TickCount; } public abstract class A { [Command] public int F() => Now(); protected abstract int Now(); }", "", "DIKE0001 A.F → B.Now")]
    [InlineData("class B { private readonly int born = Environment.TickCount; }", "", "DIKE0001 new M() → new B()")]
    [InlineData("class B { [Transient] private int born; protected void OnRestored() => born = Environment.TickCount; }", "", "DIKE0001 B.OnRestored")]
    [InlineData("class B {\n#pragma warning disable DIKE0001\n[Command] public int F() => Environment.TickCount; }", "", "")]
    [InlineData("class B { [Command] internal void F() { } }", "", "DIKE0014 its base class B has the handler F, which cannot be called")]
    [InlineData("class B { [Command] protected void F() { } }", "", "DIKE0014 its base class B has the handler F, which cannot be called")]
    [InlineData("class B { private void OnRestored() { } }", "", "DIKE0014 its base class B has an OnRestored that cannot be called")]
    [InlineData("class B { private event Action? Changed; private Task? task; }", "", "DIKE0014 its base class B has the event Changed")]
    [InlineData("class B { private Task? task; }", "", "DIKE0012 System.Threading.Tasks.Task? is not serializable")]
    [InlineData("class B { private Row? row; private sealed record Row(int N); }", "", "DIKE0012 B.Row? is not serializable")]
    [InlineData("class B { private int n; }", "private int n;", "DIKE0012 the base class B has a member of the same name")]
    [InlineData("class B { public required int N; }", "", "DIKE0014 it has no constructor without parameters, or has required members")]
    [InlineData("class B { private List<DateTime>? at; [Command(Proven = true)] public void F() { } }", "", "DIKE0061 the machine has a base class in another project")]
    public Task BaseClass_HasOneDiagnosticForAFault(string level, string members, string expected) =>
        ExpectAsync(expected, "public abstract " + level, $"[StateMachine] public partial class M : B {{ {members} }}");

    [SampledTheory]
    [InlineData("protected virtual long Now() => DateTime.UtcNow.Ticks; protected long Stamp() => Now(); }", "protected override long Now() => 1; [Command] public long A() => Stamp();", "")]
    [InlineData("protected virtual long Now() => DateTime.UtcNow.Ticks; protected long Stamp() => Now(); }", "[Command] public long A() => Stamp();", "DIKE0001 A → B.Stamp → B.Now")]
    [InlineData("protected virtual long Now() => 1; protected long Stamp() => Now(); } public class Real : B { long n; protected override long Now() => n = DateTime.UtcNow.Ticks; }", "[Query] public long A() => Stamp();", "")]
    [InlineData("public virtual long Now() => 1; public long Stamp() => Now(); public static B Make() => new Real(); } class Real : B { public override long Now() => DateTime.UtcNow.Ticks; }",
        "[Query] public long A() => Make().Stamp();", "DIKE0001 A → B.Stamp → Real.Now", "DIKE0001 A → B.Stamp → B.Now")]
    [InlineData("protected void Raise(Change one) => one.ApplyTo(this); public virtual void On() { } } public class Change { public void ApplyTo(B all) => all.On(); }",
        "public override void On() => Guid.NewGuid(); [Command] public void A() => Raise(new());", "DIKE0003 A → B.Raise → Change.ApplyTo → On", "DIKE0003 A → B.Raise → On")]
    [InlineData("protected void Raise(Change one) => one.ApplyTo(this); public virtual void On() { } } public class Change { public void ApplyTo(B all) => all.On(); }",
        "[Command] public void A() => Raise(new()); [StateMachine] public partial class Other : B { public override void On() => Guid.NewGuid(); }", "")]
    [InlineData("readonly List<int> log = []; protected abstract void Apply(int n); protected void OnRestored() => log.ForEach(Apply); }", "int sum; protected override void Apply(int n) => sum += n;",
        "DIKE0062 B.OnRestored → Apply → sum")]
    [InlineData("int restores; protected void OnRestored() => restores++; }", "", "DIKE0062 B.OnRestored → B.restores")]
    [InlineData("readonly List<int> all = []; protected void Tidy() => Arrange(all); protected virtual void Arrange(List<int> items) => items.Reverse(); }", "[Query] public int A() { Tidy(); return 0; }", "DIKE0052 A → B.Tidy")]
    [InlineData("readonly List<int> all = []; protected void Tidy() => Arrange(all); protected abstract void Arrange(List<int> items); }",
        "protected override void Arrange(List<int> items) => items.Clear(); [Query] public int A() { Tidy(); return 0; }", "DIKE0052 A → B.Tidy → Arrange")]
    [InlineData("int n; protected int Ask() => Go(this); static int Go(B one) => one.Next(); protected virtual int Next() => n++; }", "[Query] public int A() => Ask();", "DIKE0052 A → B.Ask")]
    public Task VirtualCall_OfTheBaseClass_LeadsToWhatTheMachineRuns(string level, string members, string expected, string? byFacts = null) =>
        ExpectAsync(expected, "public abstract class B { " + level, $"[StateMachine] public partial class M : B {{ {members} }}", byFacts);

    [SampledTheory]
    [InlineData("readonly List<int> all = []; protected List<int> All => all;", "[Query] public bool A() => All.Remove(1);", "DIKE0052 A → List.Remove")]
    [InlineData("readonly List<int> all = []; protected List<int> All => [.. all];", "[Query] public bool A() => All.Remove(1);", "")]
    [InlineData("readonly List<Line> all = []; protected List<Line> All => [.. all];", "[Query] public bool A() => All.Remove(new());", "")]
    [InlineData("readonly List<Line> all = []; protected List<Line> All => [.. all];", "[Query] public int A() => All[0].N++;", "DIKE0052 A → Line.N")]
    [InlineData("[Transient] readonly List<int> all = []; protected List<int> All => all;", "[Query] public bool A() => All.Remove(1);", "")]
    [InlineData("protected static Line Same(Line one) => one;", "Line line = new(); [Query] public int A() => Same(new()).N++ + Same(line).N++;", "DIKE0052 A → Line.N")]
    [InlineData("readonly Dictionary<int, int> all = []; protected IReadOnlyDictionary<int, int> All => all;", "[Command] public int A() => All.First().Key;", "DIKE0005 A → B.All")]
    [InlineData("readonly SortedDictionary<int, int> all = []; protected IEnumerable<KeyValuePair<int, int>> All => all;", "[Command] public int A() => All.First().Key;", "")]
    [InlineData("readonly List<int> all = []; protected B() => View = all.AsReadOnly(); public IReadOnlyList<int> View { get; }", "", "DIKE0012 it may be a view")]
    [InlineData("protected readonly List<int> All = [];", "readonly IReadOnlyList<int> view; public M() => view = All.AsReadOnly();", "DIKE0065")]
    [InlineData("public sealed class Key { int code; public string Text = \"\"; public override int GetHashCode() => code = Text.Length; }", "Key key = new();", "DIKE0066")]
    [InlineData("public sealed class Key(string text) { readonly int code = text.GetHashCode(); public override int GetHashCode() => code; }", "[Command] public void A(Key key) { }", "DIKE0066")]
    [InlineData("public sealed class Key(int id) { readonly int id = id; public override int GetHashCode() => HashCode.Combine(id); }", "[Command] public void A(Key key) { }", "")]
    [InlineData("readonly List<string> names = []; public IReadOnlyList<int> Sizes { get; } = [1];", "readonly List<int> own = [];", "")]
    public Task Member_OfTheBaseClass_IsKnownToBeState(string level, string members, string expected) =>
        ExpectAsync(expected, $"public sealed class Line {{ public int N; }} public abstract class B {{ {level} }}", $"[StateMachine] public partial class M : B {{ {members} }}");

    [Fact]
    public async Task BaseClass_WithFieldsAndWithoutFactsOfItsOwn_IsRefused()
    {
        string helpers = string.Concat(Enumerable.Range(0, FactsGenerator.MostUnasked).Select(number => $"public static int F{number}() => 1;"));
        CSharpCompilation library = Library($"public abstract class B {{ int n; }} public abstract class Big {{ [Command] public void A() {{ }} {helpers} }}");

        AssertSays(
            "DIKE0014 its base class B has fields, and no facts",
            await AnalyzerRun.DiagnosticsAsync(Project("[StateMachine] public partial class M : B;", Compiled(WithFacts(library, FactsGenerator.Unasked)))));
    }

    [SampledTheory]
    [InlineData("private int n;", "0", "n")]
    [InlineData("protected int N { get; set; }", "0", "N")]
    [InlineData("protected int N { get; set; } private int n;", "N", "n")]
    [InlineData("protected int N;", "N", "")]
    [InlineData("private int n; protected int Save() => n;", "Save()", "")]
    [InlineData("private int n, version; protected int Save() => n;", "Save()", "version")]
    [InlineData("private int n; protected int Save() => Of(this); static int Of(object all) => 0;", "Save()", "")]
    [InlineData("[Transient] private int n; private readonly int limit = 3;", "0", "")]
    public async Task OwnExport_LeavesOutAFieldOfTheBaseClass_IsReported(string members, string export, string lost) => Assert.All(
        await DiagnosticsAsync($"public abstract class B {{ {members} }}", $"[StateMachine] public partial class M : B, ISnapshotState<int> {{ public int Export() => {export}; public void Import(int snapshot) {{ }} }}"),
        said => Assert.Equal(lost, string.Concat(said.Select(one => one.Id == "DIKE0015" ? one.GetMessage(null).Split('\'')[1] : one.Id))));

    [Fact]
    public async Task Fault_InAnOverrideBesideTheMachine_StandsThere() => Assert.All(
        await DiagnosticsAsync(Template, "[StateMachine] public partial class M : B { protected override void OnClose() => Guid.NewGuid(); }"),
        said => Assert.Equal("Guid.NewGuid()", Assert.Single(said).Location.SourceTree!.ToString().Substring(said[0].Location.SourceSpan.Start, said[0].Location.SourceSpan.Length)));

    [Fact]
    public async Task BaseClass_InAReferenceAssembly_IsRefused() => AssertSays(
        "DIKE0014 its base class B is in a reference assembly",
        await AnalyzerRun.DiagnosticsAsync(Project("[StateMachine] public partial class M : B;", Compiled(WithFacts(Library(Template), FactsGenerator.Always), isReference: true))));

    [Fact]
    public async Task InheritedHandler_WithoutFacts_MayRunEachOverride() => AssertSays("DIKE0003 B.F → G", await AnalyzerRun.DiagnosticsAsync(Project(
        "[StateMachine] public partial class M : B { protected override void G() => Guid.NewGuid(); }",
        Compiled(Library("public abstract class B { [Command] public void F() => G(); protected abstract void G(); }")))));

    [Fact]
    public Task Override_ThatAClassOfDotNetRunsBehindTheLibrary_IsFollowed() => ExpectAsync(
        "DIKE0003 A → B.Put → Items.InsertItem",
        "public abstract class B : System.Collections.ObjectModel.Collection<int> { public void Put() => Add(1); }",
        "class Items : B { protected override void InsertItem(int index, int item) => Guid.NewGuid(); } [StateMachine] public partial class M { [Command] public void A() => new Items().Put(); }",
        "DIKE0003 A → Items.InsertItem");

    /// <summary>The project of the base class has said nothing of these, for it knows neither the heir nor what that gives.</summary>
    [SampledTheory]
    [InlineData("public abstract class B<T> where T : new() { protected T State { get; } = new(); [Command] public void A() { } }",
        "public class S { public Guid Id { get; set; } = Guid.NewGuid(); } [StateMachine] public partial class M : B<S>;", "DIKE0003 new M() → ")]
    [InlineData("public abstract class B { int t; [Command] public void A() => t = Now(); protected virtual int Now() => Environment.TickCount; } public class Fake : B { protected override int Now() => 1; }",
        "[StateMachine] public partial class M : B;", "DIKE0001 B.A → B.Now")]
    [InlineData("public abstract class B { [Query] public bool A() => Ids().Remove(1); protected abstract List<int> Ids(); }",
        "[StateMachine] public partial class M : B { readonly List<int> ids = []; protected override List<int> Ids() => ids; }", "DIKE0052 B.A → List.Remove")]
    [InlineData("public static class Tax { public static int Of() => 1; } public abstract class B { [Command] public int A() => Tax.Of(); }",
        "[assembly: Nondeterministic(\"T:Tax\")] [StateMachine] public partial class M : B;", "DIKE0006 B.A → Tax.Of")]
    [InlineData("public abstract class B { int t = Environment.TickCount; protected B() => t = Environment.TickCount; [Command] public int A() => Environment.TickCount; }", "[StateMachine] public partial class M : B;", "")]
    public async Task Fault_OfABaseClass_IsReportedWhereItsProjectHasNot(string library, string source, string expected)
    {
        ImmutableArray<Diagnostic>[] said = await DiagnosticsAsync(library, source);
        AssertSays(expected, said[0]);
        AssertSays(expected, said[2]);
    }

    [Fact]
    public async Task TypeArgument_OfAThirdProject_IsJudgedAsAPartOfWhatRunsIt()
    {
        CSharpCompilation core = Library("public interface IClock { int Now(); } public abstract class B<T> where T : IClock, new() { [Command] public int A() => new T().Now(); }");
        CSharpCompilation real = Library("public class Real : IClock { public int Now() => Environment.TickCount; }").WithAssemblyName("Real").AddReferences(Compiled(core));

        AssertSays("DIKE0001 B.A → Real.Now", await BuildAsync(AnalyzerRun.Compile(Verify.WithUsings("[StateMachine] public partial class M : B<Real>;")), core, real));
    }

    [Fact]
    public async Task Machine_ThatIsAskedThroughAnInterface_IsFollowed() => AssertSays("DIKE0001 A → L.Now", await AnalyzerRun.DiagnosticsAsync(Verify.WithUsings("""
        interface IClock { int Now(); }
        class Fixed : IClock { public int Now() => 1; }
        [StateMachine] partial class L : IClock { public int Now() => Environment.TickCount; }
        [StateMachine] partial class M { [Command] public int A(bool isLate) => (isLate ? new L() : (IClock)new Fixed()).Now(); }
        """)));

    /// <summary>An editor records the hashes, and a build compares them.</summary>
    [SlowFact]
    public async Task Hash_OfAnInheritedCommand_IsOfTheOverridesThatItRunsInEditorAndBuild()
    {
        CSharpCompilation library = Library("public abstract class B { [Command] public void X() => Go(); [Command] public void Y() { } void Go() => Apply(); protected abstract void Apply(); }");
        using var project = new UserProject("[StateMachine] public partial class M : B { int n; protected override void Apply() => n++; }");
        project.Reference(library.ToMetadataReference());
        await project.FixAllAsync(new ContractFixProvider());

        project.Build(library);
        Assert.Empty(await project.DiagnosticsAsync());
        await project.EditAsync("n++", "n--");

        await project.AssertSaysAsync("DIKE0023", "the body of command X has changed");
    }

    /// <summary>The place of the fault is in a file of the other project, where the compiler takes no report.</summary>
    [Fact]
    public async Task Export_ThatLosesAnOrderInTheBaseClass_IsReportedAtTheMachine() => Assert.Equal("DIKE0067", Assert.Single(await BuildAsync(
        AnalyzerRun.Compile(Verify.WithUsings("[StateMachine] public partial class M : B;")),
        Library("public abstract class B : ISnapshotState<HashSet<int>> { List<int> all = []; public HashSet<int> Export() => all.ToHashSet(); public void Import(HashSet<int> saved) => all = [.. saved]; }"))).Id);

    [Fact]
    public async Task InheritedCommand_ThatIsFollowedOnlyInPart_IsSaidToBe() => Assert.Equal("DIKE0009", Assert.Single(await EditorConfig.DiagnosticsAsync(
        "dike.max_depth = 2",
        Verify.WithUsings("[StateMachine] public partial class M : B { protected override int Apply() => One(); static int One() => Two(); static int Two() => Environment.TickCount; }"),
        Library("public abstract class B { [Command] public int X() => Apply(); protected abstract int Apply(); }").ToMetadataReference())).Id);

    [Fact]
    public async Task GenericBaseClass_WithoutHeirsInItsProject_IsQuiet() => Assert.Empty(await AnalyzerRun.DiagnosticsAsync(Library(Aggregate)));

    private static CSharpCompilation Project(string source, MetadataReference library) => AnalyzerRun.Compile(Verify.WithUsings(source)).AddReferences(library);

    private static async Task<ImmutableArray<Diagnostic>[]> DiagnosticsAsync(string library, string source)
    {
        CSharpCompilation[] projects = [Project(source, Library(library).ToMetadataReference()), Project(source, Compiled(WithFacts(Library(library), FactsGenerator.Always)))];
        Assert.DoesNotContain(projects[1].GetDiagnostics(TestContext.Current.CancellationToken), one => one.Severity == DiagnosticSeverity.Error);
        return await Task.WhenAll(projects.Select(project => AnalyzerRun.DiagnosticsAsync(project)).Append(BuildAsync(AnalyzerRun.Compile(Verify.WithUsings(source)), Library(library))));
    }

    /// <summary>Facts know fewer steps of a path.</summary>
    private static async Task ExpectAsync(string expected, string library, string source, string? byFacts = null)
    {
        ImmutableArray<Diagnostic>[] said = await DiagnosticsAsync(library, source);
        AssertSays(expected, said[0]);
        AssertSays(byFacts ?? expected, said[1]);
        AssertSays(expected, said[2]);
    }
}
