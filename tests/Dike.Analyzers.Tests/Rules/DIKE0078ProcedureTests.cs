using Dike.Analyzers.Tests.Verification;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>In these cases, <c>PAY</c> stands for a query that runs a command for each key.</summary>
public sealed class DIKE0078ProcedureTests
{
    [Fact]
    public Task Query_ThatMayRunTwiceInPartOrNever_IsFlagged() => AssertInProcedureAsync("""
        var twice = PAY; // DIKE0078 may run twice
        sum = twice.Max() - twice.Min();
        var never = PAY; // DIKE0078
        PAY; // DIKE0078
        var looped = PAY; // DIKE0078
        foreach (string key in keys) sum += looped.Sum();
        var maybe = PAY; // DIKE0078
        sum = sum > 0 ? maybe.Sum() : 0;
        var captured = PAY; // DIKE0078
        sum = keys.Sum(_ => captured.Sum());
        var late = PAY; // DIKE0078
        if (sum == 7) return 0;
        sum = late.Sum();
        sum = PAY.First(); // DIKE0078
        sum = PAY.Last(); // DIKE0078
        sum = PAY.Any() ? 1 : 0; // DIKE0078
        sum = PAY.Contains(1) ? 1 : 0; // DIKE0078
        sum = PAY.Skip(1).Sum(); // DIKE0078
        sum = PAY.Take(1).ToList().Count; // DIKE0078
        sum = PAY.Zip(keys).ToList().Count; // DIKE0078
        sum = PAY.Concat([1]).Count(); // DIKE0078
        sum = keys.OrderBy(key => call.M(key).Add()).Count(); // DIKE0078
        sum = keys.Where(key => call.M(key).Add() > 0).Select(key => call.M(key).Add()).First(); // DIKE0078
        sum = (from key in keys select call.M(key).Add()).First(); // DIKE0078
        sum = (from key in keys let all = PAY select all.Max() - all.Min()).Sum(); // DIKE0078
        sum = keys.Select(_ => PAY).ToList().Count; // DIKE0078
        sum = new[] { PAY }.Length; // DIKE0078
        sum = Enumerable.Repeat(PAY, 2).ToList().Count; // DIKE0078
        sum = Spread(PAY); // DIKE0078
        call.M("k").File(new Bill(PAY)); // DIKE0078
        """);

    [Fact]
    public Task Query_ThatIsReadWholeAtOnce_OrOnlyReads_Builds() => AssertInProcedureAsync("""
        var paid = PAY.ToList();
        sum = paid.Max() - paid.Min() + Spread(paid) + PAY.ToArray().First() + PAY.ToImmutableArray().Length;
        sum = PAY.Sum() + PAY.Max() + PAY.Count() + PAY.Aggregate(0, (all, one) => all + one) + PAY.Count(one => one > 1);
        sum = PAY.Where(one => one > 0).OrderBy(one => -one).ThenBy(one => one).Concat(PAY).Append(1).ToList().Count;
        foreach (int one in PAY) sum += one;
        int[] spread = [.. PAY];
        sum = new List<int>(PAY).Count + string.Join(',', PAY).Length;
        paid.AddRange(PAY);
        sum = (from key in keys where call.M(key).Add() > 0 select key).Count();
        sum = (from _ in keys from one in PAY orderby one select one).Sum() + keys.SelectMany(_ => PAY).Sum();
        sum = (sum > 0 ? PAY : []).Sum();
        var once = from key in keys select call.M(key).Add();
        foreach (int one in once) sum += one;
        sum = keys.Take(2).Sum(key => call.M(key).Add()) + (keys.Any(key => call.M(key).Add() > 2) ? 1 : 0);
        Array.ForEach(keys, key => call.M(key).Add());
        call.M("k").Record(500, PAY);
        var counts = keys.Select(key => call.M(key).Count());
        sum = counts.Max() - counts.First();
        call.M("k").File(new Bill(counts));
        """);

    [Fact]
    public Task Commands_AreFollowedThroughMethods() => AssertAsync("""
        static int Add(ProcedureContext call, string key, int depth = 0) => depth > 1 ? call.M(key).Add() : Add(call, key, depth + 1);
        static int AddTo(ProcedureTarget<M> target) => target.Add();
        static IEnumerable<int> Returned(string[] keys, ProcedureContext call) => PAY;
        static IEnumerable<int> Listed(string[] keys, ProcedureContext call) => PAY.ToList();
        static IEnumerable<int> Yielded(string[] keys, ProcedureContext call) { foreach (string key in keys) yield return Add(call, key); }
        static IEnumerable<int> Counts(string[] keys, ProcedureContext call) { foreach (string key in keys) yield return call.M(key).Count(); }
        [Procedure] static IEnumerable<int> Result(string[] keys, ProcedureContext call) => Returned(keys, call).Where(one => one > 0);
        [Procedure] static void Run(string[] keys, ProcedureContext call)
        {
            _ = keys.Select(key => Add(call, key)).First(); // DIKE0078
            _ = keys.Select(call.M).Select(AddTo).First(); // DIKE0078
            _ = keys.Select(Local).First(); // DIKE0078
            _ = Returned(keys, call).First(); // DIKE0078
            _ = Result(keys, call).First(); // DIKE0078
            Yielded(keys, call); // DIKE0078
            _ = Both("k").First(); // DIKE0078
            _ = keys.Select(Both).ToList(); // DIKE0078
            _ = Returned(keys, call).Sum() + Yielded(keys, call).Count() + keys.SelectMany(Both).Sum() + keys.Select(Local).Sum();
            _ = Listed(keys, call).First() + Counts(keys, call).First();
            int Local(string key) => call.M(key).Add();
            IEnumerable<int> Both(string key) { yield return Local(key); yield return Local(key); }
        }
        """);

    [Fact]
    public Task Commands_AreFollowedThroughDelegates() => AssertAsync("""
        static IEnumerable<T> Each<T>(string[] keys, Func<string, T> act) { foreach (string key in keys) yield return act(key); }
        static int Range(string[] keys, Func<string, int> act)
        {
            var all = keys.Select(act); // DIKE0078
            return all.Max() - all.Min();
        }
        [Procedure] static int Passes(string[] keys, ProcedureContext call) => Range(keys, key => call.M(key).Add());
        [Procedure] static int Cuts(string[] keys, ProcedureContext call) => Each(keys, key => call.M(key).Add()).First(); // DIKE0078
        [Procedure] static int Sums(string[] keys, ProcedureContext call) => Each(keys, key => call.M(key).Add()).Sum();
        [Procedure] static int Reads(string[] keys, ProcedureContext call) => Each(keys, key => call.M(key).Count()).First() + PAY.Sum();
        [Procedure] static int Stores(string[] keys, ProcedureContext call)
        {
            Func<string, int> pay = key => call.M(key).Add();
            List<Func<int>> steps = [];
            steps.Add(() => call.M("k").Add());
            int first = keys.Select(pay).First(); // DIKE0078
            return first + steps.Select(step => step()).First(); // DIKE0078
        }
        """);

    private static Task AssertInProcedureAsync(string statements) => AssertAsync($$"""
        [Command] public void Record(int cents, IEnumerable<int> lines) => _count = cents + lines.Sum();
        [Command] public void File(Bill bill) => _count = bill.Lines.Sum();
        public sealed record Bill(IEnumerable<int> Lines);
        static int Spread(IEnumerable<int> all) => all.Max() - all.Min();
        [Procedure] static int Run(string[] keys, int sum, ProcedureContext call)
        {
        {{statements}}
            return sum;
        }
        """);

    private static Task AssertAsync(string members) =>
        Procedures.AssertAsync(members.Replace("PAY", "keys.Select(payee => call.M(payee).Add())", StringComparison.Ordinal));
}
