using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Order;

/// <summary>The order of a hash collection is followed through helpers, copies and loops.</summary>
public sealed class OrderTrailTests
{
    private const string Evicting = "private sealed record Use(int Last); private readonly Dictionary<string, Use> uses = []; [Command] public void A() => uses.Remove(";

    [SampledTheory]
    [InlineData("[Command] public void A() => name = [|First(tags)|]; private static string First(IEnumerable<string> all) => all.First();")]
    [InlineData("[Command] public void A() => name = [|Long().First()|]; private IEnumerable<string> Long() => tags.Where(tag => tag.Length > 3);")]
    [InlineData("[Command] public void A() => name = [|All()|].Last(); private IEnumerable<string> All() { foreach (string tag in tags) yield return tag; }")]
    [InlineData("[Command] public void A() => name = [|tags.ToHashSet().ToList()[0]|];")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) [|Queue(o)|]; } private void Queue(Order o) => waiting.Enqueue(o);")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) { o.Amount = count; [|count++|]; } }")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) [|count = (count * 31) + n|]; }")]
    [InlineData("[Command] public void A() => orders.Values.ToList().ForEach(o => [|open.Add(o)|]);")]
    [InlineData("[Command] public void A() => [|numbers.AddRange(from pair in stock select pair.Value)|];")]
    [InlineData("private IReadOnlyDictionary<string, int> Stock => stock; [Command] public string A() => [|Stock.Keys.First()|];")]
    [InlineData("private readonly HashSet<int> onlyAddedTo = []; [Command] public int A(int n) { onlyAddedTo.Add(n); return [|onlyAddedTo.First()|]; }")]
    [InlineData("[Command] public string A() => [|stock.MaxBy(pair => pair.Value)|].Key;")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) { if (o.Amount == 0) { o.Grow(); [|break;|] } } }")]
    [InlineData("[Command] public void A() => orders.Remove([|orders.MinBy(pair => pair.Value.Amount)|].Key);")]
    [InlineData("[Command] public void A() => open.AddRange([|orders.Values.OrderByDescending(o => o.Amount).Take(3)|]);")]
    [InlineData("[Command] public void A() { foreach (Order o in orders.Values) if (o.Amount > current.Amount) [|current = o|]; }")]
    [InlineData("[Command] public void A(int left) { foreach (Order o in orders.Values) { o.Amount = Math.Min(left, 5); [|left = left - o.Amount|]; } }")]
    [InlineData("[Command] public void A() { bool first = true; foreach (Order o in orders.Values) { if (first) o.Grow(); [|first = false|]; } }")]
    [InlineData("[Command] public void A() { foreach (string id in stock.Keys) if (stock.Count > 10) [|stock.Remove(id)|]; }")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) { [|count *= 31|]; count += n; } }")]
    [InlineData("[Command] public void A() { var writer = new BinaryWriter(new MemoryStream()); foreach (string tag in tags) [|writer.Write(tag)|]; }")]
    [InlineData("[Command] public int A() => orders.Values.GroupBy(o => o.Notes.Count).Sum(same => [|same.First()|].Amount);")]
    [InlineData("""[Command] public string A() => tags.ToArray() is [|[var first, ..]|] ? first : "";""")]
    [InlineData("[Command] public void A() => [|Collect(numbers)|]; private void Collect(List<int> into) { foreach (int n in stock.Values) into.Add(n); }")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) [|Put(numbers, n)|]; } private static void Put(List<int> into, int n) => into.Add(n);")]
    [InlineData("public class Bag { public HashSet<int> All = []; public IEnumerator<int> GetEnumerator() => All.GetEnumerator(); } Bag bag = new(); "
        + "[Command] public void A() { foreach (int n in [|bag|]) numbers.Add(n); }")]
    [InlineData("[Command] public string A() { if (tags.Count > 1) count++; return [|tags.First()|]; }")]
    [InlineData("[Command] public string A() { var copy = new HashSet<string>(); foreach (string tag in tags) copy.Add(tag); return [|copy.First()|]; }")]
    [InlineData("[Command] public string A() { var copy = new Dictionary<string, int>(); foreach (var (id, n) in stock) copy[id] = n; return [|copy.Keys.First()|]; }")]
    [InlineData("[Command] public int A(bool b) { List<int> all = [.. stock.Values]; if (b) [|all.Sort()|]; return all[0]; }")]
    [InlineData("[Command] public int A() => [|orders.Values.DistinctBy(o => o.Notes.Count)|].Sum(o => o.Amount);")]
    [InlineData(Evicting + "[|uses.MinBy(pair => pair.Value.Last)|].Key); [Command] public void B(string id) { uses[id] = new(++count); count = 0; }")]
    [InlineData(Evicting + "[|uses.MinBy(pair => pair.Value.Last)|].Key); [Command] public void B(string id) { uses[id] = new(++count); uses[name] = new(count); }")]
    [InlineData(Evicting + "[|uses.MinBy(pair => pair.Value.Last)|].Key); [Command] public void B(string id) => uses[id] = new(++orders[id].Amount);")]
    [InlineData("[Command] public void A() { foreach (var (key, n) in stock) if (n > count) [|(name, count) = (key, n)|]; }")]
    [InlineData("[Command] public string? A() { string? best = null; foreach (var (key, n) in stock) if (best is null || n > count) [|(best, count) = (key, n)|]; return best; }")]
    [InlineData("""[Command] public void A() { foreach (var (key, n) in stock) if (name == "" || n > count) { [|name = key|]; count = n; } }""")]
    [InlineData("[Command] public void A() { foreach (var same in stock.GroupBy(p => p.Value).OrderBy(g => g.Key)) foreach (var p in same) [|current.Notes.Add(p.Key)|]; }")]
    [InlineData("[Command] public string A() => [|stock.GroupBy(p => p.Value).MaxBy(g => g.Key)!.First()|].Key;")]
    [InlineData("[Command] public string A() { var all = stock.GroupBy(p => p.Value).OrderBy(g => g.Key).ToList(); return all.Select(g => [|g.First()|].Key).Last(); }")]
    [InlineData("[Command] public string A() => [|stock.ToLookup(p => p.Value, p => p.Key)|][1].First();")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) [|count = (int)Math.Round(count * (n / 100m))|]; }")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) [|count = Math.Max(0, count + n)|]; }")]
    [InlineData("readonly SortedSet<int> free = []; [Command] public void A() { foreach (Order o in orders.Values) { o.Amount = free.Min; [|free.Remove(o.Amount)|]; } }")]
    [InlineData("[Command] public int A() { List<int> all = [.. stock.Values]; if (all.Count > 10) [|all.Sort()|]; return all[0]; }")]
    [InlineData("[Command] public int A() { List<int> all = [.. stock.Values]; if (all.Count >= count) [|all.Sort()|]; return all[0]; }")]
    [InlineData("[Command] public string A() => [|tags.Head|]; } static class More { extension<T>(IEnumerable<T> all) { public T Head => all.First(); }")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0005", members, severity);

    [SampledTheory]
    [InlineData("[Command] public int A() => orders.Values.GroupBy(o => o.Amount).SelectMany(g => [|g|]).GroupBy(o => o.Notes.Count).Sum(g => g.First().Amount);")]
    [InlineData("ImmutableQueue<string> line = []; [Command] public void A() => line = [|ImmutableQueue.CreateRange(tags)|];")]
    [InlineData("ImmutableStack<string> pile = []; [Command] public void A() => pile = [|ImmutableStack.CreateRange(tags)|];")]
    [InlineData("[Command] public string A(IImmutableSet<string> given) => [|given.First()|];")]
    [InlineData("[Command] public string A(IImmutableSet<string> given) => [|given.Remove(name).First()|];")]
    [InlineData("[Command] public string A(IImmutableSet<string> given) => [|Head(given)|]; static string Head(IImmutableSet<string> all) => all.First();")]
    [InlineData("[Command] public string A(IImmutableDictionary<string, int> given) => [|given.Keys.First()|];")]
    [InlineData("ImmutableQueue<string> line = []; [Command] public void A() => line = [|ImmutableQueue.Create(tags.ToArray())|];")]
    [InlineData("ImmutableArray<string> line = []; [Command] public void A() => line = [|ImmutableArray.Create<string>([.. tags])|];")]
    [InlineData("[Command] public int A() => [|stock.Values.Aggregate(0, (sum, n) => sum + n)|] + [|stock.MaxBy(pair => pair.Value)|].Value + (int)stock.Values.Average();")]
    [InlineData("[Command] public bool A() { int n = 0; foreach (string tag in tags) { [|n++|]; if (n > 3) return true; } return false; }")]
    [InlineData("[Command] public void A() { [|numbers.AddRange(stock.Values)|]; numbers.Sort(); }")]
    [InlineData("[Command] public void A() { string[] ids = [.. stock.Keys]; for (int i = 0; i < ids.Length; i++) stock[[|ids[i]|]] = 0; }")]
    [InlineData("[Command] public int A() { List<int> all = []; [|Collect(all)|]; return all.Sum(); } private void Collect(List<int> into) { foreach (int n in stock.Values) into.Add(n); }")]
    [InlineData("[Command] public List<string> A(string[] ids) => [.. ids.Except(stock.Keys), .. from id in ids [|join pair in orders on id equals pair.Key|] select pair.Value.Id];")]
    [InlineData("[Command] public Reply A() { string all = [|string.Join(',', tags)|]; return Reply.Done.Then(reply => Console.WriteLine(all)); }")]
    [InlineData("[Command] public bool A() => [|orders.Values.FirstOrDefault(o => o.Amount == 0)|] is not null && [|tags.Skip(1)|].Any();")]
    [InlineData("[Command] public string? A() => tags.Count == 1 ? [|tags.First()|] : null;")]
    [InlineData("[Command] public int[] A() => [.. [|orders.Values.OrderBy(o => o.Amount).Take(3)|].Select(o => o.Amount)];")]
    [InlineData("[Command] public void A() { List<string>? dead = null; foreach (var (id, n) in stock) if (n == 0) ([|dead ??= []|]).Add(id); dead?.ForEach(id => stock.Remove(id)); }")]
    [InlineData("[Command] public void A() { var dead = new Queue<string>(tags); while ([|dead.TryDequeue(out string? id)|]) stock.Remove(id); }")]
    [InlineData("[Command] public void A() { Order? o; foreach (string tag in tags) { [|o = orders.GetValueOrDefault(tag)|]; count += o?.Amount ?? 0; } }")]
    [InlineData("""[Command] public string A() { if (count == 0 || stock.Count > 1) return ""; return [|stock.Keys.First()|]; }""")]
    [InlineData("[Command] public int A() => [|stock.Values.Aggregate(0, Math.Max)|] + (from n in stock.Values group n by n into same [|let size = same.Count()|] select size).Max();")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) { slots[0] = Math.Max(slots[0], n); if (n <= count) continue; [|count = n|]; } }")]
    [InlineData("[Command] public int A() { Order? top = [|orders.Values.MaxBy(o => o.Amount)|]; return top?.Amount ?? 0; }")]
    [InlineData("public record Diff(List<int> Gone); [Command] public Diff A() { var diff = [|new Diff([.. stock.Values])|]; diff.Gone.Sort(); return diff; }")]
    [InlineData("[Command] public bool A() { bool dirty = false; foreach (Order o in orders.Values) { o.Grow(); if (!dirty) [|dirty = true|]; } return dirty; }")]
    [InlineData("[Command] public int A(bool b) { List<int> all = [.. stock.Values]; if (b) [|all.Sort()|]; else all.Sort((x, y) => y - x); return all[0]; }")]
    [InlineData("[Command] public int A() { List<int> all = [.. stock.Values]; if (all.Count > 1) [|all.Sort()|]; return all[0]; }")]
    [InlineData("[Command] public int A() => [|orders.Values.DistinctBy(o => o.Amount)|].Count() + [|orders.Values.DistinctBy(o => o.Amount)|].Sum(o => o.Amount);")]
    [InlineData(Evicting + "[|uses.MinBy(pair => pair.Value.Last)|].Key); [Command] public void B(string id) => uses[id] = new(++count);")]
    [InlineData("[Command] public void A() { foreach (var (key, n) in stock) if (n > count || (n == count && string.CompareOrdinal(key, name) < 0)) [|(name, count) = (key, n)|]; }")]
    [InlineData("[Command] public int? A() { int? least = null; foreach (int n in stock.Values) if (!least.HasValue || n < least) [|least = n|]; return least; }")]
    [InlineData("[Command] public void A() { foreach (var pair in stock) if (pair.Value > count) [|(_, count) = pair|]; }")]
    [InlineData("[Command] public int A() => stock.Values.GroupBy(n => n).OrderBy(g => g.Key).Select(g => [|g.First()|]).Last();")]
    [InlineData("[Command] public int[] A() => [.. orders.Values.GroupBy(o => o.Amount).Select(g => [|g.First()|].Amount).Order()];")]
    [InlineData("[Command] public int A() => [|stock.ToLookup(p => p.Value, p => p.Key)|][1].Count();")]
    [InlineData("[Command] public void A() { foreach (int n in stock.Values) { [|count = Math.Max(0, count - n)|]; slots[0] = Math.Max(slots[0], n + 1); } }")]
    [InlineData("[Command] public int A() { List<int> all = [.. stock.Values]; if (all.Count >= 2) [|all.Sort()|]; return all[0]; }")]
    [InlineData("[Command] public string[] A() => [.. stock.GroupBy(p => p.Value).Where(g => g.Count() == 1).OrderBy(g => g.Key).Select(g => [|g.First()|].Key)];")]
    [InlineData("[Command] public void A() { foreach (var g in stock.GroupBy(p => p.Value).OrderBy(g => g.Key)) if (g.Count() == 1) current.Notes.Add([|g.First()|].Key); }")]
    [InlineData("[Command] public void A() { foreach (var g in orders.GroupBy(p => p.Value.Amount).OrderBy(g => g.Key)) { var one = [|g.First()|]; numbers.Add(one.Value.Amount); } }")]
    [InlineData("[Command] public int A() => orders.Values.GroupBy(o => new { o.Amount, o.Id }).Sum(g => [|g.First()|].Amount) + orders.Values.GroupBy(o => (o.Amount, o.Id)).Sum(g => [|g.First()|].Amount);")]
    [InlineData("[Command] public int A() { List<int> all = [.. stock.Values]; if (all.LongCount() > 1L) [|all.Sort()|]; return all[0]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|count = Math.Max(0, count + tag.Length)|]; }")]
    [InlineData("readonly SortedSet<int> top = []; [Command] public void A() { foreach (int n in stock.Values) { [|top.Add(n)|]; count = Math.Max(count, top.Max); } }")]
    [InlineData("ImmutableSortedSet<string> all = ImmutableSortedSet.Create<string>(StringComparer.Ordinal); [Command] public string A() => [|Head(all)|]; static string Head(IImmutableSet<string> of) => of.Remove(\"\").First() + of.Last();")]
    public Task FurtherFault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0005", members, severity);

    [SampledTheory]
    [InlineData("[Command] public int A() => Long().Count() + Size(tags); private IEnumerable<string> Long() => tags.Where(tag => tag.Length > 3); "
        + "private static int Size(IEnumerable<string> all) => all.Count();")]
    [InlineData("[Command] public void A() { foreach (string id in Empty()) stock.Remove(id); } "
        + "private List<string> Empty() => [.. stock.Where(pair => pair.Value == 0).Select(pair => pair.Key)];")]
    [InlineData("""[Command] public void A() { foreach (Order o in orders.Values) { o.Grow(); Note(o, "a"); } } private void Note(Order o, string text) { o.Notes.Add(text); count += o.Amount; }""")]
    [InlineData("[Command] public string A() => stock.OrderBy(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal).First().Key;")]
    [InlineData("[Command] public bool A() { bool any = false; foreach (int n in stock.Values) { if (n == 0) { any = true; break; } } return any; }")]
    [InlineData("[Command] public string A(string[] all) { var seen = new Dictionary<string, int>(); foreach (string s in all) seen[s] = 1; return First(seen); } "
        + "static string First(Dictionary<string, int> d) => d.Keys.First();")]
    [InlineData("[Command] public int A() { var queue = new PriorityQueue<int, int>(); numbers.ForEach(n => queue.Enqueue(n, 1)); return queue.Dequeue(); }")]
    [InlineData("public record struct Seat(int Row, int Column); readonly HashSet<Seat> free = []; [Command] public Seat A() => free.OrderBy(s => s.Row).ThenBy(s => s.Column).First();")]
    [InlineData("[Command] public HashSet<string> A() { var copy = new HashSet<string>(); foreach (string tag in tags) copy.Add(tag); count = copy.Count; return copy; }")]
    [InlineData("[Command] public int A(bool b) { List<int> all = [.. stock.Values]; if (b) { all.Sort(); return all[0]; } return all.Count; }")]
    [InlineData("[Command] public int[] A() => [.. stock.GroupBy(p => p.Value).OrderBy(g => g.Key).Select(g => g.Count() + g.Sum(p => p.Value))];")]
    [InlineData("[Command] public void A() { foreach (var same in stock.GroupBy(p => p.Value).OrderBy(g => g.Key)) current.Notes.AddRange(same.Select(p => p.Key).Order(StringComparer.Ordinal)); }")]
    [InlineData("readonly SortedSet<int> free = []; [Command] public void A() { foreach (Order o in orders.Values) o.Amount = free.Min; }")]
    [InlineData("[Command] public int A() { List<string> all = [.. tags]; if (all.Count > count) { all.Sort(StringComparer.Ordinal); tags.Remove(all[0]); } return all.Count; }")]
    [InlineData("[Command] public int A() => tags.Size; } static class More { extension<T>(IEnumerable<T> all) { public int Size => all.Count(); }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData(
        "[Command] public string A() => tags.First() + string.Join(',', stock.Keys);",
        "[Command] public string A() => tags.Order(StringComparer.Ordinal).First() + string.Join(',', stock.Keys.Order(StringComparer.Ordinal));")]
    [InlineData(
        "[Command] public void A() { foreach (var (id, n) in stock) numbers.Add(n); }",
        "[Command] public void A() { foreach (var (id, n) in stock.OrderBy(entry => entry.Key, StringComparer.Ordinal)) numbers.Add(n); }")]
    [InlineData(
        "Dictionary<Guid, int> d = []; [Command] public void A() => Fill(); void Fill() => slots = [.. d.Values];",
        "Dictionary<Guid, int> d = []; [Command] public void A() => Fill(); void Fill() => slots = [.. d.OrderBy(entry => entry.Key).Select(entry => entry.Value)];")]
    [InlineData("private readonly HashSet<Item> items = []; [Command] public Item A() => items.First();", null)]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<DIKE0005Fix>(members, expected);
}
