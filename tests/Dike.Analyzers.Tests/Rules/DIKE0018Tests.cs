using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0018Tests
{
    private const string Ranked = "sealed class By(List<int> held) : IComparer<int> { public int Compare(int a, int b) => held[a] - held[b]; } List<int> scores = []; ";

    [SampledTheory]
    [InlineData("[Transient] private int [|next|]; [Command] public void A() => count = ++next;")]
    [InlineData("[Transient] private readonly HashSet<string> [|seen|] = []; [Command] public void A(string s) { if (seen.Add(s)) count++; }")]
    [InlineData("~[|Auction|]() { }")]
    [InlineData("[Transient] private int [|sum|]; [Command] public int A(int n) { sum = sum + n; return sum; }")]
    [InlineData("[Transient] private int [|next|]; [Transient] private View? view; sealed class View(Auction of) { public int Count => of.count; } void OnRestored() => view = new View(this); [Command] public int A() => ++next + view!.Count;")]
    [InlineData("} public abstract class Base { protected abstract int Sum { get; set; } [Command] public int A(int n) => Sum += n; } [StateMachine] public partial class Heir : Base { [Transient] protected override int [|Sum|] { get; set; }")]
    public Task Fault_IsFlagged(string members) => Shop.FlagsAsync("DIKE0018", members);

    [SampledTheory]
    [InlineData("readonly Door door = new() { Most = 3 }; [Command] public void A() => door.Open();")]
    [InlineData("readonly Door door = new(); public Gate() => door.Opens += () => count++; [Command] public void A() => door.Open();")]
    [InlineData("Door? door; void Count() => count++; [Command] public void A() { door = new(); door.Opens += Count; } [Command] public void B() => door?.Open();")]
    [InlineData("readonly List<Door> all = []; [Command] public void A() { var door = new Door(); door.Opens += () => count++; all.Add(door); all[0].Open(); }")]
    [InlineData("readonly Dictionary<int, Door> all = []; [Command] public void A(int n) { var door = new Door(); door.Opens += () => count++; all[n] = door; all[0].Open(); }")]
    public Task Member_OfAnObjectThatARestoreReplaces_IsFlaggedIfOnlyTheMachineGaveIt(string members) =>
        Shop.FlagsAsync("DIKE0018", Gate("[|Gate|]") + members, DiagnosticSeverity.Warning);

    [SampledTheory]
    [InlineData("readonly Door door = new() { Most = 3 }; void OnRestored() => door.Most = 3; [Command] public void A() => door.Open();")]
    [InlineData("readonly Door door = new() { Most = 3 }; [Command] public void A(int n) { door.Most = n; door.Open(); }")]
    [InlineData("readonly Door door = new(); void Count() => count++; public Gate() => door.Opens += Count; void OnRestored() => door.Opens += Count; [Command] public void A() => door.Open();")]
    [InlineData("readonly Door door = new(); void Count() => count++; [Command] public void A() { door.Opens += Count; door.Open(); door.Opens -= Count; }")]
    [InlineData("readonly List<Door> all = []; [Command] public int A() { int n = 0; var door = new Door(); door.Opens += () => n++; door.Open(); return n; }")]
    [InlineData("readonly List<Door> all = []; [Transient] readonly Door usual = new() { Most = 3 }; [Command] public int A() => usual.Most;")]
    [InlineData("readonly Door door = new() { Most = 0 }; [Command] public void A() => door.Open();")]
    [InlineData("sealed class Pad { public int N; [Transient] public List<int> Spare { get; set; } = []; } readonly Pad pad = new() { Spare = new(64) }; [Command] public void A(int n) { pad.Spare.Clear(); pad.Spare.Add(n); pad.N = pad.Spare[0]; }")]
    public Task Member_OfAnObjectThatARestoreReplaces_IsQuietIfItIsGivenAgain(string members) => Shop.IsQuietAsync(Gate("Gate") + members);

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("[Transient] private int hits; [Command] public void A() => hits = hits + 1;")]
    [InlineData("[Transient] private int sum; [Command] public int A(int n) { sum = 0; sum = sum + n; return sum; }")]
    [InlineData("[Transient] private int next; void OnRestored() => Rebuild(this); static void Rebuild(Auction all) => all.next = all.count; [Command] public int A() => count = ++next;")]
    public Task Sum_ThatNobodyReadsOrIsMadeAnew_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [Theory]
    [InlineData("private", "")]
    [InlineData("protected virtual", "protected override void OnRestored() { }")]
    public Task Member_ThatOnlyAnOnRestoredRebuildsWhichDoesNotRun_IsFlagged(string modifiers, string own) => Shop.FlagsAsync(
        "DIKE0018",
        $"}} public abstract class Base {{ public int N; [Transient] int next; [Command] public void A() => N = ++next; {modifiers} void OnRestored() => next = N; }} [StateMachine] public partial class [|Heir|] : Base {{ {own}");

    [Fact]
    public Task Member_ThatAnInheritedOnRestoredRebuilds_IsQuiet() => Shop.IsQuietAsync(
        "} public abstract class Base { public int N; [Transient] int next; [Command] public void A() => N = ++next; protected void OnRestored() => next = N; } [StateMachine] public partial class Heir : Base {");

    [Theory]
    [InlineData("index[id] = n;", "index.TryGetValue(id, out int n) ? n : 0")]
    [InlineData("if (!index.ContainsKey(id)) index.Add(id, n);", "index[id]")]
    [InlineData("index.TryAdd(id, n);", "index.GetValueOrDefault(id)")]
    public Task Index_ThatNoRestoreRebuilds_IsFlagged(string store, string lookUp) => Shop.FlagsAsync(
        "DIKE0018",
        $"[Transient] private readonly Dictionary<int, int> [|index|] = []; [Command] public void A(int id, int n) {{ {store} }} [Command] public void B(int id) => count = {lookUp};",
        DiagnosticSeverity.Warning);

    [SampledTheory]
    [InlineData("[Transient] int [|size|]; [Command] public bool A() => ++size < 9; [Command] public void B() => size--;")]
    [InlineData("[Transient] bool [|isPaused|]; [Command] public void A() => isPaused = true; [Command] public void B() { if (!isPaused) count++; }")]
    [InlineData("[Transient] string? [|last|]; [Command] public void A(string s) => last = s; [Command] public void B() => name = last ?? \"\";")]
    [InlineData("[Transient] readonly Dictionary<string, int> [|tries|] = []; [Command] public void A(string s) { tries[s] = tries.GetValueOrDefault(s) + 1; if (tries[s] > 3) tags.Add(s); }")]
    [InlineData("[Transient] bool [|isPaused|]; [Command] public void A() { if (isPaused) throw new InvalidOperationException(); isPaused = true; } [Command] public int B() { if (isPaused) return 0; return 1; }")]
    public Task Member_ThatCarriesSomethingFromCommandToCommand_IsFlagged(string members) => Shop.FlagsAsync("DIKE0018", members);

    [Theory]
    [InlineData("Queue<int>", "line.Enqueue(n)", "line.Dequeue()")]
    [InlineData("Stack<int>", "line.Push(n)", "line.TryPop(out int n) ? n : 0")]
    public Task Queue_BetweenCommands_IsFlagged(string type, string store, string take) => Shop.FlagsAsync(
        "DIKE0018", $"[Transient] private readonly {type} [|line|] = []; [Command] public void A(int n) => {store}; [Command] public void B() => count = {take};");

    [SampledTheory]
    [InlineData("[Command] public void A() { spare.Push(new()); while (spare.TryPop(out List<int>? one)) count += one.Count; }")]
    [InlineData("[Command] public void A() => spare.Push([]); [Command] public void B() => count = (spare.TryPop(out List<int>? one) ? one : new List<int>()).Count;")]
    [InlineData("[Command] public void A() => spare.Push([]); [Command] public void B() => count = spare.Pop().Count; void OnRestored() => spare.Push([]);")]
    [InlineData("[Command] public void A() => spare.Push([]); [Command] public void B() => count = Rent().Count; List<int> Rent() { if (spare.Count > 0) return spare.Pop(); return []; }")]
    public Task Stack_ThatIsScratchOrAPoolOrRebuilt_IsQuiet(string members) => Shop.IsQuietAsync("[Transient] private readonly Stack<List<int>> spare = []; " + members);

    [SampledTheory]
    [InlineData("[Transient] private bool [|isSent|]; [Command] public Reply A() { count += isSent ? 1 : 2; return Reply.Done.Then(reply => { isSent = true; }); } void OnRestored() => isSent = false;")]
    [InlineData("[Transient] private int [|sent|]; [Command] public Reply A(int n) => Reply.Done.Then(reply => Note(n)); void Note(int n) => sent = n; [Command] public bool B(int n) => sent == n;")]
    [InlineData("[Transient] private Action? [|stamp|]; [Command] public Reply A() => Reply.Done.Then(reply => { stamp = Console.WriteLine; }); [Command] public void B() => stamp?.Invoke();")]
    [InlineData("[Transient] private int [|hits|]; [Query] public int A() => ++hits; [Command] public void B() { count = hits; hits = 0; }")]
    [InlineData("[Transient] private int [|sent|]; void Note(int n) => sent = n; [Command] public Reply A(int n) { count = sent; Note(0); return Reply.Done.Then(reply => Note(n)); }")]
    public Task Member_ThatCarriesToACommandWhatOthersLack_IsFlagged(string members) => Shop.FlagsAsync("DIKE0018", members);

    [SampledTheory]
    [InlineData("sealed class Service(Order order) { public void Add() => order.Grow(); } [Transient] readonly Service [|service|]; public Auction() => service = new(current);")]
    [InlineData("[Transient] readonly List<string> [|notes|]; public Auction() => notes = current.Notes;")]
    [InlineData("[Transient] Memory<int> [|half|]; public Auction() => Make(); void Make() => half = slots.AsMemory(2);")]
    [InlineData("[Transient] readonly Dictionary<int, int> [|score|] = []; readonly SortedSet<int> board; public Auction() => board = new(Comparer<int>.Create((a, b) => score[a] - score[b])); "
        + "void OnRestored() => numbers.ForEach(n => score[n] = n);")]
    [InlineData("sealed class Totals(Order order) { public int Sum; public void Rebuild() => Sum = order.Amount; } [Transient] readonly Totals [|totals|]; public Auction() => totals = new(current); void OnRestored() => totals.Rebuild();")]
    [InlineData("[Transient] readonly Order [|house|]; public Auction() { open.Add(new()); house = open[0]; }")]
    [InlineData("[Transient] readonly Dictionary<int, int> [|score|] = []; readonly SortedSet<int> board; void OnRestored() => numbers.ForEach(n => score[n] = n); public Auction() => board = new(Comparer<int>.Create(By)); int By(int a, int b) => score[a] - score[b];")]
    [InlineData("[Transient] readonly Dictionary<int, int> [|score|] = []; readonly SortedSet<int> board; void OnRestored() => numbers.ForEach(n => score[n] = n); public Auction() { var by = Comparer<int>.Create((a, b) => score[a] - score[b]); board = new(by); }")]
    [InlineData("sealed class By(int[] held) : IComparer<int> { public int Compare(int a, int b) => held[a] - held[b]; } readonly SortedSet<int> [|board|]; public Auction() => board = new(new By(slots));")]
    [InlineData("public sealed record Key(int N) { [Transient] private string? text; public string Text => text ??= \"k\"; } private readonly HashSet<Key> [|keys|] = [];")]
    [InlineData("public struct Key { public int N; [Transient] public int Seen; } private readonly List<Dictionary<Key, int>> [|tables|] = [];")]
    [InlineData("[Transient] readonly Func<Order> [|copy|]; public Auction() => copy = current.Copy;")]
    [InlineData("[Transient] readonly Dictionary<int, Func<Order>> [|table|] = []; public Auction() => table[0] = current.Copy;")]
    [InlineData("[Transient] readonly List<Order> [|all|] = []; public Auction() => all.Add(current);")]
    [InlineData("[Transient] readonly Order[] [|all|] = new Order[1]; public Auction() => all[0] = current;")]
    [InlineData("sealed class View { public Order? Of; } [Transient] readonly View [|view|] = new(); public Auction() => view.Of = current;")]
    [InlineData(Ranked + "readonly SortedSet<int> [|board|]; public Auction() => board = new(new By(scores)); [Command] public void A() => scores = [];")]
    [InlineData(Ranked + "[Transient] readonly IList<int> [|view|]; public Auction() => view = scores.AsReadOnly(); [Command] public void A() => Reset(); void Reset() => scores = [];")]
    public Task Member_WhoseTieToTheStateARestoreCuts_IsFlagged(string members) => Shop.FlagsAsync("DIKE0018", members, DiagnosticSeverity.Warning);

    [SampledTheory]
    [InlineData("[Transient] List<string> notes; public Auction() => notes = current.Notes; void OnRestored() => notes = current.Notes;")]
    [InlineData("[Transient] readonly IEnumerable<Order> large; [Transient] readonly IReadOnlyList<int> view; public Auction() { large = open.Where(o => o.Amount > 1); view = numbers.AsReadOnly(); }")]
    [InlineData("[Transient] readonly Order first; [Transient] readonly Func<int> amount; public Auction() { first = current.Copy(); amount = () => current.Amount; }")]
    [InlineData("readonly Item plain; [Transient] readonly Item same; public Auction() { plain = new(\"a\", 1); same = plain; }")]
    [InlineData("[Transient] readonly Comparer<int> down = Comparer<int>.Create((a, b) => b - a); readonly SortedSet<int> board; public Auction() => board = new(down); "
        + "void OnRestored() => board.Order(down).ToList();")]
    [InlineData("sealed class Totals(Order order) { public void Use(Order other) => order = other; } [Transient] readonly Totals totals; public Auction() => totals = new(current); void OnRestored() => totals.Use(current);")]
    [InlineData("sealed class By(List<int> held) : IComparer<int> { public int Compare(int a, int b) => held[a] - held[b]; } readonly SortedSet<int> board; public Auction() => board = new(new By(numbers));")]
    [InlineData("readonly SortedSet<int> board; public Auction() => board = new(Comparer<int>.Create((a, b) => slots[a] - slots[b]));")]
    [InlineData("[Transient] readonly IEnumerable<Order> all; public Auction() => all = open.AsReadOnly();")]
    [InlineData("[Transient] readonly List<Order> hot; public Auction() => hot = [current]; void OnRestored() => hot.Clear();")]
    [InlineData("sealed record Wrap(Order Of, int Sign); sealed class By(int sign) : IComparer<int> { public int Compare(int a, int b) => sign * (a - b); } readonly SortedSet<int> board; public Auction() { var how = new Wrap(current, 1); board = new(new By(how.Sign)); }")]
    [InlineData("[Transient] Order? last; [Transient] readonly Action note; public Auction() => note = () => last = current;")]
    [InlineData("[Transient] readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> by; public Auction() => by = stock.GetAlternateLookup<ReadOnlySpan<char>>(); "
        + "[Command] public bool A(string s) => by.TryAdd(s, 1); [Command] public bool B(string s) => by.ContainsKey(s);")]
    [InlineData("[Transient] private int sent; [Command] public Reply A(int n) { sent = 0; return Reply.Done.Then(reply => { sent = n; }); } [Query] public int B() => sent;")]
    [InlineData("[Transient] private int? sum; [Command] public int A() => sum ??= numbers.Sum(); [Command] public Reply B() => Reply.Done.Then(reply => { sum = null; });")]
    [InlineData("[Transient] private int sum; void Begin() => sum = 0; [Query] public int A() { Begin(); sum += count; return sum; } [Command] public int B() { Begin(); sum -= count; return sum; }")]
    [InlineData("[Transient] private int calls; [Query] public int A() => ++calls; [Command] public void B() => calls = calls + 1;")]
    [InlineData("[Transient] private int hits; [Query] public int A() => ++hits; [Command] public void B() => hits = 0;")]
    [InlineData("[Transient] private int sum; [Query] public int A() { sum = 0; foreach (int n in numbers) sum += n; return sum; } [Command] public int B() { sum = numbers.Sum(); return sum; }")]
    [InlineData("[Transient] private readonly Dictionary<int, int> known = []; [Command] public void A(int n) => known[n] = n * n; [Command] public int B(int n) => known.TryGetValue(n, out int s) ? s : known[n] = n * n;")]
    [InlineData("[Transient] private readonly Dictionary<int, int> known = []; [Command] public int A(int n) => known.TryGetValue(n, out int s) ? s : known[n] = n * n; [Command] public void B(int n) => known.Remove(n);")]
    [InlineData("[Transient] private readonly Dictionary<int, int> at = []; [Command] public void A(int n) => at[n] = n; [Command] public int B(int n) => at[n]; private void OnRestored() => numbers.ForEach(n => at[n] = n);")]
    [InlineData("[Transient] private readonly Dictionary<int, int> known = []; [Command] public void A(int n) => known[n] = n; [Command] public void B(int n) { if (known.ContainsKey(n)) known.Remove(n); }")]
    [InlineData("[Transient] private readonly Dictionary<int, int> known = []; [Command] public void A(int n) => known[n] = n; [Command] public int B(int n) { Fill(known, n); return known[n]; } "
        + "private static void Fill(Dictionary<int, int> all, int n) => all[n] = n;")]
    [InlineData("[Transient] private int total; [Command] public int A(int n) { numbers.Add(n); return total += n; } private void OnRestored() => total = numbers.Sum();")]
    [InlineData("[Transient] private int calls; [Command] public void A() => calls++; [Query] public int Calls() => calls;")]
    [InlineData("[Transient] private readonly StringBuilder buffer = new(); [Command] public string A(string s) { buffer.Clear(); buffer.Append(s); return buffer.ToString(); }")]
    [InlineData("[Transient] private int? sum; [Command] public void A(int n) { numbers.Add(n); sum = null; } [Command] public int B() => sum ??= numbers.Sum();")]
    [InlineData("[Transient] private int upTo, sum; int Sum() { while (upTo < numbers.Count) sum += numbers[upTo++]; return sum; } void OnRestored() => Sum(); "
        + "[Query] public int A() => Sum(); [Command] public int B() => Sum();")]
    [InlineData("public sealed record Key(int N) { [Transient] public string? Text; } private readonly Dictionary<int, Key> values = []; private readonly HashSet<Key> keys = new(EqualityComparer<Key>.Create((a, b) => a!.N == b!.N, a => a.N));")]
    [InlineData("public sealed record Key(int N) { [Transient] private readonly int twice = 2 * N; } private readonly HashSet<Key> keys = [];")]
    [InlineData("public sealed record Key(int N) { [Transient] public string? Text; public bool Equals(Key? other) => N == other?.N; public override int GetHashCode() => N; } private readonly HashSet<Key> keys = [];")]
    [InlineData("[Transient] readonly Action<int> add; [Transient] readonly Func<int> own; public Auction() { add = numbers.Add; own = Own; } int Own() => current.Amount;")]
    [InlineData("[Transient] readonly List<Order> all = []; [Transient] readonly List<int> first = []; public Auction() { all.Add(current.Copy()); first.AddRange(slots); first[0] = current.Amount; }")]
    [InlineData("[Transient] readonly List<Order> all = []; public Auction() => all.Add(current); void OnRestored() => all[0] = current;")]
    [InlineData("[Transient] int depth; [Command] public int A() { depth++; try { return count + depth; } finally { depth--; } }")]
    [InlineData("[Transient] int depth; [Command] public int A() { depth++; int n = depth; depth--; return n; } [Command] public int B() { depth += 2; int n = depth; depth -= 2; return n; }")]
    [InlineData("[Transient] int size; [Command] public void A() => size++; [Command] public void B() => size--; [Query] public int C() => size;")]
    [InlineData("[Transient] int left; [Command] public int A() { left = count; while (left > 0) left--; return left; }")]
    [InlineData("[Transient] int size; [Command] public int A() => ++size; [Command] public int B() => --size; void OnRestored() => size = numbers.Count;")]
    [InlineData("[Transient] int? sum; [Command] public void A() => sum = numbers.Sum(); [Command] public int B() => sum ?? numbers.Sum(); [Command] public int C() => sum is { } known ? known : numbers.Sum();")]
    [InlineData("[Transient] int? sum; [Command] public void A() => sum = numbers.Sum(); [Command] public int B() => sum.HasValue ? sum.Value : numbers.Sum(); [Command] public int C() => sum == null ? numbers.Sum() : sum.Value;")]
    [InlineData("[Transient] bool isStale = true; [Transient] int sum; [Command] public void A() => isStale = true; [Command] public int B() { if (isStale) (sum, isStale) = (numbers.Sum(), false); return sum; }")]
    [InlineData("[Transient] bool isPaused; [Command] public void A() => isPaused = (count = 1) > 0; [Command] public bool B() => isPaused; void OnRestored() => isPaused = count > 0;")]
    [InlineData("[Transient] bool isBusy; [Command] public void A() => isBusy = false; [Command] public bool B() => isBusy;")]
    [InlineData("[Transient] readonly Dictionary<string, int> calls = []; [Command] public void A(string s) => calls[s] = calls.GetValueOrDefault(s) + 1; [Query] public int B(string s) => calls[s];")]
    [InlineData("[Transient] readonly Dictionary<int, int> seen = []; [Command] public int A() { seen.Clear(); foreach (int n in numbers) seen[n] = seen.GetValueOrDefault(n) + 1; return seen[0]; }")]
    [InlineData("[Transient] readonly Dictionary<int, int> known = []; [Command] public int A(int n) { known[0] = 1; known[1] = known.GetValueOrDefault(0) + n; return known[1]; }")]
    [InlineData(Ranked + "readonly SortedSet<int> board; public Auction() => board = new(new By(scores)); [Command] public void A() { scores.Clear(); scores[0] = 1; }")]
    [InlineData(Ranked + "readonly SortedSet<int> board; public Auction() => board = new(Comparer<int>.Create((a, b) => scores[a] - scores[b])); [Command] public void A() => scores = [];")]
    [InlineData(Ranked + "[Transient] IList<int> view; public Auction() => view = scores.AsReadOnly(); [Command] public void A() => view = (scores = []).AsReadOnly();")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SampledTheory]
    [InlineData("[Transient] bool isKnown; [Transient] int sum; [Command] public void A(int n) { if (isKnown) sum += n; numbers.Add(n); } [Command] public int B() { if (!isKnown) { sum = numbers.Sum(); isKnown = true; } return sum; }")]
    [InlineData("[Transient] bool isBulk; void Put() { if (!isBulk) count++; } [Command] public void A() { isBulk = true; try { Put(); } finally { isBulk = false; } } [Command] public void B() => Put();")]
    [InlineData("[Transient] int known = -1; [Command] public void A() => known = numbers.Count; [Command] public int B() => known >= 0 ? known : numbers.Count;")]
    [InlineData("[Transient] int size; [Command] public void A(int n) => size = n; [Command] public List<int> B() => new(size); [Command] public Reply C() { int was = size; return Reply.Done.Then(r => Console.WriteLine(was)); }")]
    [InlineData("[Transient] int live, most; [Command] public void A() { live++; if (live > most) most = live; } [Command] public void B() => live--;")]
    [InlineData("[Transient] int most; [Transient] readonly Dictionary<int, int> calls = []; [Command] public void A(int n) { calls[n] = calls.GetValueOrDefault(n) + 1; most = Math.Max(most, calls[n]); }")]
    [InlineData("[Transient] readonly Dictionary<int, int> seen = []; [Command] public void A(int n) { seen[n] = seen.GetValueOrDefault(n) + 1; count = seen[n]; seen.Remove(n); }")]
    public Task GuardOfACache_HintOrStatistic_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [Fact]
    public async Task Faults_InOtherPartsAndABaseClass_AreFlaggedOnceEach()
    {
        CSharpCompilation compilation = AnalyzerRun.Compile(
            "[Dike.StateMachine] partial class M : B { int n; }",
            "partial class M { [Dike.Transient] int next; } partial class M { [Dike.Command] public void A() => n = ++next + ++last; }",
            "abstract class B { [Dike.Transient] protected int last; }");

        IEnumerable<Diagnostic> said = await compilation.WithAnalyzers([new HandlerDeterminismAnalyzer()]).GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["DIKE0018", "DIKE0018"], said.Select(one => one.Id));
    }

    private static string Gate(string name) => $$"""
        }
        public sealed class Door
        {
            public int Opened;
            [Transient] public int Most { get; set; }
            [field: Transient] public event Action? Opens;
            public void Open() { Opened = Math.Min(Opened + 1, Most); Opens?.Invoke(); }
        }
        [StateMachine] public partial class {{name}} { int count;
        """;

    [Theory]
    [InlineData("", 1)]
    [InlineData("Send();", 0)]
    public async Task EventsLeftForALaterCommand_AreReported(string end, int count)
    {
        string source = Verify.InMachine($$"""
            public sealed class Sale { public int N; [Transient] public List<int> Events = []; }
            readonly StateList<Sale> sales = [];
            int sent;
            [Command] public void Pay() { sales[0].Events.Add(1); {{end}} }
            [Command] public void Flush() => Send();
            void Send() { sent += sales[0].Events.Count; sales[0].Events.Clear(); }
            """);
        Assert.Equal(count, (await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(source))).Count(found => found.Id == "DIKE0018"));
    }
}
