using System.Text.RegularExpressions;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Engine;

/// <summary>A generic base class is held to the same rules as one in which its type argument is written out.</summary>
public sealed class GenericBaseTests
{
    private const string Types = """
        public interface IStep { int Next(); }
        public sealed class Cart : IStep { public int N; public int Next() => ++N; }
        public sealed record Quiet : IStep { public int Next() => 1; }
        public sealed record Timed : IStep { public int Next() => Environment.TickCount; }
        """;

    [SampledTheory]
    [InlineData("Quiet", "[Command] public int A() => state.Next();", "", "")]
    [InlineData("Timed", "[Command] public int A() => state.Next();", "", "DIKE0001")]
    [InlineData("Quiet", "[Command] public int A() => Environment.TickCount;", "", "DIKE0001")]
    [InlineData("Timed", "int first = new T().Next();", "", "DIKE0001")]
    [InlineData("Timed", "protected int Step() => state.Next();", "[Command] public int A() => Step();", "DIKE0001")]
    [InlineData("Cart", "[Query] public int A() => state.Next();", "", "DIKE0052")]
    [InlineData("Cart", "", "[Query] public int A() => state.N++;", "DIKE0052")]
    [InlineData("Cart", "[Command] public Reply A() { T held = state; return Reply.Done.Then(reply => GC.KeepAlive(held)); }", "", "DIKE0053")]
    [InlineData("Quiet", "[Command] public Reply A() { T held = state; return Reply.Done.Then(reply => GC.KeepAlive(held)); }", "", "")]
    [InlineData("Cart", "[Command] public Reply A() => Reply.Done.Then(reply => GC.KeepAlive(state));", "", "DIKE0051")]
    [InlineData("Cart", "[Command] public int A() => state.GetHashCode();", "", "DIKE0031")]
    [InlineData("Quiet", "readonly HashSet<T> all = []; [Command] public T A() => all.First();", "", "DIKE0005")]
    [InlineData("Quiet", "[Transient] int next; [Command] public int A() => ++next;", "", "DIKE0018")]
    [InlineData("Quiet", "int sum; [Transient] int next; [Command] public int A() => sum = ++next; protected void OnRestored() => next = sum;", "", "")]
    [InlineData("Cart", "[Transient] readonly List<T> all = []; protected Base() => all.Add(state);", "", "DIKE0018")]
    [InlineData("Quiet", "readonly List<int> all = []; protected void OnRestored() => all.Sort();", "", "DIKE0062")]
    [InlineData("Quiet", "protected int left; [Command] public int A() => ++left;", "} partial class M : ISnapshotState<Quiet> { public Quiet Export() => state; public void Import(Quiet snapshot) { }", "DIKE0015")]
    [InlineData("Quiet", "protected int left; [Command] public int A() => ++left;", "} partial class M : ISnapshotState<int> { public int Export() => left + state.Next(); public void Import(int snapshot) => left = snapshot - 1;", "")]
    [InlineData("Quiet", "static int calls; [Command] public void A() => calls++;", "", "DIKE0016")]
    [InlineData("Cart", "protected T State => state;", "[Command] public Reply A() { Cart held = State; return Reply.Done.Then(reply => GC.KeepAlive(held)); }", "DIKE0053")]
    [InlineData("Cart", "protected T State => state;", "[Command] public Reply A() => Reply.Done.Then(reply => GC.KeepAlive(State.N));", "DIKE0051")]
    public async Task Base_WithATypeArgument_DrawsWhatItDoesWithout(string argument, string members, string own, string expected)
    {
        string level = $"{{ protected readonly T state = new(); {members} }}";

        Assert.Equal(expected, await IdsAsync($"public abstract class Base {Regex.Replace(level, @"\bT\b", argument)} [StateMachine] public partial class M : Base {{ {own} }}"));
        Assert.Equal(expected, await IdsAsync($"public abstract class Base<T> where T : class, IStep, new() {level} [StateMachine] public partial class M : Base<{argument}> {{ {own} }}"));
    }

    [Fact]
    public Task Fault_OfOneTypeArgument_StandsAtItsMachine() => Verify.SourceAsync(Types + """
        public abstract class Base<T> where T : IStep, new() { readonly T state = new(); [Command] public int A() => state.Next(); [Command] public int B() => {|DIKE0001:Environment.TickCount|}; }
        [StateMachine] public partial class Right : Base<Quiet>;
        [StateMachine] public partial class {|DIKE0001:Wrong|} : Base<Timed>;
        """);

    [Theory]
    [InlineData("public abstract class Base<T> { readonly List<T> all = []; protected virtual void Tidy() => all.Sort(); [Command] public void A() => Tidy(); }", "{|DIKE0032:Wrong|}")]
    [InlineData("public abstract class Top { protected abstract void Tidy(); [Command] public void A() => {|DIKE0032:Tidy()|}; } "
        + "public abstract class Base<T> : Top { readonly List<T> all = []; protected override void Tidy() => all.Sort(); }", "Wrong")]
    public Task VirtualMethod_OfTwoMachines_IsCheckedForEach(string bases, string wrong) =>
        Verify.SourceAsync($"{bases} [StateMachine] public partial class Right : Base<int>; [StateMachine] public partial class {wrong} : Base<string>;");

    [Theory]
    [InlineData("where T : IEnumerable<int>", "HashSet<int>", "DIKE0014")]
    [InlineData("where T : IEnumerable<int>", "SortedSet<int>", "")]
    [InlineData("", "HashSet<int>", "")]
    public async Task Base_ThatCouldEnumerateAHashCollectionUnseen_IsRefused(string constraint, string argument, string expected) =>
        Assert.Equal(expected, await IdsAsync($"public abstract class Base<T> {constraint} {{ protected T? all; }} [StateMachine] public partial class M : Base<{argument}>;"));

    [SlowFact]
    public async Task TypeArgument_IsChanged_IsAChangeOfTheCommands()
    {
        using UserProject project = await UserProject.ShippedAsync(
            "abstract class Base<T> where T : System.Numerics.INumber<T> { [Command] public long A(int n) => long.CreateChecked(T.CreateSaturating(n)); } [StateMachine] partial class M : Base<short>;");

        await project.EditAsync("Base<short>", "Base<byte>");

        Assert.Equal("DIKE0023", Assert.Single(await project.DiagnosticsAsync()).Id);
    }

    [Fact]
    public async Task Command_OfAMachineWithAGenericBase_IsNotProven() => Assert.Equal(
        "DIKE0061", await IdsAsync("public abstract class Base<T> { protected readonly List<T> all = []; } [StateMachine] public partial class M : Base<Cart> { [Command(Proven = true)] public int A() => all.Count; }"));

    private static async Task<string> IdsAsync(string source) =>
        string.Join(' ', (await AnalyzerRun.DiagnosticsAsync(Verify.WithUsings(Types + source))).Where(said => said.Severity >= DiagnosticSeverity.Warning).Select(said => said.Id).Distinct());
}
