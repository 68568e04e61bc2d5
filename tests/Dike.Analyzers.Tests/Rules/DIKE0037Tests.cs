using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0037Tests
{
    [SampledTheory]
    [InlineData("[Command] public int A() => [|Shared.Next|]++; private static class Shared { public static int Next; }")]
    [InlineData("[Command] public int A() => [|Shared.Limit|]; private static class Shared { public static int Limit { get; set; } }")]
    [InlineData("[Command] public void A() => [|Shared.Raise()|]; private static class Shared { public static event Action? Sold; public static void Raise() => Sold?.Invoke(); }")]
    [InlineData("private static readonly List<Order> All = []; [Command] public void A() => [|All.Add(current)|];")]
    [InlineData("private static readonly int[] Table = [1]; [Command] public void A() { int[] t = Table; [|t[0]++|]; }")]
    [InlineData("private static readonly Order Template = new(); [Command] public void A() => [|Bump(Pick())|]; private static Order Pick() => Template; "
        + "private static void Bump(Order o) => o.Grow();")]
    [InlineData("static readonly Order Limits = new(); public static void Boot(int n) => Limits.Amount = n; [Command] public int A() => [|Limits|].Amount;", DiagnosticSeverity.Warning)]
    [InlineData("static readonly HashSet<string> Sent = []; [Command] public Reply<bool> A(string s) => Reply.With([|Sent|].Contains(s)).Then(reply => Sent.Add(s));", DiagnosticSeverity.Warning)]
    [InlineData("static readonly List<int> None = []; private List<int> own = [|None|];", DiagnosticSeverity.Warning)]
    [InlineData("static readonly Order Usual = new(); [Command] public void A(string s) => orders[s] = [|Usual|];", DiagnosticSeverity.Warning)]
    [InlineData("static readonly Order Usual = new(); [Command] public void A(Order? given) => current = [|given ?? Usual|];", DiagnosticSeverity.Warning)]
    [InlineData("static readonly Order Usual = new(); [Command] public void A(string s) => orders.TryAdd(s, [|Usual|]);", DiagnosticSeverity.Warning)]
    [InlineData("static readonly Order Usual = new(); record Box(Order In); Box? box; [Command] public void A() => box = [|new Box(Usual)|];", DiagnosticSeverity.Warning)]
    [InlineData("static readonly List<string> None = []; [Command] public void A() => open.Add([|new() { Notes = None }|]);", DiagnosticSeverity.Warning)]
    [InlineData("static readonly List<Order> All = []; [Command] public void A() => open.AddRange([|All|]);", DiagnosticSeverity.Warning)]
    [InlineData("static readonly Dictionary<int, Order> All = []; [Command] public void A(int n) { if (All.TryGetValue(n, out Order? o)) current = [|o|]; }", DiagnosticSeverity.Warning)]
    [InlineData("record Plan(List<int> Limits); static readonly Plan Free = new([]); Plan? plan; [Command] public void A() => plan ??= [|Free|];", DiagnosticSeverity.Warning)]
    [InlineData("static readonly SHA256 Sha = SHA256.Create(); [Command] public byte[] A(byte[] data) => [|Sha.ComputeHash(data)|];")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0037", members, severity);

    [SampledTheory]
    [InlineData("private const int Max = 3; private static readonly TimeSpan Span = TimeSpan.FromDays(Max); private static int Twice => 2 * Max; [Command] public int A() => Span.Days + Twice;")]
    [InlineData("""private static readonly Dictionary<string, int> Prices = new() { ["a"] = 1 }; [Command] public int A(string s) => Prices.GetValueOrDefault(s);""")]
    [InlineData("private static readonly List<int> Table = []; static Auction() => Fill(); private static void Fill() => Table.Add(1); [Command] public int A() => Table[0];")]
    [InlineData("private static readonly int[] Deck = [2, 1]; [Command] public void A(CommandContext c) { int[] cards = [.. Deck]; c.Random.Shuffle<int>(cards); slots = cards; }")]
    [InlineData("""private static readonly Func<int, int> Fee = n => n / 10; private static readonly Regex Word = new("a+"); [Command] public int A() => Fee(Word.Replace(name, "").Length);""")]
    [InlineData("[Deterministic] private static readonly System.Collections.Concurrent.ConcurrentDictionary<int, int> Squares = []; "
        + "[Command] public int A(int n) => Squares.GetOrAdd(n, k => k * k);")]
    [InlineData("private static readonly List<string> Sent = []; [Command] public Reply A(string s) => Reply.Done.Then(reply => Sent.Add(s));")]
    [InlineData("private static readonly ImmutableList<int> None = []; [Command] public int A() => None.Add(1).Count + Encoding.UTF8.GetByteCount(string.Empty);")]
    [InlineData("static readonly Order Limits = new() { Amount = 1 }; public static int Show() => Limits.Amount; [Command] public int A() => Limits.Amount;")]
    [InlineData("private static readonly MemoryStream Head = new([1]); [Command] public long A() { var into = new MemoryStream(); Head.WriteTo(into); return into.Length; }")]
    [InlineData("static readonly Order Usual = new(); [Command] public void A(string s) { orders[s] = Usual.Copy(); current = new() { Amount = Usual.Amount, Notes = [.. Usual.Notes] }; }")]
    [InlineData("static readonly Order Usual = new(); [Command] public int A() { var all = new List<Order>(open); all.Add(Usual); return all.Count; }")]
    [InlineData("static readonly Order Usual = new(); [Transient] readonly List<Order> shown = []; [Command] public void A() => shown.Add(Usual);")]
    [InlineData("record Plan(string[] Names); static readonly List<Plan> All = [new([])]; readonly List<Plan> plans = []; [Command] public void A() => plans.AddRange(All);")]
    [InlineData("static readonly List<int> First = [1]; [Command] public void A() => numbers.AddRange(First);")]
    [InlineData("[Command] public byte[] A(byte[] data) { using var sha = SHA256.Create(); return sha.ComputeHash(SHA256.HashData(data)); }")]
    [InlineData("static readonly List<string> None = []; [Query] public Order A(bool any) => new() { Notes = any ? current.Notes : None };")]
    [InlineData("static readonly Order Usual = new(); [Command] public void A(string s) { Order o = orders.GetValueOrDefault(s) ?? Usual; if (o == Usual) o = new(); orders[s] = o; }")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [Fact]
    public async Task SharedHasher_UnderALock_IsNotReported() => Assert.DoesNotContain(
        await AnalyzerRun.DiagnosticsAsync(Shop.Source("static readonly SHA256 Sha = SHA256.Create(); [Command] public byte[] A(byte[] data) { lock (Sha) return Sha.ComputeHash(data); }")),
        diagnostic => diagnostic.Id == "DIKE0037");
}
