namespace Dike.Generators.Tests.Proofs;

/// <summary>Bodies of <c>Reply Do(IReadOnlyList&lt;int&gt; sent, CommandContext context)</c>, with further members behind a <c>§</c>. Each rejects on the initial state when it is sent one item.</summary>
internal static class GuardCases
{
    public const string Types = """
        public enum Stage { New, Paid }
        public sealed record Money(int Cents);
        public sealed record Wrapped(Order Inner);
        public sealed record Shown(int Cents) { public Order? Inner { get; init; } }
        public sealed partial class Split(Order order) { public partial int Seen { get; } public partial int Seen { get => field; } = order.Next; }
        public static class Extensions
        {
            public static void Add(this Queue<Order> queue, Order order) => order.Amount++;
            public static IEnumerator<int> GetEnumerator(this KeyValuePair<int, Order> pair) { yield return pair.Value.Next; }
            extension(object any) { public bool IsFine() => true; }
            extension<T>(IStateMachine<T> machine) where T : class, IStateMachine<T> { public bool IsFine() => ((Order)typeof(T).GetField("Current")!.GetValue(machine)!).Next > 0; }
        }
        public sealed class Order : System.Numerics.IAdditionOperators<Order, Order, Order>
        {
            public int Amount { get; set; }
            public List<int> Lines { get; } = [];
            public bool IsOpen => Amount > 0;
            public int Next => ++Amount;
            public int this[int index] => Amount += index;
            public void Deconstruct(out int one, out int other) => one = other = ++Amount;
            public override string ToString() => (++Amount).ToString();
            public static implicit operator long(Order order) => ++order.Amount;
            public static Order operator +(Order order, int n) { order.Amount += n; return order; }
            public static Order operator +(Order order, Order other) => order + 1;
            public static implicit operator Reply(Order order) { order.Amount++; return Reply.Reject("no"); }
            public static Order operator ++(Order order) { order.Amount++; return order; }
            public static Order operator -(Order order) { order.Amount++; return order; }
            public static Order operator &(Order one, Order other) => one;
            public static bool operator true(Order order) => ++order.Amount > 0;
            public static bool operator false(Order order) => ++order.Amount < 0;
        }
        public sealed class Paid { public int Cents { get; init; } public readonly string By; public Paid(string by) { ArgumentNullException.ThrowIfNull(by); By = by; } }
        public class Meter(Order order) : IReadOnlyList<int>, IDisposable
        {
            public int Count => order.Next;
            public int this[int index] => order.Next;
            public IEnumerator<int> GetEnumerator() { yield return order.Next; }
            System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
            public void Dispose() => order.Amount++;
        }
        public class Rule { public virtual int Limit { get; } public virtual bool Allows(Order order) => false; }
        public sealed class CountingRule(Order seen) : Rule { public override int Limit => seen.Next; public override bool Allows(Order order) => order.Next < 0; }
        public sealed class Toucher { public Toucher(Order order) => order.Amount++; }
        public sealed class InitToucher(Order order) { public int Seen { get; } = order.Next; }
        public class BaseToucher { public BaseToucher(Order order) => order.Amount++; }
        public sealed class HeirToucher(Order order) : BaseToucher(order);
        public sealed class Holder(Order order) { public Order Held { get; } = order; public Order? Watched { get; set { field = value; value!.Amount++; } } }
        """;

    public const string State = """
        public int N;
        public Stage Stage;
        public Money Price = new(5);
        public Order Current = new();
        public int[] Slots = [1, 2];
        public readonly List<Order> Open = [new()];
        public readonly Dictionary<int, Order> Orders = new() { [1] = new() };
        public readonly Dictionary<int, Paid> Payments = new() { [1] = new("me") };
        public readonly OrderedDictionary<int, int> Booked = new() { [1] = 1 };
        public readonly SortedList<int, int> Ranked = new() { [1] = 1 };
        public readonly HashSet<int> Seen = [1];
        public readonly Queue<int> Waiting = [];
        private static Reply No => Reply.Reject("no");
        """;

    public static readonly string[] Guarded =
    [
        """Microsoft.Extensions.Logging.LoggerExtensions.LogWarning(context.Logger, "{N} at {Time}", N, context.Time); return No;""",
        """if (N == 0) return Reply.Reject("no", $"{N} at {context.Time:O} in {Stage}"); N++; return Reply.Done;""",
        """if (!Orders.TryGetValue(2, out Order? order) || order.Amount > 0) return No; order.Amount++; return Reply.Done;""",
        """if (Orders.GetValueOrDefault(1) is not { IsOpen: true, Lines.Count: > 0 } order) return No; order.Amount++; return Reply.Done;""",
        """if (Booked.GetAt(0).Key == Ranked.GetKeyAtIndex(0) && Ranked.GetValueAtIndex(Ranked.IndexOfKey(1)) > 0) return No; N++; return Reply.Done;""",
        """if (!Seen.Add(1)) return No; N++; return Reply.Done;""",
        """return Orders.Remove(2, out _) ? Reply.Done : No;""",
        """if (N > 0 || !Waiting.TryDequeue(out int next)) return No; N = next; return Reply.Done;""",
        """if (N == 0 && Seen.Remove(2)) return Reply.Done; return No;""",
        """return Payments.TryAdd(1, new Paid("you") { Cents = 3 }) ? Reply.Done : Reply.Reject("no");""",
        """if (N > 0) { N--; return Reply.Done; } if (Open.Count < 2) return No; Open.Clear(); return Reply.Done;""",
        """if (N < 0) throw new InvalidOperationException($"{N++}"); ArgumentOutOfRangeException.ThrowIfNegative(N); return No;""",
        """if (sent.Count == 1 && sent.All(one => one > 0) && Open.Where(one => !one.IsOpen).Sum(one => one.Amount) == 0) return No; N++; return Reply.Done;""",
        """int[] lost = [.. sent.Except(Orders.Keys)]; if (lost.Length > 0) return Reply.Reject("no", "lost: " + string.Join(", ", lost)); N++; return Reply.Done;""",
        """long sum = 0; foreach (Order one in Open) sum += one.Amount; for (int at = 0; at < Slots.Length; at++) if (Slots[at] > sum) return No; N++; return Reply.Done;""",
        """switch (Stage) { case Stage.Paid: N++; return Reply.Done; case Stage.New when N == 0: return No; default: N--; break; } return Reply.Done;""",
        """return Stage switch { Stage.Paid => Pay(), _ => No }; § private Reply Pay() { N++; return Reply.Done; }""",
        """return Pay(2); § private Reply Pay(int id) { if (!Orders.ContainsKey(id)) return No; Orders[id].Amount++; return Reply.Done; }""",
        """if (Refusal() is { } no) return no; N++; return Reply.Done; § private Rejection? Refusal() => TryFind(2, out _) ? null : Reply.Reject("no"); private bool TryFind(int id, out Order? order) => Orders.TryGetValue(id, out order);""",
        """if (IsTaken()) return No; N++; return Reply.Done; bool IsTaken() => Slots.Contains(2) && Slots[^1] == 2;""",
        """if (Price == new Money(5) && (Current?.Amount ?? 0) == 0) return No.Then(_ => Console.WriteLine(N++)); N++; return Reply.Done.Then(_ => { });""",
        """foreach (var (id, order) in Orders) if (!order.IsOpen) return Reply.Reject("no", string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{id}")); N++; return Reply.Done;""",
        """ArgumentNullException.ThrowIfNull(sent); return Reply.Reject("no", $"{Price}");""",
        """foreach (Order one in Open) { if (!one.IsOpen) continue; one.Amount--; return Reply.Done; } return No;""",
        """context.Forget(); if (context.Random is not null && !context.Key.StartsWith('x')) return No; return Reply.Done;""",
        """if (N == 0) return No; Reply done = Reply.Done; try { N++; } finally { N++; } return done;""",
    ];

    /// <summary>Each has changed the state when it rejects.</summary>
    public static readonly string[] Writing =
    [
        "N++; return No;",
        """Microsoft.Extensions.Logging.LoggerExtensions.LogWarning(context.Logger, "{All}", sent.Select(_ => N++)); return No;""",
        "N = 1; return No;",
        "N += 1; return No;",
        "Slots[0] = 7; return No;",
        "Booked.SetAt(0, 7); return No;",
        "Ranked.SetValueAtIndex(0, 7); return No;",
        "(N, _) = (1, 2); return No;",
        "Order one = Current; one.Amount = 1; return No;",
        "ref int n = ref N; n = 1; return No;",
        "foreach (ref int slot in Slots.AsSpan()) slot = 7; return No;",
        "Span<int> all = Slots; all.Clear(); return No;",
        "Array.Clear(Slots); return No;",
        "Interlocked.Increment(ref N); return No;",
        """int.TryParse("1", out N); return No;""",
        "Give(out N); return No; § private static void Give(out int n) => n = 1;",
        "return Give(out N); § private static Reply Give(out int n) { n = 1; return No; }",
        "Open.Add(new()); return No;",
        "if (Seen.Add(2)) return No; return Reply.Done;",
        "return !Seen.Add(2) ? Reply.Done : No;",
        "if (!Seen.Add(2) || N == 0) return No; return Reply.Done;",
        "if (Seen.Add(2) || N > 0) return No; return Reply.Done;",
        "if (context is not null) _ = Do(new Meter(Current), null!); _ = sent.Count; return No;",
        "if (Seen.Add(2) && N > 0) return Reply.Done; return No;",
        "if (!Seen.Add(++N)) return No; return Reply.Done;",
        "N = 0; Slots[0] = 0; if (!Seen.Add(1)) return No; return Reply.Done;",
        "if (!Orders.Remove(2, out Current!)) { return No; } return Reply.Done;",
        "if (Current.Next > 0) return No; return Reply.Done;",
        "if (Current[1] > 0) return No; return Reply.Done;",
        "if (Current is { Next: > 0 }) return No; return Reply.Done;",
        "if (Current is (> 0, _)) return No; return Reply.Done;",
        "if (Current) return No; return Reply.Done;",
        "_ = Current && Current; return No;",
        "_ = Current + 1; return No;",
        "_ = -Current; return No;",
        "Order one = Current; one += 1; return No;",
        "Order one = Current; one++; return No;",
        "long n = Current; return No;",
        "long n = 0; n += Current; return No;",
        "long? none = null; _ = (Order?)Current ?? none; return No;",
        "(Order, int) pair = (Current, 1); (long, int) other = pair; return No;",
        "foreach (long n in Open) { } return No;",
        "foreach (var (_, (one, _)) in Orders) { _ = one; } return No;",
        "foreach (var (one, _) in Open) { _ = one; } return No;",
        "long[] all = [.. Open]; return No;",
        """return Reply.Reject("no", $"{Current}");""",
        """string text = $"{Current}"; return No;""",
        """return Reply.Reject("no", "of " + Current);""",
        """string text = ""; text += Current; return No;""",
        """return Reply.Reject("no", string.Join(", ", Open));""",
        """return Reply.Reject("no", string.Format("{0}", Current));""",
        "_ = Open.Any(one => one.Next < 0); return No;",
        "_ = Open.Exists(Touch); return No; § private static bool Touch(Order one) => one.Next < 0;",
        "Predicate<Order> touch = one => one.Next < 0; _ = Open.Exists(touch); return No;",
        "Action touch = () => N++; touch(); return No;",
        "Touch(); return No; void Touch() => N++;",
        "_ = new Meter(Current).Any(); return No;",
        "IReadOnlyList<int> all = new Meter(Current); _ = all.Count; return No;",
        "sent = new Meter(Current); _ = sent.Count; return No;",
        "foreach (int n in new Meter(Current)) { } return No;",
        "int[] all = [.. new Meter(Current)]; return No;",
        "_ = new Meter(Current)[^1]; return No;",
        "_ = Open.SelectMany(one => new Meter(one)).Count(); return No;",
        "_ = Open.Select(one => new Meter(one)).First().Any(); return No;",
        "return sent.Count > 0 && context is not null ? Do(new Meter(Current), null!) : No;",
        "using var meter = new Meter(Current); return No;",
        "try { return No; } finally { N++; }",
        """try { throw new FormatException($"{N++}"); } catch (FormatException) { return No; }""",
        """_ = Lose(); return No; § private async Task Lose() { if (N == 0) throw new FormatException($"{N++}"); await Task.Yield(); }""",
        """_ = Open.Select(async one => one.IsOpen ? await Task.FromResult(1) : throw new FormatException($"{N++}")).ToArray(); return No;""",
        "Rule rule = new Rule(); rule = Counting; _ = rule.Limit; return No; § [Transient] private readonly Rule Counting; public M() => Counting = new CountingRule(Current);",
        "_ = Counting.Allows(Current); return No; § private static readonly Rule Counting = new CountingRule(null!);",
        "_ = new Toucher(Current); return No;",
        "_ = new InitToucher(Current); return No;",
        "_ = new HeirToucher(Current); return No;",
        "_ = new Holder(Current) { Held = { Amount = 1 } }; return No;",
        "_ = new Holder(Current) { Watched = Current }; return No;",
        "for (int round = 0; ; round++) { if (round == 1) return No; N++; }",
        "foreach (Order one in Open) { if (!one.IsOpen) { N++; continue; } return Reply.Done; } return No;",
        "while (true) { try { N++; break; } catch (FormatException) { } return Reply.Done; } return No;",
        "while (N++ > 0) { return Reply.Done; } return No;",
        "N++; foreach (Order one in Open) { if (one.IsOpen) return Reply.Done; } return No;",
        "again: if (N > 0) return No; N++; goto again;",
        "switch (Stage) { case Stage.New: N++; goto default; default: return No; }",
        "switch (Stage) { case Stage.New: if (N == 0) { N++; break; } return Reply.Done; } return No;",
        "switch (Stage) { case Stage.New when N++ > 0: return Reply.Done; default: return No; }",
        "return Stage switch { Stage.New when N++ > 0 => Reply.Done, _ => No };",
        "if (N > 0) { } else N++; return No;",
        "if (N > 0) return No; N++; Reply reply = Reply.Done; reply = No; return reply;",
        "Reply reply = No; N++; return reply;",
        "if (N > 0) return No; N++; return Late(); § private static Reply Late() => No;",
        "return Late(); Reply Late() { if (N > 0) return No; while (N++ < 5) { return No; } return Reply.Done; }",
        "Queue<Order> all = [Current]; return No;",
        "if (N < 0) return No; N++; return End(this); § private static Reply End(object any) => Reply.Done; private static Reply End(IStateMachine<M> machine) => No;",
        "if (N < 0) return No; N++; return End(this); § private static Reply End(params object[] any) => Reply.Done; private static Reply End(IStateMachine<M> machine) => No;",
        "_ = this.IsFine(); return No;",
        "int[] all = [.. Orders.First()]; return No;",
        "foreach (int n in Orders.First()) { } return No;",
        "_ = new Look(this); return No; § private sealed class Look { public Look(object any) { } public Look(IStateMachine<M> machine) => ((M)machine).N++; }",
        "_ = Enumerable.InfiniteSequence(Current, Current).Take(3).Count(one => one.IsOpen); return No;",
        "_ = new Split(Current); return No;",
        "return (dynamic)Current;",
        "Give(out _); return No; § private void Give(out int n) { n = 0; n = ref N; n = 5; }",
        """return Reply.Reject("no", $"{new Wrapped(Current)}");""",
        """return Reply.Reject("no", $"{new Shown(1) { Inner = Current }}");""",
        "return No.Then(Pick()); § private Action<ReplyContext> Pick() { N++; return _ => { }; }",
        "return No.Then(Touched().Ignore); § private M Touched() { N++; return this; } private void Ignore(ReplyContext reply) { }",
    ];
}
