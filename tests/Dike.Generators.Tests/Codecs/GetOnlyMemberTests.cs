using Dike.Generators.Tests.Consumers;
using MemoryPack;

namespace Dike.Generators.Tests.Codecs;

/// <summary>Members of a user type that neither a constructor nor an accessible setter takes as they are, are restored through their fields.</summary>
public sealed class GetOnlyMemberTests
{
    private const string Packed = """
        [MemoryPack.MemoryPackable]
        class Packed : MemoryPack.IMemoryPackable<Packed>
        {
            public int N = 1;
            public static void RegisterFormatter() { }
            public static void Serialize<B>(ref MemoryPack.MemoryPackWriter<B> writer, scoped ref Packed? value) where B : System.Buffers.IBufferWriter<byte> => writer.WriteNullObjectHeader();
            public static void Deserialize(ref MemoryPack.MemoryPackReader reader, scoped ref Packed? value) => value = reader.TryReadObjectHeader(out _) ? null : new();
        }
        """;

    private const string IgnoreCase = "StringComparer.OrdinalIgnoreCase";

    [SampledTheory(IsSlow = true)]
    [InlineData("class T { public List<int> A { get; } = [7]; }", "new()", "t.A.Add(1);", "t.A is [7, 1]")]
    [InlineData("class T { public readonly List<int> A = []; public int B { get; private set; } public void Up() => B++; }", "new()", "t.A.Add(1); t.Up();", "t is { A: [1], B: 1 }")]
    [InlineData("record T(int Id) { public Queue<int> A { get; } = []; public required int B { get; init; } }", "new(1) { B = 2 }", "t.A.Enqueue(3);", "(t.Id, t.B, t.A.Peek()) == (1, 2, 3)")]
    [InlineData("struct T { public int A { get; private set; } public readonly string? B; public T(bool other) => B = \"b\"; public void Up() => A++; }", "new(true)", "t.Up();", "t is { A: 1, B: \"b\" }")]
    [InlineData("class T { public int A { get => 2 * field; private set; } public void Up() => A = 3; }", "new()", "t.Up();", "t.A == 6")]
    [InlineData("class T : Page<int>.Part<string>; class Page<X> where X : struct, IComparable<X> { public class Part<Y> where Y : class { public Dictionary<X, Y> A { get; } = []; } }", "new()", "t.A[1] = \"a\";", "t.A[1] == \"a\"")]
    [InlineData("class T { public List<T> A { get; } = []; }", "new()", "t.A.Add(new()); t.A[0].A.Add(new());", "t.A is [{ A: [_] }]")]
    [InlineData("class T { public static readonly List<int> None = []; public List<int> A { get; private set; } = None; public void Up() => A = [1]; }", "new()", "t.Up();", "t.A is [1] && T.None is []")]
    [InlineData($"record T(int Z) {{ public Dictionary<string, int> A {{ get; }} = new({IgnoreCase}); }}", "new(1)", "t.A[\"a\"] = 2;", "t.A[\"A\"] == 2 && t.Z == 1")]
    [InlineData($"class T {{ public T() => A = new({IgnoreCase}); public HashSet<string> A {{ get; }} }}", "new()", "t.A.Add(\"a\");", "t.A.Contains(\"A\")")]
    [InlineData($"class T {{ public ImmutableHashSet<string> A {{ get; private set; }} = ImmutableHashSet.Create<string>({IgnoreCase}); public void Up() => A = A.Add(\"a\"); }}", "new()", "t.Up();", "t.A.Contains(\"A\")")]
    [InlineData("record T(int Z) { public SortedSet<K> A { get; } = new(Comparer<K>.Create((x, y) => y.N - x.N)); } record K(int N);", "new(1)", "t.A.Add(new(1)); t.A.Add(new(2));", "t.A.Min!.N == 2")]
    public void Import_MemberWithoutASetter_HasItsValueAndItsComparer(string types, string value, string change, string holds) => AssertRestored(types, value, change, holds);

    [SampledTheory]
    [InlineData("class T { public T(string id) => Id = \"o-\" + id; public string Id { get; } }", "new(\"1\")", "", "t.Id == \"o-1\"")]
    [InlineData("class T { public T(string name) => Name = name.Trim(); public string Name { get; set; } }", "new(\"a\")", "t.Name = \" b \";", "t.Name == \" b \"")]
    [InlineData("class T(int cents) { public readonly int Cents = 100 * cents; }", "new(2)", "", "t.Cents == 200")]
    [InlineData("readonly struct T { public T(int a) => A = a + 1; public int A { get; } }", "new(1)", "", "t.A == 2")]
    [InlineData("record T(int A) { public int A { get; init; } = 2 * A; }", "new(3)", "", "t.A == 6")]
    [InlineData("record B(int A); record T(int A) : B(A + 1);", "new(3)", "", "t.A == 4")]
    [InlineData("record T(int A, int B) { public T(int a, int b, int c) : this(a + 1, b) => C = c; public int C { get; } }", "new(1, 2, 3)", "", "t is { A: 2, B: 2, C: 3 }")]
    [InlineData("class T { public T(HashSet<int> a) { } public HashSet<int> A { get; } = []; }", "new([])", "t.A.Add(1);", "t.A.Contains(1)")]
    [InlineData("class T { public bool Dirty { get; set; } public string Name { get; set { field = value; Dirty = true; } } = \"\"; }", "new()", "", "!t.Dirty")]
    [InlineData("class T { public bool Dirty { get; set; } public required int N { get; set { field = value + 1; Dirty = true; } } }", "new() { N = 1 }", "t.Dirty = false;", "t is { Dirty: false, N: 2 }")]
    [InlineData("class T { public int Count { get; set => field = value <= Max ? value : throw new FormatException(); } public int Max { get; set; } }", "new() { Max = 5, Count = 3 }", "", "t.Count == 3")]
    [InlineData("class B { public virtual int X { get; set; } } class T : B { public override int X => 2 * base.X; }", "new()", "((B)t).X = 2;", "t.X == 4")]
    public void Import_ConstructorOrAccessorChangesWhatItIsGiven_HasWhatWasExported(string types, string value, string change, string holds) => AssertRestored(types, value, change, holds);

    [SampledTheory]
    [InlineData("class T { public T(int n) => N = n > 0 ? n : throw new FormatException(); public int N { get; private set; } public void Down() => N--; }", "new(1)", "t.Down();", "t.N == 0")]
    [InlineData("struct T { public T(int n) => N = n > 0 ? n : throw new FormatException(); public int N { get; private set; } public string? S; public void Down() => N--; }", "new(1) { S = \"s\" }", "t.Down();", "t is { N: 0, S: \"s\" }")]
    [InlineData("record T(int N) { public int N { get; init; } = N > 0 ? N : throw new FormatException(); }", "new(1)", "t = t with { N = 0 };", "t.N == 0")]
    [InlineData("class T { public T(List<int> a) => A = a is [] ? throw new FormatException() : a; public List<int> A { get; } }", "new([1])", "t.A.Clear();", "t.A is []")]
    [InlineData("class T { public T(List<int> a) => (A = a).Add(7); public List<int> A { get; } }", "new([])", "", "t.A is [7]")]
    [InlineData("class T(int n) { public int N = n > 0 ? n : throw new FormatException(); public HashSet<string> A { get; } = []; }", "new(1)", "t.N--; t.A.Add(\"a\");", "t.N == 0 && t.A.Contains(\"a\")")]
    [InlineData("class T { public T(IReadOnlyList<L> a) => A = a[0].N > 0 ? a : throw new FormatException(); public IReadOnlyList<L> A { get; } } class L { public int N = 1; }", "new([new()])", "t.A[0].N--;", "t.A[0].N == 0")]
    [InlineData("class T { public T(int[] a) => A = a[0] > 0 ? a : throw new FormatException(); public int[] A { get; } }", "new([1])", "t.A[0]--;", "t.A is [0]")]
    [InlineData("record T(List<int> A) { public int First { get; init; } = A[0]; }", "new([7])", "t.A.Clear();", "t is { A: [], First: 7 }")]
    [InlineData("class T(int n) { public int N = n > 0 ? n : throw new FormatException(); public HashSet<int> A { get; } = new(16); public ImmutableHashSet<int> B { get; } = ImmutableHashSet<int>.Empty; "
        + "public Dictionary<int, int> C { get; } = new[] { 1 }.ToDictionary(key => key, _ => 2); }", "new(1)", "t.N--;", "t.N == 0 && t.C[1] == 2")]
    [InlineData("readonly struct T { public required string S { get; init => field = value.Trim(); } }", "default", "", "t.S is null")]
    [InlineData("readonly struct T { public T(string s) => S = s ?? throw new FormatException(); public string S { get; } }", "default", "", "t.S is null")]
    [InlineData("readonly struct T { public T(I i, (int?, DateTimeOffset) p) => throw new FormatException(); public I I { get; } public (int?, DateTimeOffset) P { get; } } "
        + "readonly record struct I(byte A, long B, ImmutableArray<int> C, System.Numerics.BigInteger D, KeyValuePair<DayOfWeek, Guid> E);", "default", "", "t.I.C.IsDefault")]
    public void Import_ConstructorWouldNotTakeWhatItsObjectHasBecome_IsNotRun(string types, string value, string change, string holds) => AssertRestored(types, value, change, holds);

    [SampledTheory]
    [InlineData($"class T(int n) {{ public int N = n; public HashSet<string> A {{ get; }} = new({IgnoreCase}); }}", "new(1)", "t.A.Add(\"a\");", "t.A.Contains(\"A\")")]
    [InlineData($"class T(int n) {{ public int N = n; public HashSet<string> A {{ get; }} = new[] {{ \"a\" }}.ToHashSet({IgnoreCase}); }}", "new(1)", "", "t.A.Contains(\"A\")")]
    [InlineData("class T(int n) { public int N = n; [Transient] public int Key = 7; }", "new(1)", "", "t.Key == 7")]
    [InlineData("class T { public T(C c) => (C = c).D.Up = this; public C C; } class C { public D D = new(); } class D { public int N; [Transient] public T? Up; }", "new(new())", "", "t.C.D.Up == t")]
    [InlineData("class T { public static int Made; public T(int n) => (N, Made) = (n, Made + 1); public int N { get; } }", "new(1)", "", "T.Made == 2")]
    [InlineData("readonly struct T { public T(decimal d) => D = d; public decimal D { get; } }", "new(0.00m)", "", "t.D.Scale == 2")]
    [InlineData("readonly struct T { public T(int n) => (N, Key) = (n, 7); public int N { get; } [Transient] public int Key { get; } }", "new(0)", "", "t.Key == 7")]
    [InlineData("class T { public T(Packed p) => (P = p).N = 7; public Packed P; }" + Packed, "new(new())", "", "t.P.N == 7")]
    public void Import_ConstructorIsNeededOrTakesNothingThatChanges_Runs(string types, string value, string change, string holds) => AssertRestored(types, value, change, holds);

    [SampledTheory]
    [InlineData("class T { public int N { get; set { field = value + 1; Key = 7; Dirty = true; } } public bool Dirty { get; set; } [Transient] public int Key; }", "new() { N = 1 }", "t.Dirty = false;", "t is { N: 2, Key: 7, Dirty: false }")]
    [InlineData("class T { public int A { get; set => field = Key = value <= Max ? value : throw new FormatException(); } public int Max { get; set; } [Transient] public int Key; }", "new() { Max = 5, A = 3 }", "", "t.Key == 3")]
    [InlineData("class T { public C[] All { get; set => field = [.. value.Select(c => new C { N = c.N, Up = this })]; } = []; } class C { public int N; [Transient] public T? Up; }", "new() { All = [new()] }", "", "t.All[0].Up == t")]
    [InlineData("class T { public T(List<int> all) => View = (All = [.. all]).AsReadOnly(); public List<int> All { get; } [Transient] public IReadOnlyList<int> View { get; } }", "new([1])", "", "t.All.Remove(1) && t.View.Count == 0")]
    public void Import_OwnCodeRebuildsATransientMember_Runs(string types, string value, string change, string holds)
    {
        MachineProbe probe = ProbeOf(types, value, change, holds);

        object restored = probe.Import(probe.Export(Changed(probe)));

        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
    }

    [Fact]
    public void Import_DataFromBeforeAMemberWasAppended_IsNotGivenToTheConstructorEither()
    {
        const string Before = """
            public class T { public T(int z) => Z = z > 0 ? z : throw new FormatException(); public int Z { get; set; } /**/ }
            [StateMachine] public partial class M { public T Held = new(1) { Z = 0 }; }
            """;
        MachineProbe old = MachineProbe.Of(Consumer.Of(Before).Load(), "M");
        MachineProbe probe = MachineProbe.Of(Consumer.Recorded(old.Contract.Text, Before.Replace("/**/", "public string? Note { get; set; }", StringComparison.Ordinal)).Load(), "M");
        byte[] bytes = old.Export(old.Create());

        Assert.Equal(bytes, probe.Export(probe.Import(bytes)));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("struct T { public E? A; } readonly record struct E(string? V) { public static implicit operator E(string? v) => new(v); }")]
    [InlineData("struct T { public E? A; } readonly record struct E(string? V) { public static implicit operator E(string? v) => new(v); public static implicit operator E(Uri? v) => default; }")]
    [InlineData("struct T { public ReadOnlyMemory<byte>? A; }")]
    public void Import_NullOfAValueThatAReferenceConvertsTo_IsNull(string types) => AssertRestored(types, "new()", "t.A = null;", "!t.A.HasValue");

    [SampledTheory]
    [InlineData("//host/a", "Absolute")]
    [InlineData("//host/a", "Relative")]
    [InlineData(" /a/b", "Absolute")]
    [InlineData(" https://host/a", "Absolute")]
    [InlineData("c:/x", "Absolute")]
    [InlineData("c:/x", "Relative")]
    [InlineData(@"\\\\host\\x", "Relative")]
    [InlineData(@"\0a", "Relative")]
    [InlineData("a?at=1:2", "Relative")]
    [InlineData("", "Relative")]
    public void Import_UriWhoseTextMayBeOfEitherKind_KeepsItsKind(string text, string kind) =>
        AssertRestored("record T(Uri A);", $"new(new(\"{text}\", UriKind.{kind}))", "", $"t.A.IsAbsoluteUri == {(kind == "Absolute" ? "true" : "false")} && t.A == new Uri(\"{text}\", UriKind.{kind})");

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("record T(List<int> items) { public List<int>? Items { get; set; } [Transient] public int Memo { get; set; } }", "new([1]) { Items = [2] }", "t.items is [1] && t.Items is [2]")]
    [InlineData("record T(int Euros) { [System.Runtime.CompilerServices.OverloadResolutionPriority(1)] public T(long cents) : this(Euros: (int)(cents / 100)) { } }", "new(50_000L)", "t.Euros == 500")]
    [InlineData(
        "class T { public T(string code) => Code = code; [System.Runtime.CompilerServices.OverloadResolutionPriority(1)] public T(int n) => Code = \"n\"; public string Code { get; } [Transient] public int Memo { get; set; } }",
        "new(\"a\")",
        "t.Code == \"a\"")]
    public void Import_ConstructorOrMemberHasALookalike_IsNotTakenForIt(string types, string value, string holds) => AssertRestored(types, value, "", holds);

    [SlowFact]
    public void Import_EveryShortUri_KeepsItsKindAndUnlessItIsAPathItsText() => AssertRestored(
        """
        record T(List<Uri> All)
        {
            static IEnumerable<string> Texts(int length) => length == 0 ? [""] : Texts(length - 1).SelectMany(text => " /\\:|a%\0\u0001\u0002".Select(letter => text + letter));
            public static List<Uri> Make() => [.. from length in Enumerable.Range(0, 5) from text in Texts(length) from end in new[] { "", "b/c", "://h/ ", "41/M%C3%BC" } from kind in new[] { UriKind.Absolute, UriKind.Relative }
                                                  from uri in Uri.TryCreate(text + end, kind, out Uri? made) ? new[] { made, new Uri(text + end, kind) } : [] select uri];
        }
        """,
        "new(T.Make())",
        "",
        "t.All.Zip(T.Make()).All(pair => pair.First == pair.Second && pair.First.IsAbsoluteUri == pair.Second.IsAbsoluteUri && "
        + "((pair.First.OriginalString, pair.First.ToString()) == (pair.Second.OriginalString, pair.Second.ToString()) || (pair.Second.IsAbsoluteUri && pair.Second.IsFile)))");

    [Fact]
    public void Import_MemoryThatNobodyHasAssigned_IsStillTheDefault() => AssertRestored("record struct T(int Id, ReadOnlyMemory<byte> Salt);", "new(1, default)", "", "t == new T(1, default)");

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData($"class T {{ public HashSet<string> A {{ get; private set; }} = new({IgnoreCase}); public void Up() => A = []; }}", "new()", "t.Up();")]
    [InlineData("class T { public T() { } public T(StringComparer other) => A = new(other); public HashSet<string> A { get; } = []; }", $"new({IgnoreCase})", "")]
    [InlineData($"record T(bool Z) {{ public HashSet<string> A {{ get; }} = new(Z ? {IgnoreCase} : null); }}", "new(true)", "t = t with { Z = false };")]
    public void Export_ComparerThatARestoreWouldNotGive_Refused(string types, string value, string change)
    {
        MachineProbe probe = ProbeOf(types, value, change, "true");
        Assert.Contains("but a restored one would have", Assert.Throws<MemoryPackSerializationException>(() => probe.Export(Changed(probe))).Message, StringComparison.Ordinal);
    }

    /// <summary>Of what MemoryPack writes nobody knows the members, so such a struct is never taken for the default.</summary>
    [Fact]
    public void Import_StructHoldsOneThatMemoryPackWrites_HasItsValue() => AssertRestored(
        "readonly struct T { public T(Packed p) => P = p; public Packed P { get; } }" + Packed.Replace("class", "struct", StringComparison.Ordinal).Replace("Packed?", "Packed", StringComparison.Ordinal)
            .Replace("? null :", "? default :", StringComparison.Ordinal).Replace("public int N = 1;", "public int N = 1; public Packed() { }", StringComparison.Ordinal),
        "new(new Packed())",
        "",
        "t.P.N == 1");

    [Fact]
    public void Export_HeirOfAClassThatMemoryPackWrites_Refused()
    {
        MachineProbe probe = ProbeOf("record T(Packed P); class Heir : Packed;" + Packed, "new(new Heir())", "", "true");
        Assert.Contains("derived from Packed", Assert.Throws<MemoryPackSerializationException>(() => probe.Export(Changed(probe))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Import_DataFromBeforeTheMemberWasAppended_LeavesWhatTheConstructorGave()
    {
        const string Before = "public class T { public int Z { get; private set; } /**/ } [StateMachine] public partial class M { public T Held = new(); public bool Holds() => true; }";
        MachineProbe old = MachineProbe.Of(Consumer.Of(Before).Load(), "M");
        string after = Before.Replace("/**/", $"public HashSet<string> A {{ get; }} = new([\"a\"], {IgnoreCase});", StringComparison.Ordinal).Replace("true", "Held.A.Contains(\"A\")", StringComparison.Ordinal);
        MachineProbe probe = MachineProbe.Of(Consumer.Recorded(old.Contract.Text, after).Load(), "M");
        byte[] bytes = old.Export(old.Create());

        object restored = probe.Import(bytes);

        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
        Assert.Equal(bytes, probe.Export(restored));
    }

    [SampledTheory]
    [InlineData("class T { private readonly List<int> _a = [7]; public IReadOnlyList<int> A => _a; public void Up() => _a.Add(1); }", "new()", "t.Up();", "t.A is [7, 1]")]
    [InlineData(
        "class T { private int left; public T(int left) => this.left = left > 0 ? left : throw new FormatException(); public int Use() => --left; public int Left => left; }",
        "new(1)", "t.Use();", "t.Left == 0")]
    [InlineData(
        "class T { private readonly SortedSet<string> _a = new(StringComparer.OrdinalIgnoreCase); public bool Up(string s) => _a.Add(s); public bool Has(string s) => _a.Contains(s); }",
        "new()", "t.Up(\"a\");", "t.Has(\"A\")")]
    [InlineData("class T : B<int> { public int Up() => ++A; public int Is => A; } class B<X> { protected X? A { get; set; } }", "new()", "t.Up();", "t.Is == 1")]
    [InlineData("class T { public int A { private get; set; } public int Is => A; }", "new()", "t.A = 2;", "t.Is == 2")]
    [InlineData("readonly struct T(long cents) { private readonly long _cents = cents > 0 ? cents : throw new FormatException(); public long Cents => _cents; }", "new(3)", "", "t.Cents == 3")]
    [InlineData(
        "struct T(int n) { public int N { get; } = 9 / n; public P A { get; init; } } struct P { private int _x; public int Up() => ++_x; public int X => _x; }",
        "new(3)", "P p = default; p.Up(); t = t with { A = p };", "t is { N: 3, A.X: 1 }")]
    [InlineData(
        "readonly struct T(int n, P a) { public int N { get; } = n > 0 ? n : throw new FormatException(); public P A { get; } = a; } readonly struct P(string x) { readonly string _x = x; public string X => _x; }",
        "default", "", "t is { N: 0, A.X: null }")]
    [InlineData(
        "readonly struct T(int n, P a) { public int N { get; } = n; public P A { get; } = a; } readonly struct P(string x) { readonly string _x = x; public string X => _x; }",
        "new(0, new(\"a\"))", "", "t.A.X == \"a\"")]
    public void Import_MemberThatCannotBeReadFromOutside_IsRestored(string types, string value, string change, string holds) => AssertRestored(types, value, change, holds);

    [SampledTheory]
    [InlineData("class T { private T(int a) => A = a; public static T Of(int a) => new(a); public int A { get; } }", "T.Of(2)", "", "t.A == 2")]
    [InlineData(
        "class T { public T(IEnumerable<int> a, int more) => A = [.. a, more]; public List<int> A { get; } public required string B { get; init; } }",
        "new([1], 2) { B = \"b\" }", "", "t is { A: [1, 2], B: \"b\" }")]
    [InlineData("class T(string name) { private readonly Dictionary<string, int> _a = new() { [name] = 1 }; public int Of(string key) => _a[key]; }", "new(\"a\")", "", "t.Of(\"a\") == 1")]
    [InlineData("record T { private T(int a) => A = a; public static readonly T One = new(1); public int A { get; } }", "T.One", "", "t == T.One")]
    [InlineData(
        "class T { private T(int a) => A = a; public static readonly T One = new(1); public int A { get; } public override bool Equals(object? o) => (o as T)?.A == A; public override int GetHashCode() => A; }",
        "T.One", "", "t.Equals(T.One)")]
    public void Import_NoConstructorTakesTheMembers_NoneIsRun(string types, string value, string change, string holds) => AssertRestored(types, value, change, holds);

    [Fact]
    public Task Generate_MembersWithoutSetters_ExactText() => Verify(
        Consumer.Of("public sealed record Order<T>(int Id) { public HashSet<T> Tags { get; } = []; } [StateMachine] public partial class M { public Order<int>? Held; }").Result)
        .UseFileName("GetOnly");

    private static void AssertRestored(string types, string value, string change, string holds)
    {
        MachineProbe probe = ProbeOf(types, value, change, holds);
        byte[] bytes = probe.Export(Changed(probe));

        object restored = probe.Import(bytes);

        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
        Assert.Equal(bytes, probe.Export(restored));
    }

    private static MachineProbe ProbeOf(string types, string value, string change, string holds) => MachineProbe.Of(
        Consumer.Of($$"""
            {{types}}

            [StateMachine]
            internal partial class M
            {
                private readonly List<T> held = [];
                public void Change() { T t = {{value}}; {{change}} held.Add(t); }
                public bool Holds() => held is [var t] && {{holds}};
            }
            """).Load(),
        "M");

    private static object Changed(MachineProbe probe)
    {
        object machine = probe.Create();
        machine.GetType().GetMethod("Change")!.Invoke(machine, null);
        return machine;
    }
}
