using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0005Tests
{
    private const string State = """
        private readonly Dictionary<string, Order> orders = [];
        private readonly HashSet<string> names = [];
        private ImmutableDictionary<string, int> frozen = ImmutableDictionary<string, int>.Empty;
        private ImmutableDictionary<int, int> numbers = ImmutableDictionary<int, int>.Empty;
        private List<string> list = [];
        private string last = "";
        private double weight;
        private int best;
        private readonly Queue<Deferred<int>> queue = [];
        public sealed class Order { public string Id { get; set; } = ""; public int Count { get; set; } public double Weight { get; set; } public HashSet<string> Tags { get; set; } = []; public Deferred<int> Ticket { get; set; } }

        """;

    [SampledTheory]
    [InlineData("[Command] public void A() => list = {|DIKE0005:names.ToList()|};")]
    [InlineData("[Command] public void A() => list = {|DIKE0005:[.. orders.Keys]|};")]
    [InlineData("[Command] public void A() => {|DIKE0005:list.AddRange(orders.Keys)|};")]
    [InlineData("[Command] public string A() => {|DIKE0005:names.First()|};")]
    [InlineData("[Command] public Order? A() => {|DIKE0005:orders.Values.FirstOrDefault(o => o.Count > 1)|};")]
    [InlineData("[Command] public string A() => {|DIKE0005:string.Join(',', names)|};")]
    [InlineData("[Command] public double A() => {|DIKE0005:orders.Values.Sum(o => o.Weight)|};")]
    [InlineData("[Command] public string[] A() => {|DIKE0005:names.Where(n => n.Length > 1).ToArray()|};")]
    [InlineData("[Command] public Reply<List<string>> A() => {|DIKE0005:Reply.With(names.ToList())|};")]
    [InlineData("[Command] public Order? A() { foreach (Order o in orders.Values) { if (o.Count > 1) {|DIKE0005:return o;|} } return null; }")]
    [InlineData("[Command] public void A() { foreach (var (id, order) in orders) {|DIKE0005:last = id|}; }")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) {|DIKE0005:weight += o.Weight|}; }")]
    [InlineData("[Command] public void A() { foreach (string name in names) {|DIKE0005:list.Add(name)|}; }")]
    [InlineData("[Command] public string[] A() { var found = new List<string>(); foreach (string name in names) found.Add(name); return {|DIKE0005:found.ToArray()|}; }")]
    [InlineData("[Command] public void A(CommandContext context) { foreach (Order o in orders.Values) {|DIKE0005:context.Complete(o.Ticket, 1)|}; }")]
    [InlineData("[Command] public void A(CommandContext context) { foreach (Order o in orders.Values) {|DIKE0005:context.After(this, TimeSpan.Zero)|}.Close(o.Id); } } "
        + "public static class Later { public static void Close(this Schedule<Auction> schedule, string id) { }")]
    [InlineData("[Command] public void A(CommandContext context) { foreach (Order o in orders.Values) o.Count = {|DIKE0005:context.Random|}.Next(6); }")]
    [InlineData("[Command] public void A() { int next = 0; foreach (Order o in orders.Values) o.Count = {|DIKE0005:++next|}; }")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) { if ({|DIKE0005:best--|} == 0) break; o.Count = 0; } }")]
    [InlineData("private readonly Stack<int> cards = []; [Command] public void A() { foreach (Order o in orders.Values) o.Count = {|DIKE0005:cards.Pop()|}; }")]
    [InlineData("[Command] public string? A() { string? found = null; foreach (string n in names) {|DIKE0005:found ??= n|}; return found; }")]
    [InlineData("[Command] public void A(string id) { if (orders.TryGetValue(id, out Order? o)) list = {|DIKE0005:o.Tags.ToList()|}; }")]
    [InlineData("[Command] public void A() => {|DIKE0005:Fill()|}; private void Fill() => list = names.ToList();")]
    [InlineData("[Command] public void A(string id) => list = {|DIKE0005:baskets[id].Names()|}; private readonly SortedDictionary<string, Basket> baskets = new(StringComparer.Ordinal); "
        + "public sealed class Basket { public HashSet<string> Things { get; set; } = []; public List<string> Names() => Things.ToList(); }")]
    [InlineData("private ImmutableHashSet<long> ids = []; private long[] all = []; [Command] public void A() => all = {|DIKE0005:ids.ToArray()|};")]
    [InlineData("[Transient] private List<string> index = []; private void OnRestored() => index = {|DIKE0005:names.ToList()|};")]
    [InlineData("private ImmutableHashSet<string> held = []; private IImmutableSet<string> All() => held; [Command] public void A() => list = {|DIKE0005:All().ToList()|};")]
    [InlineData("private ImmutableHashSet<string> held = []; [Query] public IImmutableSet<string> All() => held; [Command] public void A() => last = {|DIKE0005:All().First()|};")]
    [InlineData("private readonly Dictionary<string, Order> copies = []; [Command] public void A() { foreach (Order o in orders.Values) {|DIKE0005:copies[o.Id] = new Order { Id = o.Id, Tags = { o.Id } }|}; }")]
    [InlineData("[Command] public string A() => {|DIKE0005:string.Join(',', orders.Values.Where(o => o.Count > 1).OrderBy(o => o.Id, StringComparer.Ordinal).Select(o => o.Id))|};")]
    [InlineData("[Command] public void A(string[] more) => list = {|DIKE0005:new Index(more).Names()|}; private sealed class Index(string[] all) { private readonly HashSet<string> things = [.. all]; public List<string> Names() => things.ToList(); }")]
    public Task Order_ComesThrough_IsFlagged(string members) => FlagsAsync(members);

    [SampledTheory]
    [InlineData("[Command] public int A() => orders.Count + names.Count(n => n.Length > 1) + orders.Values.Sum(o => o.Count) + orders.Values.Max(o => o.Count);")]
    [InlineData("[Command] public bool A(string id) => orders.ContainsKey(id) && names.Contains(id) && orders.Values.Any(o => o.Count > 1) && names.SetEquals(orders.Keys);")]
    [InlineData("[Command] public void A() => list = names.Order(StringComparer.Ordinal).ToList();")]
    [InlineData("[Command] public string[] A() { var sorted = names.ToArray(); Array.Sort(sorted, StringComparer.Ordinal); return sorted; }")]
    [InlineData("[Command] public List<string> A() { var sorted = new List<string>(); foreach (string n in names) sorted.Add(n); sorted.Sort(StringComparer.Ordinal); return sorted; }")]
    [InlineData("[Command] public HashSet<string> A() => names;")]
    [InlineData("[Command] public IReadOnlyDictionary<string, Order> A() => orders;")]
    [InlineData("[Command] public Dictionary<string, int> A() => orders.ToDictionary(o => o.Key, o => o.Value.Count);")]
    [InlineData("[Command] public SortedSet<string> A() => new(names, StringComparer.Ordinal);")]
    [InlineData("[Command] public int A() { int n = 0; foreach (Order o in orders.Values) { n++; for (int i = 0; i < o.Count; i++) best++; } return n; }")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) { o.Count++; o.Weight *= 2; best += o.Count; } }")]
    [InlineData("[Command] public void A() { foreach (string id in orders.Keys.ToList()) if (orders[id].Count == 0) orders.Remove(id); }")]
    [InlineData("[Command] public void A() { var gone = new List<string>(); foreach (var o in orders) if (o.Value.Count == 0) gone.Add(o.Key); foreach (string id in gone) orders.Remove(id); }")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) if (o.Count > best) best = o.Count; }")]
    [InlineData("[Command] public bool A() { foreach (Order o in orders.Values) { if (o.Count > 1) return true; } return false; }")]
    [InlineData("[Command] public Reply A() { foreach (Order o in orders.Values) if (o.Count == 0) return Reply.Reject(\"sold-out\"); return Reply.Done; }")]
    [InlineData("[Command] public void A(string[] more) { var seen = new HashSet<string>(); foreach (string m in more) seen.Add(m); list = seen.ToList(); }")]
    [InlineData("[Command] public void A(Dictionary<string, int> more) { foreach (var (name, n) in more) list.Add(name); }")]
    [InlineData("[Command] public void A() => list = numbers.Keys.Select(n => n.ToString(System.Globalization.CultureInfo.InvariantCulture)).ToList();")]
    [InlineData("private long[] all = []; [Command] public void A(ImmutableHashSet<long> ids) => all = ids.ToArray();")]
    [InlineData("[Query] public List<string> A() => names.ToList();")]
    [InlineData("public Auction() { names.Add(\"a\"); list = names.ToList(); }")]
    [InlineData("private static readonly Dictionary<string, int> Prices = new() { [\"a\"] = 1 }; [Command] public string[] A() => Prices.Keys.ToArray();")]
    [InlineData("[Command] public Reply<IImmutableSet<string>> A(IImmutableSet<string> given) => Reply.With(given); [Command] public IImmutableSet<string> B(ImmutableHashSet<string> given) => given;")]
    [InlineData("[Query] public List<string> A(int n) => orders.Keys.Order(StringComparer.Ordinal).Skip(n).Take(10).ToList();")]
    [InlineData("[Query] public string[] A(int n) => [.. orders.Keys.Take(n), .. names.Where(name => list.Skip(n).Contains(name))];")]
    [InlineData("[Query] public string[] A(int n) => list.Skip(n).Take(10).Concat(names).ToArray();")]
    public Task Order_DoesNotMatter_IsQuiet(string members) => FlagsAsync(members);

    /// <summary>An error, but for the search of an item that may be the only one. Order by hash codes differs between any two processes, so there an argument is as bad as the state.</summary>
    [SampledTheory]
    [InlineData("[Command] public void A() => list = frozen.Keys.ToList();", DiagnosticSeverity.Error)]
    [InlineData("[Command] public void A(System.Collections.Frozen.FrozenSet<string> pool) => list = [.. pool.Items];", DiagnosticSeverity.Error)]
    [InlineData("[Command] public void A(ImmutableHashSet<string> more) => list = more.ToList();", DiagnosticSeverity.Error)]
    [InlineData("[Command] public void A() { ImmutableHashSet<string> made = [.. list]; list = made.ToList(); }", DiagnosticSeverity.Error)]
    [InlineData("[Command] public void A() => list = names.ToList();", DiagnosticSeverity.Error)]
    [InlineData("[Command] public string A() => names.First();", DiagnosticSeverity.Error)]
    [InlineData("[Command] public Order? A(string id) => orders.Values.FirstOrDefault(o => o.Id != id);", DiagnosticSeverity.Error)]
    [InlineData("[Command] public Order? A(string id) { foreach (Order o in orders.Values) { if (o.Id == id) return o; } return null; }", DiagnosticSeverity.Error)]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) if (o.Count == 7) last = o.Id; }", DiagnosticSeverity.Error)]
    [InlineData("[Query] public List<string> A(int n) => orders.Keys.Skip(n).Take(10).ToList();", DiagnosticSeverity.Error)]
    [InlineData("[Query] public Order[] A(int n) => [.. orders.Values.OrderByDescending(o => o.Count).Skip(10 * n).Take(10)];", DiagnosticSeverity.Error)]
    public async Task Severity_OnlyASearchMayBeRight(string members, DiagnosticSeverity severity)
    {
        Diagnostic diagnostic = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Source(members)));
        Assert.Equal(("DIKE0005", severity), (diagnostic.Id, diagnostic.Severity));
    }

    private static Task FlagsAsync(string members) => new RuleTest<Microsoft.CodeAnalysis.Testing.EmptyCodeFixProvider>(Source(members)).RunAsync(TestContext.Current.CancellationToken);

    private static string Source(string members) => Verify.InMachine(State + members);
}
