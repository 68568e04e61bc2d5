using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0063Tests
{
    private const string Kept = "ImmutableDictionary<string, Lease> kept = ImmutableDictionary<string, Lease>.Empty; ";

    private const string State = """
        public sealed class Lease { public long Number { get; init; } }
        Lease newest = new(), oldest = new();
        readonly List<Lease> leases = [];
        readonly Dictionary<string, Lease> byHolder = [];
        Item first = new("", 0), last = new("", 0);
        readonly List<Item> items = [];
        System.Collections.Immutable.ImmutableArray<int> before = [], after = [];

        """;

    [SampledTheory]
    [InlineData("[Command] public bool A() => [|newest == oldest|];")]
    [InlineData("readonly SortedList<int, Lease> all = []; [Command] public int A() => [|all.IndexOfValue(newest)|];")]
    [InlineData("[Query] public bool A() { Lease head = leases[0]; return [|head != newest|]; }")]
    [InlineData("[Command] public bool A() => [|newest.Equals(oldest)|] || [|Equals(newest, leases[0])|];")]
    [InlineData("[Command] public bool A() => [|ReferenceEquals(first, last)|];")]
    [InlineData("[Command] public bool A() => [|before == after|] || [|before.Equals(after)|];")]
    [InlineData("[Command] public bool A(string holder) => byHolder.TryGetValue(holder, out Lease? lease) && [|leases.Remove(lease)|];")]
    [InlineData("[Command] public bool A() => [|byHolder.ContainsValue(newest)|];")]
    [InlineData("[Command] public int A() => leases.RemoveAll(lease => [|lease == newest|]);")]
    [InlineData("[Command] public bool A() => [|Has()|]; bool Has() => leases.AsEnumerable().Contains(newest);")]
    [InlineData("static readonly Lease None = new(); [Command] public bool A() => [|newest == None|];")]
    [InlineData("public sealed record Pair(Lease A, Lease B); Pair pair = new(new(), new()); [Command] public bool A() => [|pair.A == pair.B|];")]
    [InlineData("readonly Dictionary<Lease, int> uses = []; [Query] public int A() => [|uses[leases[0]]|];")]
    [InlineData("static readonly Lease None = new(); readonly Dictionary<Lease, int> uses = []; [Command] public int A() => [|uses.GetValueOrDefault(None)|];")]
    [InlineData("readonly Dictionary<Lease, int> uses = []; [Command] public bool A() => [|uses.TryAdd(newest, 1)|];")]
    [InlineData("readonly Queue<Lease> line = []; [Command] public bool A() => line.TryDequeue(out Lease? next) && [|leases.Remove(next)|];")]
    [InlineData("readonly Stack<Lease> pile = []; [Command] public bool A() { Lease top = pile.Pop(); return [|newest == top|] || [|pile.Pop() == oldest|]; }")]
    [InlineData("[Command] public bool A(string holder) => byHolder.Remove(holder, out Lease? lease) && [|leases.Remove(lease)|];")]
    [InlineData("readonly HashSet<Lease> held = []; [Query] public int A() => [|leases.Except(held)|].Count() + ([|held.Overlaps(leases)|] ? 1 : 0);")]
    [InlineData("record Rules(ImmutableArray<int> All); record Set(Rules Of); Set draft = new(new([])), live = new(new([])); [Command] public bool A() => [|draft == live|];")]
    [InlineData("record Pair(Lease A); Pair? top; readonly List<Pair> pairs = []; [Command] public bool A() => [|pairs.Remove(top!)|];")]
    [InlineData("record Stage(int[] Next); static readonly Stage Open = new([1]); Stage stage = Open; [Command] public bool A() => [|stage == Open|];")]
    [InlineData("sealed class Stage { public int N { get; init; } public static readonly Stage Open = new(); public bool IsOpen => this == Open; } Stage stage = Stage.Open; [Command] public bool A() => [|stage.IsOpen|];")]
    [InlineData("public sealed class Stage { public int N { get; private set; } public static readonly Stage Open = new(); } Stage stage = new(); [Command] public bool A() => [|stage == Stage.Open|];")]
    [InlineData(Kept + "[Command] public void A(string name) => kept = [|kept.Add(name, byHolder[name])|];")]
    [InlineData(Kept + "[Command] public void A(string name) { if (byHolder.TryGetValue(name, out Lease? lease)) kept = [|kept.Add(value: lease, key: name)|]; }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0063", State + members);

    [SampledTheory]
    [InlineData("public record Filter(string Text, ImmutableArray<int> Tags); Filter? now; [Command] public bool A(Filter next) => [|next != now|] && [|now == next|];")]
    [InlineData("public record Filter(string Text, ImmutableArray<int> Tags); Filter? now; [Command] public bool A(int[] tags) { var next = new Filter(\"\", [.. tags]); return [|next.Equals(now)|]; }")]
    [InlineData("record Key(int[] Parts); readonly Dictionary<Key, int> uses = []; [Query] public bool A(int[] parts) => [|uses.ContainsKey(new Key(parts))|];")]
    [InlineData("record Key(IReadOnlyList<int> Parts); readonly List<Key> keys = []; [Command] public bool A(int[] parts) => [|keys.Remove(new(parts.ToArray()))|];")]
    [InlineData("[Command] public bool A(ImmutableArray<int> next) => [|before == next|];")]
    [InlineData("record Key(int Id, ImmutableArray<int> Parts); readonly HashSet<Key> keys = []; [Command] public bool A(int[] parts) => [|keys.Add(new Key(1, [.. parts]))|];")]
    [InlineData("record Key(int Id, ImmutableArray<int> Parts); readonly Dictionary<Key, int> uses = []; [Command] public void A(int[] parts) => [|uses.Add(new Key(1, [.. parts]), 1)|];")]
    [InlineData("public readonly record struct Salted(ReadOnlyMemory<byte> Salt); private readonly HashSet<Salted> salts = []; [Command] public bool A(Salted given) => [|salts.Contains(given)|];")]
    public Task NewValue_WhoseArrayMayBeEmpty_IsAWarning(string members) => Shop.FlagsAsync("DIKE0063", State + members, DiagnosticSeverity.Warning);

    [SampledTheory]
    [InlineData("[Command] public bool A() => first == last || first.Equals(last) || items.Remove(first);")]
    [InlineData("[Command] public bool A(long number) => leases.Remove(leases.First(lease => lease.Number == number));")]
    [InlineData("[Command] public bool A() => newest == null || newest.Number == oldest.Number || before.SequenceEqual(after);")]
    [InlineData("[Command] public bool A(bool renew) { Lease next = renew ? new() : newest; return next == newest; }")]
    [InlineData("[Command] public bool A(Lease given) => leases.Contains(given) || given == newest;")]
    [InlineData("[Command] public bool A() => open.Contains(current) || current == open[0];")]
    [InlineData("readonly Dictionary<Lease, int> uses = []; [Query] public int A() => uses.Keys.Sum(lease => uses[lease]);")]
    [InlineData("readonly Dictionary<Item, int> uses = []; [Query] public int A() => uses[first];")]
    [InlineData("readonly SortedDictionary<Lease, int> uses = new(Comparer<Lease>.Create((a, b) => a.Number.CompareTo(b.Number))); [Query] public int A() => uses.ContainsKey(newest) ? uses[newest] : 0;")]
    [InlineData("[Transient] Lease? cached; [Query] public bool A() => cached == newest;")]
    [InlineData("[Command] public bool A() => leases.Contains(newest, EqualityComparer<Lease>.Create((a, b) => a!.Number == b!.Number));")]
    [InlineData("[Command] public bool A() => new Pair().IsSame(); class Pair { Lease a = new(), b = new(); public bool IsSame() => a == b; }")]
    [InlineData("static readonly Lease None = new(), All = new(); [Command] public bool A() => None == All;")]
    [InlineData("} [StateMachine] public partial class Own : ISnapshotState<int> { readonly List<Auction.Lease> all = [new()]; Auction.Lease? one; "
        + "public int Export() => all.IndexOf(one!); public void Import(int at) => one = all[at];")]
    [InlineData("readonly Queue<Lease> line = []; [Command] public bool A() => line.TryDequeue(out Lease? next) && line.Contains(next);")]
    [InlineData("[Command] public int A(Lease[] given) => leases.Except(given).Count() + leases.Except(leases.Take(1)).Count() + items.Except([first]).Count();")]
    [InlineData("sealed record Rules(ImmutableArray<int> All) { public bool Equals(Rules? other) => All.SequenceEqual(other!.All); public override int GetHashCode() => 0; } Rules? a, b; [Command] public bool A() => a == b;")]
    [InlineData("record Stage(int[] Next); Stage? now, next; [Command] public bool A() => now == next;")]
    [InlineData("public record Filter(string Text, ImmutableArray<int> Tags); Filter? now; [Command] public bool A(string text) => now == new Filter(text, []) || now == new Filter(text, now!.Tags) || now == null;")]
    [InlineData("public record Filter(string Text, ImmutableArray<int> Tags); Filter? now; readonly List<Filter> all = []; [Command] public bool A() => Drop(all[0]); bool Drop(Filter one) => all.Remove(one);")]
    [InlineData("public record Filter(string Text, ImmutableArray<int> Tags); Filter? now; [Command] public bool A(Filter one, Filter other) => one == other;")]
    [InlineData("record Key(int Id, int[]? Parts = null); readonly List<Key> keys = []; [Command] public bool A(int id) => keys.Remove(new Key(id));")]
    [InlineData("[Command] public bool A(Item given) => given == first || items.Remove(given);")]
    [InlineData("record Key(int[] Parts); readonly List<Key> keys = []; [Command] public void A() { foreach (Key key in keys.ToArray()) keys.Remove(key); }")]
    [InlineData("record Key(int Id, ImmutableArray<int> Parts); readonly List<Key> keys = []; [Command] public void A(int[] parts) => keys.Add(new Key(1, [.. parts]));")]
    [InlineData("readonly Dictionary<ImmutableArray<int>, int> uses = new(EqualityComparer<ImmutableArray<int>>.Create((a, b) => a.SequenceEqual(b), a => a.Length)); "
        + "[Command] public int A(ImmutableArray<int> key) => uses.TryAdd(key, 1) ? 0 : uses[key];")]
    [InlineData(Kept + "[Command] public void A(string name) { kept = kept.Add(name, byHolder[name]); byHolder.Remove(name); }")]
    [InlineData(Kept + "[Command] public void A(string name) { if (!kept.ContainsKey(name)) kept = kept.Add(name, byHolder[name]); }")]
    [InlineData(Kept + "[Command] public void A(string name, Lease sent) => kept = kept.SetItem(name, byHolder[name]).Add(\"new\", sent);")]
    [InlineData("ImmutableDictionary<int, Item> liked = ImmutableDictionary<int, Item>.Empty; [Command] public void A(int at) => liked = liked.Add(at, items[at]);")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(State + members);
}
