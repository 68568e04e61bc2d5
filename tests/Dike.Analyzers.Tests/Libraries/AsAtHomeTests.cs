using System.Collections.Immutable;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>To move helpers into another project must not change what is said of a handler, in an editor or in a build. Nor must a package that carries their sources; the facts of any other know less.</summary>
public sealed class AsAtHomeTests(PackageFolder packages) : IClassFixture<PackageFolder>
{
    private const string State = "private readonly Dictionary<string, Bill> bills = []; private readonly Ledger ledger = new(); private readonly List<string> names = []; ";

    private const string Helpers = """
        public sealed class Bill { public int Due { get; set; } public string Name { get; set; } = ""; public void Settle() => Due = 0; public void NoteIn(List<string> all) => all.Add(Name); }
        public sealed class Ledger
        {
            public List<int> Lines { get; set; } = [];
            public List<string> Notes { get; set; } = [];
            public Dictionary<string, Bill> Open { get; set; } = [];
            public int Pot { get; set; }
            public int Last { get; set; }
            public int Next => ++Last;
            public void Post(int amount) => Lines.Add(amount);
            public void Touch(int amount, int now) { Pot += amount; Last = now; }
            public void Put(string key, int due) => Open[key] = new() { Due = due };
            public void Record(string key, int due, int now) { Open[key].Due = due; Last = now; }
            public void Pay(Bill bill) { if (Pot < bill.Due) return; Pot -= bill.Due; bill.Due = 0; }
            public bool TryFind(string key, out Bill bill) => Open.TryGetValue(key, out bill!);
            public bool TryCopy(string key, out Bill bill) { bill = new() { Due = Open[key].Due }; return true; }
        }

        public sealed class Seat { public int Taken { get; set; } public string Label => $"s-{++Taken}"; }
        public sealed class Badge { public int Level { get; private set; } public void Raise() => Level++; }
        public sealed class Shelf : IEnumerable<string>
        {
            public HashSet<string> All { get; set; } = [];
            public IEnumerator<string> GetEnumerator() => All.GetEnumerator();
            System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
        }

        public sealed record Found<T>(T Value);
        public readonly record struct Sku(string Code);
        public sealed class Refusal(string why) : Exception(why);
        public interface IClock { long Now { get; } }
        public sealed class SystemClock : IClock { public long Now => Environment.TickCount64; }
        public sealed class Deadline(IClock clock) { public bool IsOver => clock.Now > 9; }
        public sealed class Report { public Report(IEnumerable<string> lines) { Lines = [.. lines]; } public List<string> Lines { get; } }
        public sealed class Tally { public Tally(IEnumerable<string> lines) { Size = lines.Count(); } public int Size { get; } }
        public static class Rules
        {
            public static T Head<T>(this IEnumerable<T> all) => all.First();
            public static string HeadKey(IReadOnlyDictionary<string, int> all) => all.Keys.First();
            public static string Any(HashSet<string> all) => all.First();
            public static string Csv(IEnumerable<string> all) => Line(",", all);
            public static Bill? Large(IEnumerable<Bill> all) => all.FirstOrDefault(bill => bill.Due > 9);
            public static IEnumerable<Bill> Unpaid(this IEnumerable<Bill> all) => all.Where(bill => bill.Due > 0);
            public static List<string> Sorted(IEnumerable<string> all) => [.. all.Order(StringComparer.Ordinal)];
            public static int Total(IEnumerable<Bill> all) => all.Sum(bill => bill.Due);
            public static void Share(IEnumerable<Bill> all, int pot) { foreach (Bill bill in all) { int part = Math.Min(pot, bill.Due); bill.Due -= part; pot -= part; } }
            public static void Copy(IEnumerable<string> all, List<string> to) => to.AddRange(all);
            public static void Each<T>(this IEnumerable<T> all, Action<T> act) { foreach (T one in all) act(one); }
            public static void EachCopy(IEnumerable<Bill> all, Action<Bill> act) { foreach (Bill one in all) act(new() { Due = one.Due }); }
            public static void Stamp(Bill bill, CommandContext context) => bill.Name = context.NewGuid().ToString();
            public static void Draw(Bill bill, DeterministicRandom random) => bill.Due = random.Next(9);
            public static DateTime Now(this CommandContext context) => context.Time.UtcDateTime;
            public static Reply After(this Reply reply, Action act) => reply.Then(_ => act());
            public static string Text(string format, params object[] values) => string.Format(format, values);
            public static Found<Bill> Find(Dictionary<string, Bill> all, string key) => new(all[key]);
            public static int Price(Bill bill, bool isFinal) { if (isFinal) bill.Due++; return bill.Due; }
            public static int Depth(int n) => n == 0 ? 0 : 1 + Depth(n - 1);
            private static string Line(string between, IEnumerable<string> all) => string.Join(between, all);
            extension(IEnumerable<string> all) { public string Front => all.First(); }
            extension(List<string> to) { public void Take(IEnumerable<string> all) => to.AddRange(all); }
        }
        """;

    private static readonly CSharpCompilation Project = Library(Helpers);
    private static readonly Compilation Packed = WithFacts(Project, FactsGenerator.Always);
    private static readonly MetadataReference Package = Compiled(Packed);

    [SampledTheory(IsSlow = true)]
    [InlineData("name = stock.Keys.Head();", "DIKE0005 Error")]
    [InlineData("name = Rules.HeadKey(stock);", "DIKE0005 Error")]
    [InlineData("name = Rules.Any(tags);", "DIKE0005 Error")]
    [InlineData("name = Rules.Csv(tags);", "DIKE0005 Error")]
    [InlineData("name = tags.Front;", "DIKE0005 Error")]
    [InlineData("Rules.Large(bills.Values)?.Settle();", "DIKE0005 Error")]
    [InlineData("bills.Values.Unpaid().First().Settle();", "DIKE0005 Error")]
    [InlineData("Rules.Share(bills.Values, 3);", "DIKE0005 Error")]
    [InlineData("Rules.Copy(tags, names);", "DIKE0005 Error")]
    [InlineData("names.Take(tags);", "DIKE0005 Error")]
    [InlineData("tags.Each(tag => names.Add(tag));", "DIKE0005 Error")]
    [InlineData("name = new Report(tags).Lines[0];", "DIKE0005 Error")]
    [InlineData("count = new Tally(tags).Size;", "DIKE0005 Error")]
    [InlineData("count = bills.Values.Unpaid().Count() + names.Head().Length;", "", "DIKE0005 Error")]
    [InlineData("count = Rules.Total(bills.Values);", "", "DIKE0005 Error")]
    [InlineData("name = Rules.Sorted(tags)[0];", "", "DIKE0005 Error")]
    [InlineData("List<string> all = [], more = []; Rules.Copy(tags, all); more.Take(tags); count = all.Count + more.Count;", "DIKE0005 Error, DIKE0005 Error")]
    [InlineData("bills.Values.Each(bill => bill.Settle());", "DIKE0005 Error")]
    public Task Order_OfItemsThatAHelperIsGiven_IsJudged(string body, string expected, string? byFacts = null) =>
        ExpectAsync(expected, $"[Command] public void A() {{ {body} }}", byFacts);

    [SampledTheory]
    [InlineData("ledger.Post(bill.Due);", "DIKE0005 Error")]
    [InlineData("bill.NoteIn(names);", "DIKE0005 Error")]
    [InlineData("ledger.Touch(1, bill.Due);", "DIKE0005 Error")]
    [InlineData("ledger.Pay(bill);", "DIKE0005 Error")]
    [InlineData("bill.Due = ledger.Next;", "DIKE0005 Error")]
    [InlineData("Rules.Stamp(bill, context);", "DIKE0005 Error")]
    [InlineData("Rules.Draw(bill, random);", "DIKE0005 Error")]
    [InlineData("ledger.Post(1); bill.Settle(); ledger.Touch(bill.Due, count); ledger.Put(bill.Name, count); bill.Due = ledger.Open.Count;", "DIKE0005 Error")]
    [InlineData("ledger.Record(bill.Name, count, count);", "DIKE0005 Error")]
    [InlineData("ledger.Record(bill.Name, bill.Due, count);", "DIKE0005 Error")]
    [InlineData("bill.Settle();", "", "DIKE0005 Error")]
    [InlineData("Ledger own = new(); own.Post(bill.Due); bill.NoteIn(own.Notes);", "DIKE0005 Error")]
    public Task Order_OfALoopThatCallsAHelper_IsJudged(string body, string expected, string? byFacts = null) =>
        ExpectAsync(expected, $"[Command] public void A(CommandContext context) {{ DeterministicRandom random = context.Random; foreach (Bill bill in bills.Values) {{ {body} }} }}", byFacts);

    [SampledTheory(IsSlow = true)]
    [InlineData("if (ledger.TryFind(name, out Bill bill)) bill.Settle();", "DIKE0052 Error")]
    [InlineData("bills.Values.Each(bill => bill.Settle());", "DIKE0052 Error")]
    [InlineData("bills.Values.ToList().Each(bill => bill.Due = 0);", "DIKE0052 Error")]
    [InlineData("if (ledger.TryCopy(name, out Bill bill)) bill.Settle(); Rules.EachCopy(bills.Values, copy => copy.Settle()); new[] { new Bill() }.Each(made => made.Settle());", "")]
    public Task State_ThatAHelperGivesOut_IsFollowed(string body, string expected) => ExpectAsync(expected, $"[Query] public int A() {{ {body} return 0; }}");

    /// <summary>What takes the code of both projects at once. The last column is what comes of the facts of a package.</summary>
    [SampledTheory(IsSlow = true)]
    [InlineData("private readonly Seat seat = new(); [Command] public string A() => seat.Label;", "", "")]
    [InlineData("[Command] public DateTimeOffset A(CommandContext context) => context.Now();", "", "DIKE0030 Error")]
    [InlineData("sealed class Fixed : IClock { public long Now => 1; } [Command] public bool A() => new Deadline(new Fixed()).IsOver;", "", "DIKE0001 Error")]
    [InlineData("[Command] public Reply A() { try { return Reply.Done; } catch (Refusal refusal) { return Reply.Reject(\"no\", refusal.Message); } }", "", "DIKE0041 Warning")]
    [InlineData("[Command] public Reply A() => Reply.Done.After(() => Console.WriteLine());", "", "DIKE0004 Error")]
    [InlineData("[Query] public int A() => Rules.Price(bills[name], isFinal: false);", "", "DIKE0052 Error")]
    [InlineData("[Command] public Reply A() => Reply.Done.After(() => count++);", "DIKE0050 Error", "")]
    [InlineData("[Command] public string A(decimal price) => Rules.Text(\"{0}\", price);", "", "")]
    [InlineData("[Query] public int A() => Rules.Find(bills, name).Value.Due++;", "DIKE0052 Error", "")]
    [InlineData("[Command] public int A(Sku sku) => sku.GetHashCode();", "DIKE0031 Error", "")]
    [InlineData("[Command] public int A(int n) => Rules.Depth(n);", "DIKE0055 Info", "")]
    [InlineData("[Transient] private readonly Shelf shelf = new(); [Command] public void A() => name = shelf.First();", "DIKE0005 Error", "DIKE0005 Error")]
    [InlineData("private readonly Badge badge = new(); [Command] public Reply A() { Badge held = badge; return Reply.Done.Then(_ => Console.WriteLine(held.Level)); }", "DIKE0053 Error", "")]
    public Task Code_OfAnotherProject_IsReadAsTheOwn(string members, string expected, string byFacts) => ExpectAsync(expected, members, byFacts);

    private async Task ExpectAsync(string expected, string members, string? byFacts = null)
    {
        string machine = Shop.Source(State + members);
        ImmutableArray<Diagnostic>[] said =
        [
            await AnalyzerRun.DiagnosticsAsync(machine, Verify.WithUsings(Helpers)),
            await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(machine).AddReferences(Project.ToMetadataReference())),
            await BuildAsync(AnalyzerRun.Compile(machine), Project),
            await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(machine).AddReferences(packages.Pack(Packed))),
            await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(machine).AddReferences(Package)),
        ];

        Assert.Equal([expected, expected, expected, expected, byFacts ?? expected], said.Select(form => string.Join(", ", form.Select(one => $"{one.Id} {one.Severity}"))));
    }
}
