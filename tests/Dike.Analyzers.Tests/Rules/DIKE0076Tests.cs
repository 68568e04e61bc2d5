using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0076Tests
{
    private const string Recorded = """
        public enum Kind { Plain, Gift }
        public abstract record Payment;
        public sealed record Cash(int Amount) : Payment;
        [StateMachine] public partial class M { int a; int b; Kind kind; Payment? last; [Query] public int Read() => 1; }
        """;

    [SampledTheory]
    [InlineData("""[Migrate("b")] static long F(int old) => old;""", "stores no member M.b")]
    [InlineData("""[Migrate("a")] long F(int old) => old;""", "is static")]
    [InlineData("""[Migrate("a")] static int F(short old) => old;""", "must return long")]
    [InlineData("""[Migrate("a")] static long F(object old) => 1;""", "object")]
    [InlineData("""[Migrate("a")] static long F(long old) => old;""", "Also rename a")]
    [InlineData("""[Migrate("a")] static long F(int old) => old; [Migrate("a")] static long G(int old) => old;""", "F already converts")]
    [InlineData("""class Other { [Migrate("a")] static long F(int old) => old; }""", "outside of a state machine")]
    [InlineData("""[RenamedFrom("a")] int b;""", "still in use")]
    [InlineData("""[RenamedFrom("a b")] int b;""", "no name")]
    [InlineData("""[RenamedFrom("gone")] int b;""", "both renamed and listed")]
    [InlineData("""[RenamedFrom("c")] long B => a;""", "not stored")]
    [InlineData("int gone;", "still stored")]
    [InlineData("""[Command] public void Put(long n) { } [Migrate("Put", "m")] static long F(int old) => old;""", "stores no member M.Put.m")]
    [InlineData("""[Command] public void Put(long n) { } [Migrate("Put", "n")] static long F() => 1;""", "a default value instead")]
    [InlineData("""[Query] public long Get() => a; [Migrate("Get")] static long F(long old) => old;""", "add one with a new name")]
    [InlineData("""[Query] public long Get() => a; [Migrate("Get", Reverse = true)] static long F(int old) => old;""", "must take long")]
    [InlineData("""[Migrate("a", Reverse = true)] static int F(long now) => 1;""", "only calls convert back")]
    [InlineData("""[Migrate("a", From = "b")] static long F(int old) => old;""", "no earlier name of a")]
    [InlineData("""[Migrate] static long F(int old) => old;""", "takes a record or named tuple")]
    [InlineData("""record O(int x); record N(int a); [Migrate] static N F(O old) => new(1);""", "stores no member a of that type")]
    [InlineData("""record O(long a); [Migrate] static O F(O old) => old;""", "no member is new")]
    [InlineData("""[Command, RenamedFrom("Tick")] public void Beat() { }""", "[Command(\"Tick\")]")]
    [InlineData("""[RenamedFrom("X", Element = "Z")] (int X, int Y) t;""", "must have a tuple element")]
    [InlineData("""[SameUnitAs(typeof(int[]))] long[] l = [];""", "earlier type alone")]
    public async Task Misuse_IsExplained(string members, string words)
    {
        using var project = new UserProject($$"""[StateMachine(Removed = ["gone"])] public partial class M { long a; {{members}} }""");

        Diagnostic fault = Assert.Single(await project.DiagnosticsAsync(), one => one.Severity == DiagnosticSeverity.Error);

        Assert.Equal("DIKE0076", fault.Id);
        Assert.Contains(words, fault.GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public Task MigrationMethod_IsHandlerCode() =>
        Verify.MachineAsync("""private long at; [Migrate("at")] private static long F(int old) => old + {|DIKE0001:DateTime.UtcNow|}.Ticks;""");

    [SampledTheory(IsSlow = true)]
    [InlineData("int a;", """[RenamedFrom("a")] int z;""")]
    [InlineData("int a;", """bool a; [Migrate("a")] static bool F(int old) => old > 0;""")]
    [InlineData("] public partial class M { int a;", """(Removed = ["a"])] public partial class M {""")]
    [InlineData("int a;", "[SameUnitAs(typeof(int))] decimal a;")]
    [InlineData("int Read() => 1;", """long Read() => 1; [Migrate("Read")] static long F(int old) => old * 2;""")]
    [InlineData("int Amount", """[RenamedFrom("Amount")] int Cents""")]
    [InlineData("Gift", """[RenamedFrom("Gift")] Present""")]
    [InlineData("public sealed record Cash", """[RenamedFrom("Cash")] public sealed record Coins""")]
    public async Task DeclaredMigration_IsRecordedWithoutABreak_AndExcusesNoOtherChange(string before, string after)
    {
        using UserProject project = await UserProject.ShippedAsync(Recorded);
        await project.EditAsync(before, after);
        Assert.Equal(["DIKE0022"], (await project.DiagnosticsAsync()).Select(one => one.Id).Distinct());

        await project.FixAllAsync(new ContractFixProvider());
        Assert.Empty(await project.DiagnosticsAsync());

        await project.EditAsync("int b;", "");
        await project.AssertSaysAsync("DIKE0021", "b is removed");
    }
}
