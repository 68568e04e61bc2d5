using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Order;

/// <summary>Items that meet in one entry of a table come there one after the other.</summary>
public sealed class SharedEntriesTests
{
    private const string State = """
        public sealed class Line { public int Id, Count, Got, Seat, LineNumber; public string Sku = "", Name = ""; public List<int> Log = []; public void Fill() => Got = Count; }
        public sealed class Part { public string Sku = ""; public int Count, Shelf; }
        public sealed class Account { public int Balance, Limit; public List<int> Paid = []; [Transient] public List<int> Seen = []; }
        readonly Dictionary<int, Line> lines = [];
        readonly Dictionary<(int, int), Line> versions = [];
        readonly Dictionary<string, Part> parts = [];
        readonly Dictionary<string, Account> accounts = [];
        readonly Dictionary<string, List<int>> bySku = [];
        readonly Dictionary<int, List<string>> byNumber = [];
        readonly HashSet<int> seats = [];

        """;

    [SampledTheory]
    [InlineData("foreach (Line l in lines.Values) [|bySku[l.Sku].Add(l.Id)|];")]
    [InlineData("foreach (var l in lines) [|bySku[l.Value.Sku].Add(l.Key)|];")]
    [InlineData("foreach (Line l in lines.Values) { string sku = l.Sku; if (!bySku.TryGetValue(sku, out var all)) [|bySku[sku] = all = []|]; all.Add(l.Id); }")]
    [InlineData("foreach (Line l in lines.Values) [|accounts[l.Sku].Paid.Add(2 * l.Count)|];")]
    [InlineData("foreach (var (sku, left) in stock) [|byNumber[left].Add(sku)|];")]
    [InlineData("foreach (var entry in stock) [|byNumber[entry.Value].Add(entry.Key)|];")]
    [InlineData("foreach (Part p in parts.Values) [|byNumber[p.Shelf].Add(p.Sku)|];")]
    [InlineData("foreach (Line l in lines.Values) if (stock[l.Sku] >= l.Count) [|stock[l.Sku] -= l.Count|];")]
    [InlineData("foreach (Line l in lines.Values) { if (stock.GetValueOrDefault(l.Sku) < 1) continue; [|stock[l.Sku]--|]; l.Fill(); }")]
    [InlineData("foreach (Line l in lines.Values) if (stock.TryGetValue(l.Sku, out int left) && left >= l.Count) [|stock[l.Sku] = left - l.Count|];")]
    [InlineData("foreach (Line l in lines.Values) { int some = Math.Min(stock[l.Sku], l.Count); [|stock[l.Sku] -= some|]; l.Got += some; }")]
    [InlineData("foreach (Line l in lines.Values) { Account payer = accounts[l.Sku]; if (payer.Balance >= l.Count) [|payer.Balance -= l.Count|]; }")]
    [InlineData("foreach (Line l in lines.Values) if (slots[l.Seat] > 0) { [|slots[l.Seat]--|]; seats.Add(l.Id); }")]
    [InlineData("foreach (Line l in lines.Values) if ([|seats.Remove(l.Seat)|]) l.Got = 1;")]
    [InlineData("var seen = new HashSet<string>(); foreach (Line l in lines.Values) { if (![|seen.Add(l.Sku)|]) continue; seats.Add(l.Id); }")]
    [InlineData("var best = new PriorityQueue<string, int>(); foreach (var (sku, left) in stock) [|best.Enqueue(sku, left)|]; name = best.Dequeue();")]
    [InlineData("foreach (string tag in tags) if (tag.Length > name.Length) [|name = tag|];")]
    [InlineData("name = [|orders.Values.First(o => o.Id == name || o.Amount > 1)|].Id;")]
    [InlineData("count = [|lines.Values.First(l => l.Id == l.Count)|].Got;")]
    [InlineData("foreach ((string sku, int left) in stock) [|byNumber[left].Add(sku)|];")]
    [InlineData("var best = new PriorityQueue<Line, int>(); foreach (Line l in lines.Values) [|best.Enqueue(l, l.Count)|]; while (best.TryDequeue(out Line? next, out _)) numbers.Add(next.Id);")]
    [InlineData("count = [|bySku.Values.SelectMany(all => lines.Values).First(l => l.Id == 1)|].Got;")]
    [InlineData("count = [|versions.Values.First(l => l.Id == 1)|].Got;")]
    [InlineData("count = [|lines.Values.First(l => { if (count > 0) return l.Id == 1; return true; })|].Got;")]
    [InlineData("foreach (Line l in lines.Values) [|bySku[l.Name].Add(l.Id)|];")]
    [InlineData("foreach (Part p in parts.Values) [|bySku[p.Sku].Add(p.Count)|];")]
    [InlineData("foreach (Line l in lines.Values) [|byNumber[l.Id].Add(l.Sku)|];")]
    [InlineData("foreach (var (sku, id) in stock) [|byNumber[id].Add(sku)|];")]
    [InlineData("foreach (Line l in lines.Values) { [|bySku[l.Sku].Add(1)|]; bySku[l.Sku].Add(l.Sku.Length + stock[l.Sku]); }")]
    [InlineData("foreach (Line l in lines.Values) [|bySku[l.Sku].Add(l.Id)|]; foreach (List<int> all in bySku.Values) all.Sort();")]
    [InlineData("foreach (Line l in lines.Values) { [|accounts[l.Sku].Seen.Clear()|]; accounts[l.Sku].Seen.Add(l.Id); }")]
    [InlineData("foreach (Line l in lines.Values) { [|stock[l.Sku] -= l.Count|]; l.Fill(); if (stock[l.Sku] <= 0) tags.Add(l.Sku); }")]
    [InlineData("foreach (Line l in lines.Values) { if (stock[l.Sku] < l.Count) throw new InvalidOperationException(); else [|stock[l.Sku] -= l.Count|]; }")]
    [InlineData("foreach (Line l in lines.Values) if (stock[l.Sku] >= l.Count) [|stock[l.Sku] -= l.Count|]; else stock[l.Sku] = 0;")]
    [InlineData("foreach (Line l in lines.Values) if (stock[l.Sku] > 0) [|stock[l.Sku]--|];")]
    [InlineData("foreach (Line l in lines.Values) if ([|seats.Add(l.Seat)|]) { count++; byNumber.Remove(l.Seat); }")]
    [InlineData("foreach (Line l in lines.Values) if ([|seats.Remove(l.Id)|]) l.Got = 1;")]
    [InlineData("foreach (Line l in lines.Values) if (![|stock.TryAdd(l.Sku, l.Count)|]) stock[l.Sku] += l.Count;")]
    [InlineData("foreach (Line l in lines.Values) { if (![|seats.Add(l.Seat)|]) throw new InvalidOperationException(); else l.Got = 1; }")]
    [InlineData("var best = new PriorityQueue<Line, int>(); foreach (var (id, l) in lines) { [|best.Enqueue(l, id)|]; best.Enqueue(l, l.Id); } count = best.Dequeue().Got;")]
    [InlineData("var best = new PriorityQueue<int, int>(); foreach (int left in stock.Values) [|best.Enqueue(left, left)|]; count = best.Dequeue();")]
    [InlineData("foreach (string tag in tags) if (tag.Length > name.Length || (tag.Length == name.Length && string.CompareOrdinal(tag, name) < 0)) [|name = tag|];")]
    [InlineData("[|orders.Values.FirstOrDefault(o => o.Amount > 0 && name == o.Id)|]?.Grow();")]
    [InlineData("foreach (var sum in lines.Values.GroupBy(l => l.Sku).Select(same => (Sku: same.Key, Count: same.Sum(l => l.Count)))) if (stock[sum.Sku] >= sum.Count) [|stock[sum.Sku] -= sum.Count|];")]
    [InlineData("foreach (Line l in lines.Values) if ([|tags.Add(l.Sku)|]) { var made = new Account(); made.Balance = 10; accounts[l.Sku] = made; }")]
    [InlineData("foreach (Line l in lines.Values) { int some = Math.Min(stock[l.Sku], l.Count); [|stock[l.Sku] -= some|]; l.Got = 1; }")]
    [InlineData("var due = new PriorityQueue<Line, int>(); foreach (Line l in lines.Values) [|due.Enqueue(l, l.Count)|]; while (due.TryDequeue(out Line? next, out _)) next.Fill();")]
    [InlineData("foreach (Line l in lines.Values) if (stock[l.Sku] > 0) [|stock[l.Sku] += l.Count|];")]
    [InlineData("var open = new PriorityQueue<Line, int>(); while (count < 3) { foreach (Line l in lines.Values) [|open.Enqueue(l, l.Count)|]; count++; } count = open.Dequeue().Count;")]
    public Task Items_ThatMayMeet_AreFlagged(string body) => Shop.FlagsAsync("DIKE0005", Command(body));

    [SampledTheory]
    [InlineData("foreach (Line l in lines.Values) l.Log.Add(l.Count);")]
    [InlineData("foreach (var (sku, left) in stock) bySku[sku].Add(left);")]
    [InlineData("foreach (var entry in stock) bySku[entry.Key].Add(entry.Value);")]
    [InlineData("foreach (Line l in lines.Values) if (stock[l.Sku] < l.Count) stock[l.Sku] = l.Count;")]
    [InlineData("foreach (Line l in lines.Values) if (accounts[l.Sku].Limit >= l.Count) accounts[l.Sku].Balance -= l.Count;")]
    [InlineData("foreach ((var sku, var left) in stock) bySku[sku].Add(left);")]
    public Task NearMiss_IsQuiet(string body) => Shop.IsQuietAsync(Command(body));

    [Fact]
    public Task Index_ThatARestoreRebuildsInHashOrder_IsFlagged() =>
        Shop.FlagsAsync("DIKE0005", State + "[Transient] readonly Dictionary<string, List<int>> index = []; void OnRestored() { foreach (Line l in lines.Values) [|index[l.Sku].Add(l.Id)|]; }");

    private static string Command(string body) => $"{State}[Command] public void A() {{ {body} }}";
}
