namespace Dike.Benchmarks.Analysis;

/// <summary>The source that is analyzed: machines of 20 handlers, each of which reaches 20 methods of its own in another file. All of it is reached, which is the worst case.</summary>
internal static class AnalyzedProject
{
    private const int Handlers = 20, Methods = 20;
    private const string Item = "public sealed record Item(string Name, int Count);";
    private const string Usings = "using System; using System.Collections.Generic; using System.Linq; using Dike;";

    /// <summary>The last method of all reads the clock, so that a run shows whether the analyzer got there.</summary>
    public static IEnumerable<string> Files(int machines) =>
        Enumerable.Range(0, machines).SelectMany(machine => Enumerable.Range(0, Handlers).Select(handler => Rules(machine, handler, isLast: machine == machines - 1 && handler == Handlers - 1)).Prepend(Machine(machine)));

    /// <summary>With items that can change, and every command marked as proven.</summary>
    public static string ToBeProven(string file) =>
        file.Replace("int Count);", "int Count) { public int Count { get; set; } = Count; }", StringComparison.Ordinal).Replace("[Command]", "[Command(Proven = true)]", StringComparison.Ordinal);

    /// <summary>Each command may reject, by a condition of its own and by a helper's.</summary>
    public static string Guarded(string file) => file
        .Replace("{ long now", """{ if (n < 0) return Reply.Reject("negative", $"{n} is below 0"); if (!IsInStock(item)) return Reply.Reject("sold-out"); long now""", StringComparison.Ordinal)
        .Replace("private long sum;", "private long sum; private bool IsInStock(Item item) => items.TryGetValue(item.Name, out var known) && known.Count >= item.Count;", StringComparison.Ordinal);

    public static string WithoutMachines(string file) =>
        file.Replace("[StateMachine]", "", StringComparison.Ordinal).Replace("[Command]", "", StringComparison.Ordinal).Replace("internal", "public", StringComparison.Ordinal);

    public static bool HasMachine(string file) => file.Contains("[StateMachine]", StringComparison.Ordinal);

    /// <summary>The file of a machine up to the record that its helpers take.</summary>
    public static string ItemOf(string file) => file[..file.IndexOf("[StateMachine]", StringComparison.Ordinal)];

    public static string WithoutItem(string file) => file.Replace(Item, "", StringComparison.Ordinal);

    /// <summary>180 public methods, and the record that they take.</summary>
    public static IEnumerable<string> Helpers() =>
        Enumerable.Range(0, 9).Select(handler => WithoutMachines(Rules(0, handler, isLast: false))).Append("namespace Shop0; " + Item);

    private static string Machine(int machine) => $$"""
        {{Usings}}
        namespace Shop{{machine}};
        {{Item}}
        [StateMachine] public sealed partial class Machine{{machine}}
        {
            private long sum;
            private readonly Dictionary<string, Item> items = [];
            {{Each(Handlers, handler => $"[Command] public Reply<long> Do{handler}(long n, Item item) {{ long now = sum += Rules{handler}.Step0(items, item, n); return Reply.With(now).Then(reply => GC.KeepAlive(now)); }}")}}
        }
        """;

    private static string Rules(int machine, int handler, bool isLast) => $$"""
        {{Usings}}
        namespace Shop{{machine}};
        internal static class Rules{{handler}}
        {
        {{Each(Methods, step => Step(step, step < Methods - 1 ? $"Step{step + 1}(items, item, n)" : isLast ? "Environment.TickCount64" : "n"))}}
        }
        """;

    private static string Step(int step, string next) => $$"""
        public static long Step{{step}}(Dictionary<string, Item> items, Item item, long n)
        {
            {{Statement(step)}}
            return n > 1000 ? n : {{next}};
        }
        """;

    private static string Statement(int step) => (step % 4) switch
    {
        0 => "if (items.TryGetValue(item.Name, out var known)) { items[item.Name] = known with { Count = known.Count + item.Count }; }",
        1 => "n += items.Values.Where(one => one.Count > item.Count).Sum(one => one.Count);",
        2 => "foreach (Item one in items.Values) { n = Math.Max(n, one.Count); }",
        _ => """if (item.Name.StartsWith("x", StringComparison.Ordinal)) { throw new ArgumentException($"{item.Name} is not for sale"); }""",
    };

    private static string Each(int count, Func<int, string> line) => string.Join('\n', Enumerable.Range(0, count).Select(line));
}
