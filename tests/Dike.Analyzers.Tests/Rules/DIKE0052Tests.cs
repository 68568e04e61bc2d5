using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0052Tests
{
    [Theory]
    [InlineData("[Query] public int A() => [|++count|];")]
    [InlineData("[Query] public int A() => [|waiting.Dequeue()|].Amount;")]
    [InlineData("""[Query] public int A() { [|stock["a"] = 1|]; [|slots[^1] = 2|]; [|corner.X = 3|]; [|corner.Move()|]; current?[|.Notes.Clear()|]; return 0; }""")]
    [InlineData("[Query] public int A() { [|Array.Sort(slots)|]; [|slots.AsSpan().Fill(0)|]; [|numbers.CopyTo(slots)|]; return 0; }")]
    [InlineData("[Query] public int A() => [|One()|]; private int One() => Two(); private int Two() => Three(current); private static int Three(Order o) { o.Grow(); return 1; }")]
    [InlineData("[Query] public int A() { foreach (var (id, order) in orders) [|order.Amount = 0|]; return 0; }")]
    [InlineData("[Query] public int A(string id) => orders.TryGetValue(id, out Order? order) ? [|order.Amount++|] : 0;")]
    [InlineData("[Query] public int A() { foreach (Order order in open.Where(o => o.Amount > 0).OrderBy(o => o.Amount).ToList()) [|order.Grow()|]; return 0; }")]
    [InlineData("""[Query] public int A() { open.ForEach(o => [|o.Notes.Add("a")|]); open.ForEach([|Bump|]); return 0; } private static void Bump(Order o) => o.Amount++;""")]
    [InlineData("""[Query] public int A() => [|Find("a").Amount++|]; private Order Find(string id) => orders[id];""")]
    [InlineData("""[Query] public int A() => TryFind(out Order? o) ? [|o!.Amount++|] : 0; private bool TryFind(out Order? found) => orders.TryGetValue("a", out found);""")]
    [InlineData("[Query] public int A() { if (current is { Notes: var notes }) [|notes.Clear()|]; return 0; }")]
    [InlineData("[Query] public int A() { ref int n = ref slots[0]; [|n++|]; [|Bump(ref count)|]; return 0; } private static void Bump(ref int n) => n++;")]
    [InlineData("[Query] public int A() { Clear([.. numbers]); [|Clear(numbers)|]; return 0; } private static void Clear(List<int> list) => list.Clear();")]
    [InlineData("[Query] public int A() { [|First(open.ToList())|]; return 0; } private static void First(List<Order> list) => list[0].Amount = 0;")]
    [InlineData("[Query] public int A() { [|new Editor(current).Edit()|]; return 0; } private class Editor(Order order) { public void Edit() => order.Amount++; }")]
    [InlineData("[Query] public int A() { With(o => [|o.Amount++|]); return 0; } private void With(Action<Order> edit) => edit(current);")]
    [InlineData("[Query] public int A() { Order o = current; [|Local()|]; return 0; void Local() => o.Amount++; }")]
    [InlineData("""[Query] public string A() => [|Lazy|]; private string? Lazy => field ??= "a";""")]
    [InlineData("[Transient] private readonly Dictionary<int, Order> index = []; [Query] public int A() => [|index[1].Amount++|];")]
    [InlineData("[Query] public int A() => [|Trusted()|]; [Deterministic] private int Trusted() => count++;")]
    [InlineData("[Query] public int A() { var todo = new Stack<Order>(); todo.Push(current); return [|todo.Pop().Amount++|]; }")]
    [InlineData("[Query] public int A() => Book(dryRun: true) + [|Book(dryRun: false)|]; private int Book(bool dryRun) { if (dryRun) return count; return ++count; }")]
    [InlineData("[Query] public int A() { [|numbers.Reverse()|]; [|slots.AsSpan().Reverse()|]; return 0; }")]
    [InlineData("[Query] public int A() => [|System.Runtime.CompilerServices.Unsafe.Add(ref slots[0], 1)++|];")]
    [InlineData("""public class Shown { public int N; public override string ToString() => N++ > 0 ? "a" : "b"; } Shown shown = new(); [Query] public string A() => $"{[|shown|]}";""")]
    [InlineData("""public class Shown { public int N; public override string ToString() => N++ > 0 ? "a" : "b"; } Shown shown = new(); record Box(Shown It); [Query] public string A() => [|new Box(shown).ToString()|];""")]
    [InlineData("public class Pair { public int N; public void Deconstruct(out int a, out int b) => a = b = N++; } Pair pair = new(); [Query] public int A() { [|var (a, b) = pair|]; return a; }")]
    [InlineData("public class Pair { public int N; public void Deconstruct(out int a, out int b) => a = b = N++; } Pair pair = new(); [Query] public bool A() => pair is [|(1, 1)|];")]
    [InlineData("public class Pair { public int N; public void Deconstruct(out int a, out int b) => a = b = N++; } List<Pair> all = []; [Query] public int A() { foreach ([|var (a, b)|] in all) { } return 0; }")]
    [InlineData("[Query] public int A() { using var [|scope = new Scope(current)|]; return 0; } readonly struct Scope(Order o) : IDisposable { public void Dispose() => o.Grow(); }")]
    [InlineData("public class Bag { public List<int> All = []; public IEnumerator<int> GetEnumerator() { All.Sort(); return All.GetEnumerator(); } } Bag bag = new(); "
        + "[Query] public int A() { foreach (int n in [|bag|]) { } return 0; }")]
    [InlineData("enum Mode { Try, Do } [Query] public int A() => Book(Mode.Try) + [|Book(Mode.Do)|]; int Book(Mode mode) => mode == Mode.Do ? ++count : 0;")]
    [InlineData("sealed class Ticket { public int N; public int Next => ++N; } readonly Ticket ticket = new(); [Query] public bool A() => ticket is { [|Next|]: > 0 };")]
    [InlineData("sealed class Bag(List<int> all) { public List<int> All = all; public static Bag operator |(Bag? a, Bag b) => a ?? b; } readonly Bag bag = new([]); [Query] public int A() { [|(null | bag).All.Add(1)|]; return 0; }")]
    [InlineData("sealed class Bag(List<int> all) { public List<int> All = all; public static implicit operator List<int>(Bag a) => a.All; } readonly Bag bag = new([]); [Query] public int A() { List<int> all = bag; [|all.Add(1)|]; return 0; }")]
    [InlineData("sealed class Bag(List<int> all) { public List<int> All = all; public static explicit operator int(Bag a) { a.All.Sort(); return 0; } } readonly Bag bag = new([]); [Query] public int A() => [|(int)bag|];")]
    [InlineData("[Query] public int A() { List<Order>? some = count > 0 ? [] : null; some?.Add(current); [|some![0].Amount++|]; return 0; }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0052", members);

    [Theory]
    [InlineData("[Query] public List<int> A() { var copy = numbers.ToList(); copy.Sort(); copy.Add(1); return copy; }")]
    [InlineData("[Query] public List<Order> A() { var copy = new List<Order>(open); copy.Reverse(); copy.RemoveAt(0); copy[0] = current; return copy; }")]
    [InlineData("[Query] public Order A() { Order o = current; o = o.Copy(); o.Grow(); o.Notes.Clear(); return o; }")]
    [InlineData("[Query] public List<Order> A() { var all = open.Select(o => o.Copy()).ToList(); all.ForEach(o => o.Grow()); return all; }")]
    [InlineData("[Query] public int A() { Point p = corner; p.X++; p.Move(); return Shift(corner); } private static int Shift(Point p) => ++p.X;")]
    [InlineData("[Query] public int A() { int[] part = slots[1..]; part[0] = 1; int[] twin = (int[])slots.Clone(); Array.Sort(twin); slots.CopyTo(twin, 0); return 0; }")]
    [InlineData("[Query] public int A() { var byAmount = new Dictionary<int, List<Order>>(); foreach (Order o in open) { byAmount.TryAdd(o.Amount, []); byAmount[o.Amount].Add(o); } "
        + "return byAmount.Count; }")]
    [InlineData("[Query] public int A() { var page = new Page { Old = numbers }; page.New.Add(1); return 0; } private class Page { public List<int> Old = [], New = []; }")]
    [InlineData("[Query] public int A() { new Draft(numbers).Add(); return 0; } private class Draft(List<int> from) { private readonly List<int> own = [.. from]; "
        + "public void Add() => own.Add(1); }")]
    [InlineData("[Query] public List<Order> A() { List<Order> found = []; Collect(found); Trim(found); return found; } void Collect(List<Order> into) => into.AddRange(open); "
        + "static void Trim(List<Order> list) => list.Clear();")]
    [InlineData("""[Query] public int A() => numbers.Append(1).Reverse().First() + name.Remove(0).Insert(0, "a").Replace('a', 'b').Length + waiting.Peek().Amount;""")]
    [InlineData("private ImmutableList<int> kept = []; [Query] public int A() { var builder = kept.ToBuilder(); builder.Add(1); return kept.Add(1).Sort().Count; }")]
    [InlineData("[Transient] private int? sum; [Transient] private readonly Dictionary<int, int> memo = []; [Query] public int A() => memo[1] = sum ??= numbers.Sum();")]
    [InlineData("[Query] public int A(List<int> given) { given.Clear(); var (mine, theirs) = (new List<int>(), numbers); mine.Add(1); return theirs.Count; }")]
    [InlineData("[Query] public int A() { var todo = new Stack<Order>(open); int n = 0; while (todo.TryPop(out Order? o)) n += o.Amount; return n; }")]
    [InlineData("[Query] public int A() { var groups = open.GroupBy(o => o.Amount).ToDictionary(g => g.Key, g => g.ToList()); groups[1].Clear(); return groups.Count; }")]
    [InlineData("""[Query] public int A() => Find("a"); private int Find(string id, bool create = false) { if (create && !stock.ContainsKey(id)) stock[id] = 0; return stock[id]; }""")]
    [InlineData("private readonly SortedSet<int> ranks = []; [Query] public int A() => ranks.Reverse().First();")]
    [InlineData("[Query] public int A() => System.Runtime.CompilerServices.Unsafe.Add(ref slots[0], 1) + MemoryMarshal.CreateReadOnlySpan(ref count, 1)[0];")]
    [InlineData("""[Query] public string A() { using var own = new Scope(new Order()); return $"{new Shown(current.Copy())}"; } """
        + "class Scope(Order o) : IDisposable { public void Dispose() => o.Grow(); } class Shown(Order o) { public override string ToString() { o.Grow(); return o.Id; } }")]
    [InlineData("""public struct Once { public int N; public override string ToString() => N++ > 0 ? "a" : "b"; } private Once once; [Query] public string A() => $"{once}";""")]
    [InlineData("enum Mode { Try, Do } [Query] public int A() => Book(Mode.Try); "
        + "int Book(Mode mode) { if (mode == Mode.Do) count++; if (mode is not Mode.Try) count++; if (mode != Mode.Do) return 0; return ++count; }")]
    [InlineData("sealed class Ticket { public int N; public int Next => ++N; } [Query] public bool A() => new Ticket() is { Next: > 0 } && current is { Notes.Count: > 0 };")]
    [InlineData("sealed class Bag(List<int> all) { public List<int> All = all; public static Bag operator +(Bag a, int n) => new([.. a.All, n]); } readonly Bag bag = new([]); [Query] public int A() { (bag + 1).All.Add(2); return 0; }")]
    [InlineData("sealed class Bag(List<int> all) { public List<int> All = all; public static Bag operator |(Bag a, Bag b) => b; } readonly Bag bag = new([]); [Query] public int A() { (bag | new Bag([])).All.Add(1); return 0; }")]
    [InlineData("sealed class Bag(List<int> all) { public List<int> All = all; public static implicit operator List<int>(Bag a) => [.. a.All]; } readonly Bag bag = new([]); [Query] public int A() { List<int> all = bag; all.Add(1); return 0; }")]
    [InlineData("[Query] public int A() { List<Order>? some = count > 0 ? [] : null; some?.Add(current.Copy()); some![0].Amount++; return 0; }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);
}
