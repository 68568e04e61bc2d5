using System.Reflection;
using Dike.Generators.Tests.Consumers;
using Dike.Migration;

namespace Dike.Generators.Tests.Migration;

/// <summary>Edits after which calls between the builds would fail. Each refusal names a line, and the next build has that line.</summary>
public sealed class ConflictTests
{
    private const string Sell = """[Command] public void Sell(decimal price) { }""";
    private const string FromCents = """[Migrate("Sell", "price")] static decimal MigrateSellPrice(int old) => old / 100m;""";
    private const string Total = """[Query] public decimal Total() => 0; [Migrate("Total")] static decimal MigrateTotal(int old) => old / 100m;""";
    private const string Names = "public record P(string First, string Last); [Query] public P? Get() => null;";
    private const string Split = """
        record OldP(string Name); record NewP(string First, string Last); [Migrate(typeof(P))] static NewP MigrateP(OldP old) => new(old.Name, "");
        """;

    /// <summary>The running build, the refused one, the advice, and the build that follows it.</summary>
    private static readonly Dictionary<string, string[]> Cases = new()
    {
        ["Unit"] =
        [
            "[Command] public void Sell(int price) { }",
            Sell,
            "[SameUnitAs(typeof(int))]",
            "[Command] public void Sell([SameUnitAs(typeof(int))] decimal price) { }",
        ],
        ["Parameter"] =
        [
            "[Command] public void Sell(int price) { }",
            Sell + FromCents,
            """[Migrate("Sell", "price", Reverse = true)] static int RevertSellPrice(decimal value)""",
            Sell + FromCents + """[Migrate("Sell", "price", Reverse = true)] static int RevertSellPrice(decimal value) => (int)(value * 100);""",
        ],
        ["ResultUnit"] =
        [
            "[Query] public int Total() => 0;",
            "[Query] public double Total() => 0;",
            "[SameUnitAs(typeof(int))]",
            "[Query][SameUnitAs(typeof(int))] public double Total() => 0;",
        ],
        ["Result"] =
        [
            "[Query] public int Total() => 0;",
            Total,
            """[Migrate("Total", Reverse = true)] static int RevertTotal(decimal value)""",
            Total + """[Migrate("Total", Reverse = true)] static int RevertTotal(decimal value) => (int)(value * 100);""",
        ],
        ["Swapped"] =
        [
            "[Command] public void Move(string from, string to) { }",
            "[Command] public void Move(string payee, string payer) { }",
            """[RenamedFrom("to")]""",
            """[Command] public void Move([RenamedFrom("to")] string payee, [RenamedFrom("from")] string payer) { }""",
        ],
        ["Required"] =
        [
            "[Command] public void A() { }",
            "[Command] public void A(int n) { }",
            "Give it a default value",
            "[Command] public void A(int n = 1) { }",
        ],
        ["Dropped"] =
        [
            "[Command] public void A(int n) { }",
            "[Command] public void A() { }",
            "has no parameter n. If it is new, pass it only after the deploy. To drop it, first give it a default value",
            "[Command] public void A(int n = 0) { }",
        ],
        ["Split"] =
        [
            "public record P(string Name); [Query] public P? Get() => null;",
            Names + Split,
            "[Migrate(typeof(P), Reverse = true)] static OldP RevertP(NewP value)",
            Names + Split + """[Migrate(typeof(P), Reverse = true)] static OldP RevertP(NewP value) => new(value.First + value.Last);""",
        ],
        ["Command"] =
        [
            "[Command] public void Tick() { }",
            "[Command] public void Beat() { }",
            """[Command("Tick")]""",
            """[Command("Tick")] public void Beat() { }""",
        ],
        ["Query"] =
        [
            "[Query] public int A() => 0;",
            "[Query] public int B() => 0;",
            """[Query("A")]""",
            """[Query("A")] public int B() => 0;""",
        ],
        ["Kind"] =
        [
            "[Query] public int A() => 0;",
            "[Command] public int A() => 0;",
            "another name",
            "[Query] public int A() => 0; [Command] public int B() => 0;",
        ],
        ["EnumValue"] =
        [
            "public enum E { A, B } [Query] public E Get() => 0;",
            "public enum E { A, C } [Query] public E Get() => 0;",
            """[RenamedFrom("B")]""",
            """public enum E { A, [RenamedFrom("B")] C, D } [Query] public E Get() => 0;""",
        ],
        ["Element"] =
        [
            "[Query] public (int N, int Sum) Get() => default;",
            "[Query] public (int N, int Total) Get() => default;",
            """[RenamedFrom("Sum", Element = "Total")]""",
            """[Query][RenamedFrom("Sum", Element = "Total")] public (int N, int Total) Get() => default;""",
        ],
        ["Subclass"] =
        [
            "public abstract record B; public record Cash : B; [Command] public void Pay(B how) { }",
            "public abstract record B; public record Coin : B; [Command] public void Pay(B how) { }",
            """[RenamedFrom("Cash")]""",
            """public abstract record B; [RenamedFrom("Cash")] public record Coin : B; public record Card : B;"""
                + "[Command] public void Pay(B how) { }",
        ],
        ["Member"] =
        [
            "public record I(int A); [Command] public void Put(I i) { }",
            "public record I(int B = 0); [Command] public void Put(I i) { }",
            """[RenamedFrom("A")]""",
            """public record I([RenamedFrom("A")] int B, int C = 2); [Command] public void Put(I i) { }""",
        ],
        ["Message"] =
        [
            "[Command(Internal = true)] internal void Sell(int price) { }",
            "[Command(Internal = true)] internal void Sell(decimal price) { }",
            """[Migrate("Sell", "price")] static decimal MigrateSellPrice(int old)""",
            "[Command(Internal = true)] internal void Sell(decimal price) { }" + FromCents,
        ],
        ["EffectResult"] =
        [
            "[Command(Internal = true)] internal void Paid(EffectResult<int> r) { }",
            "[Command(Internal = true)] internal void Paid(EffectResult<decimal> r) { }",
            """[Migrate(typeof(Dike.EffectResult<decimal>), "Value")] static decimal? MigrateEffectResultValue(int? old)""",
            """
            [Command(Internal = true)] internal void Paid(EffectResult<decimal> r) { }
            [Migrate(typeof(Dike.EffectResult<decimal>), "Value")] static decimal? MigrateEffectResultValue(int? old) => old / 100m;
            """,
        ],
    };

    private static readonly Lazy<Assembly[]> Compiled = new(() => Array.ConvertAll(
        [0, 1, 3], index => Consumer.Of([.. Cases.Select(one => $"namespace Case{one.Key};{Builds.Source(one.Value[index])}")]).Load()));

    public static TheoryData<string> CaseNames => [.. Cases.Keys];

    [SampledTheory(AllFrom = Tiers.Standard)]
    [MemberData(nameof(CaseNames))]
    public void Refusal_NamesAWayOut_ThatWorks(string name)
    {
        // As peers see each other: without code.
        MachineSchema[] builds = Array.ConvertAll(
            Compiled.Value, assembly => MachineSchema.Parse(MachineProbe.Of(assembly, $"Case{name}.M").Contract.Schema.Text, "M"));
        string advice = Cases[name][2];
        Assert.All(Compiled.Value, assembly => Assert.Null(MachineProbe.Of(assembly, $"Case{name}.M").Contract.Fault));

        string refusal = new BuildComparison(builds[0], builds[1]).Conflicts.First();

        Assert.True(refusal.Contains(advice, StringComparison.Ordinal), refusal);
        Assert.True(advice[0] != '[' || Cases[name][3].Contains(advice, StringComparison.Ordinal));
        Assert.NotEmpty(new BuildComparison(builds[1], builds[0]).Conflicts);
        Assert.Null(new BuildComparison(builds[0], builds[2]).Conflicts.Concat(new BuildComparison(builds[2], builds[0]).Conflicts).FirstOrDefault());
    }

    [Fact]
    public void CallsOfAnEarlierRelease_ConvertAsTheyDid_UnlessAMethodShowsThatToBeWrong()
    {
        var old = MachineSchema.Parse(
            Builds.Build("int t; [Command] public void Sell(int price) { } [Command] public void Put(byte a) { }").Released(), "M");
        MachineSchema guessing = Builds.Build("int t; [Command] public void Put(byte b) { }" + Sell).Type.Schema;
        MachineSchema converting = Builds.Build("""decimal t; [Migrate("t")] static decimal F(int old) => old / 100m;""" + Sell).Type.Schema;

        Assert.Null(ValueConverter.ForArguments(old, guessing, "Put"));
        Assert.Equal([7, .. new byte[15]], ValueConverter.ForArguments(old, guessing, "Sell")!.Convert([7, 0, 0, 0]));
        Assert.Equal(2, new BuildComparison(old, guessing).Guesses.Count());
        Assert.Throws<MigrationException>(() => ValueConverter.ForArguments(old, converting, "Sell")!.Convert([7, 0, 0, 0]));
    }
}
