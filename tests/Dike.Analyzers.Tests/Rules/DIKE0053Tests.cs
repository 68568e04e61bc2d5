using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0053Tests
{
    [SampledTheory]
    [InlineData("[Command] public Reply<int> A(string id) { Order order = orders[id]; return Reply.From(reply => [|order|].Amount); }")]
    [InlineData("[Command] public Reply A() { var all = open.ToArray(); return Reply.Done.Then(reply => Console.WriteLine([|all|][0].Amount)); }")]
    [InlineData("[Command] public Reply<int> A() { var keys = stock.Keys; return Reply.From(reply => [|keys|].Count); }")]
    [InlineData("[Command] public Reply<int> A() { var all = All(); return Reply.From(reply => [|all|].Sum()); } private IEnumerable<int> All() { foreach (int n in numbers) yield return n; }")]
    [InlineData("[Command] public Reply<int> A() { var made = new Order(); open.Add(made); return Reply.From(reply => [|made|].Amount); }")]
    [InlineData("[Command] public Reply<int> A() { Func<int> read = () => count; return Reply.From(reply => [|read|]()); }")]
    [InlineData("[Command] public Reply A() => [|Mailed(current)|]; private static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("[Command] public Reply A() => Reply.Done.Then([|new Mail(current)|].Send); "
        + "private record Mail(Order Order) { public void Send(ReplyContext reply) => Console.WriteLine(Order.Amount); }")]
    [InlineData("[Command] public Reply<int> A() { Order o = Open(); return Reply.From(reply => [|o|].Amount); } private Order Open() { var made = new Order(); open.Add(made); return made; }")]
    [InlineData("[Command] public Reply<int> A() { var copy = new Order { Notes = current.Notes }; return Reply.From(reply => [|copy|].Notes.Count); }")]
    [InlineData("[Command] public Reply<int> A() { var o = new Order(); Track(o); return Reply.From(reply => [|o|].Amount); } void Track(Order o) => Keep(o); void Keep(Order o) => open.Add(o);")]
    [InlineData("[Command] public Reply<int> A(List<Order> all) { open.AddRange(all); return Reply.From(reply => [|all|][0].Amount); }")]
    [InlineData("[Command] public Reply<int> A(Order[] all) { foreach (Order o in all) orders[o.Id] = o; return Reply.From(reply => [|all|].Sum(o => o.Amount)); }")]
    [InlineData("[Command] public Reply<int> A() { Purge(); Order o = open[0]; return Reply.From(reply => [|o|].Amount); } void Purge() => open.RemoveAll(o => o.Amount == 0);")]
    [InlineData("[Command] public Reply A() { Order gone = open[0]; open.RemoveAt(0); return gone.Amount > 0 ? Mailed(gone) : [|Mailed(current)|]; } static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("[Command] public Reply A() { var all = open.ToList(); return Reply.Done.Then(reply => { foreach (Order o in [|all|]) Console.WriteLine(o.Amount); }); }")]
    [InlineData("[Command] public Reply<int> A() { var all = open; return Reply.From(reply => [|all|].Count); }")]
    [InlineData("[Command] public Reply<int> A(Order o) { open.RemoveAll(other => other.Id == o.Id); open.Add(o); return Reply.From(reply => [|o|].Amount); }")]
    [InlineData("[Command] public Reply<int> A(Order o) { Order old = current; current = o; return Reply.From(reply => [|o|].Amount + old.Amount); }", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public Reply<int> A(string id) { if (!orders.Remove(id) || !orders.TryGetValue(name, out Order? o)) return 0; return Reply.From(reply => [|o|].Amount); }")]
    [InlineData("[Command] public Reply A() { Order o = open[1]; open.Remove(o); open.Insert(0, o); return [|Mailed(o)|]; } static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("[Command] public Reply<int> A(string from, string to) { Order o = orders[to]; orders.Remove(from); return Reply.From(reply => [|o|].Amount); }")]
    [InlineData("[Command] public Reply<int> A(string from, string to) { if (!orders.TryGetValue(to, out Order? o) || !orders.Remove(from, out Order? gone)) return 0; return Reply.From(reply => [|o|].Amount + gone.Amount); }")]
    [InlineData("[Command] public Reply<int> A(string from, int at) { Order o = open[at], other = open.First(one => one.Id == from); open.Remove(other); return Reply.From(reply => [|o|].Amount); }")]
    [InlineData("[Command] public Reply<int> A(string from, string to) { if (orders.GetValueOrDefault(to) is not { } o) return 0; Drop(from); return Reply.From(reply => [|o|].Amount); } void Drop(string id) => orders.Remove(id);")]
    [InlineData("[Command] public Reply A(string from, string to) { Order o = orders[to]; orders.Remove(from); return [|Mailed(o)|]; } static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("[Command] public Reply A() { Order o = open[1]; Purge(); return [|Mailed(o)|]; } void Purge() => open.RemoveAt(0); static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("[Command] public Reply A() { Order old = current; current = new(); return [|Mailed(current)|]; } static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public Reply<int> A(Order o) { Reply<int> said = Reply.From(reply => [|o|].Amount); open.Add(o); return said; }")]
    [InlineData("sealed record Seen(string Name, IReadOnlyList<int> All); [Command] public Reply A() { var seen = new Seen(name, numbers); return Reply.Done.Then(_ => Console.WriteLine([|seen.All|].Count + seen.All[0])); }")]
    [InlineData("sealed record Seen(IEnumerable<int> Some); [Command] public Reply A() { Seen? seen = new(numbers.Where(n => n > 0)); return Reply.Done.Then(_ => Console.WriteLine([|seen.Some|].Sum())); }")]
    [InlineData("sealed record Seen(IReadOnlyList<int> All); List<int> waits = []; [Command] public Reply A() { waits = []; var seen = new Seen(waits); return Reply.Done.Then(_ => Console.WriteLine([|seen.All|].Count)); }", DiagnosticSeverity.Warning)]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0053", members, severity);

    [Theory]
    [InlineData("slots = [1, 2]", DiagnosticSeverity.Warning)]
    [InlineData("{ slots = [1, 2]; slots[0] = 3; }", DiagnosticSeverity.Error)]
    public Task Object_ThatCommandsOnlyReplace_IsAWarning(string change, DiagnosticSeverity severity) => Shop.FlagsAsync(
        "DIKE0053",
        $"[Command] public void Set() {{ {change}; }} [Command] public Reply<int> A() {{ int[] all = slots; return Reply.From(_ => [|all|][0]); }}",
        severity);

    [SampledTheory]
    [InlineData("[Command] public Reply<List<int>> A() => Reply.With(numbers); [Query] public Order B() => current;")]
    [InlineData("[Command] public Reply A() { int[] all = [.. numbers]; var ids = open.Select(o => o.Id).ToList(); return Reply.Done.Then(reply => Console.WriteLine(all[0] + ids[0])); }")]
    [InlineData("[Command] public Reply A() { Order copy = current.Copy(); return Reply.Done.Then(reply => Console.WriteLine(copy.Amount)); }")]
    [InlineData("[Command] public Reply A(string id) { Order order = orders[id]; return Reply.Done.Then(reply => Console.WriteLine(order.Id)); }")]
    [InlineData("[Command] public Reply A(string id) => orders.Remove(id, out Order? gone) ? Reply.Done.Then(reply => Console.WriteLine(gone.Amount)) : Reply.Done;")]
    [InlineData("[Command] public Reply A() { Order[] all = [.. open]; open.Clear(); return Reply.Done.Then(reply => Console.WriteLine(all[0].Amount)); }")]
    [InlineData("[Command] public Reply A() { Order old = current; current = new(); return Reply.Done.Then(reply => Console.WriteLine(old.Amount)); }")]
    [InlineData("private readonly List<Item> items = []; [Command] public Reply A(Item item) { items.Add(item); Item first = items[0]; "
        + """return Reply.Done.Then(reply => Console.WriteLine($"{item} {first}")); }""")]
    [InlineData("private ImmutableList<int> kept = []; [Command] public Reply<int> A() { var some = kept.Where(n => n > 0); return Reply.From(reply => some.Sum()); }")]
    [InlineData("[Command] public Reply A(List<int> given) { numbers.AddRange(given); return Reply.Done.Then(reply => Console.WriteLine(given[0])); }")]
    [InlineData("[Command] public Reply<int> A(string id) { Order o = orders[id]; Drop(o); return Reply.From(reply => o.Amount); } private void Drop(Order o) => orders.Remove(o.Id);")]
    [InlineData("[Command] public Reply<int> A(string id) { if (orders.TryGetValue(id, out Order? old)) orders.Remove(id); return Reply.From(reply => old?.Amount ?? 0); }")]
    [InlineData("""[Command] public Reply<string> A(string id) { Order? o = orders.GetValueOrDefault(id); return Reply.From(reply => o is null ? "" : "of " + o?.Id); }""")]
    [InlineData("[Command] public Reply A(string id) { Order o = orders[id]; orders.Remove(id); return Mailed(o); } static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("List<Order> due = []; [Command] public Reply A() { var all = due; due = []; return Sent(all); } static Reply Sent(List<Order> all) => Reply.Done.Then(reply => all.Clear());")]
    [InlineData("[Command] public Reply<int> A() { var all = open.Where(o => o.Amount > 0).ToList(); return Reply.From(reply => all.Count + all.Select(o => o.Id).Count()); }")]
    [InlineData("[Command] public Reply A() { var all = open.ToList(); return Reply.Done.Then(reply => { foreach (Order o in all) Console.WriteLine(o.Id); }); }")]
    [InlineData("[Command] public Reply<int> A(Order o) { Track(o); return Reply.From(reply => o.Amount); } void Track(Order o) => open.Add(o.Copy());")]
    [InlineData("[Command] public Reply<int> A(Order o) { new Note().Keep(o); return Reply.From(reply => o.Amount); } class Note { Order? of; public void Keep(Order o) => of = o; }")]
    [InlineData("[Command] public Reply<int> A(List<Order> all) { foreach (Order o in all) stock[o.Id] = o.Amount; return Reply.From(reply => all[0].Amount); }")]
    [InlineData("[Command] public Reply<int> A() { var gone = open.ToList(); open.Clear(); Order o = gone[0]; count = open.Count; return Reply.From(reply => o.Amount); }")]
    [InlineData("[Command] public Reply<int> A(string from, string to) { Order o = orders[to]; orders.Remove(from); orders.Remove(to); return Reply.From(reply => o.Amount); }")]
    [InlineData("[Command] public Reply<int> A(string id) { int at = open.FindIndex(one => one.Id == id); Order o = open[at]; open.RemoveAt(at); return Reply.From(reply => o.Amount); }")]
    [InlineData("[Command] public Reply<int> A(string id, bool hard) { Order o = orders[id]; Drop(o, hard); return Reply.From(reply => o.Amount); } void Drop(Order o, bool hard) => orders.Remove(o.Id);")]
    [InlineData("[Command] public Reply<int> A(string id, string key) { Order o = orders[id]; key = o.Id; orders.Remove(key); return Reply.From(reply => o.Amount); }")]
    [InlineData("[Command] public Reply<int> A(int least) { Order o = waiting.Peek(); if (o.Amount < least) return 0; waiting.Dequeue(); return Reply.From(reply => o.Amount); }")]
    [InlineData("[Command] public Reply<int> A() { Order o = First; open.RemoveAt(0); count = open.Count; return Reply.From(reply => o.Amount); } Order First => open[0];")]
    [InlineData("[Command] public Reply<int> A(List<Order> all) { open.AddRange(all); return Reply.From(reply => all.Count + all[0].Id.Length); }")]
    [InlineData("[Command] public Reply<int> A(Order o) { if (orders.ContainsKey(o.Id)) return Reply.From(reply => o.Amount); Track(o); return 0; } void Track(Order o) => orders[o.Id] = o;")]
    [InlineData("[Command] public Reply<int> A(Order o) => Track(o) ? 0 : Reply.From(reply => o.Amount); bool Track(Order o) => orders.TryAdd(o.Id, o);")]
    [InlineData("[Command] public Reply<int> A(Order o) { Track(o); return Reply.From(reply => o.Amount); } void Track(Order o) { o = o.Copy(); open.Add(o); }")]
    [InlineData("[Command] public Reply<int> A() { Order o = open[0]; open.Remove(o); if (o.Amount > 0) { open.Add(o); return 0; } return Reply.From(reply => o.Amount); }")]
    [InlineData("[Command] public Reply A() { Order o = open[0]; Drop(o); return Mailed(o); } void Drop(Order o) => open.Remove(o); static Reply Mailed(Order o) => Reply.Done.Then(reply => Console.WriteLine(o.Amount));")]
    [InlineData("[Command] public Reply<int> A(string id, string why) { Order o = orders[id]; Reset(why); return Reply.From(reply => o.Amount); } void Reset(string why) { orders.Clear(); name = why; }")]
    [InlineData("sealed record Seen(string Name, IReadOnlyList<int> All); [Command] public Reply A() { var seen = new Seen(name, [.. numbers]); return Reply.Done.Then(_ => Console.WriteLine(seen.All.Count)); }")]
    [InlineData("sealed record Seen(string Name, IReadOnlyList<int> All); [Command] public Reply A() { var seen = new Seen(name, numbers); return Reply.Done.Then(_ => Console.WriteLine(seen.Name + (seen.All is null))); }")]
    [InlineData("sealed record Seen(string Name, IReadOnlyList<int> All); Seen last = new(\"\", []); [Command] public Reply A() { Seen seen = last; return Reply.Done.Then(_ => Console.WriteLine(seen.All.Count)); }")]
    [InlineData("sealed record Seen(IReadOnlyList<int> All); List<int> waits = []; [Command] public Reply A() { var seen = new Seen(waits); waits = []; return Reply.Done.Then(_ => Console.WriteLine(seen.All.Count)); }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory(IsSlow = true)]
    [InlineData(
        "[Command] public Reply<int> A() { Order o = current; return Reply.From(reply => o.Amount); }",
        "[Command] public Reply<int> A() { Order o = current; var oAmountNow = o.Amount; return Reply.From(reply => oAmountNow); }")]
    [InlineData(
        "[Command] public Reply<int> A() { var all = numbers.Skip(1); return Reply.From(reply => all.Sum()); }",
        "[Command] public Reply<int> A() { var all = numbers.Skip(1); IEnumerable<int> allNow = [.. all]; return Reply.From(reply => allNow.Sum()); }")]
    [InlineData(
        "public record Box { public int N { get; set; } } Box box = new(); [Command] public Reply<Box> A() { Box b = box; return Reply.From(reply => b); }",
        "public record Box { public int N { get; set; } } Box box = new(); [Command] public Reply<Box> A() { Box b = box; Box bNow = b with { }; return Reply.From(reply => bNow); }")]
    [InlineData("[Command] public Reply A(string id) { orders.TryGetValue(id, out var o); return o is null ? Reply.Done : Reply.Done.Then(reply => Console.WriteLine(o.Amount)); }", null)]
    [InlineData("[Command] public Reply A(string id) { bool has = orders.TryGetValue(id, out var o); return has ? Reply.Done.Then(reply => Console.WriteLine(o!.Amount)) : Reply.Done; }", null)]
    [InlineData(
        "[Command] public Reply<int> A(bool b) { Order o = current; return b ? Reply.From(reply => o.Amount) : 0; }",
        "[Command] public Reply<int> A(bool b) { Order o = current; var oAmountNow = o.Amount; return b ? Reply.From(reply => oAmountNow) : 0; }")]
    [InlineData(
        "[Command] public Reply<int> A(string id) { if (!orders.TryGetValue(id, out var o)) return 0; return Reply.From(reply => o.Amount > 0 ? 1 : 2); }",
        "[Command] public Reply<int> A(string id) { if (!orders.TryGetValue(id, out var o)) return 0; var oAmountNow = o.Amount; return Reply.From(reply => oAmountNow > 0 ? 1 : 2); }")]
    [InlineData("[Command] public Reply A(string id) { var o = orders.GetValueOrDefault(id)!; return Reply.Done.Then(reply => { if (!id.StartsWith('a')) return; Console.WriteLine(o.Amount); }); }", null)]
    [InlineData("[Command] public Reply A() { var view = tags.AsReadOnly(); return Reply.Done.Then(_ => Console.WriteLine(view.Count)); }",
        "[Command] public Reply A() { var view = tags.AsReadOnly(); var viewCountNow = view.Count; return Reply.Done.Then(_ => Console.WriteLine(viewCountNow)); }")]
    [InlineData("[Command] public Reply A() { var view = tags.AsReadOnly(); return Reply.Done.Then(_ => Console.WriteLine(view.Contains(\"a\"))); }", null)]
    [InlineData("sealed record Seen(string Name, IReadOnlyList<int> All); [Command] public Reply A() { var seen = new Seen(name, numbers); return Reply.Done.Then(_ => Console.WriteLine(seen.All[0])); }",
        "sealed record Seen(string Name, IReadOnlyList<int> All); [Command] public Reply A() { var seen = new Seen(name, numbers); IReadOnlyList<int> seenAllNow = [.. seen.All]; return Reply.Done.Then(_ => Console.WriteLine(seenAllNow[0])); }")]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<CaptureFixProvider>(members, expected);
}
