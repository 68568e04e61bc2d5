using System.Globalization;
using Dike.Analyzers.Catalogue;
using Dike.Analyzers.Engine;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Engine;

/// <summary>What comes up through helpers is followed through any number of them. In a link of a chain <c>H#</c> is the helper itself and <c>H+</c> the next one.</summary>
public sealed class InquiryTests
{
    private const int Long = 40;

    [SampledTheory]
    [InlineData("DIKE0052", "[Query] public int A() => [|H0().Amount++|];", "Order H#() => H+();", "Order H#() => current;")]
    [InlineData("DIKE0052", "[Query] public int A() { H0(out Order o); return [|o.Amount++|]; }", "void H#(out Order o) => H+(out o);", "void H#(out Order o) => o = current;")]
    [InlineData("DIKE0052", "[Query] public int A() { List<Order> all = []; H0(all); return [|all[0].Amount++|]; }", "void H#(List<Order> to) => H+(to);", "void H#(List<Order> to) => to.AddRange(open);")]
    [InlineData("DIKE0052", "[Query] public int A() { H0(o => [|o.Amount++|]); return 0; }", "void H#(Action<Order> edit) => H+(edit);", "void H#(Action<Order> edit) => edit(current);")]
    [InlineData("DIKE0005", "[Command] public void A() => name = [|H0().First()|];", "List<string> H#() => H+();", "List<string> H#() => tags.ToList();")]
    public Task Value_ThroughManyHelpers_IsFollowed(string id, string handler, string link, string last, DiagnosticSeverity? severity = null) =>
        Shop.FlagsAsync(id, handler + Chain(Long, link, last), severity);

    [Theory]
    [InlineData("[Query] public int A() => H0().Amount++;", "Order H#() => H+();", "Order H#() => current.Copy();")]
    [InlineData("[Command] public void A() => name = H0().First();", "List<string> H#() => H+();", "List<string> H#() => [.. tags.Order(StringComparer.Ordinal)];")]
    public Task NearMiss_ThroughManyHelpers_IsQuiet(string handler, string link, string last) => Shop.IsQuietAsync(handler + Chain(Long, link, last));

    /// <summary>On a stack of 1 MiB, as Windows has it. Each helper would double the work if it were asked twice.</summary>
    [SlowFact]
    public void Value_ThroughAsManyHelpersAsAHandlerMayReach_IsFollowed()
    {
        int depth = Tier.Pick(quick: 100, full: 1_900);
        Compilation project = AnalyzerRun.Compile(Shop.Source(
            "[Query] public int A() => H0().Amount++;" + Chain(depth, "Order H#() => count > 0 ? new[] { H+() }.Where(o => o.Amount > 0).First() : H+();", "Order H#() => current;")));
        var engine = new DeterminismEngine(project, KnownTypes.TryCreate(project)!);
        ISymbol query = engine.Types.MachinesIn(project.Assembly.GlobalNamespace).Single().GetMembers("A")[0];
        Fault[] found = [];
        var thread = new Thread(() => found = [.. new RootCheck(engine, query, CheckOptions.Defaults).Findings(new(false)).Select(finding => finding.Fault)], maxStackSize: 1 << 20);

        thread.Start();
        thread.Join();

        Assert.Equal([Fault.QueryWrite], found);
    }

    /// <summary>The way out of the cycle is long, and lies behind one of its methods only.</summary>
    [Theory]
    [InlineData("Even", "Odd")]
    [InlineData("Odd", "Even")]
    public async Task Value_BehindARecursion_IsFoundWhereverThatIsEnteredFirst(string first, string second)
    {
        string members = $"[Query] public int A() => {first}(3).Amount++; [Query] public int B() => {second}(3).Amount++; Order Even(int n) => n == 0 ? H0() : Odd(n - 1); Order Odd(int n) => Even(n - 1);";

        var said = await AnalyzerRun.DiagnosticsAsync(Shop.Source(members + Chain(Long, "Order H#() => H+();", "Order H#() => current;")));

        Assert.Equal(2, said.Count(one => one.Id == "DIKE0052"));
    }

    /// <summary>Asked anew for each call, these helpers would take time that grows by powers.</summary>
    [Fact]
    public async Task Order_OfAnOrderedDictionaryThatManyHelpersHandOn_IsFollowed() => Assert.Contains(
        await AnalyzerRun.DiagnosticsAsync(Shop.Source("private readonly OrderedDictionary<string, int> line = []; [Command] public void A() => H0(line);" + Chain(
            Long, "void H#(IDictionary<string, int> all) { H+(all); H+(all); H+(all); }", "void H#(IDictionary<string, int> all) { foreach (string tag in tags) all[tag] = 1; }"))),
        said => said.Id == "DIKE0005");

    private static string Chain(int length, string link, string last) => string.Concat(Enumerable.Range(0, length + 1).Select(place => "\n" + (place < length ? link : last)
        .Replace("H#", string.Create(CultureInfo.InvariantCulture, $"H{place}"), StringComparison.Ordinal).Replace("H+", string.Create(CultureInfo.InvariantCulture, $"H{place + 1}"), StringComparison.Ordinal)));
}
