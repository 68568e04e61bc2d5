using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>The initial values of appended members: a break where the compiler knows them, this rule where it knows only their code.</summary>
public sealed class DIKE0070Tests
{
    private const string Place = "/*here*/";

    private const string Helpers = """
        public enum Level { Low, High }
        public static class Defaults
        {
            public const int Ten = 10;
            public static readonly int Size = 20;
            public static readonly int Late;
            public static int Other => 99;
            static Defaults() => Late = 30;
            public static int Twice(this int n, int more = 40) => (2 * n) + more;
            public static void Prepare(Item item) => item.Set(50);
        }
        public abstract class Terms { public int Days = 60; public int Weeks; protected Terms() => Weeks = 70; }
        public sealed class Lease : Terms { }
        """;

    private const string OfState = Helpers + "public class Item { public void Set(int n) { } } [StateMachine] partial class Owner { public int A; " + Place + " }";
    private const string OfClass = Helpers + "public class Item { public void Set(int n) { } } public class Owner { public int A; " + Place + " } [StateMachine] partial class M { public List<Owner> All = []; }";

    [SampledTheory(IsSlow = true)]
    [InlineData("public int Z = 1;", "Z = 1", "Z = 2", "from 1 to 2")]
    [InlineData("public int Z;", "int Z;", "int Z = 2;", "from default to 2")]
    [InlineData("public int? Z;", "Z;", "Z = 0;", "from default to 0")]
    [InlineData("public int? Z = default(int);", "default(int)", "default", "from 0 to default")]
    [InlineData("public int Z { get; set; } = Defaults.Ten + 1;", "Ten = 10", "Ten = 12", "from 11 to 13")]
    [InlineData("public Level Z = Level.High;", "= Level.High", "= Level.Low", "from 1 to default")]
    [InlineData("public decimal Z = 1.0m;", "1.0m", "1.00m", "from 1.0m to 1.00m")]
    [InlineData("public string @class = \"#a|b\\n\";", "#a", "#c", "from \"#a\\u007cb\\n\" to \"#c\\u007cb\\n\"")]
    [InlineData("public List<int>? Z;", "Z;", "Z = [];", "from default to empty")]
    [InlineData("public System.Collections.Immutable.ImmutableArray<int> Z = [];", "Z = []", "Z = new()", "from empty to default")]
    public async Task KnownValue_Changes_IsABreak(string member, string before, string after, string words)
    {
        Assert.Contains("| initial value of an appended member changed | incompatible |", File.ReadLines(Repository.PathOf("docs/reference/contracts.md")));
        foreach (string source in (string[])[OfState, OfClass])
        {
            await AssertChangeAsync(source, member, before, after, "DIKE0021", words);
        }
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("string? Z;", "string? Z;", "DIKE0022")]
    [InlineData("int Z = 5;", "int Z = 5;", "DIKE0022")]
    [InlineData("int? Z = 0;", "int? Z = 0;", "DIKE0022")]
    [InlineData("Level Z = Level.High;", "Level Z = Level.High;", "DIKE0022")]
    [InlineData("string Z = \"a|b; c\";", "string Z = \"a|b; c\";", "DIKE0022")]
    [InlineData("List<int> Z = [];", "List<int> Z = [];", "DIKE0022")]
    [InlineData("int Z = 5;", "int Z = 6;", "DIKE0021")]
    [InlineData("int? Z = 0;", "int? Z;", "DIKE0021")]
    [InlineData("int Z = Defaults.Size;", "int Z = 20;", "DIKE0022 DIKE0070")]
    public async Task Reader_TakesAnotherConstructor_OnlyTheValueCounts(string before, string after, string expected)
    {
        using UserProject project = await UserProject.ShippedAsync(OfClass);
        await project.EditAsync(Place, "public " + before);
        await project.FixAllAsync(new ContractFixProvider());

        await project.EditAsync(before, after + " public Owner(int a) => A = a; public int Zz;");

        Assert.Equal(expected, string.Join(' ', (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order()));
    }

    [SlowTheory]
    [InlineData("record T(int A);", "record T(int A) { public int Z { get; init; } = 5; }", "DIKE0022 DIKE0070")]
    [InlineData("record T(int A);", "record T(int A, string? Z = null);", "DIKE0022")]
    [InlineData("class T { public int A; }", "class T { public int A, Z = 5; }", "DIKE0022")]
    public async Task Member_IsAppendedInAnotherProject_AGuessIsSaidUntilItIsRecorded(string before, string after, string expected)
    {
        using var project = new UserProject("[StateMachine] partial class M { public T? Held; }");
        project.Reference(SharedProject.ReferenceTo("public " + before, SeenAs.ReferenceAssembly));
        await project.FixAllAsync(new ContractFixProvider());

        project.Reference(SharedProject.ReferenceTo("public " + after, SeenAs.ReferenceAssembly));

        Assert.Equal(expected, string.Join(' ', (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order()));
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SlowFact]
    public async Task Reader_TakesAnotherConstructorInAnotherProject_IsABreakForNobodyKnowsTheValue()
    {
        using var project = new UserProject("[StateMachine] partial class M { public T? Held; }");
        foreach (string appended in (string[])["", "public int Z = 3;"])
        {
            project.Reference(SharedProject.ReferenceTo($"public class T {{ public int A; {appended} }}", SeenAs.ReferenceAssembly));
            await project.FixAllAsync(new ContractFixProvider());
        }

        project.Reference(SharedProject.ReferenceTo("public class T(int a) { public int A = a, Z = 3; }", SeenAs.ReferenceAssembly));

        await project.AssertSaysAsync("DIKE0021", "the default of member {T}.Z changes from initial to default");
    }

    [SlowFact]
    public async Task Parameter_BecomesAProperty_ItsZeroIsTheDefault()
    {
        using UserProject project = await UserProject.ShippedAsync("public record T(int A); [StateMachine] partial class M { public T? Held; }");
        await project.EditAsync("(int A);", "(int A, bool Z = false);");
        await project.FixAllAsync(new ContractFixProvider());

        await project.EditAsync(", bool Z = false);", ") { public bool Z { get; init; } }");

        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("public TimeSpan Z = TimeSpan.FromSeconds(5);", "FromSeconds", "FromMinutes")]
    [InlineData("public TimeSpan Z = TimeSpan.FromSeconds(Defaults.Ten);", "Ten = 10", "Ten = 11")]
    [InlineData("public int Z = 20;", "Z = 20", "Z = Defaults.Size")]
    [InlineData("public List<int> Z = [];", "Z = []", "Z = [1]")]
    [InlineData("public List<int> Z = new();", "Z = new()", "Z = new() { 1 }")]
    [InlineData("public List<int> Z = new();", "Z = new()", "Z = new([1])")]
    [InlineData("public int[] Z = new int[0];", "int[0]", "int[1]")]
    [InlineData("public int Z = Defaults.Size;", "Size = 20", "Size = 21")]
    [InlineData("public int Z = Defaults.Late;", "Late = 30", "Late = 31")]
    [InlineData("public int Z = 1.Twice();", "2 * n", "3 * n")]
    [InlineData("public int Z = 1.Twice();", "more = 40", "more = 41")]
    [InlineData("public Lease Z = new();", "Days = 60", "Days = 61")]
    [InlineData("public Lease Z = new();", "Weeks = 70", "Weeks = 71")]
    [InlineData("public int Z; public Owner() { }", "Owner() { }", "Owner() { Z = 1; }")]
    [InlineData("public int Z; public Owner() => Z = 1;", "Z = 1", "Z = 2")]
    [InlineData("public int Z; public Owner() { int n = 1; int m = n; Z = m; }", "n = 1;", "n = 2;")]
    [InlineData("public int Z; public Owner() { var (n, m) = (1, 2); Z = m; }", "(1, 2)", "(1, 3)")]
    [InlineData("public int Z; public Owner() { A = 1; Z = A; }", "A = 1", "A = 2")]
    [InlineData("public int Z; public Owner() { if (Defaults.Size > 1) return; Z = 1; }", "Size > 1", "Size < 1")]
    [InlineData("public int Z; public Owner() { Begin(1); } private void Begin(int n) => Z = n;", "Begin(1)", "Begin(2)")]
    [InlineData("public int Z; public Owner() : this(1) { } private Owner(int n) { Z = n; }", "this(1)", "this(2)")]
    [InlineData("public long? Z = 5;", "Z = 5", "Z = 6")]
    public async Task Code_Changes_IsReportedUntilItIsRecorded(string member, string before, string after)
    {
        Assert.Contains("| code changed that makes the initial value of an appended member | behaviour |", File.ReadLines(Repository.PathOf("docs/reference/contracts.md")));
        await AssertChangeAsync(OfState, member, before, after, "DIKE0070", "the initial value of state member Z has changed");
        await AssertChangeAsync(OfClass, member, before, after, "DIKE0070", "the initial value of member {Owner}.Z has changed");
    }

    [SampledTheory(IsSlow = true)]
    [InlineData("public class Item { /*here*/ public void Set(int n) { } public Item() => Defaults.Prepare(this); }", "public int Z;", "Set(int n) { }", "Set(int n) { Z = n; }")]
    [InlineData("public class Base(int n) { /*here*/ } public class Item() : Base(1) { public void Set(int n) { } }", "public int Z = n;", "Base(1)", "Base(2)")]
    [InlineData("public class Base { protected Base(int n = 1) => Set(n); public virtual void Set(int n) { } } public class Item : Base { /*here*/ }",
        "public int Z; public override void Set(int n) => Z = n;", "Z = n", "Z = -n")]
    [InlineData("public class Base<T> { public Base() { } /*here*/ } public class Item : Base<int> { public void Set(int n) { } }", "public long Z;", "Base() { }", "Base() { Z = 1; }")]
    [InlineData("public partial class Item { /*here*/ public void Set(int n) { } public partial Item(); public partial Item() { } }", "public int Z;", "Item() { }", "Item() { Z = 1; }")]
    public Task CodeOfAnotherClass_Changes_IsReported(string types, string member, string before, string after) =>
        AssertChangeAsync(Helpers + types + "[StateMachine] partial class M { [Command] public void Take(Item item) { } }", member, before, after, "DIKE0070", "member {Item}.Z");

    [SampledTheory(IsSlow = true)]
    [InlineData("public int Z = 10;", "Z = 10", "Z = Defaults.Ten")]
    [InlineData("public long Z = 10;", "Z = 10", "Z = 10L")]
    [InlineData("public int Z;", "int Z;", "int Z = 0;")]
    [InlineData("public string? Z;", "? Z;", "? Z = null;")]
    [InlineData("public Guid Z;", "Guid Z;", "Guid Z = default;")]
    [InlineData("public string Z = \"\";", "\"\"", "string.Empty")]
    [InlineData("public List<int> Z = new List<int>(4);", "new List<int>(4)", "[]")]
    [InlineData("public int[] Z = Array.Empty<int>();", "Array.Empty<int>()", "new int[] { }")]
    [InlineData("public System.Collections.Immutable.ImmutableList<int> Z = [];", "Z = []", "Z = System.Collections.Immutable.ImmutableList<int>.Empty")]
    [InlineData("public TimeSpan Z = TimeSpan.FromSeconds(10);", "(10)", "( /* named */ Defaults.Ten)")]
    [InlineData("public int Z = Defaults.Size;", "=> 99", "=> 98")]
    [InlineData("public int Z = 1;", "int A;", "int A = 5;")]
    [InlineData("public int Z = 1; public Owner() { A = 1; }", "A = 1", "A = 2")]
    [InlineData("public int Z; public Owner() { A = 1; Z = 1; }", "A = 1", "A = 2")]
    [InlineData("public int Z; public Owner() { } public Owner(int z) { Z = z; }", "Z = z", "Z = -z")]
    [InlineData("public int Z; public Owner() => Set(1); void Set(int n) => Z = n; void Set(long n) => Z = 2; void Set(byte n) => Z = 3;",
        "void Set(long n) => Z = 2; void Set(byte n) => Z = 3;", "void Set(byte n) => Z = 3; void Set(long n) => Z = 2;")]
    public async Task Change_LeavesTheValue_IsQuiet(string member, string before, string after)
    {
        using UserProject project = await AppendAsync(OfClass, member);

        await project.EditAsync(before, after);

        Assert.Empty(await project.DiagnosticsAsync());
    }

    [SlowTheory]
    [InlineData("int Z = 1", "", "Z = 1", "Z = 2", "DIKE0021", "from 1 to 2")]
    [InlineData("int Z = 1", "(/*argument*/)", "/*argument*/", "2", "DIKE0070", "member {Item}.Z")]
    public Task PositionalMemberOfABaseRecord_Changes_IsReported(string member, string arguments, string before, string after, string id, string words) => AssertChangeAsync(
        $"public abstract record Base({Place}); public record Item() : Base{arguments} {{ public int A; }} [StateMachine] partial class M {{ public List<Item> All = []; }}", member, before, after, id, words);

    [Fact]
    public async Task Initializer_IsHalfTyped_CrashesNothing()
    {
        using UserProject project = await AppendAsync(OfClass, "public int[] Z = [];");

        await project.EditAsync("Z = []", "Z = new int[]");

        Assert.DoesNotContain(await project.DiagnosticsAsync(), diagnostic => diagnostic.Id == "DIKE0000");
    }

    [SlowFact]
    public async Task Code_ChangesWithTheVersion_IsStillReported()
    {
        using UserProject project = await AppendAsync(OfState, "public int Z = Defaults.Size;");

        await project.EditAsync("Size = 20", "Size = 21");
        await project.EditAsync("[StateMachine]", "[StateMachine(Version = 2)]");

        Assert.Equal(["DIKE0022", "DIKE0070"], (await project.DiagnosticsAsync()).Select(diagnostic => diagnostic.Id).Order());
    }

    [Fact]
    public async Task File_LacksTheValue_AsksForIt()
    {
        using UserProject project = await AppendAsync(OfState, "public int Z = 7;");
        Assert.Equal("Owner state Z | 2 | Int32 = initial | 7\n", await project.ReadAsync(UserProject.Unshipped));

        project.Write(UserProject.Unshipped, "Owner state Z | 2 | Int32 = initial\n");

        await project.AssertSaysAsync("DIKE0022", "initial values, which the file lacks");
    }

    private static async Task AssertChangeAsync(string source, string member, string before, string after, string id, string words)
    {
        using UserProject project = await AppendAsync(source, member);

        await project.EditAsync(before, after);

        await project.AssertSaysAsync(id, words);
        await project.FixAllAsync(new ContractFixProvider());
        Assert.Empty(await project.DiagnosticsAsync());
    }

    private static async Task<UserProject> AppendAsync(string source, string member)
    {
        UserProject project = await UserProject.ShippedAsync(source);
        await project.EditAsync(Place, member);
        await project.FixAllAsync(new ContractFixProvider());
        return project;
    }
}
