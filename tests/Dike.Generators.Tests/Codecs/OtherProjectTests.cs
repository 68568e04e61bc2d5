using Dike.Generators.Tests.Consumers;

namespace Dike.Generators.Tests.Codecs;

/// <summary>Of a type in another project a build sees neither code nor private fields.</summary>
public sealed class OtherProjectTests
{
    [SampledTheory]
    [InlineData("class T { public T(string id) => Id = \"o-\" + id; public string Id { get; } }", "new(\"1\")", "t.Id == \"o-1\"")]
    [InlineData("class T { public T(string name) => Name = name.Trim(); public string Name { get; set; } }", "new(\"a\") { Name = \" b \" }", "t.Name == \" b \"")]
    [InlineData("class T(int cents) { public readonly int Cents = 100 * cents; }", "new(2)", "t.Cents == 200")]
    [InlineData("readonly struct T { public T(int? a) => A = a + 1; public int? A { get; } }", "new(1)", "t.A == 2")]
    [InlineData("record T(decimal A) { public decimal A { get; } = 1.0m * A; }", "new(3)", "t.A.Scale == 1")]
    [InlineData("record B(int A); public record T(int A) : B(A + 1);", "new(3)", "t.A == 4")]
    [InlineData("record B<X>(X A, int N) { public int N { get; } = N + 1; } public record T(string A, int N) : B<string>(A + \"!\", N);", "new(\"a\", 1)", "t is { A: \"a!\", N: 2 }")]
    [InlineData("record T(ImmutableArray<int> A) { public ImmutableArray<int> A { get; } = [0, .. A]; }", "new([1])", "t.A is [0, 1]")]
    [InlineData("class T { public bool Dirty { get; set; } public int N { get; set { field = value + 1; Dirty = true; } } }", "new() { N = 1, Dirty = false }", "t is { Dirty: false, N: 2 }")]
    [InlineData("class T { public T(List<int> all) => View = (All = [.. all]).AsReadOnly(); public List<int> All { get; } [Transient] public IReadOnlyList<int> View { get; } }", "new([1])", "t.All.Remove(1) && t.View.Count == 0")]
    [InlineData("readonly struct T { public T(string s) => S = s ?? throw new FormatException(); public string S { get; } }", "default", "t.S is null")]
    [InlineData("class B { public virtual string Id { get; set; } = \"\"; } public class T : B { public T(string id) => Id = id; public override string Id { get => \"o-\" + base.Id; set => base.Id = value[2..]; } }",
        "new(\"o-1\")", "t.Id == \"o-1\"")]
    public void Import_ConstructorOrSetterChangesWhatItIsGiven_HasWhatWasExported(string types, string value, string holds) =>
        AssertRestored(MachineProbe.Of(Consumer.LoadWithLibrary(MachineOf(value, holds), "public " + types), "M"));

    [SampledTheory]
    [InlineData("class T { public List<string> Items { get; } = [\"first\"]; }", "new() { Items = { \"a\" } }", "t.Items is [\"first\", \"a\"]")]
    [InlineData("class T { public Dictionary<string, int> Stock { get; } = new(StringComparer.OrdinalIgnoreCase); }", "new() { Stock = { [\"a\"] = 1 } }", "t.Stock[\"A\"] == 1")]
    [InlineData("class T { public T(int left) => Left = left > 0 ? left : throw new FormatException(); public int Left { get; private set; } public bool IsOut { get; private set; } "
        + "public T Take() { IsOut = --Left == 0; return this; } }", "new T(1).Take()", "t is { Left: 0, IsOut: true }")]
    [InlineData("class T { T() { } public string? Error { get; private init; } public readonly int Code = 3; public static T Fail(string why) => new() { Error = why }; }", "T.Fail(\"no\")", "t is { Error: \"no\", Code: 3 }")]
    [InlineData("class B<X> { public X? Id { get; protected set; } } public class T : B<string> { T() => Id = \"a\"; public static T New() => new(); }", "T.New()", "t.Id == \"a\"")]
    [InlineData("readonly record struct T { T(int cents) => Cents = cents; public int Cents { get; } public static T Of(int euros) => new(100 * euros); }", "T.Of(2)", "t.Cents == 200")]
    [InlineData("record T { T(int n) => N = n; public int N { get; } public static readonly T Zero = new(0), One = new(1); }", "T.One", "t == T.One")]
    [InlineData("class T { public int N { get; private set => field = value + 1; } public T Set() { N = 1; return this; } }", "new T().Set()", "t.N == 2")]
    public void Import_ClosedTypeOfAProjectThatIsWhollySeen_HasWhatWasExported(string types, string value, string holds) =>
        AssertRestored(MachineProbe.Of(Consumer.LoadWithProject(MachineOf(value, holds), "public " + types), "M"));

    [SampledTheory]
    [InlineData("class T { readonly List<int> _lines = []; public T(string id) => Id = id; public string Id { get; } public IReadOnlyList<int> Lines => _lines; public T Add() { _lines.Add(4); return this; } }",
        "new T(\"a\").Add()", "t is { Id: \"a\", Lines: [4] }")]
    [InlineData("class T { readonly HashSet<string> tags = new(StringComparer.OrdinalIgnoreCase); public bool Add(string tag) => tags.Add(tag); public T With() => Add(\"a\") ? this : null!; }", "new T().With()", "!t.Add(\"A\")")]
    [InlineData("readonly struct T { readonly long cents; public T(long cents) => this.cents = 100 * cents; public long Cents => cents; }", "new(2)", "t.Cents == 200")]
    [InlineData("class T { int _N; public int N { get; set; } public int Up() => ++_N; public T Once() => Up() > 0 ? this : null!; }", "new T().Once()", "t.Up() == 2")]
    [InlineData("class T(int left) { public int Take() => left--; }", "new(5)", "t.Take() == 5")]
    [InlineData("class B<X> { X? Last { get; set; } internal int Version = 2; protected (X?, int) Swap(X next) => (Last, Version) is var old && (Last = next) != null ? old : default; } "
        + "public class T : B<string> { public T() => Swap(\"a\"); public T(int n) : this() => Swap(\"b\" + n); public (string?, int) Peek() => Swap(\"\"); }", "new(1)", "t.Peek() == (\"b1\", 2)")]
    public void Import_TypeOfAProjectWithDikeHasPrivateFields_HasWhatWasExported(string types, string value, string holds)
    {
        MachineProbe probe = MachineProbe.Of(Consumer.LoadWithProjectAsEdited(MachineOf(value, holds), "public " + types), "M");
        probe.Register();

        AssertRestored(probe);
    }

    [SampledTheory]
    [InlineData("public class T { int n; public int Next() => n++; }", false)]
    [InlineData("public class T { readonly List<int> all = []; readonly IReadOnlyList<int> view; public T() => view = all; public int Size => view.Count; }")]
    [InlineData("public class T { int n; [Transient] int twice; public int Next() => twice = 2 * n++; }")]
    [InlineData("public class B { int n; public int Up() => n++; } public class T : B { int n; public int Down() => n--; }")]
    public void Contract_PrivateFieldsOfAProjectMayNotBeAllThereIs_IsAStub(string library, bool hasFacts = true) =>
        Assert.NotNull(MachineProbe.Of(Consumer.LoadWithProject(MachineOf("new()", "true"), library, hasFacts: hasFacts), "M").Contract.Fault);

    /// <summary>With a second constructor one of them would stand for both, and nobody would be told. A member that reads as its type's default has a warning.</summary>
    [SlowTheory]
    [InlineData("", "t.IsActive")]
    [InlineData("public T(long n) => IsActive = n > 0;", "!t.IsActive")]
    public void Import_MemberWasAppendedToAClosedTypeOfAProject_IsWhatANewObjectHasOnlyIfAllBeginAlike(string constructor, string holds)
    {
        MachineProbe old = MachineProbe.Of(Consumer.LoadWithProject(MachineOf("new()", "true"), "public class T { public int A { get; private set; } }"), "M");
        string later = $"public class T {{ public T() {{ }} {constructor} public int A {{ get; private set; }} public bool IsActive {{ get; private set; }} = true; }}";

        object restored = MachineProbe.Of(Consumer.LoadWithProject(MachineOf("new()", holds), later, old.Contract.Text), "M").Import(old.Export(old.Create()));

        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
    }

    [Fact]
    public void Import_OwnClassWithAClosedBaseClassInAProject_HasWhatWasExported() => AssertRestored(MachineProbe.Of(
        Consumer.LoadWithProject(
            "public sealed class T(string name) : Entity { public string Name { get; } = name; public T Touch() { Version++; return this; } }" + MachineOf("new T(\"a\").Touch()", "t is { Name: \"a\", Version: 1 }"),
            "public abstract class Entity { public int Version { get; protected set; } }"),
        "M"));

    [Theory]
    [InlineData("private set;", false)]
    [InlineData("private init;", true)]
    public void Apply_ObjectOfAProjectIsLeftInTwoPlaces_FailsIfAHiddenSetterCanChangeIt(string setter, bool succeeds) => Assert.Equal(succeeds, new LoneReplica(MachineProbe.Of(
        Consumer.LoadWithProject(
            "[StateMachine] public partial class M { readonly List<T> all = [new()]; [Command] public void Share() => all.Add(all[0]); }", $"public class T {{ public int N {{ get; {setter} }} }}"),
        "M")).Apply("Share", []).KeepsChanges);

    [Fact]
    public void Import_OwnClassPassesSomethingElseToItsBase_HasWhatWasExported() => AssertRestored(
        MachineProbe.Of(Consumer.LoadWithLibrary("public sealed record T(string Id) : B(\"o-\" + Id);" + MachineOf("new(\"1\")", "t.Id == \"o-1\""), "public record B(string Id);"), "M"));

    [Fact]
    public void Import_OwnConstructorSetsATransientMemberOfTheLibrary_Runs() => AssertRestored(MachineProbe.Of(
        Consumer.LoadWithLibrary(
            "public class T { public T(L line) => (Line = line).Rate = 7; public L Line { get; } }" + MachineOf("new(new())", "t.Line.Rate == 7"),
            "public class L { public int N { get; set; } [Transient] public int Rate { get; set; } }"),
        "M"));

    [Fact]
    public void Import_LaterVersionOfTheLibraryHasOtherFields_DoesNotAskForTheOldOnes() => AssertRestored(MachineProbe.Of(
        Consumer.LoadWithLibrary(
            MachineOf("new(\"a\", 1)", "t is { Id: \"a\", N: 1 }"),
            "public class T(string id, int n) { public string Id { get; } = id; public int N { get; } = n; }",
            later: "public class T(string id, int n) { public string Id => id; public int N => n; }"),
        "M"));

    [SlowFact]
    public void Import_DataFromBeforeAParameterWasAppended_KeepsWhatTheConstructorMakesOfItsDefault()
    {
        const string Library = "public class T(int z, int a = 0) { public int Z { get; } = z; public int A { get; } = a > 0 ? a : 9; }";
        MachineProbe old = MachineProbe.Of(Consumer.LoadWithLibrary(MachineOf("new(1)", "true"), "public class T(int z) { public int Z { get; } = z; }"), "M");

        object restored = MachineProbe.Of(Consumer.LoadWithLibrary(MachineOf("new(1)", "t.A == 9"), Library, contracts: old.Contract.Text), "M").Import(old.Export(old.Create()));

        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
    }

    [Fact]
    public void Import_LibraryOfAnOldCompilerChangesWhatItIsGiven_HasWhatWasExported() => AssertRestored(MachineProbe.Of(
        Consumer.LoadWithOldLibrary(MachineOf("new(5)", "t.Net == 500"), "public sealed class T { public T(decimal net) { Net = 100 * net; } public decimal Net { get; } }"), "M"));

    [Theory]
    [InlineData("record T(int N) { public string Currency { get; init; } = \"\"; }", "Currency")]
    [InlineData("record T(int N) : B; public record B { private int _hidden; public int Next() => _hidden++; }", "_hidden")]
    public void Register_LaterVersionOfTheLibraryHasMoreContent_IsRefused(string later, string lost) => Assert.Matches(
        $"^M cannot be used: its codecs would lose '{lost}' of [TB], .* of Library",
        Assert.Throws<DikeConfigurationException>(MachineProbe.Of(Consumer.LoadWithLibrary(MachineOf("new(1)", "true"), "public record T(int N);", "public " + later), "M").Register).Message);

    [Theory]
    [InlineData("[Transient] public int Total { get; set; }", "public int Total { get; set; }")]
    [InlineData("[Transient] public int Total;", "public int Total;")]
    [InlineData("[Transient] public int _total;", "[Transient] public int _total; public int Total { get; set; }")]
    public void Register_LaterVersionOfTheLibraryKeepsWhatWasTransient_IsRefused(string first, string later) => Assert.Contains(
        "would lose 'Total'",
        Assert.Throws<DikeConfigurationException>(MachineProbe.Of(Consumer.LoadWithLibrary(MachineOf("new(1)", "true"), $"public record T(int N) {{ {first} }}", $"public record T(int N) {{ {later} }}"), "M").Register).Message,
        StringComparison.Ordinal);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("sealed class Row : B<int> { public int X = 1; } readonly Row row = new();")]
    [InlineData("sealed record Row; readonly B<Row> row = new();")]
    [InlineData("sealed class Row : B<Row>; readonly Row row = new();")]
    public void Register_LaterVersionOfTheLibraryHasMoreBehindAPrivateType_IsRefused(string members)
    {
        const string Library = "public class B<T> { public T? Value; }";
        string machine = $"[StateMachine] public partial class M {{ {members} public object Held => row; }}";
        MachineProbe.Of(Consumer.LoadWithLibrary(machine, Library), "M").Register();

        Action register = MachineProbe.Of(Consumer.LoadWithLibrary(machine, Library, Library.Replace("}", "public int Revision; }", StringComparison.Ordinal)), "M").Register;

        Assert.Contains("would lose 'Revision'", Assert.Throws<DikeConfigurationException>(register).Message, StringComparison.Ordinal);
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("class", "[field: Dike.Transient] public", true)]
    [InlineData("struct", "[field: Dike.Transient] public", true)]
    [InlineData("class", "[Dike.Transient] [field: Dike.Transient] public", false)]
    [InlineData("class", "[field: Dike.Transient] private", false)]
    public void Contract_LibraryHasAPropertyOfWhichOnlyTheFieldIsTransient_IsAStub(string kind, string marks, bool isStub) => Assert.Equal(isStub, MachineProbe.Of(
        Consumer.LoadWithOldLibrary(MachineOf("new()", "true"), $"namespace Dike {{ class TransientAttribute : System.Attribute {{ }} }} public {kind} T {{ public int N; {marks} int Hits {{ get; set; }} }}"),
        "M").Contract.Fault is not null);

    [Fact]
    public void Import_LaterVersionOfTheLibraryHasMoreThatIsNoContent_IsServed() => AssertRestored(MachineProbe.Of(
        Consumer.LoadWithLibrary(
            MachineOf("new(1)", "t.N == 1"),
            "public record T(int N);",
            "public record T(int N) { [Transient] public int A; [field: Transient] public int B { get; set; } [Transient] int E { get; set; } public static int C; public event Action? D; public void Tell() => D?.Invoke(); }"),
        "M"));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("", false)]
    [InlineData("[Command] public void Put(List<T> all) { }", true)]
    [InlineData("[Command] public void Put(int id, T one) { }", true)]
    [InlineData("[Query] public (int, T) Read() => (1, t);", true)]
    public void Contract_LaterVersionOfTheLibraryHasMoreContent_IsRefusedByClientsIfThatTravels(string handler, bool isRefused) => Assert.Equal(
        isRefused,
        MachineProbe.Of(Consumer.LoadWithLibrary(MachineOf("new(1)", "true") + $"partial class M {{ {handler} }}", "public record T(int N);", "public record T(int N) { public int More; }"), "M").Contract.Fault is not null);

    [Fact]
    public void Import_LibraryHasAPrivateTransientProperty_IsServed() => AssertRestored(MachineProbe.Of(
        Consumer.LoadWithOldLibrary(
            MachineOf("new() { N = 1 }", "t.N == 1"),
            "namespace Dike { class TransientAttribute : System.Attribute { } } public class B { [Dike.Transient] int Kept { get; set; } } public class T : B, I<int> { public int N; [Dike.Transient] int I<int>.H { get; set; } }"
                + " interface I<X> { X H { get; set; } }"),
        "M"));

    [Fact]
    public void Register_AnotherGeneratorHasAddedAField_IsRefused() => Assert.Contains(
        "would lose 'Value' of T",
        Assert.Throws<DikeConfigurationException>(MachineProbe.Of(Consumer.Of("public partial class T;" + MachineOf("new()", "true")).LoadBeside("partial class T { public int Value; }"), "M").Register).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("Given")]
    [InlineData("Heir")]
    public void Export_ConverterHasItsCodeInTheLibrary_IsNotUsed(string converter)
    {
        const string Library = "public readonly record struct T(byte N); public class Given : ISurrogateConverter<T, long> { public static long ToSurrogate(T t) => t.N; public static T FromSurrogate(long n) => new((byte)n); }";
        MachineProbe probe = MachineProbe.Of(Consumer.LoadWithLibrary($"[assembly: SurrogateConverter(typeof({converter}))] class Heir : Given;" + MachineOf("new(7)", "true"), Library), "M");

        Assert.Equal([1, 7], probe.Export(probe.Create()));
    }

    [Fact]
    public void Register_AStub_IsRefused() => Assert.StartsWith(
        "M cannot be used: its class has faults",
        Assert.Throws<DikeConfigurationException>(MachineProbe.Of(Consumer.Of("[StateMachine] public partial class M { public List<object> All = "
            + "[]; }").Load(), "M").Register).Message,
        StringComparison.Ordinal);

    private static string MachineOf(string value, string holds) => $"[StateMachine] public partial class M {{ public T t = {value}; public bool Holds() => {holds}; }}";

    private static void AssertRestored(MachineProbe probe)
    {
        byte[] bytes = probe.Export(probe.Create());

        object restored = probe.Import(bytes);

        Assert.Equal(bytes, probe.Export(restored));
        Assert.Equal(true, restored.GetType().GetMethod("Holds")!.Invoke(restored, null));
    }
}
