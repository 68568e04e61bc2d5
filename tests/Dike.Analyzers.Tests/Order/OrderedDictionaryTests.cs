using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;

namespace Dike.Analyzers.Tests.Order;

/// <summary>The dictionary whose order a snapshot keeps: commands may go by it, and so must not fill it in the order of a hash collection.</summary>
public sealed class OrderedDictionaryTests
{
    private const string State = "readonly OrderedDictionary<string, int> line = []; ";

    private const string Extensions = """
        }
        static class Tables
        {
            public static void Note<T>(this IDictionary<T, int> to, T key) => to[key] = to.TryGetValue(key, out int n) ? n + 1 : 1;
            public static void AddAll<T>(this IDictionary<T, int> to, IEnumerable<KeyValuePair<T, int>> all) { foreach (var (key, n) in all) to.Add(key, n); }
        """;

    private const string First = " [Command] public int A() => d.First().Value;";

    [SampledTheory]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line[tag] = 1|]; }")]
    [InlineData("[Command] public void A() { foreach (var (id, n) in stock) [|line[id] = line.GetValueOrDefault(id) + n|]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line[tag] = line[name] + 1|]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line.TryAdd(tag, 1)|]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line.Insert(0, tag, 1)|]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|Put(tag)|]; } void Put(string tag) => line[tag] = 1;")]
    [InlineData("OrderedDictionary<string, int> copy = []; [Command] public void A() => copy = [|new(stock)|];")]
    [InlineData("[Command] public int A() => [|new OrderedDictionary<string, int>(stock).GetAt(0)|].Value;")]
    [InlineData("[Command] public OrderedDictionary<string, int> A() { var all = new OrderedDictionary<string, int>(); foreach (string tag in tags) all[tag] = 1; return [|all|]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line[tag] = line.ContainsKey(tag) ? line[tag] + 1 : 1|]; }")]
    [InlineData("[Command] public void A() => [|Fill(line)|]; void Fill(IDictionary<string, int> to) { foreach (var (id, n) in stock) to[id] = n; }")]
    [InlineData("[Command] public void A() => [|Pass(line)|]; void Pass(IDictionary<string, int> on) => Fill(on); void Fill(IDictionary<string, int> to) { foreach (string tag in tags) to.TryAdd(tag, 1); }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line.Note(tag)|]; } " + Extensions)]
    [InlineData("[Command] public void A() => [|line.AddAll(stock)|]; " + Extensions)]
    [InlineData("[Command] public void A() => [|Both(stock, numbers)|]; void Both(IDictionary<string, int> to, List<int> all) { foreach (string tag in tags) { to[tag] = 1; all.Add(tag.Length); } }")]
    [InlineData("[Command] public void A() => [|Both(stock, line)|]; void Both(IDictionary<string, int> a, IDictionary<string, int> b) { foreach (string tag in tags) { a[tag] = 1; b[tag] = 1; } }")]
    [InlineData("[Command] public void A() => [|Note(stock)|]; void Note(IDictionary<string, int> seen) => numbers.AddRange(tags.Where(tag => seen.TryAdd(tag, 1)).Select(tag => tag.Length));")]
    [InlineData("[Command] public void A() { foreach (var (id, n) in stock) { line[id] += n; [|line[id] = line[id] + n|]; } }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|line[name] = 0|]; }")]
    [InlineData("[Command] public void A() { foreach (var (id, n) in stock) [|line[id] = line[id] > n ? line[id] - n : 0|]; }")]
    [InlineData("[Command] public void A() { foreach (var (id, n) in stock) [|line[id] = Math.Max(n + line[id] + 1, 0)|]; }")]
    [InlineData("readonly OrderedDictionary<string, Item> items = []; [Command] public void A() { foreach (var (id, n) in stock) [|items[id] = items[id] with { Price = n }|]; }")]
    [InlineData("[Command] public int A() { foreach (string tag in tags) stock.Note(tag); var copy = new Dictionary<string, int>(); [|copy.AddAll(stock)|]; return copy[name]; } " + Extensions)]
    [InlineData("[Command] public int A(IDictionary<string, int> sent) { foreach (string tag in tags) sent[tag] = 1; [|sent.AddAll(stock)|]; return sent.Count; } " + Extensions)]
    public Task Filled_InTheOrderOfAHashCollection_IsFlagged(string members) => Shop.FlagsAsync("DIKE0005", State + members);

    [Fact]
    public Task Loop_ThatFillsAPlainDictionaryAndEndsEarly_IsStillFlagged() => Shop.FlagsAsync(
        "DIKE0005",
        "[Command] public void A() => [|Take(stock)|]; void Take(IDictionary<string, int> to) { foreach (string tag in tags) { if (to.Count >= 3) break; to[tag] = 1; } }");

    [SampledTheory]
    [InlineData("[Command] public string A(string id) { line[id] = 1; return line.First().Key + line.GetAt(0).Key + string.Join(',', line.Keys); }")]
    [InlineData("[Command] public void A() { foreach (var (id, n) in line) numbers.Add(n); slots = [.. line.Values]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) line.Remove(tag); }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags.Order(StringComparer.Ordinal)) line[tag] = 1; }")]
    [InlineData("[Command] public int A() { var copy = new OrderedDictionary<string, int>(stock); return copy[name]; }")]
    [InlineData("readonly SortedList<int, int> ranked = []; [Command] public int A() { foreach (int n in stock.Values) ranked[n] = 1; return ranked.Keys[0] + ranked.First().Value; }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(State + members);

    [Theory]
    [InlineData("[|all.Add(new Key(), 1)|]")]
    [InlineData("[|all.Insert(0, new Key(), 1)|]")]
    public Task Stored_UnderAKeyWhoseEqualsReadsTheClock_IsFlagged(string call) => Shop.FlagsAsync(
        "DIKE0001",
        $"[Command] public void A() {{ var all = new OrderedDictionary<Key, int>(); {call}; }} "
        + "sealed class Key { public override bool Equals(object? other) => DateTime.UtcNow.Second > 0; public override int GetHashCode() => 0; }");

    [Theory]
    [InlineData("[Query] public int A() { [|line.SetAt(0, 1)|]; return 1; }")]
    [InlineData("readonly SortedList<int, int> ranked = []; [Query] public int A() { [|ranked.SetValueAtIndex(0, 1)|]; return 1; }")]
    [InlineData("readonly OrderedDictionary<int, Order> booked = []; [Query] public int A() { [|booked.GetAt(0).Value.Grow()|]; return 1; }")]
    public Task Changed_ByPositionInAQuery_IsFlagged(string members) => Shop.FlagsAsync("DIKE0052", State + members);

    [SampledTheory(IsSlow = true)]
    [InlineData("readonly Dictionary<int, int> d = [];", "readonly OrderedDictionary<int, int> d = [];")]
    [InlineData(
        "System.Collections.Generic.Dictionary<string, int> d = new Dictionary<string, int>(StringComparer.Ordinal);",
        "System.Collections.Generic.OrderedDictionary<string, int> d = new OrderedDictionary<string, int>(StringComparer.Ordinal);")]
    [InlineData(
        "Dictionary<int, int> d = new(); [Command] public int[] B(int n) { this.d[n] = d.GetValueOrDefault(n) + d.Keys.Count; d.TryAdd(1, 1); foreach (var e in d) count++; int[] all = [.. d.Keys]; d = []; return all; }",
        "OrderedDictionary<int, int> d = new(); [Command] public int[] B(int n) { this.d[n] = d.GetValueOrDefault(n) + d.Keys.Count; d.TryAdd(1, 1); foreach (var e in d) count++; int[] all = [.. d.Keys]; d = []; return all; }")]
    [InlineData("readonly Dictionary<int, int> d = []; [Command] public bool B() => d.Remove(1);", null)]
    [InlineData("readonly Dictionary<int, int> d = []; [Command] public void B() => d.Clear();", null)]
    [InlineData("readonly Dictionary<int, int> d = []; sealed class OrderedDictionary<TKey, TValue>;", null)]
    [InlineData("readonly Dictionary<int, int> d = []; int F() => F(d); int F(IReadOnlyDictionary<int, int> all) => 1; int F(IReadOnlyList<KeyValuePair<int, int>> all) => 2;", null)]
    [InlineData("readonly Dictionary<int, int> d = []; [Command] public Dictionary<int, int> B() => d;", null)]
    [InlineData("readonly Dictionary<int, int> d = []; [Command] public int B() { Dictionary<int, int>.KeyCollection keys = d.Keys; return keys.Count; }", null)]
    [InlineData("Dictionary<int, int> d = []; [Command] public void B(Dictionary<int, int> other) => d = other;", null)]
    [InlineData("readonly Dictionary<int, int> d = new[] { 1 }.ToDictionary(n => n);", null)]
    [InlineData("readonly Dictionary<int, int> d = [], e = [];", null)]
    [InlineData("public readonly Dictionary<int, int> d = [];", null)]
    [InlineData("[Transient] readonly Dictionary<int, int> d = [];", null)]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<InsertionOrderFixProvider>(members + First, expected is null ? null : expected + First);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("[Transient] readonly Index index = new(); sealed class Index { readonly Dictionary<int, int> d = []; public int First() => d.First().Key; } [Command] public int A() => index.First();")]
    [InlineData("} partial class Auction : ISnapshotState<int> { public int Export() => 0; public void Import(int snapshot) { } readonly Dictionary<int, int> d = [];" + First)]
    public Task Fix_OfAFieldThatNoGeneratedSnapshotHolds_IsNotOffered(string members) => Shop.FixesAsync<InsertionOrderFixProvider>(members, null);
}
