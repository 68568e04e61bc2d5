using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0075Tests
{
    [SampledTheory(IsSlow = true)]
    [InlineData("readonly Dictionary<int, Item> x = new Dictionary<int, Item>();", "StateDictionary<int, Item> x = new StateDictionary<int, Item>()")]
    [InlineData("private List<Item> x = [];", "private readonly StateList<Item> x")]
    [InlineData("Queue<Item> x { get; } = new();", "StateQueue<Item> x")]
    [InlineData("readonly HashSet<DateTime> x = [];", "StateSet<DateTime> x")]
    [InlineData("SortedSet<int> x = [];", "readonly StateSortedSet<int> x")]
    [InlineData("readonly SortedDictionary<int, Item> x = [];", "StateSortedDictionary<int, Item> x")]
    [InlineData("readonly SortedList<int, Item> x = [];", "StateSortedDictionary<int, Item> x")]
    public async Task Fix_ChangesTheType_AndKeepsTheShippedContract(string member, string expected)
    {
        using UserProject project = await UserProject.ShippedAsync(Machine(member, "x.Clear()"));
        project.MoreAnalyzers.Add(new LargeStateAnalyzer());
        await project.AssertSaysAsync("DIKE0075", "declare it as a State");

        Assert.True(await project.FixAllAsync(new DIKE0075Fix()));

        Assert.Contains(expected, await project.SourceAsync(), StringComparison.Ordinal);

        // An initializer that names the type counts as changed code, which is an info.
        string[] infos = member.Contains("new D", StringComparison.Ordinal) ? ["DIKE0023"] : [];
        Assert.Equal(infos, (await project.DiagnosticsAsync()).Select(one => one.Id));
    }

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("List<Item> x = [];", "x = []", true)]
    [InlineData("readonly List<Item> x = [];", "x.TrimExcess()", true)]
    [InlineData("readonly List<int> x = [];", "x.Clear()", false)]
    [InlineData("readonly HashSet<Item> x = [];", "x.Clear()", false)]
    [InlineData("readonly Dictionary<int, int> x = []; readonly SortedSet<int> y = [];", "x.Clear()", false)]
    [InlineData("readonly List<Item> x = []; [Command(Proven = true)] public void Add() => x.Add(new());", "x.Clear()", false)]
    [InlineData("SortedSet<int> x; public M() => x = new(Comparer<int>.Create((a, b) => b - a));", "x.Clear()", false)]
    public async Task Fix_IsNotOffered(string member, string use, bool hasHint)
    {
        using var project = new UserProject(Machine(member, use));
        project.MoreAnalyzers.Add(new LargeStateAnalyzer());

        Assert.Equal(hasHint, (await project.DiagnosticsAsync()).Any(said => said.Id == "DIKE0075"));
        Assert.False(hasHint && await project.FixFirstAsync(new DIKE0075Fix()));
    }

    [SampledTheory]
    [InlineData("SortedSet<int>", "x.Add(scores[1] = 2)", DiagnosticSeverity.Warning, "'scores'.*declare it as a StateSortedSet")]
    [InlineData("Dictionary<int, bool>", "x[1] = scores.TryAdd(1, 2)", DiagnosticSeverity.Warning, "declare it as a StateDictionary")]
    [InlineData("PriorityQueue<int, int>", "x.Enqueue(1, scores[1] = 2)", DiagnosticSeverity.Warning, "replace it with a StateSortedSet")]
    [InlineData("Dictionary<bool, int>", "x[true] = scores[1] = 2", DiagnosticSeverity.Info, "twice per command; ")]
    [InlineData("Queue<int>", "x.Enqueue(scores[1] = x.Count > 9 ? x.Dequeue() : 2)", DiagnosticSeverity.Info, "twice per command; ")]
    [InlineData("List<int>", "x.Add(scores[1])", DiagnosticSeverity.Info, "twice per command; ")]
    public async Task BesideAStateCollection_WarnsIfBothGrow(string type, string use, DiagnosticSeverity severity, string pattern)
    {
        using var project = new UserProject(Machine($"readonly StateDictionary<int, int> scores = []; readonly {type} x = new();", use));
        project.MoreAnalyzers.Add(new LargeStateAnalyzer());

        Diagnostic said = Assert.Single(await project.DiagnosticsAsync(), one => one.Id == "DIKE0075");
        Assert.Equal(severity, said.Severity);
        Assert.Matches(pattern, said.GetMessage(null));
    }

    private static string Machine(string member, string use) => $$"""
        public sealed class Item { public int N; }
        [StateMachine] public sealed partial class M { {{member}} [Command] public void Use() => {{use}}; }
        """;
}
