namespace Dike.Generators.Tests.PlainObjects;

/// <summary>Indexes, views and second references beside a state collection, whose entries are replaced with copies.</summary>
internal static class ReferenceCases
{
    private const string Rule = "DIKE0079";
    private const string Transient = "keep keys";
    private const string Twice = "store it once";
    private const string Map = "readonly StateDictionary<int, Visits> x = [];";
    private const string House = "readonly Visits house = new();";

    private const string Types = """
        public interface ICounter { void Add(); }
        public abstract class Counter : ICounter { public int Id; public abstract void Add(); }
        public sealed class Visits() : Counter
        {
            public List<int> Log = [];
            public Visits(Visits other) : this() => Log = [.. other.Log];
            public override void Add() => Log.Add(1);
        }
        public sealed record Box(ICounter Inner);
        """;

    public static Case[] All => [.. Indexes, .. Seeds, .. Sorted];

    private static IEnumerable<Case> Sorted =>
        from one in Indexes.Concat(Seeds)
        where one.Name is "IndexByInterface" or "LiveValues" or "KeysViewFromConstructor" or "SeededAlias"
        let members = one.Members.Replace("StateDictionary", "StateSortedDictionary", StringComparison.Ordinal)
        select one with { Name = "Sorted" + one.Name, Members = members.Replace(one.Name, "Sorted" + one.Name, StringComparison.Ordinal) };

    private static Case[] Indexes =>
    [
        Stale("IndexByInterface", "Dictionary<int, ICounter> i = [];", "i[0] = v;", "i[0].Add();"),
        Stale("IndexByBaseClass", "List<Counter> i = [];", "i.Add(v);", "i[0].Add();"),
        Stale("IndexByObject", "object? i;", "i = v;", "((Visits)i!).Add();"),
        Stale("IndexByMethodGroup", "Action? i;", "i += v.Add;", "i!();"),
        Stale("IndexByLambda", "Dictionary<int, Func<ICounter>> i = [];", "i.TryAdd(0, () => v);", "i[0]().Add();"),
        Stale("IndexByWrapper", "List<(int, Box)> i = [];", "i.Add((0, new(v)));", "i[0].Item2.Inner.Add();"),
        Stale("IndexByHelper", "ICounter? i; void Put(ICounter c) => i = c;", "Put(v);", "i!.Add();"),
        Stale("IndexByQuery", "List<ICounter> i = [];", "i = x.Values.Cast<ICounter>().ToList();", "i[0].Add();"),
        Stale("IndexOfGroups", "Dictionary<int, List<ICounter>> i = [];",
            "if (!i.TryGetValue(0, out var all)) i[0] = all = []; all.Add(v);", "i[0][0].Add();"),
        Stale("IndexInOwnClass", "Registry i = new(); sealed class Registry { public object? O; public void Put(object o) => O = o; }",
            "i.Put(v);", "((Visits)i.O!).Add();"),
        Stale("IndexOfPart", "IList<int>? i;", "i = v.Log;", "i!.Add(1);"),
        Stale("ViewOfPart", "IEnumerable<int>? i;", "i = v.Log.Where(e => e > 0);", "x[0].Log.Add(i!.Count() + 1);"),
        Index("IndexOfKeys", "Dictionary<int, object> i = [];", "i[0] = v.Id;", "x[(int)i[0]].Add();"),
        Stale("IndexByProjection", "Dictionary<int, ICounter> i = [];", "i = x.ToDictionary(p => p.Key, p => (ICounter)p.Value);", "i[0].Add();"),
        Stale("IndexBySpread", "object[] i { get; set; } = [];", "i = [.. x.Values];", "((Visits)i[0]).Add();"),
        Stale("IndexByCast", "object[] i = [];", "i = x.Values.Cast<object>().ToArray();", "((Visits)i[0]).Add();"),
        Stale("IndexInHeap", "PriorityQueue<ICounter, (int, int)> i = new();", "i.Enqueue(v, (0, v.Id));", "i.Peek().Add();"),
        Stale("WrapperOfPart", "IReadOnlyList<int>? i;", "i = v.Log.AsReadOnly();", "x[0].Log.Add(i!.Count + 1);"),
        Index("KeysByProjection", "Dictionary<int, int> i = [];", "i = x.ToDictionary(p => p.Value.Id, p => p.Key);", "x[i[0]].Add();"),
        Index("KeysBySpread", "int[] i = [];", "i = [.. x.Values.Select(e => e.Id), .. v.Log.Where(e => e > v.Id)];", "x[i[0]].Add();"),
        Index("KeysInSummary", "List<Row> i = []; sealed class Row(Visits v) { public int Id = v.Id; }", "i.Add(new(v));", "x[i[0].Id].Add();"),
        Index("KeysRankedByEntries", "SortedSet<int>? i;", "i = new(x.Keys, Comparer<int>.Create((a, b) => x[a].Id - x[b].Id));", "x[i!.Min].Add();"),
        Index("IndexOfLookups", "Action? i;", "int id = v.Id; i = () => x[id].Add();", "i!();"),
        Index("LiveValues", "IEnumerable<ICounter>? i;", "i = x.Values;", "i!.First().Add();"),
        Index("LiveQuery", "IEnumerable<ICounter>? i;", "i = x.Values.Where(e => e.Id == 0);", "i!.First().Add();"),
        Index("CopyOfPart", "IReadOnlyList<int>? i;", "i = v.Log.Take(0).ToList();", "x[0].Log.Add(i!.Count + 1);"),
        Index("UnrelatedObject", "ICounter? i;", "var spare = new Visits(); i = spare;", "i!.Add(); x[0].Add();"),
        Machine("BufferOfEntries", Map + "[Transient] readonly List<ICounter> i = [];", "i.Clear(); i.Add(x[n] = new()); i[0].Add();"),
        Machine("CachedEntry", "readonly StateList<Visits> x = [new()]; [Transient] ICounter? i;", "(i ??= x[0]).Add();").Refused(Rule, Transient),
        Machine("StoredIndex", "readonly StateList<Visits> x = [new()]; ICounter? i;", "i = x[0];").Fails("two places"),
        new("KeysViewFromConstructor", """
            readonly StateDictionary<int, int> x = [];
            [Transient] readonly IEnumerable<int> keys;
            int sum;
            public KeysViewFromConstructor() => keys = x.Keys;
            """, "x[n + 1] = n; sum = keys.Sum();", "sum"),
    ];

    private static Case[] Seeds =>
    [
        Seeded("SeededAlias", Map + House, "x[0] = house;", "house.Add();").Refused(Rule, Twice),
        Seeded("SeededFromEntry", Map + House, "x[0] = new(); house = x[0];", "house.Add();").Refused(Rule, Twice),
        Seeded("SeededInChain", Map + House, "x[0] = house = new();", "house.Add();").Refused(Rule, Twice),
        Seeded("SeededList", "readonly StateList<Visits> x;" + House, "x = [house];", "house.Add();").Refused(Rule, Twice),
        Seeded("SeededPart", Map + House, "x.Add(0, new() { Log = house.Log });", "house.Add();").Refused(Rule, Twice),
        Seeded("SeededLocal", Map + "readonly StateQueue<Box> q = [];", "var v = new Visits(); x[0] = v; q.Enqueue(new(v));", "q.Peek().Inner.Add();")
            .Refused(Rule, Twice),
        Seeded("SeededInLoop", Map, "var v = new Visits(); for (int k = 0; k < 2; k++) x[k] = v;", "x[1].Add();").Refused(Rule, Twice),
        Seeded("SeededByHelper", Map + House + "void Open(Visits v) => x[v.Id] = v;", "Open(house);", "house.Add();").Refused(Rule, Twice),
        Machine("SeededByRepeat", "readonly StateList<Visits> x = [.. Enumerable.Repeat(new Visits(), 2)];", "x[1].Add();").Refused(Rule, Twice),
        Seeded("SeededTransient", Map + "[Transient] readonly ICounter i = new Visits();", "x[0] = (Visits)i;", "i.Add();").Refused(Rule, Transient),
        Seeded("SeededPlain", "readonly Dictionary<int, Visits> x = [];" + House, "x[0] = house;", "house.Add();").Fails("two places"),
        Machine("AliasOnRestore", Map + "Visits house = new(); partial void OnRestored() => house = x[0];", "x.TryAdd(0, new()); house.Add();")
            .Refused("DIKE0062", "house"),
        Seeded("SeededProperty", "StateDictionary<int, Visits> x { get; } Visits H { get; } = new();", "x = new() { [0] = H };", "H.Add();")
            .Refused(Rule, Twice),
        Seeded("SeededIndexes", Map + "readonly StateList<Visits> y = []; void Open(Visits v) { x[0] = v; y.Add(v); }", "Open(new());", "y[0].Add();")
            .Refused(Rule, Twice),
        Seeded("SeededFromList", Map + "readonly List<Visits> y = [new()];", "foreach (var v in y) x[v.Id] = v;", "y[0].Add();").Refused(Rule, Twice),
        Seeded("SeededSharedPart", Map, "List<int> log = []; x[0] = new() { Log = log }; x[1] = new() { Log = log };", "x[1].Add();")
            .Refused(Rule, Twice),
        Seeded("SeededWriteBack", Map, "x[0] = new(); var v = x[0]; v.Add(); x[0] = v;", "x[0].Add();"),
        Seeded("SeededCopies", Map + House, "x[0] = new(house); x[1] = new() { Id = house.Id, Log = [.. house.Log] };", "house.Add();"),
        Seeded("SeededEach", Map + "void Open(Visits v) => x[v.Id] = v;",
            "for (int k = 0; k < 2; k++) { var v = new Visits { Id = k }; v.Add(); Open(v); } Open(new() { Id = 2 });", "x[1].Add();"),
        Seeded("SeededEither", Map + House, "var v = new Visits(); if (v.Id == 0) x[0] = v; else house = v;", "house.Add();"),
        Seeded("SeededReusedLocal", Map, "var v = new Visits(); x[0] = v; v = new(); x[1] = v;", "x[1].Add();"),
        Seeded("SeededImmutable", Map + "public sealed record Plan(int N); readonly StateList<Plan> p = []; readonly Plan free;",
            "free = new(0); p.Add(free); x[0] = new();", "x[0].Add();"),
    ];

    private static Case Machine(string name, string members, string step) => new(name, Types + members, step, "All(x[0].Log)");

    private static Case Seeded(string name, string members, string constructor, string step) =>
        Machine(name, $"{members} public {name}() {{ {constructor} }}", step);

    private static Case Index(string name, string field, string put, string use) => Machine(
        name,
        $"{Map} [Transient] {field} partial void OnRestored() {{ foreach (Visits v in x.Values) {{ {put} }} }}",
        $"if (n == 0) {{ var v = new Visits(); x[0] = v; {put} }} {use}");

    private static Case Stale(string name, string field, string put, string use) => Index(name, field, put, use).Refused(Rule, Transient);
}
