using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Order;

/// <summary>The order of hash collections in what recent versions of C# and .NET have added, and in the wrappers that go with that style.</summary>
public sealed class OrderThroughWrappersTests
{
    [SampledTheory]
    [InlineData("[Command] public void A() => numbers.AddRange([|orders.Values.AggregateBy(o => o.Amount, 0, (sum, o) => sum + 1)|].Select(p => p.Value));")]
    [InlineData("[Command] public int A() => [|orders.Values.AggregateBy(o => o.Amount, \"\", (text, o) => text + o.Id)|].Count(p => p.Value == name);")]
    [InlineData("[Command] public string A() => [|orders.Values.LeftJoin(open, a => a.Id, b => b.Id, (a, b) => a.Id)|].First();")]
    [InlineData("[Command] public string A() => [|open.RightJoin(orders, a => a.Id, b => b.Key, (a, b) => b.Key)|].First();")]
    [InlineData("sealed record Sale(int Id, string OrderId); readonly Dictionary<int, Sale> sales = []; [Command] public void A() => numbers.AddRange([|open.Join(sales.Values, o => o.Id, s => s.OrderId, (o, s) => s.Id)|]);")]
    [InlineData("sealed record Result<T>(T Value) { public static implicit operator Result<T>(T value) => new(value); } Result<List<int>> All() => stock.Values.ToList(); [Command] public void A() => numbers.AddRange([|All()|].Value);")]
    [InlineData("[Command] public void A() => numbers.AddRange([|stock.Values.ToList().Slice(0, 2)|]);")]
    [InlineData("[Command] public void A() { List<int> all = [.. stock.Values]; numbers.AddRange([|System.Runtime.InteropServices.CollectionsMarshal.AsSpan(all)|]); }")]
    [InlineData("[Command] public void A() { switch (tags.ToArray()) { case [|[var first, ..]|]: name = first; break; } }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|current.Notes.Note(tag)|]; } } static class More { extension(List<string> lines) { public void Note(string text) => lines.Add(text); }")]
    [InlineData("[Command] public void A() { Order? one = open.Find(o => o.Id == name); foreach (string tag in tags) one?[|.Notes.Add(tag)|]; }")]
    [InlineData("int Next => ++count; [Command] public void A() { foreach (Order one in orders.Values) one.Amount = [|Next|]; }")]
    [InlineData("[Command] public System.Collections.Immutable.IImmutableSet<int>? A(List<int> given) { given.AddRange(stock.Values); [|numbers.AddRange(given)|]; return null; }")]
    [InlineData("[Command] public void A() => [|stock.Values.Each(n => numbers.Add(n))|]; } static class More { public static void Each<T>(this IEnumerable<T> all, Action<T> step) { foreach (T one in all) step(one); }")]
    [InlineData("public sealed record Result<T>(T Value) { public static implicit operator Result<T>(T value) => new(value); } Result<List<int>> All() => stock.Values.ToList(); [Command] public Result<List<int>> A() => [|All()|];")]
    [InlineData("[Command] public void A() { List<string> all = []; foreach (string tag in tags) all.Note(tag); [|current.Notes.AddRange(all)|]; } } static class More { extension(List<string> lines) { public void Note(string text) => lines.Add(text); }")]
    [InlineData("sealed class Table<T> { public Dictionary<int, T> Rows = []; public IEnumerator<int> GetEnumerator() => Rows.Keys.GetEnumerator(); } readonly Table<int[]> table = new(); [Command] public void A() { foreach (int key in [|table|]) numbers.Add(key); }")]
    [InlineData("[Command] public void A() => [|current.Notes.AddAll(tags)|]; } static class More { extension(List<string> lines) { public void AddAll(HashSet<string> all) { foreach (string one in all) lines.Add(one); } }")]
    [InlineData("[Command] public int A() => [|orders.Values.AggregateBy(o => o.Id, 0, (sum, o) => sum + o.Amount)|].Max(p => p.Value);")]
    [InlineData("[Command] public double A() => [|orders.Values.AggregateBy(o => o.Id, 0.0, (most, o) => Math.Max(most, o.Amount))|].Max(p => p.Value);")]
    [InlineData("[Command] public void A() => numbers.AddRange([|open.LeftJoin(stock, o => o.Id, p => p.Key, (o, p) => p.Value)|]);")]
    [InlineData("[Command] public void A() => numbers.AddRange([|stock.RightJoin(open, p => p.Key, o => o.Id, (p, o) => p.Value)|]);")]
    [InlineData("sealed record Sale(int Id, string OrderId); readonly Dictionary<int, Sale> sales = []; [Command] public void A() => numbers.AddRange([|open.Join(sales.Values, o => o.Amount, s => s.Id, (o, s) => s.Id)|]);")]
    [InlineData("sealed record Stocked(string OrderId, int Left); readonly Dictionary<string, Stocked> left = []; [Command] public void A() => numbers.AddRange([|open.Join(left.Values, o => o.Id, s => s.OrderId, (o, s) => s.Left)|]);")]
    [InlineData("sealed record Result<T>(T Value) { public static implicit operator Result<T>(T value) => new(value); } Result<List<int>> All() => stock.Values.ToList(); [Command] public int A() { var all = [|All()|]; numbers.AddRange(all.Value.Order()); return all.Value.Count; }")]
    [InlineData("[Command] public void A() { [|stock.Values.Each(n => count += n)|]; [|orders.Values.Each(o => o.Grow())|]; } } static class More { public static void Each<T>(this IEnumerable<T> all, Action<T> step) { foreach (T one in all) step(one); }")]
    [InlineData("sealed record Sale(int Id, string OrderId); readonly Dictionary<int, Sale> sales = []; [Command] public void A() => numbers.AddRange([|open.GroupJoin(sales.Values, o => o.Id, s => s.OrderId, (o, all) => all.Count())|]);")]
    [InlineData("public sealed record Result<T>(T Value, bool Failed = false) { public static implicit operator Result<T>(T value) => new(value); } Result<List<int>> All() => stock.Values.ToList(); [Command] public void A() { var all = [|All()|]; all.Value.Sort(); numbers.AddRange(all.Value); }")]
    [InlineData("public sealed record Result<T>(T Value, bool Failed = false) { public static implicit operator Result<T>(T value) => new(value); } Result<List<int>> All() => stock.Values.ToList(); [Command] public Result<List<int>> A() { var all = [|All()|]; if (all.Failed) return all; return all.Value.Order().ToList(); }")]
    [InlineData("[Command] public int A() { Span<int> all = [|stock.Values.ToArray().AsSpan()|].Slice(0, stock.Count); all.Sort(); return all[0]; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) [|Drop(tag)|]; } void Drop(string tag, Order? report = null) { stock.Remove(tag); report?.Notes.Add(tag); }")]
    [InlineData("[Command] public void A() { switch (tags.ToList()) { case { Count: 1 } one: name = [|one[0]|]; break; } }")]
    [InlineData("[Command] public double A() => [|orders.Values.AggregateBy(o => o.Id, 0.0, (n, _) => n + 1)|].Max(p => p.Value);")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) Make()?[|.Notes.Add(tag)|]; } static Order? Make() => new();")]
    [InlineData("[Command] public int A() { List<string> all = []; [|all.AddAll(tags)|]; return all.Count; } } static class More { extension(List<string> lines) { public void AddAll(HashSet<string> all) { foreach (string one in all) lines.Add(one); } }")]
    public Task Order_ComesThrough_IsFlagged(string members) => Shop.FlagsAsync("DIKE0005", members);

    [SampledTheory]
    [InlineData("[Command] public void A() { switch (tags.ToArray()) { case [var only]: name = only; break; case []: name = \"\"; break; } }")]
    [InlineData("[Command] public void A() { foreach (Order one in orders.Values) one.Notes.Note(name); } } static class More { extension(List<string> lines) { public void Note(string text) => lines.Add(text); }")]
    [InlineData("[Command] public void A() { Order? sum = open.Find(o => o.Id == name); foreach (int n in stock.Values) sum?.Amount += n; }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) orders.GetValueOrDefault(tag)?.Notes.Add(tag); }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) { Order? one = orders.GetValueOrDefault(tag); one?.Notes.Add(tag); one?.Amount = tag.Length; } }")]
    [InlineData("int Twice => 2 * count; [Command] public void A() { foreach (Order one in orders.Values) one.Amount = Twice; }")]
    [InlineData("[Command] public void A() { List<string> all = []; foreach (string tag in tags) all.Note(tag); all.Sort(StringComparer.Ordinal); current.Notes.AddRange(all); } } static class More { extension(List<string> lines) { public void Note(string text) => lines.Add(text); }")]
    [InlineData("[Command] public void A() { foreach (string tag in tags) orders.GetValueOrDefault(tag)?.Notes.Note(tag); } } static class More { extension(List<string> lines) { public void Note(string text) => lines.Add(text); }")]
    [InlineData("[Command] public void A() => InOrder([.. stock.Values], n => numbers.Add(n)); static void InOrder(List<int> all, Action<int> step) { all.Sort(); foreach (int n in all) step(n); }")]
    public Task Order_DoesNotMatter_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
