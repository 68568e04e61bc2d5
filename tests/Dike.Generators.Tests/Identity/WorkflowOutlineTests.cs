using Dike.Cli.Contracts;
using Dike.Generators.Tests.Consumers;
using Dike.Generators.Tests.Deploys;
using Dike.Workflows;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Dike.Generators.Tests.Identity;

/// <summary>Which edits an instance survives without a word from the user, and what a refusal names for the others.</summary>
public sealed class WorkflowOutlineTests : IDisposable
{
    private const string Order = """
        using Dike.Workflows;
        using Microsoft.Extensions.Logging;
        public sealed record Approval(string By);
        [StateMachine] public partial class Stock { [Command] public int Reserve(int count) => 7; }
        static partial class Log { [LoggerMessage] public static partial void Held(this ILogger log, int n); }
        static partial class Log { public static partial void Held(this ILogger log, int n) { } }
        [StateMachine, Awaits<Approval>] public partial class M
        {
            const int Fee = 100;

            [Workflow] static async WorkflowTask<long> Place(long net, long tip, WorkflowContext<M> flow)
            {
                var left = await flow.Ask<Stock>("pen").Reserve(count: 2);
                int spare = 3;
                /*1*/
                try { await flow.Signal<Approval>(); }
                catch (WorkflowStepException) { /*2*/ throw; }
                if (left > spare) await Wait(flow);
                foreach (int part in new[] { left }.Select(one => one + 1)) await flow.Start().Charge(part);
                return await flow.Start().Charge(Gross(net) - Rebate(tip) + Fee);
            }

            static async WorkflowTask Wait(WorkflowContext context) => await context.Delay(TimeSpan.FromDays(1));
            static long Gross(long cents) => cents * 119 / 100;
            static long Rebate(long cents) => cents / 50;
            [Effect] static Task<long> Charge(long amount) => Task.FromResult(amount);
        }
        """;

    private const string Caller = """
        using Dike.Workflows;
        [StateMachine] public partial class M
        {
            [Workflow] static async WorkflowTask<long> Go(Item item, WorkflowContext flow) => Prices.Of(item with { Count = 2 });
        }
        """;

    private const string Library = """
        public sealed record Item(string Name, int Count);
        public abstract class Rule { public abstract long Apply(long cents); }
        sealed class Tax : Rule { public override long Apply(long cents) => cents * 119 / 100; }
        public static class Prices
        {
            static readonly int[] Table = [10, 20, 30, 40];

            public static long Of(Item item)
            {
                Rule rule = new Tax();
                long sum = Parts(item).Where(part => part > 5 && item.Name != "free").Sum(part => Round(part));
                if (sum >= 500 || item.Count == 0) { sum -= 25; }
                return item.Count switch { 3 => 7, 4 => 9, _ => rule.Apply(sum) };
            }

            public static int Unused() => 77;
            static long Round(int part) => part + 6;
            static IEnumerable<int> Parts(Item item) { foreach (int part in Table) yield return part * item.Count * 12; }
        }
        // more
        """;

    private const string Rules = """
        // more
        public sealed record Item(string Name, int Count) { public override string ToString() => Count > 1 ? "many" : "one"; }
        sealed class Cheapest : IComparer<long> { public int Compare(long x, long y) => x.CompareTo(y); }
        static class Box<T> { internal static T Pick(T one, T other) => one ?? other; }
        public sealed class Till : ITill { public long Open() => 5; public long Unused() => 77; }
        public interface ITill { long Open(); long Unused(); }
        public static class Prices
        {
            // first
            public static long Of(Item item)
            {
                long cents = Fee(true) + $"{item}".Length + new Till().Open();
                cents += 30; cents *= 2;
                long small = Up(Down(cents)), high = Box<long>.Pick(cents, 4);
                try { cents = checked(small - high); } catch (OverflowException) { cents = 9; }
                return Parts(small).Where(part => part != high).Select(part => part * 3).Order(new Cheapest()).First() + (cents > 8 ? 1 : 0);
            }

            static long Fee(bool isMember) { if (isMember) return 100; return 300; }
            static long Up(long cents) => cents + 6;
            static long Down(long cents) => cents / 7;
            static IEnumerable<long> Parts(long small) { foreach (int part in new[] { 10, 20, 30, 40 }) if (part > small) yield return part; }
        }
        """;

    private static readonly BuiltWorkflow Original = Build(Consumer.Compile(Order));

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("dike-outlines-");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Histories store it, so another hash here would strand sleeping instances at their next harmless edit.</summary>
    [Fact]
    public void Outline_IsTheReleasedOne() => Assert.Equal("588ac8e7f74d836d", CodeStamp.Of(Original.Outline, []).Code);

    [SlowTheory]
    [InlineData("left", "rest", "spare", "extra", "part ", "piece ", "(part)", "(piece)", "one", "each", "context", "run")]
    [InlineData("Gross", "WithTax", "cents", "sum", "Fee", "Charges", "count", "pieces", "static long Rebate", "internal static long Rebate")]
    [InlineData("net", "price", "long price", "[RenamedFrom(\"net\")] long price")]
    [InlineData("int count)", "int count, Approval? by = null)", "long amount)", "long amount, int tries = 1)")]
    [InlineData("/*1*/", "flow.Logger.LogInformation(\"{N}\", left + 1); flow.Logger.Held(left); System.Diagnostics.Debug.Assert(left > 0);")]
    [InlineData("/*1*/", "if (flow.Logger.IsEnabled(LogLevel.Debug) && left > 1) { flow.Logger.LogDebug(string.Join(',', left, net)); }")]
    [InlineData("Exception)", "Exception error)", "/*2*/", "flow.Logger.LogError(error, \"No\");")]
    [InlineData("await Wait(flow);", "{ flow.Logger.Held(1); await Wait(flow); } else flow.Logger.Held(2);")]
    [InlineData("=> await context.Delay(TimeSpan.FromDays(1));", "{ context.Logger.Held(1); await context.Delay(TimeSpan.FromDays(1)); }")]
    public void HarmlessEdit_KeepsTheOutline(params string[] edits) =>
        Assert.Equal(CodeStamp.Of(Original.Outline, []).Code, CodeStamp.Of(Edited(edits).Outline, []).Code);

    [SlowTheory]
    [InlineData("the constant Fee", "= 100", "= 300")]
    [InlineData("the helper Gross", "119", "107")]
    [InlineData("the type Approval", "string By", "string By, int Rank")]
    [InlineData("Place", "left > spare", "spare > left")]
    [InlineData("Place", "(long net, long tip", "(long tip, long net", "Gross(net) - Rebate(tip)", "Gross(tip) - Rebate(net)")]
    [InlineData("", "Gross(net) - Rebate(tip)", "Rebate(net) - Gross(tip)")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{N}\", left++);")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{Id}\", flow.NewGuid());")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{N}\", new[] { 1 }[left]);")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{N}\", new List<int>()[0]);")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{N}\", flow.Progress!.Length);")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{N}\", flow.Key.First());")]
    [InlineData("Place", "/*1*/", "flow.Logger.LogDebug(\"{N}\", net / left);")]
    [InlineData("Place", "/*1*/", "if (flow.Random.Next(2) == 0) flow.Logger.Held(1);")]
    [InlineData("Place", "/*1*/", "if (flow.Patched(\"a\")) spare = 4; spare++;")]
    [InlineData("Place; a call of Patched that is not the condition of an if or of ?:", "/*1*/", "bool isNew = flow.Patched(\"a\");")]
    public void OtherEdit_IsNamed(string changes, params string[] edits)
    {
        (CodeStamp stamp, BuiltWorkflow edited) = (CodeStamp.Of(Original.Outline, []), Edited(edits));

        Assert.Equal((false, changes), (stamp.IsKeptBy(edited.Outline), string.Join("; ", stamp.FindChanges(edited.Outline!))));
    }

    [SlowTheory]
    [InlineData(true, "meter.Name")]
    [InlineData(true, "meter.Twice")]
    [InlineData(true, "meter.Shown")]
    [InlineData(true, "meter.Limit?.ToString()")]
    [InlineData(true, "string.Join(',', meter.Items.Select(one => one / 2))")]
    [InlineData(true, "new { flow.Key, flow.Time, flow.State, Most = Math.Max(net, tip), Share = (double)net / tip, spare }.Share")]
    [InlineData(false, "meter.Next")]
    [InlineData(false, "meter.Endless")]
    [InlineData(false, "meter.Limit.Value")]
    [InlineData(false, "(Approval)(object)meter")]
    [InlineData(false, "query")]
    [InlineData(false, "string.Join(',', query)")]
    public void LogLine_IsHarmless_IfItsArgumentOnlyReads(bool isKept, string argument)
    {
        const string Meter = """
            [DikeWorkflowState] private int _stage;
            sealed record Meter(string Name, int? Limit, List<int> Items)
            {
                int _count;
                public int Next => ++_count;
                public int Twice => _count * 2;
                public int Shown { get { return Twice + Items.Count; } }
                public int Endless => Endless + 1;
            }
            const int Fee
            """;
        const string Locals = "var meter = new Meter(\"a\", null, []); var query = meter.Items.Select(one => spare += one); /*1*/";
        string[] edits = ["const int Fee", Meter, "/*1*/", Locals];
        CodeStamp stamp = CodeStamp.Of(Edited(edits).Outline, []);

        Assert.Equal(isKept, stamp.IsKeptBy(Edited([.. edits, "/*1*/", $"flow.Logger.LogDebug(\"{{N}}\", {argument});"]).Outline));
    }

    [SlowTheory]
    [InlineData("the default value of tries in Charge", "long amount)", "long amount, int tries = 1)", "tries = 1", "tries = 9")]
    [InlineData("the default value of rank in Reserve", "int count)", "int count, int? rank = null)", "rank = null", "rank = 0")]
    [InlineData("", "long amount)", "long amount, int tries = 1)", "tries = 1", "rounds = 1, bool isLate = true")]
    [InlineData("", "Wait(WorkflowContext context)", "Wait<T>(WorkflowContext<T> context) where T : class", "<T>", "<U>", "where T", "where U")]
    [InlineData("", "/*1*/", "{ spare++; left++; }", "{ spare++", "if (!flow.Patched(\"p\")) { spare++")]
    [InlineData("an extension block of More", "/*1*/", "spare = left.Fee();", "n * 2", "n * 3")]
    public void SecondEdit_IsNamed_OrHarmless(string changes, string before, string after, params string[] second)
    {
        const string More = "static class More { extension(int n) { public int Fee() => n * 2; } } public sealed record Approval";
        string[] first = ["public sealed record Approval", More, before, after];
        CodeStamp stamp = CodeStamp.Of(Edited(first).Outline, []);
        BuiltWorkflow edited = Edited([.. first, .. second]);

        Assert.Equal((changes.Length == 0, changes), (stamp.IsKeptBy(edited.Outline), string.Join("; ", stamp.FindChanges(edited.Outline!))));
    }

    /// <summary>The patch has the old code while it is skipped, and the last code once it is taken.</summary>
    [SlowTheory]
    [InlineData("/*1*/", "if (P) { await Wait(flow); spare++; }", "await Wait(flow); spare++;")]
    [InlineData("/*1*/", "if (P) return 5;", "return 5;")]
    [InlineData("/*1*/", "if (left > 9 && P) spare++;", "if (left > 9) spare++;")]
    [InlineData("if (left > spare) await Wait(flow);", "if (!P) { if (left > spare) await Wait(flow); }", "")]
    [InlineData("+ Fee", "+ (P ? 300 : Fee)", "+ 300")]
    [InlineData("left > spare", "P || left > spare", null)]
    public void Patch_HasTheCodeBeforeAndAfterIt(string old, string patched, string? last)
    {
        BuiltWorkflow patch = Edited(old, patched.Replace("P", "flow.Patched(\"p\")", StringComparison.Ordinal));

        Assert.True(CodeStamp.Of(Original.Outline, []).IsKeptBy(patch.Outline));
        Assert.False(CodeStamp.Of(patch.Outline, [("p", true)]).IsKeptBy(Original.Outline));
        if (last is not null)
        {
            BuiltWorkflow unpatched = Edited(old, last);
            Assert.True(CodeStamp.Of(patch.Outline, [("p", true)]).IsKeptBy(unpatched.Outline));
            Assert.False(CodeStamp.Of(patch.Outline, [("p", false)]).IsKeptBy(unpatched.Outline));
        }
    }

    [SlowTheory]
    [InlineData(6, true)]
    [InlineData(7, false)]
    public void NestedPatches_AreFound_UpToTheLimit(int count, bool isKept)
    {
        BuiltWorkflow patch =
            Edited("/*1*/", string.Concat(Enumerable.Range(0, count).Select(index => $"if (flow.Patched(\"p{index}\")) ")) + "spare++;");

        Assert.Equal((isKept, isKept ? count : 0), (CodeStamp.Of(Original.Outline, []).IsKeptBy(patch.Outline), patch.Outline!.Patches.Length));
    }

    [SlowTheory]
    [InlineData(true, "// more", "public sealed record Other(int X) { public int Twice => X * 2; }")]
    [InlineData(true, "77", "78")]
    [InlineData(true, "Round", "Pad")]
    [InlineData(true, "int Count)", "int Count, string? Note = null)")]
    [InlineData(false, "119", "107")]
    [InlineData(false, "40", "41")]
    [InlineData(false, "12", "13")]
    [InlineData(false, "free", "gift")]
    [InlineData(false, ">= 500", "> 500")]
    [InlineData(false, "part + 6", "part - 6")]
    public void Library_CountsByWhatIsCalled_InDebugAndRelease(bool isKept, string before, string after)
    {
        CodeStamp stamp = CodeStamp.Of(WithLibrary(Library, "old", OptimizationLevel.Release).Outline, []);
        BuiltWorkflow edited = WithLibrary(Library.Replace(before, after, StringComparison.Ordinal), "new", OptimizationLevel.Debug);

        Assert.Equal(isKept ? "" : "the code that it calls in Prices", string.Concat(stamp.FindChanges(edited.Outline!)));
        Assert.Equal(isKept, stamp.IsKeptBy(edited.Outline));
    }

    /// <summary>A summary is the same before and after each of these, or lacks the edited method.</summary>
    [SlowTheory]
    [InlineData("if (isMember)", "if (!isMember)")]
    [InlineData("cents += 30; cents *= 2;", "cents *= 2; cents += 30;")]
    [InlineData("? 1 : 0", "? 0 : 1")]
    [InlineData("Fee(true)", "Fee(false)")]
    [InlineData("Up(Down(cents))", "Down(Up(cents))")]
    [InlineData("small - high", "high - small")]
    [InlineData("x.CompareTo(y)", "y.CompareTo(x)")]
    [InlineData("catch (OverflowException)", "catch (FormatException)")]
    [InlineData("if (part > small)", "if (!(part > small))")]
    [InlineData("Count > 1", "Count > 0")]
    [InlineData("cents + 6", "cents + 6 + 6")]
    public void SubtleEditOfALibrary_IsAnEdit_InEachConfiguration(string before, string after)
    {
        Assert.Contains(before, Rules, StringComparison.Ordinal);
        foreach (OptimizationLevel level in Enum.GetValues<OptimizationLevel>())
        {
            CodeStamp stamp = CodeStamp.Of(WithLibrary(Rules, $"old{level}", level).Outline, []);
            BuiltWorkflow edited = WithLibrary(Rules.Replace(before, after, StringComparison.Ordinal), $"new{level}", level);

            Assert.Equal((false, "the code that it calls in Prices"), (stamp.IsKeptBy(edited.Outline), stamp.FindChanges(edited.Outline!).Single()));
        }
    }

    [SlowTheory]
    [InlineData("// first", "static int Other(int[] all, int n) => all.Sum(one => one * n) + all.Sum(one => -one) + new { n }.n + \"x\".Length;")]
    [InlineData("// first", "static IEnumerable<string> Other() { yield return string.Concat(new[] { 7, 8, 9, 10 }); }")]
    [InlineData("// more", "public sealed class Other : IComparable { public int CompareTo(object? other) => 5; }")]
    [InlineData("small", "least")]
    [InlineData("part", "piece")]
    [InlineData("Parts", "Pieces")]
    [InlineData("Down", "Less")]
    [InlineData("Pick", "Choose")]
    [InlineData("77", "78")]
    public void HarmlessEditOfALibrary_IsKept_InAndBetweenAllConfigurations(string before, string after)
    {
        Assert.Contains(before, Rules, StringComparison.Ordinal);
        OptimizationLevel[] levels = Enum.GetValues<OptimizationLevel>();
        string edited = Rules.Replace(before, after, StringComparison.Ordinal);
        CodeStamp[] stamps = [.. levels.Select(level => CodeStamp.Of(WithLibrary(Rules, $"old{level}", level).Outline, []))];
        BuiltWorkflow[] builds = [.. levels.Select(level => WithLibrary(edited, $"new{level}", level))];

        Assert.All(stamps, stamp => Assert.All(builds, build => Assert.True(stamp.IsKeptBy(build.Outline))));
    }

    /// <summary>Such builds share a log, so their replicas must write the same bytes.</summary>
    [SlowFact]
    public void DebugAndRelease_WithEqualCode_WriteTheSameStamp()
    {
        const string Small = "public struct Item { public int Count; } public static class Prices { public static long Of(Item item) => 7; }";
        BuiltWorkflow debug = WithLibrary(Small, "debug", OptimizationLevel.Debug);
        BuiltWorkflow release = WithLibrary(Small, "release", OptimizationLevel.Release);

        Assert.Equal(CodeStamp.Of(debug.Outline, []).Marks, CodeStamp.Of(release.Outline, []).Marks);
    }

    [SlowFact]
    public void Tool_ReadsTheOptionsAfterAnEnum() =>
        Assert.Equal(["abcd"], Edited("[Workflow]", "[Workflow(Reuse = DikeWorkflowReuse.AfterEnd, Continues = \"abcd\")]").Continued);

    [SlowFact]
    public void Package_MayChangeWhatIsCalled()
    {
        CodeStamp stamp = CodeStamp.Of(WithLibrary(Library, "old", OptimizationLevel.Release).Outline, []);
        File.WriteAllText(Path.Combine(_folder.CreateSubdirectory("package").FullName, ".nupkg.metadata"), "");
        string updated = Library.Replace("119", "107", StringComparison.Ordinal);

        Assert.True(stamp.IsKeptBy(WithLibrary(updated, "package/lib/net10.0", OptimizationLevel.Release).Outline));
    }

    private static BuiltWorkflow Edited(params string[] edits)
    {
        string source = Order;
        foreach (string[] edit in edits.Chunk(2))
        {
            Assert.Contains(edit[0], source, StringComparison.Ordinal);
            source = source.Replace(edit[0], edit[1], StringComparison.Ordinal);
        }

        return Build(Consumer.Compile(source));
    }

    private static BuiltWorkflow Build(CSharpCompilation project) => Assert.Single(BuiltProject.Of(project).Machines["M"].Workflows);

    private BuiltWorkflow WithLibrary(string source, string folder, OptimizationLevel level)
    {
        string path = Path.Combine(_folder.CreateSubdirectory(folder).FullName, "Prices.dll");
        CSharpCompilation library = Consumer.Compile(source).WithAssemblyName("Prices");
        File.WriteAllBytes(path, BuiltCode.Emit(library.WithOptions(library.Options.WithOptimizationLevel(level))));
        return Build(Consumer.Compile(Caller).AddReferences(MetadataReference.CreateFromFile(path)));
    }
}
