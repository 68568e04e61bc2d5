namespace Dike.Generators.Tests.PlainObjects;

/// <summary>Heap layouts, capacities and object identities, which a restore can change.</summary>
internal static class LayoutCases
{
    private const string Order = "DIKE0005";
    private const string Layout = "hash collection";
    private const string Queue = "PriorityQueue<int, (int, int)>";
    private const string Pairs = "loads.Select(p => (p.Key, (p.Value, p.Key)))";
    private const string Fill = "foreach (var p in loads) q.Enqueue(p.Key, (p.Value, p.Key));";
    private const string SortedFill = "foreach (var p in loads.OrderBy(p => p.Key)) q.Enqueue(p.Key, (p.Value, p.Key));";
    private const string Rebuilt = $"[Transient] readonly {Queue} q = new(); partial void OnRestored() {{ {SortedFill} }}";
    private const string Stored = $"{Queue} q = new();";
    private const string Ring = "if (r.Count == r.Capacity) r.RemoveAt(0); r.Add(n);";
    private const string Tag = "public sealed class Tag { public int N { get; init; } } Tag? last; int hits;";

    public static Case[] All =>
    [
        Heap("HeapFromDictionary", Stored, "q.Clear();" + Fill).Refused(Order, Layout),
        Heap("HeapFromRange", Stored, $"q.Clear(); q.EnqueueRange({Pairs});").Refused(Order, Layout),
        Heap("HeapFromConstructor", Stored, $"q = new({Pairs});").Refused(Order, "OrderBy"),
        Heap("HeapFromLocal", $"{Queue}? kept;", Stored + Fill + "kept = q;").Refused(Order, Layout),
        Heap("HeapFromHelper", Stored + "void Put(int k) => q.Enqueue(k, (k % 5, k));", "foreach (int k in loads.Keys) Put(k);")
            .Refused(Order, Layout),
        Heap("HeapInEntry", $"readonly StateList<{Queue}> x = [new()];", "var q = x[0];" + Fill).Refused(Order, Layout),
        Heap("LocalHeapItems", "", Stored + Fill + "seen.AddRange(q.UnorderedItems.Select(i => i.Element));").Refused(Order, Layout),
        Heap("TransientHeapItems", Rebuilt, "q.Enqueue(1000 - n, (n % 5, 1000 - n)); foreach (var i in q.UnorderedItems) seen.Add(i.Element);")
            .Refused(Order, Layout),
        Heap("TransientHeap", Rebuilt, "q.Clear();" + SortedFill + "seen.Add(q.Peek() + q.UnorderedItems.Sum(i => i.Element));"),
        Heap("LocalHeap", "", Stored + SortedFill + "seen.Add(q.Dequeue());"),
        Heap("HeapFromSorted", Stored, $"q.Clear(); q.EnqueueRange({Pairs}.OrderBy(p => p.Key)); seen.Add(q.Peek());"),
        new("HeapFromStateDictionary", Stored + "readonly StateDictionary<int, int> loads = [];", "loads[9 - n] = n % 5;" + Fill, "q.Peek()"),
        Heap("StoredHeapTies", Stored,
            "for (int i = 0; i < 9; i++) q.Enqueue(n * 9 + i, (i % 2, 0)); seen.Add(q.Dequeue()); seen.Add(q.UnorderedItems.Last().Element);"),
        new Case("CapacityInEntry", "readonly StateList<List<int>> x = [];", "if (n == 0) x.Add(new(3)); var r = x[0];" + Ring, "All(x[0])")
            .Refused("DIKE0042", "capacity"),
        new Case("CapacityInField", "List<int>? r;", "r ??= new(3);" + Ring, "All(r!)").Refused("DIKE0042", "capacity"),
        new("CapacityFromInitializer", "readonly List<int> r = new(3);", Ring, "All(r)"),
        new("CapacityOfLocal", "int x;", "var r = new List<int>(n); x = r.Capacity;", "x"),
        new("CapacityTuned", "readonly List<int> r = [];", "r.Capacity += 2; r.Add(n); if (r.Capacity > 2 * r.Count) r.TrimExcess();", "All(r)"),
        new Case("IdentityInList", Tag + "readonly StateList<Tag> x = [];", "if (x.Contains(last!)) hits++; x.Add(last = new());", "hits")
            .Refused("DIKE0063", ""),
        new Case("IdentityInQueue", Tag + "readonly StateQueue<Tag> x = [];", "if (n == 0) x.Enqueue(last = new()); if (x.Peek() == last) hits++;",
            "hits").Refused("DIKE0063", ""),
        new Case("IdentityInDictionary", Tag + "readonly StateDictionary<int, Tag> x = [];",
            "if (x.ContainsValue(last!)) hits++; x[n] = last = new();", "hits").Refused("DIKE0063", ""),
        new("IdentityInOneCommand", "readonly StateList<List<int>> x = [[9]];", "x.Add([n]); x.Remove(x.First());", "All(x[0])"),
    ];

    private static Case Heap(string name, string members, string step) => new(
        name, "readonly Dictionary<int, int> loads = []; readonly List<int> seen = [];" + members, "loads[1000 - n] = n % 5;" + step, "All(seen)");
}
