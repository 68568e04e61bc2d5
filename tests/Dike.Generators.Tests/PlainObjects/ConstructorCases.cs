namespace Dike.Generators.Tests.PlainObjects;

/// <summary>What a constructor does to transient members, which a copy or restore repeats or loses.</summary>
internal static class ConstructorCases
{
    private const string Rule = "DIKE0018";
    private const string Repeats = "runs that again";
    private const string Skips = "does not run that";
    private const string Early = "before it assigns";
    private const string Outbox = "readonly List<int> sent = [];";
    private const string Pay = "o.Raise(n); sent.AddRange(o.Take());";
    private const string Id = "public int Id { get; set; }";
    private const string Raising = Events + Id + "public Order(int id) { Id = id; Raise(-1); }";
    private const string Line = "public sealed class Line { public int N; [field: Transient] public event Action? Hit; "
        + "public void Add() { N++; Hit?.Invoke(); } } public int Total;";

    private const string Adopt = "o.Add(new()); sent.Add(o.L[0].Parent?.Id ?? 0);";
    private const string Child = Id + "public sealed class Child { public int N; [Transient] public Order? Parent; } "
        + "public void Add(Child c) { c.Parent = this; L.Add(c); }";

    private const string Events = """
        [Transient] readonly List<int> events = [];
        public void Raise(int e) => events.Add(e);
        public int[] Take() { int[] taken = [.. events]; events.Clear(); return taken; }
        """;

    public static Case[] All => [.. Repeated, .. Lost, .. Right];

    private static Case[] Repeated =>
    [
        Entry("EventsInEntry", Raising, "new(1)", Pay).Reports(Rule, Repeats),
        Held("EventsInList", "readonly StateList<Order> x = [];", "if (n == 0) x.Add(new(1)); var o = x[0];"),
        Held("EventsInSorted", "readonly StateSortedDictionary<int, Order> x = [];", "if (n == 0) x[0] = new(1); var o = x[0];"),
        Held("EventsInQueue", "readonly StateQueue<(int, Order)> x = [];", "if (n == 0) x.Enqueue((0, new(1))); var o = x.Peek().Item2;"),
        Held("EventsInPlainList", "readonly List<Order[]> x = [];", "if (n == 0) x.Add([new(1)]); var o = x[0][0];"),
        Held("EventsInField", "Order? o;", "o ??= new(1);"),
        new Case("EventsInBaseClass", Outbox + """
            public abstract class Entity<T>
            {
                [Transient] readonly List<T> events = [];
                public IReadOnlyList<T> Events => events;
                protected void Raise(T e) => events.Add(e);
                public void ClearEvents() => events.Clear();
            }
            public sealed class Order : Entity<int> { public int N; public Order() => Raise(-1); }
            readonly Order o = new();
            """, "sent.AddRange(o.Events); o.ClearEvents();", "All(sent)").Reports(Rule, Repeats),
        new Case("EventsInMachine", Outbox + Events + "public EventsInMachine() => Raise(-1);", "Raise(n); sent.AddRange(Take());", "All(sent)")
            .Reports(Rule, Repeats),
        Entry("EventsInInitializer", Id + "[Transient] public List<int> E { get; set; } = [-1];", "new()", "sent.AddRange(o.E); o.E = [];")
            .Reports(Rule, Repeats),
        Entry("EventsDequeued", Id + "[Transient] public Queue<int> E = []; public Order() => E.Enqueue(-1);", "new()",
            "while (o.E.TryDequeue(out int e)) sent.Add(e);").Reports(Rule, Repeats),
        Entry("EventsInSetter", Events + "public int N { get; set { field = value; Raise(value); } }", "new()", "o.N++;" + Pay)
            .Reports(Rule, Repeats),
        Seeded("SeededIndex", "List<int>", "", "").Reports(Rule, "reset it first"),
        Seeded("SeededIndexWithRemovals", "SortedSet<int>", "", "if (x.Remove(9)) i.Remove(9);").Reports(Rule, "reset it first"),
        Seeded("SeededIndexReset", "List<int>", "i.Clear();", ""),
        Seeded("SeededSet", "SortedSet<int>", "", ""),
        Entry("IsNewFlag", Id + "[Transient] public bool IsNew = true;", "new()", "if (o.IsNew) sent.Add(n); o.IsNew = false;")
            .Reports(Rule, Repeats),
    ];

    private static Case[] Lost =>
    [
        Entry("OtherConstructor", Id + "[Transient] public int Fee; public Order() { } public Order(int id) { Id = id; Fee = id * 2; }",
            "new(1)", "sent.Add(o.Fee);").Reports(Rule, Skips),
        Entry("ObjectInitializer", Id + "[Transient] public int Fee { get; init; }", "new() { Fee = 2 }", "sent.Add(o.Fee);").Reports(Rule, Skips),
        Entry("CallbackInConstructor", Id + "[Transient] public Action<int>? Tell; public Order() { } public Order(Action<int> a) => Tell = a;",
            "new(sent.Add)", "o.Tell?.Invoke(n);").Reports(Rule, Skips),
        Entry("SubscriptionSkipped", Line + "public Line L = new(); public Order() { } public Order(int by) => L.Hit += () => Total += by;",
            "new(1)", "o.L.Add(); sent.Add(o.Total);").Reports(Rule, Skips),
        Entry("SubscriptionCut", Line + "public Line L { get; } = new(); public Order() => L.Hit += () => Total++;",
            "new()", "o.L.Add(); sent.Add(o.Total);").Reports(Rule, Early),
        Entry("SubscriptionInMethod", Line + "public List<Line> L = []; public void Add(Line l) { l.Hit += () => Total++; L.Add(l); }",
            "new()", "o.Add(new()); o.L[0].Add(); sent.Add(o.Total);").Reports(Rule, Skips),
        Entry("SetByFactory", Id + "[Transient] public int Fee; public static Order Create() { var o = new Order(); o.Fee = 2; return o; }",
            "Order.Create()", "sent.Add(o.Fee);").Reports(Rule, Skips),
        Entry("ParentLink", Child + "public List<Child> L = [];", "new() { Id = 1 }", Adopt).Reports(Rule, Skips),
        new Case("MachineSubscribes", Line + "readonly StateList<Line> x = [new()]; public MachineSubscribes() => x[0].Hit += () => Total++;",
            "x[0].Add();", "Total").Reports(Rule, "subscribes"),
        Entry("ViewCut", "public List<int> L = []; [Transient] public IReadOnlyList<int> View; public Order() => View = L.AsReadOnly();",
            "new()", "o.L.Add(n); sent.Add(o.View.Count);").Reports(Rule, Early),
        Entry("ComputedEarly", "public int N = 1; [Transient] public int Twice; public Order() => Update(); public void Update() => Twice = N * 2;",
            "new()", "sent.Add(o.Twice); o.N++; o.Update();").Reports(Rule, Early),
    ];

    private static Case[] Right =>
    [
        Entry("EventsFromFactory", Events + Id + "public static Order Create() { var o = new Order(); o.Raise(-1); return o; }",
            "Order.Create()", Pay),
        Entry("EventsFromOtherConstructor", Raising + "public Order() { }", "new(1)", Pay),
        Entry("EventsStored", Raising.Replace("[Transient]", "", StringComparison.Ordinal), "new(1)", Pay),
        Entry("ComputedFromArgument", "public int Id { get; } [Transient] public int Fee; public Order(int id) { Id = id; Fee = Id * 2; }",
            "new(1)", "sent.Add(o.Fee);"),
        Entry("LazyCache", Id + "[Transient] public int? Fee; public Order() { } public Order(int id) { Id = id; Fee = id * 2; }",
            "new(1)", "sent.Add(o.Fee ??= o.Id * 2);"),
        Entry("DirtyFlag", Id + "[Transient] bool dirty = true; [Transient] int fee; "
            + "public int Fee() { if (dirty) { fee = Id * 2; dirty = false; } return fee; }", "new() { Id = 1 }", "sent.Add(o.Fee());"),
        Entry("LambdaOverMember", Id + "[Transient] public Func<int> Fee; public Order() => Fee = () => Id;", "new()", "o.Id++; sent.Add(o.Fee());"),
        Entry("SubscriptionToArgument", Line + "public Line L { get; } public Order(Line l) { L = l; L.Hit += () => Total++; }",
            "new(new())", "o.L.Add(); sent.Add(o.Total);"),
        Entry("SubscriptionForOneCommand", Line + "public Line L = new(); void Up() => Total++; "
            + "public void Run() { L.Hit += Up; L.Add(); L.Hit -= Up; }", "new()", "o.Run(); sent.Add(o.Total);"),
        Entry("ParentLinkRestored", Child + "public List<Child> L { get; } public Order(List<Child> l) { L = l; l.ForEach(c => c.Parent = this); }",
            "new([]) { Id = 1 }", Adopt),
        Entry("SetForEachCommand", Id + "[Transient] public int Now;", "new() { Now = n }", "o.Now = n; sent.Add(o.Now);"),
        Entry("SizedBuffer", "public int N = 4; [Transient] public List<int> B; public Order() => B = new(N);",
            "new()", "o.B.Clear(); o.B.Add(o.N++); sent.AddRange(o.B);"),
        Entry("IndexFromArgument", """
            public List<int> L { get; }
            [Transient] public List<int> Twice = [];
            public Order(List<int> l) { L = l; foreach (int i in l) Index(i); }
            void Index(int i) => Twice.Add(i * 2);
            public void Add(int n) { L.Add(n); Twice.Clear(); foreach (int i in L) Index(i); }
            public void Empty() { L.Clear(); Twice.Clear(); }
            """, "new([1])", "sent.Add(o.Twice.Sum()); o.Add(n); if (n == 3) o.Empty();"),
        new("EventsClearedOnRestore", Outbox + Events + "public EventsClearedOnRestore() => Raise(-1); partial void OnRestored() => events.Clear();",
            "sent.AddRange(Take());", "All(sent)"),
    ];

    private static Case Entry(string name, string order, string made, string step) => new(
        name,
        $"public sealed class Order {{ {order} }} readonly StateDictionary<int, Order> x = []; {Outbox}",
        $"if (n == 0) x[0] = {made}; Order o = x[0]; {step}",
        "All(sent)");

    private static Case Seeded(string name, string index, string reset, string step) => new(name, $$"""
        readonly StateSet<int> x = [];
        [Transient] readonly {{index}} i = [];
        public {{name}}() => Put(9);
        void Put(int k) { x.Add(k); i.Add(k); }
        partial void OnRestored() { {{reset}} foreach (int k in x) i.Add(k); }
        """, "Put(n);" + step, "i.Sum()");

    private static Case Held(string name, string field, string find) =>
        new Case(name, $"public sealed class Order {{ {Raising} }} {field} {Outbox}", find + Pay, "All(sent)").Reports(Rule, Repeats);
}
