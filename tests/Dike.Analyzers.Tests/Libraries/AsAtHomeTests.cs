using System.Collections.Immutable;
using Dike.Analyzers.Libraries;
using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using static Dike.Analyzers.Tests.Libraries.OtherAssemblies;

namespace Dike.Analyzers.Tests.Libraries;

/// <summary>To move helpers into another project must not change what is said of a handler, in an editor, in a build, or where they come in a package.</summary>
public sealed class AsAtHomeTests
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
            public void Pay(Bill bill) { if (Pot < bill.Due) return; Pot -= bill.Due; bill.Due = 0; }
            public bool TryFind(string key, out Bill bill) => Open.TryGetValue(key, out bill!);
            public bool TryCopy(string key, out Bill bill) { bill = new() { Due = Open[key].Due }; return true; }
        }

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
            private static string Line(string between, IEnumerable<string> all) => string.Join(between, all);
            extension(IEnumerable<string> all) { public string Front => all.First(); }
            extension(List<string> to) { public void Take(IEnumerable<string> all) => to.AddRange(all); }
        }
        """;

    private static readonly CSharpCompilation Project = Library(Helpers);
    private static readonly MetadataReference Package = Compiled(WithFacts(Project, FactsGenerator.Always));

    [Theory]
    [InlineData("name = stock.Keys.Head();", "DIKE0005 Error")]
    [InlineData("name = Rules.HeadKey(stock);", "DIKE0005 Error")]
    [InlineData("name = Rules.Any(tags);", "DIKE0005 Error")]
    [InlineData("name = Rules.Csv(tags);", "DIKE0005 Error")]
    [InlineData("name = tags.Front;", "DIKE0005 Error")]
    [InlineData("Rules.Large(bills.Values)?.Settle();", "DIKE0005 Warning")]
    [InlineData("bills.Values.Unpaid().First().Settle();", "DIKE0005 Error")]
    [InlineData("Rules.Share(bills.Values, 3);", "DIKE0005 Error")]
    [InlineData("Rules.Copy(tags, names);", "DIKE0005 Error")]
    [InlineData("names.Take(tags);", "DIKE0005 Error")]
    [InlineData("tags.Each(tag => names.Add(tag));", "DIKE0005 Error")]
    [InlineData("name = new Report(tags).Lines[0];", "DIKE0005 Error")]
    [InlineData("count = bills.Values.Unpaid().Count() + Rules.Total(bills.Values) + new Tally(tags).Size; name = Rules.Sorted(tags)[0] + names.Head();", "")]
    [InlineData("List<string> all = [], more = []; Rules.Copy(tags, all); more.Take(tags); count = all.Count + more.Count;", "")]
    [InlineData("bills.Values.Each(bill => bill.Settle());", "")]
    public Task Order_OfItemsThatAHelperIsGiven_IsJudged(string body, string expected) => ExpectAsync(expected, $"[Command] public void A() {{ {body} }}");

    [Theory]
    [InlineData("ledger.Post(bill.Due);", "DIKE0005 Error")]
    [InlineData("bill.NoteIn(names);", "DIKE0005 Error")]
    [InlineData("ledger.Touch(1, bill.Due);", "DIKE0005 Warning")]
    [InlineData("ledger.Pay(bill);", "DIKE0005 Error")]
    [InlineData("bill.Due = ledger.Next;", "DIKE0005 Error")]
    [InlineData("Rules.Stamp(bill, context);", "DIKE0005 Error")]
    [InlineData("Rules.Draw(bill, random);", "DIKE0005 Error")]
    [InlineData("ledger.Post(1); bill.Settle(); ledger.Touch(bill.Due, count); ledger.Put(bill.Name, bill.Due); bill.Due = ledger.Open.Count;", "")]
    [InlineData("Ledger own = new(); own.Post(bill.Due); bill.NoteIn(own.Notes);", "")]
    public Task Order_OfALoopThatCallsAHelper_IsJudged(string body, string expected) =>
        ExpectAsync(expected, $"[Command] public void A(CommandContext context) {{ DeterministicRandom random = context.Random; foreach (Bill bill in bills.Values) {{ {body} }} }}");

    [Theory]
    [InlineData("if (ledger.TryFind(name, out Bill bill)) bill.Settle();", "DIKE0052 Error")]
    [InlineData("bills.Values.Each(bill => bill.Settle());", "DIKE0052 Error")]
    [InlineData("bills.Values.ToList().Each(bill => bill.Due = 0);", "DIKE0052 Error")]
    [InlineData("if (ledger.TryCopy(name, out Bill bill)) bill.Settle(); Rules.EachCopy(bills.Values, copy => copy.Settle()); new[] { new Bill() }.Each(made => made.Settle());", "")]
    public Task State_ThatAHelperGivesOut_IsFollowed(string body, string expected) => ExpectAsync(expected, $"[Query] public int A() {{ {body} return 0; }}");

    private static async Task ExpectAsync(string expected, string members)
    {
        string machine = Shop.Source(State + members);
        ImmutableArray<Diagnostic>[] said =
        [
            await AnalyzerRun.DiagnosticsAsync(machine, Verify.WithUsings(Helpers)),
            await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(machine).AddReferences(Project.ToMetadataReference())),
            await BuildAsync(AnalyzerRun.Compile(machine), Project),
            await AnalyzerRun.DiagnosticsAsync(AnalyzerRun.Compile(machine).AddReferences(Package)),
        ];

        Assert.Equal(said.Select(_ => expected), said.Select(form => string.Join(", ", form.Select(one => $"{one.Id} {one.Severity}"))));
    }
}
