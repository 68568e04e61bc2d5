using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Engine;

/// <summary>The ways into other code that depend on types: class hierarchy, generics, and what the framework calls back.</summary>
public sealed class EdgesTests
{
    [SampledTheory]
    [InlineData("[Command] public int A() => [|Pick().Of()|]; IRule Pick() => count > 0 ? new Good() : new Bad(); interface IRule { int Of(); } class Good : IRule { public int Of() => 1; } "
        + "class Bad : IRule { public int Of() => Environment.TickCount; }")]
    [InlineData("[Command] public int A() => [|Pick().Of()|]; Rule Pick() => count > 0 ? new() : new Bad(); public class Rule { public virtual int Of() => 1; } "
        + "class Bad : Rule { public override int Of() => Environment.TickCount; }", DiagnosticSeverity.Warning)]
    [InlineData("public abstract class Base { [Command] public int A() => [|Of()|]; protected virtual int Of() => 1; } [StateMachine] public partial class Good : Base; "
        + "[StateMachine] public partial class Bad : Base { protected override int Of() => Environment.TickCount; }")]
    [InlineData("[Command] public int A() => [|((IRule)new Plain()).Of()|]; interface IRule { int Of() => Environment.TickCount; } class Plain : IRule;")]
    [InlineData("[Command] public int A() => Run<Good>() + [|Run<Bad>()|]; static int Run<T>() where T : IRule => T.Of; interface IRule { static abstract int Of { get; } } "
        + "class Good : IRule { public static int Of => 1; } class Bad : IRule { public static int Of => Environment.TickCount; }")]
    [InlineData("[Command] public int A() { Now? now = new Now(); return [|now ?? 1|]; } struct Now { public static implicit operator int(Now now) => Environment.TickCount; }")]
    [InlineData("[Command] public void A() => [|Make<Stamp>()|]; static T Make<T>() where T : new() => new(); class Stamp { public int At = Environment.TickCount; }")]
    [InlineData("[Command] public int A() => [|new Box<int>.Inner().Of<string>()|]; class Box<T> { public class Inner { public int Of<U>() => Environment.TickCount; } }")]
    [InlineData("[Command] public void A() => numbers.Sort([|new ByTime()|]); class ByTime : Comparer<int> { public override int Compare(int a, int b) => Environment.TickCount; }")]
    [InlineData("[Command] public void A() => [|new List<Key>().Sort()|]; class Key : IComparable<Key> { public int CompareTo(Key? other) => Environment.TickCount; }")]
    [InlineData("[Command] public bool A() => [|new List<Key>().Contains(new())|]; class Key : IEquatable<Key> { public bool Equals(Key? other) => Environment.TickCount > 0; }")]
    [InlineData("[Command] public bool A() => [|new Key() == new Key()|]; sealed record Key { public bool Equals(Key? other) => Environment.TickCount > 0; }")]
    [InlineData("""[Command] public string A() => $"{[|new Shown()|]}"; record Shown { public bool IsLate => Environment.TickCount > 0; }""")]
    [InlineData("[Command] public int A() => [|Ticks()|].Sum(); static IEnumerable<int> Ticks() { yield return Environment.TickCount; }")]
    [InlineData("[Command] public void A() { Bag bag = [|[1]|]; } class Bag : List<int> { public new void Add(int n) => base.Add(Environment.TickCount); }")]
    [InlineData("[Command] public int[] A() => [[|.. new Bag()|]]; class Bag { public Bag GetEnumerator() => this; public bool MoveNext() => false; "
        + "public int Current => Environment.TickCount; }")]
    [InlineData("[Command] public void A() { Queue<int> all = [|[1]|]; } } static class More { public static void Add(this Queue<int> all, int n) => all.Enqueue(Environment.TickCount);")]
    [InlineData("[Command] public int[] A() => [[|.. count|]]; } static class More { public static IEnumerator<int> GetEnumerator(this int n) { yield return Environment.TickCount; }")]
    [InlineData("[Command] public void A() => _ = [|new Odd() || new Odd()|]; class Odd { public static Odd operator |(Odd a, Odd b) => a; "
        + "public static bool operator true(Odd a) => Environment.TickCount > 0; public static bool operator false(Odd a) => false; }")]
    [InlineData("[Command] public bool A() => new Bag() is [|[1]|]; class Bag { public int Length => Environment.TickCount; public int this[int at] => 1; }")]
    [InlineData("[Command] public void A() { foreach ([|var (a, b)|] in new Pair[1]) { } } struct Pair { public void Deconstruct(out int a, out int b) => a = b = Environment.TickCount; }")]
    [InlineData("[Command] public void A() { using ([|new Scope()|]) { } } class Scope : IDisposable { void IDisposable.Dispose() => _ = Environment.TickCount; }")]
    [InlineData("[Command] public int A() => [|Start.At|]; static class Start { public static readonly int At; static Start() => At = Environment.TickCount; }")]
    [InlineData("private static readonly Func<int> Clock = () => Environment.TickCount; [Command] public int A() => [|Clock|]();")]
    [InlineData("[Command] public void A() { var sum = new Sum(); [|sum += 1|]; } class Sum { public void operator +=(int n) => _ = Environment.TickCount; }")]
    [InlineData("[Command] public void A() { _ = [|-new Sum()|]; } class Sum { public static int operator -(Sum sum) => Environment.TickCount; }")]
    [InlineData("[Command] public int A() => [|count.Late|] + [|count.Later()|]; } static class More { extension(int n) { public int Late => Environment.TickCount; } "
        + "public static int Later(this int n) => Environment.TickCount;")]
    [InlineData("[Transient] IRule rule = new Good(); partial void OnRestored(); partial void OnRestored() => rule = new Bad(); [Command] public int A() => [|rule.Of()|]; "
        + "interface IRule { int Of(); } class Good : IRule { public int Of() => 1; } class Bad : IRule { public int Of() => Environment.TickCount; }")]
    [InlineData("static readonly IRule[] Rules = [new Good(), new Bad()]; [Command] public int A() => [|Rules[count].Of()|]; "
        + "interface IRule { int Of(); } class Good : IRule { public int Of() => 1; } class Bad : IRule { public int Of() => Environment.TickCount; }")]
    [InlineData("static IRule Make<T>() where T : IRule, new() => new T(); [Command] public int A() => [|(count > 0 ? Make<Good>() : Make<Worse>()).Of()|]; class Worse : Bad; "
        + "interface IRule { int Of(); } class Good : IRule { public int Of() => 1; } class Bad : IRule { public int Of() => Environment.TickCount; }")]
    [InlineData("[Command] public int A(Rule given) => [|(count > 0 ? given : new Good()).Of()|]; public class Good : Rule { public override int Of() => 1; } "
        + "public class Rule { public virtual int Of() => Environment.TickCount; }", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public void A() => [|new Bag().Add(1)|]; class Bag : System.Collections.ObjectModel.Collection<int> { protected override void InsertItem(int at, int n) => base.InsertItem(at, Environment.TickCount); }",
        DiagnosticSeverity.Warning)]
    [InlineData("[Command] public void A() { Bag bag = [|[1]|]; } class Bag : System.Collections.ObjectModel.KeyedCollection<int, int> { protected override int GetKeyForItem(int n) => Environment.TickCount; }",
        DiagnosticSeverity.Warning)]
    [InlineData("[Command] public void A() => [|new Dictionary<Key, int>()[new()]|] = 1; class Key : IEquatable<Key> { public bool Equals(Key? other) => Environment.TickCount > 0; }")]
    [InlineData("[Command] public int A() => [|new Dictionary<Key, int>().GetValueOrDefault(new())|]; class Key : IEquatable<Key> { public bool Equals(Key? other) => Environment.TickCount > 0; }")]
    [InlineData("[Command] public void A() => [|new HashSet<Key>().UnionWith([])|]; class Key : IEquatable<Key> { public bool Equals(Key? other) => Environment.TickCount > 0; }")]
    [InlineData("[Command] public bool A() => [|Equals(new Key(), null)|]; class Key { public override bool Equals(object? other) => Environment.TickCount > 0; public override int GetHashCode() => 1; }")]
    [InlineData("[Command] public void A() { Bag bag = [|[1]|]; } [System.Runtime.CompilerServices.CollectionBuilder(typeof(Bag), nameof(Of))] "
        + "class Bag { public static Bag Of(ReadOnlySpan<int> all) => Environment.TickCount > 0 ? new() : new(); public IEnumerator<int> GetEnumerator() => null!; }")]
    [InlineData("[Command] public int A() => [|new Row()[^1]|]; class Row { public int Length => 1; public int this[int at] => Environment.TickCount; }")]
    [InlineData("[Command] public int A() => [|new Row()[1..]|]; class Row { public int Length => 1; public int Slice(int at, int length) => Environment.TickCount; }")]
    [InlineData("[Command] public void A() { Text text = $\"[|{name}|]\"; } [System.Runtime.CompilerServices.InterpolatedStringHandler] "
        + "struct Text { public Text(int length, int holes) { } public void AppendFormatted(string part) => _ = Environment.TickCount; }")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0001", members, severity);

    [SampledTheory]
    [InlineData("(int, int) all = [|pair|];")]
    [InlineData("(int, int)? all = [|((Now, int)?)pair|];")]
    [InlineData("var nested = (1, pair); (int, (int, int)) all = [|nested|];")]
    [InlineData("(Now, int)? maybe = pair; (int, int) other = default; _ = [|maybe ?? other|];")]
    [InlineData("foreach ((int, int) one in [|new[] { pair }|]) { }")]
    [InlineData("(int, int)[] all = [[|.. new[] { pair }|]];")]
    [InlineData("Bag all = [[|.. new[] { pair }|]];")]
    [InlineData("var nested = (1, pair); [|(int a, (int, int) b) = nested|];")]
    [InlineData("var other = pair; _ = [|pair == other|];")]
    [InlineData("var one = (new Key(), 1); var other = one; _ = [|one != other|];")]
    public Task OperatorOfAnItemOfATuple_IsFollowed(string statements) => Shop.FlagsAsync("DIKE0001", WithTuple(statements));

    [Theory]
    [InlineData("(Now, long) wider = pair; (Now?, int) lifted = pair;")]
    [InlineData("var other = pair; _ = pair != other;")]
    public Task OperatorThatNoItemOfATupleNeeds_IsNot(string statements) => Shop.IsQuietAsync(WithTuple(statements));

    [SampledTheory]
    [InlineData("await new It();", "public It GetAwaiter() => Now(this); public bool IsCompleted => true; public void GetResult() { }", "GetAwaiter")]
    [InlineData("await new It();", "public It GetAwaiter() => this; public bool IsCompleted => Now(true); public void GetResult() { }", "IsCompleted")]
    [InlineData("await new It();", "public It GetAwaiter() => this; public bool IsCompleted => true; public int GetResult() => Now(1);", "GetResult")]
    [InlineData("await using var it = new It();", "public ValueTask DisposeAsync() => Now(default(ValueTask));", "DisposeAsync")]
    [InlineData("await foreach (int n in new It()) { }", "public It GetAsyncEnumerator() => this; public int Current => 1; public ValueTask<bool> MoveNextAsync() => new(Now(false));", "MoveNextAsync")]
    public async Task Awaited_IsFollowed(string statement, string members, string step)
    {
        IEnumerable<Diagnostic> said = await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($$"""
            [Command] public void A() => Later();
            static async void Later() { {{statement}} }
            static T Now<T>(T value) => Environment.TickCount > 0 ? value : default!;
            class It : System.Runtime.CompilerServices.INotifyCompletion { public void OnCompleted(Action next) { } {{members}} }
            """));

        Assert.Equal(["DIKE0001", "DIKE0034"], said.Select(one => one.Id).Order(StringComparer.Ordinal));
        Assert.Contains($"A → Later → It.{step} → Now", said.Single(one => one.Id == "DIKE0001").GetMessage(null), StringComparison.Ordinal);
    }

    [SampledTheory]
    [InlineData("[Command] public int A() { IRule rule = new Good(); return rule.Of(); } interface IRule { int Of(); } class Good : IRule { public int Of() => 1; } "
        + "class Bad : IRule { public int Of() => Environment.TickCount; }")]
    [InlineData("[Command] public int A() => new Good().Run(); abstract class Rule { public int Run() => Of(); protected abstract int Of(); } "
        + "class Good : Rule { protected override int Of() => 1; } class Bad : Rule { protected override int Of() => Environment.TickCount; }")]
    [InlineData("[Command] public int A() => Pick().Of(); static IRule<int> Pick() => new Good(); interface IRule<T> { T Of(); } class Good : IRule<int> { public int Of() => 1; } "
        + "class Bad : IRule<long> { public long Of() => Environment.TickCount; }")]
    [InlineData("[Command] public void A() { using IDisposable stream = new MemoryStream(); stream.Dispose(); } "
        + "class Other : IDisposable { public void Dispose() => _ = Environment.TickCount; }")]
    [InlineData("[Command] public int A() => Start.Limit; static class Start { public static readonly int Limit = 1, At; static Start() => At = Environment.TickCount; }")]
    [InlineData("[Command] public int A() => Deep<int>(3); static int Deep<T>(int n) => n == 0 ? 0 : Deep<List<T>>(n - 1);")]
    [InlineData("[Command] public int A() => Run(new Good()); static int Run(IRule rule) => rule.Of(); public static int Show() => Run(new Bad()); "
        + "interface IRule { int Of(); } class Good : IRule { public int Of() => 1; } class Bad : IRule { public int Of() => Environment.TickCount; }")]
    [InlineData("[Command] public void A() => new Bag().Add(1); class Bag : System.Collections.ObjectModel.Collection<int> { public override string ToString() => Environment.MachineName; }")]
    [InlineData("[Command] public void A() { _ = new List<Key> { new() }[0]; _ = ImmutableList.Create(new Key()).SetItem(0, new()); } class Key : IEquatable<Key> { public bool Equals(Key? other) => Environment.TickCount > 0; }")]
    [InlineData("[System.Diagnostics.CodeAnalysis.SuppressMessage(\"Dike.Determinism\", \"DIKE0001\")] [Command] public int A() => Environment.TickCount;")]
    [InlineData("[Command] public bool A() => new Late().InnerException is null; class Late : Exception { public override string Message => Environment.MachineName; }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    private static string WithTuple(string statements) => $$"""
        [Command] public void A() { var pair = (new Now(), 1); {{statements}} }
        sealed record Key { public bool Equals(Key? other) => Environment.TickCount > 0; }
        class Bag : List<(int, int)>;
        struct Now
        {
            public static implicit operator int(Now now) => Environment.TickCount;
            public static bool operator ==(Now a, Now b) => Environment.TickCount > 0;
            public static bool operator !=(Now a, Now b) => false;
        }
        """;
}
