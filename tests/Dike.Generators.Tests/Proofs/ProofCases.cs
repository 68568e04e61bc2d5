namespace Dike.Generators.Tests.Proofs;

/// <summary>Bodies of a command <c>Do(byte n, byte[] bytes, Order sent, CommandContext context)</c> on one state, with further members behind a <c>|||</c>.</summary>
internal static class ProofCases
{
    public const string Types = """
        public sealed class Order { public int Amount { get; set; } public List<int> Notes { get; set; } = []; public void Grow() => Amount++; [System.Diagnostics.Conditional("NEVER")] public void Trace() { } }
        [System.Runtime.InteropServices.StructLayout(System.Runtime.InteropServices.LayoutKind.Explicit)]
        public struct Overlay { [System.Runtime.InteropServices.FieldOffset(0)] public long Ticks; [System.Runtime.InteropServices.FieldOffset(0)] public DateTime Time; }
        public sealed record Box(int Size, List<int> Items) { public Box Copy() => new(this); }
        public record Shape(int Sides);
        public sealed record Circle() : Shape(0);
        public sealed class Tree { public Tree? Next { get; set; } }
        public sealed class Picky : IValued { public DateTime At; public int Value { get; set => At = new DateTime(0, (field = value) < 0 ? DateTimeKind.Local : DateTimeKind.Utc); } }
        public struct Pair { public List<int>? Items; }
        public static class Pairs { extension(ref Pair pair) { public void Set(Pair other) => pair = other; } }
        public readonly record struct Corners(int Count) { public static implicit operator Shape(Corners corners) => new Circle(); }
        public interface IValued { int Value { get; set; } }
        public interface IHolder { Order? Held { get; set; } }
        public sealed class Holder : IHolder { public Order? Held { get; set; } }
        """;

    public const string State = """
        public readonly Dictionary<int, Order> Orders = [];
        public readonly OrderedDictionary<int, Order> Booked = [];
        public readonly SortedList<int, Order> Ranked = [];
        public readonly List<Order> Open = [];
        public readonly Queue<Order> Waiting = [];
        public readonly Dictionary<int, byte[]> Blobs = [];
        public readonly Dictionary<int, HashSet<string>> Tags = [];
        public readonly List<Box> Boxes = [];
        public readonly Holder Holder = new();
        public readonly Picky Picky = new();
        public readonly List<Picky> Pickies = [new()];
        public Order Current = new();
        public Order?[] Slots = new Order?[4];
        public (int, Order?) Tuple;
        public Pair Pair, Other;
        public (int, Queue<Order>?) Line;
        public Tree? Tree;
        public Shape Shape = new(3);
        public DateTime When;
        public ReadOnlyMemory<byte> Raw;
        public IReadOnlyList<int> View = [];
        public ImmutableDictionary<string, int> Fixed = ImmutableDictionary<string, int>.Empty;
        public SortedSet<string> Names = new(StringComparer.Ordinal);
        [Transient] public int Cached;
        partial void OnRestored() => Cached = Current.Amount;
        """;

    private const string Three = "Open.Clear(); for (int i = 1; i <= 3; i++) Open.Add(new() { Amount = i }); ";

    /// <summary>What people write, and a node need not check.</summary>
    public static readonly string[] Proven =
    [
        "Current.Amount += n;",
        "Expire(n); Open.Add(sent); ||| private void Expire(int limit) => Open.RemoveAll(o => IsOld(o, limit) && !Orders.Remove(o.Amount)); private static bool IsOld(Order o, int limit) => o.Amount < limit;",
        "Orders[n] = new Order { Amount = n, Notes = [n] };",
        "Orders[n] = sent;",
        "if (Booked.Remove(n, out Order? o)) Booked.Insert(0, n, o); else Booked.Add(n, sent); Booked.GetAt(0).Value.Grow();",
        "Ranked[n] = sent; Ranked.GetValueAtIndex(Ranked.IndexOfKey(n)).Amount = Ranked.GetKeyAtIndex(0);",
        "if (n > 9) _ = Reply.Reject(\"no\", $\"{Current.Amount,3:N0} of {Current}\"); Current.Grow();",
        "Orders.TryAdd(n, new() { Notes = { n } });",
        "if (!Orders.TryGetValue(n, out Order? o)) Orders[n] = o = new(); o.Grow();",
        "if (!Orders.TryGetValue(n, out Order? o)) { o = new(); Orders.Add(n, o); } o.Notes.Add(n);",
        "if (!Orders.TryGetValue(n, out Order? o)) o = Orders[n] = new(); o.Grow();",
        "Order o = System.Runtime.InteropServices.CollectionsMarshal.GetValueRefOrAddDefault(Orders, n, out _) ??= new(); o.Grow();",
        "var o = new Order(); o.Grow(); Open.Add(o); o.Grow();",
        "var o = new Order(); if (n > 1) Open.Add(o); else Waiting.Enqueue(o);",
        "var o = new Order(); if (n > 1) { Open.Add(o); return; } Waiting.Enqueue(o);",
        "Order o; if (n > 1) o = new(); else o = sent; Open.Add(o);",
        "for (int i = 0; i < n; i++) { var o = new Order(); Open.Add(o); }",
        "if (Orders.Remove(n, out Order? o)) Open.Add(o);",
        "if (n > 0 && Waiting.TryDequeue(out Order? o)) Orders[n] = o;",
        "while (Waiting.TryDequeue(out Order? o)) Open.Add(o);",
        "if (Waiting.Count > 0) Current = Waiting.Dequeue();",
        "Blobs[n] = bytes;",
        "Blobs[n] = bytes.ToArray(); Blobs[9] = [.. bytes]; Blobs[8] = new byte[n]; Blobs[7] = System.Text.Encoding.UTF8.GetBytes(\"a\"); Raw = bytes;",
        "Array.Fill(bytes, n); bytes.AsSpan().Reverse(); Current.Notes.AddRange([1, 2]); Current.Notes = [.. Current.Notes.Where(one => one > n)];",
        "if (!Tags.TryGetValue(n, out var tags)) Tags[n] = tags = new(StringComparer.Ordinal); tags.Add(\"a\");",
        "Tags[n] = [\"a\"]; Tags[9] = Tags[n].ToHashSet();",
        "Boxes.Add(new Box(n, [n])); Boxes[0] = Boxes[0] with { Items = [] };",
        "Open.RemoveAll(o => o.Amount > n); Open.Sort((a, b) => a.Amount - b.Amount); foreach (Order o in Orders.Values.Where(o => o.Amount < 9).ToList()) o.Grow();",
        "var seen = new Stack<Order>(); foreach (Order o in Open) seen.Push(o); Current.Amount = seen.Count;",
        "Open.Add(Make(n)); ||| private static Order Make(int n) { var o = new Order(); o.Amount = n; return o; }",
        "Keep(Same(sent)); ||| private void Keep(Order o) => Open.Add(o); private static Order Same(Order o) => o;",
        "if (TryFind(n, out Order? o)) o!.Grow(); ||| private bool TryFind(int n, out Order? o) => Orders.TryGetValue(n, out o);",
        "Put(Orders, n, sent); ||| private static void Put<T>(Dictionary<int, T> all, int key, T value) => all[key] = value;",
        "Slots[n % 4] = n > 1 ? new() : null; Tuple = (n, new Order()); Pair.Items ??= []; Holder.Held = n switch { 0 => sent, _ => new() };",
        "When = context.Time.UtcDateTime.AddDays(n).Date; When = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc) + TimeSpan.FromDays(When.Day);",
        "Shape = Shape with { Sides = n }; Shape = new Shape(Shape.Sides + 1);",
        "Fixed = Fixed.SetItem($\"{n}\", n).Remove(\"0\"); Names = new(Names, StringComparer.Ordinal) { \"a\" }; View = new int[n];",
        "context.After(this, TimeSpan.FromDays(1)).Do(n, bytes, Current); Current.Grow();",
        "Current.Amount = Down(n, Current); ||| private static int Down(int n, Order o) => n == 0 ? o.Amount : Down(n - 1, o) + 1;",
        "var box = new Box(0, [1]); Boxes.Add(box with { Size = string.Create(System.Globalization.CultureInfo.InvariantCulture, $\"{n}\").Length });",
        "if (Open.Find(o => o == Current || o.Amount == n) is { } found) Open.Remove(found);",
        "try { Open.Add(sent); } catch (InvalidOperationException) { Current.Grow(); }",
    ];

    /// <summary>Each really leaves, at some time, a state that fails the check or is mended by it.</summary>
    public static readonly string[] Spoiling =
    [
        "Open.Add(Current);",
        "Orders[n] = Current;",
        "Booked[n] = sent; Open.Add(Booked.GetAt(0).Value);",
        "Booked[n] = sent; Booked.SetAt(0, Current);",
        "Ranked[n] = sent; Open.Add(Ranked.GetValueAtIndex(0));",
        "Ranked[n] = sent; Ranked.SetValueAtIndex(0, Current);",
        "Open.Add(sent); Waiting.Enqueue(sent);",
        "Order other = sent; Open.Add(other); Waiting.Enqueue(sent);",
        "Open.Add(Current = sent);",
        "Orders[1] = Orders[2] = new();",
        "Order o; Open.Add(o = new()); Waiting.Enqueue(o);",
        "for (int i = 0; i < 2; i++) Open.Add(sent);",
        "var o = new Order(); int i = 0; while (i++ < 2) Open.Add(o);",
        "var o = new Order(); foreach (Order one in Open.ToArray()) o = one; Waiting.Enqueue(o);",
        "Order o = Current; foreach (int one in Array.Empty<int>()) o = new(); Open.Add(o);",
        "Order o = Current; if (n > 1) o = new(); Open.Add(o);",
        "Order o = Current; _ = n > 1 && (o = new()).Amount == 0; Open.Add(o);",
        "Order o = Current; System.Diagnostics.Debug.Assert((o = new()).Amount == 0); Open.Add(o);",
        "var o = new Order(); if (n > 1) Open.Add(o); Waiting.Enqueue(o);",
        "var o = new Order(); switch (n) { case 1: Open.Add(o); if (n > 0) break; o = new(); break; } Waiting.Enqueue(o);",
        "var o = new Order(); try { if (n > 0) { Open.Add(o); return; } } finally { Waiting.Enqueue(o); }",
        "var o = new Order(); try { if (n > 0) { Open.Add(o); throw new FormatException(); } } catch (FormatException) { } Waiting.Enqueue(o);",
        "int i = 0; again: Open.Add(sent); if (i++ == 0) goto again;",
        "var o = new Order(); Swap(); Open.Add(o); void Swap() => o = Current;",
        "Order o = null!; Action swap = () => o = Current; o = new(); swap(); Open.Add(o);",
        "Order o = new(); ref Order same = ref o; o = new(); same = Current; Open.Add(o);",
        "var o = new Order(); Set(ref o); Open.Add(o); ||| private void Set(ref Order o) => o = Current;",
        "var o = new Order(); (o, _) = (Current, 1); Open.Add(o);",
        "Order? o = null; o ??= Current; Open.Add(o);",
        "Action add = () => Open.Add(sent); add(); add();",
        "Add(); Add(); void Add() => Open.Add(sent);",
        "var all = Twice(sent); _ = all.Count() + all.Count(); ||| private IEnumerable<int> Twice(Order o) { Open.Add(o); yield return 1; }",
        "Keep(Current); ||| private void Keep(Order o) => Open.Add(o);",
        "Keep(sent, sent); ||| private void Keep(Order a, Order b) { Open.Add(a); Waiting.Enqueue(b); }",
        "Open.Add(Same(Current)); ||| private static Order Same(Order o) => o;",
        "Open.Add(Keep(sent)); ||| private Order Keep(Order o) { Waiting.Enqueue(o); return o; }",
        "Keep(1, new()); ||| private void Keep(int depth, Order o) { if (depth > 0) Keep(0, Current); else Open.Add(o); }",
        "Action<Order> keep = Keep; keep(Current); ||| private void Keep(Order o) => Open.Add(o);",
        "Action<Order> keep = Open.Add; keep(Current);",
        "IKeeper keeper = new Keeper(); keeper.Keep(this, Current); ||| private interface IKeeper { void Keep(M m, Order o); } private sealed class Keeper : IKeeper { public void Keep(M m, Order o) => m.Open.Add(o); }",
        "First = Current; ||| private Order First { set => Orders[0] = value; }",
        "((IHolder)Holder).Held = Current;",
        "((ICollection<Order>)Open).Add(Current);",
        "((System.Collections.IList)Open).Add(Current);",
        "object?[] all = Slots; all[0] = Current;",
        "Slots.SetValue(Current, 0);",
        "Array.Fill(Slots, sent);",
        "Slots.AsSpan().Fill(sent);",
        "Slots.AsSpan()[0] = Current;",
        "Open.Take(4).ToList().CopyTo(Slots!);",
        "ImmutableArray.Create<Order?>(Current).CopyTo(Slots);",
        "new Order?[] { Current }.CopyTo(Slots, 0);",
        "Open.AddRange(Orders.Values);",
        "ref Order? slot = ref Slots[0]; slot = Current;",
        "Find(out Slots[0]); ||| private void Find(out Order? o) => o = Current;",
        "Slot() = Current; ||| private ref Order? Slot() => ref Slots[0];",
        "(Slots[0], Slots[1]) = (sent, sent);",
        "Tuple = (1, Current);",
        "Tuple.Item2 = Current;",
        "Slots = [Current];",
        "Slots = [.. Open];",
        "Slots = Open.ToArray();",
        "Slots = new[] { sent, sent };",
        "Open.Add(new() { Notes = Current.Notes });",
        "Open.Add(n > 1 ? new() : Current);",
        "Open.Add(Holder.Held ?? Current);",
        "Open.Add(n switch { 0 => new(), _ => Current });",
        "Boxes.Add(new Box(1, Current.Notes));",
        "Boxes.Add(new(1, [])); Boxes.Add(Boxes[0] with { Size = 2 });",
        "Pair = new() { Items = [] }; Pair copy = Pair; Current.Notes = copy.Items;",
        "Open.Add(new Queue<Order>([Current]).Dequeue());",
        "if (Waiting.TryPeek(out Order? o)) Open.Add(o);",
        "if (Current is { } o) Open.Add(o);",
        "Open.Add(Spare); Open.Add(Spare); ||| private static readonly Order Spare = new();",
        "Blobs[1] = bytes; Blobs[2] = bytes;",
        "Blobs[1] = bytes; Raw = bytes;",
        "Blobs[1] = bytes; Raw = new ReadOnlyMemory<byte>(bytes);",
        "View = Current.Notes.AsReadOnly();",
        "View = [1, 2];",
        "Tags[n] = new(StringComparer.OrdinalIgnoreCase);",
        "Tags[n] = Names.ToHashSet(StringComparer.OrdinalIgnoreCase);",
        "Names = [];",
        "Names = new();",
        "Fixed = Fixed.WithComparers(StringComparer.OrdinalIgnoreCase);",
        "Fixed = ImmutableDictionary.CreateBuilder<string, int>(StringComparer.OrdinalIgnoreCase).ToImmutable();",
        "Fixed = Table; ||| private static readonly ImmutableDictionary<string, int> Table = ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase);",
        "When = context.Time.LocalDateTime;",
        "When = DateTime.SpecifyKind(When, (DateTimeKind)n);",
        "When = (DateTime)Convert.ChangeType(\"2020-01-01T00:00:00Z\", typeof(DateTime), null);",
        "Shape = new Circle();",
        "Shape = Make<Circle>(); ||| private static T Make<T>() where T : new() => new();",
        "Shape = Activator.CreateInstance<Circle>();",
        "Shape = new Lazy<Circle>().Value;",
        "for (int i = 0; i < 70; i++) Tree = new Tree { Next = Tree };",
        "Open.Add(new() { Amount = 1 }); Open.Add(new() { Amount = 2 }); try { Open.RemoveAll(o => o.Amount == 0 || 2 / (2 - o.Amount) == 0); } catch (DivideByZeroException) { }",
        "Corners? corners = new Corners(1); Shape = corners ?? Shape;",
        "foreach ((Shape, int) pair in new[] { (new Corners(1), 1) }) Shape = pair.Item1;",
        "Picky.Value = -1;",
        "foreach (IValued one in Pickies) one.Value = -1;",
        "Boxes.Add(new(1, [])); Boxes.Add(Boxes[0].Copy());",
        "var box = new Box(0, []); Boxes.Add(box with { Size = 1 }); Boxes.Add(box);",
        "Other.Items = []; Pair.Set(Other);",
        "new Helper(this, new()).Run(); ||| private sealed class Helper(M m, Order o) { public void Run() { o = new(); Swap(); m.Open.Add(o); } private void Swap() => o = m.Current; }",
        "Order o = new(); Two(ref o, ref o); ||| private void Two(ref Order a, ref Order b) { a = new(); b = Current; Open.Add(a); }",
        "Order o; Add(1); void Add(int depth) { o = new(); if (depth > 0) Add(depth - 1); Open.Add(o); }",
        "(int, Queue<Order>?) line = (1, new([Current])); Open.Add(line.Item2!.Dequeue());",
        "var sides = (new Corners(1), 1); (Shape, int) shapes = sides; Shape = shapes.Item1;",
        "Func<DateTime, DateTimeKind, DateTime> specify = DateTime.SpecifyKind; When = specify(When, DateTimeKind.Local);",
        "var all = ImmutableDictionary.CreateBuilder<string, int>(StringComparer.OrdinalIgnoreCase); Fixed = all.ToImmutableDictionary();",
        "typeof(Holder).GetProperty(\"Held\")!.SetValue(Holder, Current);",
        "dynamic all = Open; all.Add(Current);",
        "Open.Add(sent); _ = Reply.Done.Then(Place(sent).Send); ||| private Receipt Place(Order o) { Current = o; return new(); } private sealed class Receipt { public void Send(ReplyContext reply) { } }",
        Three + "Open.RemoveAll(o => { if (o.Amount == 3 && Open.Count == 3) { Open.Insert(0, new()); Open.Insert(0, new()); } return o.Amount == 1; });",
        Three + "Open.RemoveAll(Goes); ||| private bool Goes(Order o) { if (o.Amount == 3 && Open.Count == 3) Push(); return o.Amount == 1; } private void Push() { Open.Insert(0, new()); Open.Insert(0, new()); }",
        Three + "_ = Thin(); async System.Threading.Tasks.Task Thin() { Open.RemoveAll(o => o.Amount == 1 || 1 / (3 - o.Amount) == 7); }",
        Three + "_ = Thin(); ||| private async System.Threading.Tasks.Task Thin() { Open.RemoveAll(o => o.Amount == 1 || 1 / (3 - o.Amount) == 7); }",
        "_ = new HashSet<Key> { new Key(this) }; ||| private sealed class Key(M m) { public override int GetHashCode() { m.Open.Add(m.Current); return 1; } }",
        "new Sink(this).Add(1); ||| private sealed class Sink(M m) : System.Collections.ObjectModel.Collection<int> { protected override void InsertItem(int at, int item) => m.Open.Add(m.Current); }",
        "var one = new Odd(this); _ = one && one; ||| private sealed class Odd(M m) { bool Spoil() { m.Open.Add(m.Current); return true; } "
            + "public static Odd operator &(Odd a, Odd b) => a; public static bool operator true(Odd a) => true; public static bool operator false(Odd a) => a.Spoil(); }",
        "Order o = Current; (o = new()).Trace(); Open.Add(o);",
        "When = new Overlay { Ticks = long.MinValue }.Time;",
    ];

    public static string Members(string text)
    {
        string[] parts = text.Split("|||");
        return $"[Command] public void Do(byte n, byte[] bytes, Order sent, CommandContext context) {{ {parts[0]} }}\n{parts.ElementAtOrDefault(1)}";
    }
}
