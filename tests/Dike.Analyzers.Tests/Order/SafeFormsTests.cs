using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Order;

/// <summary>Each safe form builds, and its nearest unsafe neighbours do not.</summary>
public sealed class SafeFormsTests
{
    private const string State = """
        public sealed record Job(string Name, int CustomerId, int Id);
        public sealed record Rank(int Score, string Name) : IComparable<Rank> { public int CompareTo(Rank? other) => Score - other!.Score; }
        public readonly record struct Seat(int Row, int Column);
        public sealed class Request { public Dictionary<string, int> Lines { get; init; } = []; }
        readonly Dictionary<string, int> given = [];
        readonly Dictionary<int, Job> jobs = [];
        readonly Dictionary<int, int> parents = [];
        readonly Dictionary<Seat, string> seats = [];
        readonly Dictionary<string, HashSet<string>> teams = [];
        readonly HashSet<Rank> ranks = [];
        readonly HashSet<string> anyCase = new(StringComparer.OrdinalIgnoreCase);
        readonly StateDictionary<string, int> kept = [];
        static string Head(IEnumerable<string> all) => all.First();
        static string Pick(HashSet<string> all) => all.First();
        static string Check(Request request) => request.Lines.Keys.First();

        """;

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("foreach (var (buyer, n) in stock.Where(w => w.Value <= count)) { given[buyer] = n; count -= n; }")]
    [InlineData("var some = stock.Where(w => w.Value <= count); foreach (var (buyer, n) in some) { given[buyer] = n; count -= n; }")]
    [InlineData("foreach (var (buyer, n) in stock) if (Fits(n)) { given[buyer] = n; count -= n; } bool Fits(int n) => n <= count;")]
    [InlineData("name = jobs.Values.OrderBy(job => job.CustomerId).First().Name;")]
    [InlineData("name = jobs.Values.MinBy(job => job.Id)!.Name;")]
    [InlineData("name = stock.OrderBy(p => p.Key, StringComparer.OrdinalIgnoreCase).First().Key;")]
    [InlineData("name = stock.OrderBy(p => p.Key.Length).First().Key;")]
    [InlineData("name = jobs.OrderBy(p => p.Key % 10).First().Value.Name;")]
    [InlineData("name = seats.OrderBy(p => p.Key.Row).First().Value;")]
    [InlineData("name = stock.Select(p => (Key: p.Value, Name: p.Key)).OrderBy(p => p.Key).First().Name;")]
    [InlineData("name = stock.Concat(given).OrderBy(p => p.Key, StringComparer.Ordinal).First().Key;")]
    [InlineData("name = ranks.Max()!.Name;")]
    [InlineData("var all = ranks.ToList(); all.Sort(); name = all[0].Name;")]
    [InlineData("count = stock.Count(p => (count -= p.Value) > 0);")]
    [InlineData("count = stock.Select((p, at) => p.Value * at).Sum();")]
    [InlineData("foreach (var (child, parent) in parents) parents.Remove(parent);")]
    [InlineData("foreach (int parent in parents.Values) parents.Remove(parent);")]
    [InlineData("foreach (Order o in orders.Values) o.Amount = orders[name].Amount + 1;")]
    [InlineData("foreach (string tag in tags) anyCase.Add(tag);")]
    [InlineData("anyCase.UnionWith(tags);")]
    [InlineData("var heap = new PriorityQueue<string, int>(); foreach (var (key, n) in stock) heap.Enqueue(key, n); name = heap.Dequeue();")]
    [InlineData("tags.RemoveWhere(tag => tags.Count > 3);")]
    [InlineData("if (teams.Remove(name, out var team)) name = team.First();")]
    [InlineData("name = teams.OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => p.Value).Select(Pick).First();")]
    [InlineData("name = teams.OrderBy(p => p.Key, StringComparer.Ordinal).SelectMany(p => p.Value).First();")]
    [InlineData("object boxed = tags; name = Head((IEnumerable<string>)boxed);")]
    [InlineData("var both = new { All = tags }; name = both.All.First();")]
    [InlineData("IEnumerable<IEnumerable<string>> all = new List<HashSet<string>> { tags }; name = all.First().First();")]
    [InlineData("HashSet<string> own = [.. request.Lines.Keys]; own.ExceptWith(tags); own.Add(name); name = own.First();")]
    [InlineData("foreach (string tag in tags) if (tag.Length > 9) return Reply.Reject(\"long\", tag);")]
    [InlineData("foreach (int n in stock.Values) { if (n < 0) return Reply.Reject(\"low\"); if (n > 9) return Reply.Reject(\"high\"); }")]
    [InlineData("foreach (Order o in orders.Values) { if (o.Amount > 9) return Reply.Done; o.Grow(); }")]
    public async Task UseThatIsNotProven_IsAnError(string body) => Assert.Contains(
        await AnalyzerRun.DiagnosticsAsync(Shop.Source(Command(body))), said => said is { Id: "DIKE0005", Severity: DiagnosticSeverity.Error });

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("foreach (var (buyer, n) in stock.OrderBy(w => w.Key, StringComparer.Ordinal).Where(w => w.Value <= count)) { given[buyer] = n; count -= n; }")]
    [InlineData("foreach (var (buyer, n) in stock.Where(w => w.Value <= count).ToList()) { given[buyer] = n; count -= n; }")]
    [InlineData("name = jobs.OrderBy(p => p.Value.CustomerId).ThenBy(p => p.Key).First().Value.Name;")]
    [InlineData("name = jobs.MinBy(p => (-p.Value.CustomerId, p.Key)).Value.Name;")]
    [InlineData("name = (from p in jobs where p.Key > 0 orderby p.Value.CustomerId, p.Key select p.Value.Name).First();")]
    [InlineData("name = seats.OrderBy(p => p.Key.Row).ThenBy(p => p.Key.Column).First().Value;")]
    [InlineData("name = jobs.Select(p => (Id: p.Key, p.Value.Name)).OrderBy(p => p.Id).First().Name;")]
    [InlineData("name = jobs.Values.Single(job => job.Id == count).Name;")]
    [InlineData("count = jobs.Values.GroupBy(job => job.CustomerId).ToDictionary(g => g.Key, g => g.Sum(job => job.Id)).Values.Max();")]
    [InlineData("foreach (var (buyer, n) in stock) kept[buyer] = n; name = kept.First().Key;")]
    [InlineData("foreach (var (child, parent) in parents) if (parent == 0) parents.Remove(child);")]
    [InlineData("foreach (int parent in parents.Values.ToList()) parents.Remove(parent);")]
    [InlineData("foreach (var (team, members) in teams) { members.Remove(name); if (members.Count == 0) teams.Remove(team); }")]
    [InlineData("foreach (string one in anyCase.Where(one => one.Length > 9).ToList()) anyCase.Remove(one);")]
    [InlineData("foreach (Order o in orders.Values) { if (o.Amount > 9) return Reply.Reject(\"high\"); o.Grow(); }")]
    [InlineData("foreach (var (key, n) in stock) { context.Logger.LogInformation(\"{Key}\", key); stock[key] = n + context.Time.Day; }")]
    [InlineData("tags.RemoveWhere(tag => !stock.ContainsKey(tag)); tags.UnionWith(stock.Keys);")]
    [InlineData("var own = new Dictionary<string, int>(request.Lines); own.Remove(name); name = own.Keys.First() + Pick([name]) + Check(request);")]
    [InlineData("foreach (var (key, n) in request.Lines) if (n > 9) return Reply.Reject(\"high\", key);")]
    public async Task SafeForm_Builds(string body) =>
        Assert.Empty((await AnalyzerRun.DiagnosticsAsync(Shop.Source(Command(body)))).Where(said => said.Severity > DiagnosticSeverity.Info));

    [Fact]
    public async Task Message_NamesTheReasonAndTheWayOut() => Assert.EndsWith(
        "A → jobs; items may tie here, and then stay in hash order; OrderBy on the key first, or use a StateDictionary, which keeps its keys in order",
        Assert.Single(await AnalyzerRun.DiagnosticsAsync(Shop.Source(Command("name = jobs.Values.OrderBy(job => job.Id).First().Name;")))).GetMessage(null),
        StringComparison.Ordinal);

    private static string Command(string body) =>
        $"{State}[Command] public Reply A(Request request, CommandContext context) {{ {body} return Reply.Done; }}";
}
