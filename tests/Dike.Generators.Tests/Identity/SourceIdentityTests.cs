using System.Text.RegularExpressions;
using Dike.Generators.Tests.Consumers;
using Dike.Node.Directory;
using Dike.Node.Replicated;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Identity;

/// <summary>A row has the body of the command <c>Pay</c>, more members, and code outside the machine. An edit is written «before|after».</summary>
public sealed partial class SourceIdentityTests
{
    [SampledTheory(IsSlow = true)]
    [InlineData("_n++;«| /* why */\r\n  // more\r\n»", "", "")]
    [InlineData("", "«|[Command] public void Reset() => _n = Zero(); int Zero() => 0;»", "")]
    [InlineData("", "", "«|partial class M { [Query] public int Read() => _n; }»")]
    [InlineData("", "[Query] public int Read() => Twice; int Twice => _n * «2|3»;", "")]
    [InlineData("_a++;", "int _a«|, _b = 3»; «|List<string> _more = [];»", "")]
    [InlineData("_n = A() + B();", "«int A() => 1; int B() => 2;|int B() => 2; int A() => 1;»", "")]
    [InlineData("", "[Command«|(Proven = true)»] public void Other() { }", "")]
    [InlineData("", "", "«|using System.Text;» class Endpoint { Task Post(IM m) => m.PayAsync(«1|2»); }")]
    [InlineData("_n = Api.Fee();", "", "static class Api { public static int Fee() => 1; static Task Post(IM m) => m.PayAsync(«1|2»); }")]
    [InlineData("_n = Api.Fee;", "", "class Api { public const int Fee = 1; int Get() => «1|2»; }")]
    [InlineData("", "«|[Query] public int Q() => 1;»", "partial class M : IOps; interface IOps { «|int Q();» }")]
    [InlineData("", "public override int Q() => «1|2»;", "partial class M : B; public abstract class B { [Query] public abstract int Q(); }")]
    [InlineData(
        "c.After(this, TimeSpan.Zero).Put(r: new() { A = x });",
        "[Command] public void Put(R r) { } public record struct R(int A);",
        "«|class C;»")]
    [InlineData("var (a, _) = (p: x, q: nameof(Math.Max)); _n = new { V = a }.V; goto end; end: ;", "", "«|class C;»")]
    [InlineData("_n = (from i in new[] { x } let j = i where j is > 0 select j).Sum(global::System.Math.Abs);", "", "«|class C;»")]
    [InlineData("\n#if NEVER\n_n = «1|2»;\n#endif\n", "", "")]
    [InlineData(
        "",
        "[Command] public Reply<int> Ask() => Reply.From(_ => new Mail().Ask()).Then(async _ => await Mail.Client!.ClearAsync());",
        "class Mail { public static IM? Client; public ValueTask<int> Ask() => new(«1|2»); }")]
    public void An_edit_that_no_command_can_notice_changes_no_part(string body, string members, string outside) =>
        Assert.Equal("", ChangedBy(Source(body, members, outside)));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("_s.Add((x, x));", "readonly «StateSet|StateSortedSet»<(int, int)> _s = [];", "")]
    [InlineData("_s.Add(x);", "readonly StateSortedSet<int> _s = new(Comparer<int>.Create((a, b) => «a - b|0»));", "")]
    [InlineData("", "readonly StateSortedSet<K> _s = [];", "record K(int N) : IComparable<K> { public int CompareTo(K? k) => «N - k!.N|0»; }")]
    public void An_edit_of_a_sorted_order_changes_a_part(string body, string members, string outside) =>
        Assert.NotEqual("", ChangedBy(Source(body, members, outside)));

    [SampledTheory(IsSlow = true)]
    [InlineData("_n += «1|2»;", "", "")]
    [InlineData("_n = A();", "int A() => B; int B => «1|2»;", "")]
    [InlineData("_n = A(x);", "int A(long v) => 1; «|int A(int v) => 2;»", "")]
    [InlineData("_n = A();", "int A(int v = «1|2») => v;", "")]
    [InlineData("_n = A();", "private partial int A(); private partial int A() => «1|2»;", "")]
    [InlineData("_n = this[0];", "int this[int i] => «1|2»;", "")]
    [InlineData("_n = this[^1];", "int this[int i] => i; int Count => «1|2»;", "")]
    [InlineData("_n = _t;", "[Transient] int _t = «1|2»;", "")]
    [InlineData("_n = C.A;", "", "class C { public const int A = D.B + 1; } class D { public const int B = «1|2»; }")]
    [InlineData("_n = (int)K.B;", "", "enum K { A, «|New, »B }")]
    [InlineData("\n#if FEE\n_n++;\n#endif\n", "", "«|#define FEE»")]
    [InlineData("System.Diagnostics.Debug.Assert(_n++ > 0);", "", "«|#define DEBUG»")]
    [InlineData("«|\n»_n = Line();", "int Line([System.Runtime.CompilerServices.CallerLineNumber] int line = 0) => line;", "")]
    [InlineData("_n = @\"«|\r»\n\".Length;", "", "")]
    [InlineData("_n = T[0];", "static readonly int[] T = [«1|2»];", "")]
    [InlineData("_n = A;", "static readonly int «A = B, B = 1|B = 1, A = B»;", "")]
    [InlineData("_n = E.A;", "", "static class E { public static int A { get; } static E() => A = «1|2»; }")]
    [InlineData(
        "_n = Fee();",
        "",
        "using static «E|F»; static class E { public static int Fee() => 1; } static class F { public static int Fee() => 2; }")]
    [InlineData("_n = (int)Sqrt(x);", "", "using static System.«Math|MathF»;")]
    [InlineData("_n = (Money)x;", "", "using Money = «short|byte»;")]
    [InlineData("_n = x.Fee();", "", "static class E { public static int Fee(this int v) => «1|2»; }")]
    [InlineData("_n = new[] { x }.Sum();", "", "«|static class E { public static int Sum(this int[] v) => 0; }»")]
    [InlineData("_n = x.Fee;", "", "static class E { extension(int v) { public int Fee => «1|2»; } }")]
    [InlineData("_n = E.Fee(x);", "", "static class E { extension(int v) { public int Fee() => «1|2»; } }")]
    [InlineData("_n = -\"a\";", "", "static class E { extension(string) { public static int operator -(string s) => «1|2»; } }")]
    [InlineData("(_n, _) = x;", "", "static class E { public static void Deconstruct(this int v, out int a, out int b) => a = b = «1|2»; }")]
    [InlineData(
        "foreach (int i in x) _n += i;",
        "",
        "static class E { public static IEnumerator<int> GetEnumerator(this int v) { yield return «1|2»; } }")]
    [InlineData("int[] all = [.. x];", "", "static class E { public static IEnumerator<int> GetEnumerator(this int v) { yield return «1|2»; } }")]
    [InlineData("Stack<int> all = [x];", "", "static class E { public static void Add(this Stack<int> s, int v) => s.Push(«1|2»); }")]
    [InlineData("_n = from i in x select i + 1;", "", "static class E { public static int Select(this int v, Func<int, int> f) => «1|2»; }")]
    [InlineData("_n = new V();", "", "struct V { public static implicit operator int(V v) => «1|2»; }")]
    [InlineData("_n = $\"{new V()}\".Length;", "", "class V : W; class W { public override string ToString() => \"«a|bc»\"; }")]
    [InlineData(
        "_n = E.Call(this);",
        "int I.Fee() => «1|2»;",
        "partial class M : I; interface I { int Fee(); } static class E { public static int Call(I i) => i.Fee(); }")]
    [InlineData(
        "_n = Total();",
        "«|protected override int Fee() => 2;»",
        "partial class M : B; public abstract class B { protected int Total() => Fee(); protected virtual int Fee() => 1; }")]
    [InlineData("c.After(this, TimeSpan.Zero).Pay(Fee());", "int Fee() => «1|2»;", "")]
    [InlineData("c.After(this, TimeSpan.Zero).Again();", "", "static class E { public static void Again(this Schedule<M> s) => s.Pay(«1|2»); }")]
    [InlineData("Reply.With(Fee()).Then(async _ => await Task.Yield());", "int Fee() => «1|2»;", "")]
    public void An_edit_in_what_a_command_reaches_changes_only_its_part(string body, string members, string outside) =>
        Assert.Equal("command Pay", ChangedBy(Source(body, members, outside)));

    [SampledTheory]
    [InlineData("", "int _a = «1|2»;", "", "state _a")]
    [InlineData("", "«int|long» A { get; set; }", "", "state A")]
    [InlineData("", "«|[Transient]» int _a;", "", "state _a")]
    [InlineData("", "List<S> _a = [];", "abstract record S; record T : S { public override int GetHashCode() => «1|2»; }", "state _a")]
    [InlineData("", "S? _a;", "record S; «|record T : S;»", "state _a")]
    [InlineData("", "S? _a; [Command«|(Proven = true)»] public void Other() { }", "record S; record T : S;", "state _a")]
    [InlineData("", "[Migrate(nameof(_n))] static int FromText(string old) => «1|2»;", "", "machine")]
    [InlineData("", "public M() => _n = «1|2»;", "", "machine")]
    [InlineData("", "«|partial void OnRestored() { }»", "", "machine")]
    [InlineData("", "partial void OnRestored() => A(); int A() => «1|2»;", "", "machine")]
    [InlineData("", "public override string ToString() => \"«a|b»\";", "", "machine")]
    [InlineData("", "public int Export() => _n; public void Import(int v) => _n = «v|-v»;", "partial class M : ISnapshotState<int>;", "machine")]
    [InlineData(
        "",
        "",
        "static class E { [System.Runtime.CompilerServices.ModuleInitializer] internal static void Run() => _ = «1|2»; }",
        "machine")]
    [InlineData("", "«|\n#nullable disable\n»[Command] public void Put(string s) { }", "", "command Put")]
    public void An_edit_in_what_runs_implicitly_changes_its_part(string body, string members, string outside, string part) =>
        Assert.Equal(part, ChangedBy(Source(body, members, outside)));

    [Fact]
    public void A_converter_belongs_to_the_parts_that_store_its_type() => Assert.Equal("state _a", ChangedBy(Source("", "V _a;", """
        [assembly: SurrogateConverter(typeof(C))]
        record struct V(int A);
        class C : ISurrogateConverter<V, int>
        {
            public static int ToSurrogate(V value) => value.A;
            public static V FromSurrogate(int surrogate) => new(«|-»surrogate);
        }
        """)));

    [Fact]
    public void Checked_arithmetic_changes_the_machine()
    {
        CSharpCompilation project = Consumer.Compile(Source("_n += x;"));
        CSharpCompilation strict = project.WithOptions(project.Options.WithOverflowChecks(true));
        Assert.Equal("machine", BuiltCode.Changed(BuiltCode.Of(project), BuiltCode.Of(strict)));
    }

    [SlowFact]
    public void Paths_file_order_and_top_level_statements_change_nothing()
    {
        string machine = Source("_n = new F().A + Program.Fee();", "", "file class F { public int A = 1; }");
        const string Program = "partial class Program { public static int Fee() => 1; }";
        Assert.Equal(OfApp(machine, "return 1;" + Program), OfApp("return 2;" + Program, machine.ReplaceLineEndings("\r\n")));

        static string OfApp(params string[] files)
        {
            CSharpCompilation project = Consumer.Compile(files);
            return BuiltCode.Of(project.WithOptions(project.Options.WithOutputKind(OutputKind.ConsoleApplication)));
        }
    }

    [Fact]
    public void Code_from_another_generator_counts_by_the_module_id()
    {
        Compilation project = BuiltCode.Generate(Consumer.Compile(Source("_n = Generated.Fee;")));
        Assert.Equal("command Pay", BuiltCode.Changed(WithFee(1), WithFee(2)));

        string WithFee(int fee) => BuiltCode.Load(BuiltCode.Emit(project.AddSyntaxTrees(
            CSharpSyntaxTree.ParseText($"class Generated {{ public const int Fee = {fee}; }}", Consumer.ParseOptions))));
    }

    [Fact]
    public void The_directory_has_no_identity() => Assert.Empty(new MachineType<DirectoryMachine>().Code);

    /// <summary>Logs store these hashes: if they change, an upgrade of Dike or the compiler looks like an edit.</summary>
    [Fact]
    public void The_hashes_of_a_source_are_fixed()
    {
        string source = Source(
            "_all.Add(new(Math.Max(x, Least))); _n = _all.Sum(item => item.A); c.After(this, TimeSpan.Zero).Pay(1);",
            "const int Least = 1; readonly List<Item> _all = [];",
            "record Item(int A, double B = 0.1);");
        Assert.Equal(
            "command Clear b441dbc7e813cbb0\ncommand Pay d893bbe972bf6393\nmachine 5e9483591e567030\n"
            + "state _all 729755ecdb3c7de2\nstate _n bea6d1907acb714c\n",
            BuiltCode.Of(Consumer.Compile(source)));
    }

    private static string Source(string body, string members = "", string outside = "") => $$"""
        {{outside}}
        [StateMachine]
        public sealed partial class M
        {
            private int _n;
            [Command] public void Clear() => _n = 0;
            [Command] public void Pay(int x, CommandContext c) { {{body}} }
            {{members}}
        }
        """;

    private static string ChangedBy(string source) =>
        BuiltCode.Changed(BuiltCode.Of(Consumer.Compile(Edit().Replace(source, "$1"))), BuiltCode.Of(Consumer.Compile(Edit().Replace(source, "$2"))));

    [GeneratedRegex(@"«([^|]*)\|([^»]*)»")]
    private static partial Regex Edit();
}
