namespace Dike.Generators.Tests.PlainObjects;

/// <summary>Values that cannot be serialized, from the start or after they are stored.</summary>
internal static class ValueCases
{
    private const string Parse = """using var json = JsonDocument.Parse("[1]"); JsonElement e = json.RootElement;""";
    private const string Document = "[Transient] JsonDocument? json;";
    private const string Replace = """json?.Dispose(); json = JsonDocument.Parse("[1]"); x.Add(json.RootElement);""";

    public static Case[] All =>
    [
        Disposed("JsonInDictionary", "StateDictionary<int, JsonElement>", "x[n] = e;"),
        Disposed("JsonInSorted", "StateSortedDictionary<int, JsonElement>", "x[n] = e;"),
        Disposed("JsonInList", "StateList<JsonElement?>", "x.AddRange([e[0], null]); x.RemoveAt(x.Count - 1);"),
        Disposed("JsonInQueue", "StateQueue<(int, JsonElement)>", "x.Enqueue((n, e));"),
        Disposed("JsonShifted", "StateList<JsonElement>", "x.Add(e); x.Insert(0, default); x.Insert(1, default);"),
        Disposed("JsonInRecord", "StateDictionary<int, Note>", "x.Add(n, new([e]));"),
        Disposed("JsonInMutableEntry", "StateList<List<JsonElement>>", "x.Add([e]);"),
        Disposed("JsonInPlainDictionary", "Dictionary<int, JsonElement>", "x[n] = e;"),
        new Case("JsonInField", "JsonElement x; readonly StateSet<int> s = [];", Parse + "x = e; s.Add(n);", "s.Count").Fails("Clone()"),
        new("JsonCloned", "readonly StateList<JsonElement> x = [];", Parse + "x.Add(e.Clone());", "All(x)"),
        new("JsonOverwritten", "readonly StateDictionary<int, JsonElement> x = [];", Parse + "x[n] = e; x[n] = e.Clone();", "All(x)"),
        new("JsonNeverDisposed", "readonly StateQueue<JsonElement> x = [];", """x.Enqueue(JsonDocument.Parse("1").RootElement);""", "All(x)"),
        new("JsonDisposedLater", Document + "readonly StateList<JsonElement> x = [];", Replace, "x.Count"),
        new("JsonInPlainListDisposedLater", Document + "readonly List<JsonElement> x = [];", Replace, "x.Count"),
        Local("TimeInSet", "StateSet<DateTime>", "x.Add(t);"),
        Local("TimeInSortedSet", "StateSortedSet<DateTime>", "x.Add(t);"),
        Local("TimeInKey", "StateDictionary<(int, DateTime), int>", "x[(n, t)] = n;"),
        Local("TimeInQueue", "StateQueue<DateTime[]>", "x.Enqueue(new DateTime[1]); x.Peek()[0] = t;"),
        Local("TimeInPlainList", "List<DateTime?>", "x.Add(t);"),
        new Case("Cycle", "public sealed class Node { public Node? Next; } readonly StateList<Node> x = [];",
            "x.Add(new()); x[0].Next = x[0];", "x.Count").Fails("deep"),
    ];

    private static Case Disposed(string name, string type, string step) =>
        new Case(name, $"public sealed record Note(ImmutableArray<JsonElement> Parts); readonly {type} x = [];", Parse + step, "x.Count")
            .Fails("Clone()");

    private static Case Local(string name, string type, string step) =>
        new Case(name, $"readonly {type} x = [];", "var t = new DateTime(n, (DateTimeKind)(n - n + 2));" + step, "x.Count").Fails("Local");
}
