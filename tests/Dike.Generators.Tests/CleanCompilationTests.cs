using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests;

/// <summary>Generated code compiles without a warning under warnings as errors, whatever the user's names, nesting and attributes are.</summary>
public sealed class CleanCompilationTests
{
    [SampledTheory]
    [InlineData(Sources.Counter)]
    [InlineData(Sources.Arithmetic)]
    [InlineData(Sources.Book)]
    [InlineData("[StateMachine] public sealed partial class Empty;")]
    [InlineData("[StateMachine] internal sealed partial class Global { private int x; [Command] public int F() => x; }")]
    [InlineData("namespace @event.@class; [StateMachine] public partial class @record { private int @int; [Command] public int @void(int @params, int @class) => @int = @params + @class; }")]
    [InlineData("namespace System.Dike.MemoryPack; [StateMachine] public partial class Task { private int x; [Command] public int Read() => x; public class String; public class CancellationToken; }")]
    [InlineData("[StateMachine] public partial class Names { private int writer, reader, machine, call; [Command] public int F(int machine, int call, int machine_, int channel, int arguments, string cancellationToken) => this.machine + writer + reader + this.call + machine + call + machine_ + channel + arguments + cancellationToken.Length; }")]
    [InlineData("[StateMachine] public partial class Async { [Query] public int ReadAsync() => 1; [Query] public int Get() => 1; [Command(\"get2\")] public int Get(int n) => n; }")]
    [InlineData("[StateMachine] public partial record Recorded { public int Value { get; private set; } [Command] public int F() => ++Value; }")]
    [InlineData("[StateMachine] public partial class Explicit : Explicit.IHas { int IHas.Value { get; set; } public interface IHas { int Value { get; set; } } [Query] public int F() => ((IHas)this).Value; }")]
    [InlineData("[StateMachine(\"my-name.1\", ClientName = \"Ledger\")] public partial class Account { [Query] public int F() => 1; public static ILedger Use(IDikeClient dike) => dike.Ledger(\"k\"); }")]
    [InlineData("public interface IAccount; [StateMachine(ClientName = \"Ledger\")] public partial class Account { [Query] public int F() => 1; }")]
    [InlineData("public partial class Outer { internal partial struct Middle { [StateMachine] private partial class Inner { private List<Secret> s = []; private record Secret(int X); [Command] public int F() => s.Count; } } }")]
    [InlineData("namespace A { public record Item(int X); [StateMachine] public partial class M { private List<Item> a = []; private List<B.Item> b = []; [Query] public int F(Item x, B.Item y) => a.Count + b.Count; } } namespace B { public record Item(string Y); }")]
    [InlineData("[StateMachine] public partial class One { private int x; [Command] public int F() => x; } [StateMachine] public partial class Two { private int x; [Command] public int F() => x; }")]
    [InlineData("public record Text(string Value); public record Bytes(byte[] Value); public record Number(int Value); public record Raw(long[] Value); public enum Flag { Up } public record Sorted(HashSet<bool> Value); "
        + "[StateMachine] public partial class M { private Text? t; [Command] public Text? F(Text t, Bytes b, Number n, Raw r, Flag f, Sorted s) => b.Value.Length + n.Value + r.Value.Length + (int)f + s.Value.Count > 0 ? this.t = t : null; }")]
    [InlineData("using System.Runtime.InteropServices; [StateMachine] public partial class M { [Command] public int F([Optional, DefaultParameterValue(3)] int a, int b, int c = 1) => a + b + c; }")]
    [InlineData("[StateMachine] public partial class M { [Command] public int F(int a = 1, params int[] more) => a + more.Length; }")]
    [InlineData("public class Part { public int N; public new string GetType() => \"part\"; } [StateMachine] public partial class M { public Part? Held; }")]
    [InlineData("[StateMachine] public partial class M {\n/// <summary>One&#x2028;two&#x85;three</summary>\n[Query] public int F() => 1; }")]
    [InlineData("internal sealed record Hidden(int X); [StateMachine] public partial class M { private Hidden? h; [Command] internal Hidden? Put(Hidden? x) => h = x; }")]
    [InlineData("public record MContract(int X); public record MCodec(int X); public record MProxy(int X); [StateMachine] public partial class M { [Command] public MCodec? F(MContract a, MProxy b) => null; }")]
    [InlineData("[StateMachine] public partial class M { [Obsolete(\"No.\", true)] public readonly List<int> Old = []; [Command] public void F(CommandContext c) => c.After(this, default).F(); }")]
    [InlineData("public class Item { [Obsolete(\"No.\", true)] public int Old { get; set; } } [StateMachine] public partial class M { [Command] public Item F(Item item) => item; }")]
    [InlineData("[StateMachine] public partial class M { private Item? item; private class Item { [Obsolete(\"No.\", true)] public Item() { } } [Query] public bool F() => (item ??= null) is null; }")]
    [InlineData("public class Item { public int Old { get; [Obsolete(\"No.\", true)] set; } } [StateMachine] public partial class M { public Item? Held; }")]
    [InlineData("[Obsolete(\"No.\", true)] public enum Old { One } [StateMachine] public partial class M { [Command, Obsolete] public Old F(Old a, Old b) => a; }")]
    [InlineData("[StateMachine] public partial class M { [Obsolete(\"For Dike.\", true)] public M() { } }")]
    [InlineData("[StateMachine, Obsolete(\"No.\", true)] public partial class M { private readonly List<int> all = []; [Command] public void F(int n) => all.Add(n); }")]
    [InlineData("public record Text(int A); public record Text_2(int B); [StateMachine] public partial class M { public Text? A; public Text_2? B; }")]
    [InlineData("public class Box<T> where T : allows ref struct { public int N { get; } } [StateMachine] public partial class M { public Box<Span<int>>? Held; }")]
    [InlineData("public class A { public List<int> X_Y { get; } = []; } public class A_X { public List<int> Y { get; } = []; } public record __(int N); [StateMachine] public partial class M { public (A, A_X, __) Held; }")]
    [InlineData("public record EntriesOfHashSetOfString(int N); public record BrokenText(string S); public class H { public HashSet<string> S { get; } = new(StringComparer.Ordinal); } "
        + "[StateMachine] public partial class M { public (H, EntriesOfHashSetOfString, BrokenText) Held; }")]
    [InlineData("public class Pipe<In, In_> { public List<In> Waiting { get; } = []; } [StateMachine] public partial class M { public Pipe<int, int>? Held; }")]
    [InlineData("using System.Runtime.InteropServices; [StateMachine] public partial class M { [Command] public void F([Optional, DefaultParameterValue(1)] int a, [Optional, DefaultParameterValue(3)] Int128 b) { } }")]
    [InlineData("using System.Runtime.InteropServices; [StateMachine] public partial class M { [Command] public void F([Optional, System.Runtime.CompilerServices.DateTimeConstant(5)] DateTime at) { } }")]
    public void Generate_EachMachine_NoWarning(string source)
    {
        var consumer = Consumer.Of(source);
        consumer.AssertClean();
        Assert.NotEmpty(consumer.Files);
    }

    [Fact]
    public void Generate_DefaultThatIsANegativeZero_KeepsItsSign() =>
        Assert.Contains("decimal d = -0.0m,", Consumer.Of("[StateMachine] public partial class M { [Command] public decimal F(decimal d = -0.0m) => d; }").Files.Values.Single(), StringComparison.Ordinal);

    [SlowFact]
    public void Generate_ManyTypesThatReferToEachOther_AreNotTakenForEndlessOnes() => Assert.Contains("type {R99}", MachineProbe.Of(
        Consumer.Of(string.Concat(Enumerable.Range(0, 100).Select(n => $"public sealed class R{n} {{ public List<R{(n + 1) % 100}> Next = []; }}")) + "[StateMachine] public partial class M { public R0? First; }").Load(),
        "M").Contract.Text, StringComparison.Ordinal);

    [SlowFact]
    public void Generate_ManyGenericTypesThatReferToEachOther_AreNotEither() => Assert.Contains("type {R39<int>}", MachineProbe.Of(
        Consumer.Of(string.Concat(Enumerable.Range(0, 40).Select(n => $"public sealed class R{n}<T> {{ public List<R{(n + 1) % 40}<T>> Next = []; }}")) + "[StateMachine] public partial class M { public R0<int>? First; }").Load(),
        "M").Contract.Text, StringComparison.Ordinal);

    [Fact]
    public void Generate_TypeWithAVeryLongName_CanBeEmitted() => Assert.NotNull(
        Consumer.Of($"[StateMachine] public partial class M {{ public ({string.Join(", ", Enumerable.Repeat("SortedDictionary<DateTimeOffset, List<DateTimeOffset>>?", 25))}) Held; }}").Load());

    [Fact]
    public void Generate_FilesWithClashingUsings_NoWarning() => Consumer.Of("""
        using System.Runtime.CompilerServices;
        using MemoryPack;

        [Dike.StateMachine] public partial class M { private int x; [Dike.Command] public int F() => x; }
        """).AssertClean();

    [Fact]
    public void Generate_Defaults_CallersMayLeaveThemOut() => Consumer.Of("""
        public enum Color { Red = -1, Blue = 2 }

        [StateMachine]
        public partial class M
        {
            private int x;

            [Command]
            public int F(
                CommandContext context, int required, int number = -5, string text = "a\"\n\\", string? none = null, char letter = '\'', bool flag = true, double d = -1.5,
                double nan = double.NaN, float f = float.NegativeInfinity, decimal m = 1.10m, Color color = Color.Red, Color? maybe = Color.Blue,
                Guid id = default, long big = long.MinValue, ulong huge = ulong.MaxValue, int? nothing = null) =>
                x += context.Key.Length + required + number;
        }

        public static class Usage
        {
            public static Task<int> Use(IDikeClient dike) => dike.M("k").FAsync(1, letter: 'x', cancellationToken: CancellationToken.None);
        }
        """).AssertClean();

    [SlowFact]
    public void Generate_DocumentationAndObsolete_CarriedOver()
    {
        var consumer = Consumer.Of("""
            [StateMachine]
            public partial class M
            {
                private int x;

                /// <summary>Adds <paramref name="n"/> &amp; more, see <see cref="string"/>.</summary>
                /// <param name="n">A number
                /// on two lines.</param>
                /// <param name="context">Not for callers.</param>
                /// <returns>The sum.</returns>
                [Command] public int F(int n, CommandContext context) => x += n + context.Key.Length;

                [Command, Obsolete("Use F.")] public int Old() => x;

                [Command, Obsolete("Gone.", true, DiagnosticId = "X1")] public int Gone() => x;

                /// <summary>Broken <b> documentation.</summary>
                [Query] public int Broken() => x;
            }
            """);
        string file = consumer.SingleFile();
        Assert.All(consumer.Problems, problem => Assert.Equal("CS1570", problem.Id));
        Assert.Contains("/// <summary>Adds <paramref name=\"n\" /> &amp; more, see <see cref=\"T:System.String\" />.</summary>\n", file, StringComparison.Ordinal);
        Assert.Contains("/// on two lines.</param>\n", file, StringComparison.Ordinal);
        Assert.DoesNotContain("Not for callers", file, StringComparison.Ordinal);
        Assert.Contains("[global::System.ObsoleteAttribute(\"Use F.\")]", file, StringComparison.Ordinal);
        Assert.Contains("[global::System.ObsoleteAttribute(\"Gone.\", true, DiagnosticId = \"X1\")]", file, StringComparison.Ordinal);
        Assert.Contains("/// <summary>Query <c>Broken</c>.</summary>", file, StringComparison.Ordinal);
    }

    [Fact]
    public void Generate_SummaryAndObsoleteOfTheClass_ReachInterfacesAndAccessors()
    {
        var consumer = Consumer.Of("""
            /// <summary>Counts
            /// <see cref="int"/>s.</summary>
            [StateMachine, Obsolete("Use N.")] public partial class M { [Query] public int F() => 1; }

            public static class Usage { public static object Use(IDikeClient dike, IMReplicas other) => dike.M("k"); }
            """);

        Assert.Equal(["'IMReplicas' is obsolete: 'Use N.'", "'MClientExtensions.M(IDikeClient, string, DikeCallOptions?)' is obsolete: 'Use N.'"], consumer.Problems.Select(problem => problem.GetMessage(null)));
        Assert.Equal(8, consumer.SingleFile().Split("/// <see cref=\"T:System.Int32\" />s.\n").Length - 1);
    }

    [Fact]
    public void Generate_Experimental_WarnsCallersAndNotTheGeneratedCode()
    {
        var consumer = Consumer.Of("""
            using System.Diagnostics.CodeAnalysis;

            [StateMachine] public partial class M { [Command, Experimental("ONE")] public void F() { } [Command] public void G() { } }

            [StateMachine, Experimental("ALL", Message = "Soon.")] public partial class N { [Query] public int F() => 1; }

            public static class Usage { public static object[] Use(IDikeClient dike) => [dike.M("k").FAsync(), dike.M("k").GAsync(), dike.N("k")]; }
            """);

        Assert.Equal(["ONE", "ALL"], consumer.Problems.Select(problem => problem.Id));
    }

    [SampledTheory]
    [InlineData("<inheritdoc/>", "override int A", "<inheritdoc cref=\"M:Base.A(System.Int32)\" />")]
    [InlineData("<inheritdoc/>", "int B", "<inheritdoc cref=\"M:IHas.B(System.Int32)\" />")]
    [InlineData("<summary>More: <inheritdoc/></summary>", "int B", "<summary>More: <inheritdoc cref=\"M:IHas.B(System.Int32)\" /></summary>")]
    [InlineData("<inheritdoc cref=\"Base.A\"/>", "int C", "<inheritdoc cref=\"M:Base.A(System.Int32)\" />")]
    [InlineData("<inheritdoc/>", "int C", "<summary>Command <c>C</c>.</summary>")]
    public void Generate_InheritedDocumentation_NamesItsSource(string written, string method, string expected)
    {
        var consumer = Consumer.Of($$"""
            public interface IHas { int B(int n) => n; }
            public abstract class Base { public virtual int A(int n) => n; }

            [StateMachine]
            public partial class M : Base, IHas
            {
                /// {{written}}
                [Command] public {{method}}(int n) => n;
            }
            """);
        consumer.AssertClean();
        Assert.Contains($"/// {expected}\n", consumer.SingleFile(), StringComparison.Ordinal);
    }

    [Fact]
    public void Generate_PackableType_WrittenByItsOwnCode() => Consumer.Of("""
        using System.Buffers;
        using MemoryPack;

        [MemoryPackable]
        public partial class Packed : IMemoryPackable<Packed>
        {
            public int X;
            public static void RegisterFormatter() { }
            public static void Serialize<TBufferWriter>(ref MemoryPackWriter<TBufferWriter> writer, scoped ref Packed? value)
                where TBufferWriter : IBufferWriter<byte> => writer.WriteUnmanaged(value!.X);
            public static void Deserialize(ref MemoryPackReader reader, scoped ref Packed? value) => value = new Packed { X = reader.ReadUnmanaged<int>() };
        }

        [StateMachine] public partial class M { private List<Packed> all = []; [Command] public Packed F(Packed p) { all.Add(p); return p; } }
        """).Load();
}
