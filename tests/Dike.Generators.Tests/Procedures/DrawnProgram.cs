using System.Text.RegularExpressions;
using static System.FormattableString;

namespace Dike.Generators.Tests.Procedures;

/// <summary>
/// The source of two programs with the same procedures: <c>Real</c> runs them on a cluster, and <c>Plain</c> on objects. The method
/// <c>Driver.RunAsync</c> of each returns a line for each procedure, with its outcome and all states after it.
/// </summary>
internal static partial class DrawnProgram
{
    public const int Wares = 6;

    /// <summary>Each handler first reads its sequences in their order, as a copy of its arguments does.</summary>
    private const string Machines = """
        public sealed record Bill(int Cents, IEnumerable<int> Lines, string Note);

        [StateMachine, StateIndex("ByShelf", nameof(_shelf), nameof(_left))]
        public sealed partial class Ware
        {
            private int _shelf, _left;

            [Command] public void Put(int shelf, int left) => (_shelf, _left) = (shelf, left);
            [Command] public int Move(int shelf) => _shelf = shelf;
            [Command] public Reply<int> Take(int count) { if (count > _left) return Reply.Reject("sold-out"); return _left -= count; }
            [Query] public int Shelf() => _shelf;
            [Query] public int Left() => _left;
            [Query] public bool Has(int count) => _left >= count;
            [Query] public int Quote(int count, string note) => (count + note[1] + _left) % 700;
            [Query] public IEnumerable<int> Steps(int count) => Enumerable.Range(_left, count);
        }

        [StateMachine]
        public sealed partial class Receipt
        {
            private string _text = "";

            [Command] public int Record(int cents, IEnumerable<int> lines) => Add($"{cents} {Text.Of(lines)}");
            [Command] public int File(Bill bill, long number) => Add($"{Text.Of(bill)} {number}");
            [Command] public int Pair((string, IEnumerable<int>) pair, decimal rate) => Add($"{pair.Item1} {Text.Of(pair.Item2)} {(int)(4 * rate)}");
            [Command] public int Both(IEnumerable<int> lines, IEnumerable<string> keys) => Add($"{Text.Of(lines)} {Text.Of(keys)}");
            [Command] public int Pad(string padding, IEnumerable<int> lines) => Add($"{padding.Count(one => one == 'p')} {Text.Of(lines)}");
            [Command] public int Grid(IEnumerable<IEnumerable<int>> rows) => Add(Text.Of(rows.ToArray().Select(row => Text.Of(row))));
            [Command] public int Table(Dictionary<string, IEnumerable<int>> table, bool isPaid) =>
                Add($"{Text.Of(table["z"])} {Text.Of(table["a"])} {isPaid}");
            [Command] public string Flush() { string text = _text; _text = ""; return text; }
            [Query] public int Total(string note, IEnumerable<int> lines) => (lines.ToArray().Sum() + note[1] + _text.Length) % 700;

            private int Add(string line) => (_text += line + ";").Length % 700;
        }

        public static class Text
        {
            public static string Of(int number) => $"{number}";
            public static string Of<T>(IEnumerable<T> items) => $"[{string.Join(",", items.ToArray())}]";
            public static string Of(Bill bill) => $"{bill.Cents} {Of(bill.Lines)} {bill.Note}";
            public static string Of((string, IEnumerable<int>, int) all) => $"{all.Item1} {Of(all.Item2)} {all.Item3}";
        }

        [StateMachine]
        public sealed partial class Drawn
        {
            [Procedure] public static string Settle(ProcedureContext call)
            {
                string states = call.Receipt("r0").Flush() + " " + call.Receipt("r1").Flush();
                for (int number = 0; number < WARES; number++)
                {
                    var ware = call.Ware($"w{number}");
                    states += $" {ware.Shelf()}:{ware.Left()}";
                    if (ware.Left() < 6) ware.Put(number % 3, 12 + number % 4);
                }

                return states;
            }

            static IEnumerable<int> Drain(ProcedureContext call, IEnumerable<string> keys)
            {
                foreach (string key in keys) yield return call.Ware(key).Take(1);
            }

            static IEnumerable<int> Quotes(ProcedureContext call, IEnumerable<string> keys)
            {
                foreach (string key in keys) yield return call.Ware(key).Quote(3, key);
            }

        PROCEDURES
        }
        """;

    private const string RealDriver = """
        public static class Driver
        {
            public static async Task<List<string>> RunAsync()
            {
                var options = new Dike.Testing.DikeTestClusterOptions().AddRing<Ware>().AddRing<Receipt>().AddRing<Drawn>();
                await using var cluster = await Dike.Testing.DikeTestCluster.StartAsync(options);
                var drawn = cluster.Client.Drawn("d");
                await drawn.SettleAsync();
                List<string> lines = [];
                foreach (var run in new Func<Task<string>>[] { CALLS })
                {
                    string outcome;
                    try { outcome = await run(); }
                    catch (CommandRejectedException refusal) { outcome = "rejected " + refusal.RejectionCode; }
                    catch (CommandFailedException failure) { outcome = failure.Message; }
                    lines.Add($"{outcome} | {await drawn.SettleAsync()}");
                }

                await cluster.VerifyReplicasAsync();
                return lines;
            }
        }
        """;

    private const string PlainDriver = """
        public sealed class Refusal(string code) : Exception(code);

        public sealed class Matches(IEnumerable<string> keys) : IEnumerable<string>
        {
            public Matches Descending() => new(keys.Reverse());
            public List<string> Take(int count) => [.. keys.Take(count)];
            public IEnumerator<string> GetEnumerator() => keys.ToList().GetEnumerator();
            System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
        }

        public partial class Ware { public Ware Copy() => (Ware)MemberwiseClone(); }

        public sealed class ProcedureContext(Ware[] wares)
        {
            private readonly Receipt[] _receipts = [new(), new()];

            public Ware Ware(string key) => wares[key[1] - '0'];
            public Receipt Receipt(string key) => _receipts[key[1] - '0'];
            public Exception Reject(string code) => new Refusal(code);
            public ProcedureContext WarePartitions() => this;
            public ProcedureContext Copy() => new([.. wares.Select(ware => ware.Copy())]);
            public Matches ByShelf(int shelf) =>
                new(from at in Enumerable.Range(0, WARES) where wares[at].Shelf() == shelf orderby wares[at].Left(), at select $"w{at}");
        }

        public static class Driver
        {
            public static Task<List<string>> RunAsync()
            {
                var call = new ProcedureContext([.. Enumerable.Range(0, WARES).Select(_ => new Ware())]);
                Drawn.Settle(call);
                List<string> lines = [];
                foreach (var run in new Func<string>[] { CALLS })
                {
                    string outcome;
                    ProcedureContext before = call.Copy();
                    try { outcome = run(); }
                    catch (Refusal refusal) { (outcome, call) = ("rejected " + refusal.Message, before); }
                    lines.Add($"{outcome} | {Drawn.Settle(call)}");
                }

                return Task.FromResult(lines);
            }
        }
        """;

    /// <param name="procedures">Their names are <c>P0</c>, <c>P1</c> and so on.</param>
    public static string[] SourcesOf(string[] procedures)
    {
        string real = Machines.Replace("PROCEDURES", string.Join('\n', procedures), StringComparison.Ordinal);
        string plain = Attributes().Replace(real, "")
            .Replace("Reply<int>", "int", StringComparison.Ordinal).Replace("return Reply.Reject", "throw new Refusal", StringComparison.Ordinal);
        return
        [
            FileOf("Real", real + RealDriver, at => Invariant($"async () => Text.Of(await drawn.P{at}Async({ArgumentsOf(at)}))")),
            FileOf("Plain", plain + PlainDriver, at => Invariant($"() => Text.Of(Drawn.P{at}({ArgumentsOf(at)}, call))")),
        ];

        string FileOf(string space, string code, Func<int, string> callOf) => $"#pragma warning disable\nnamespace {space};\n{code}"
            .Replace("CALLS", string.Join(",\n", Enumerable.Range(0, procedures.Length).Select(callOf)), StringComparison.Ordinal)
            .Replace("WARES", Invariant($"{Wares}"), StringComparison.Ordinal);
    }

    private static string ArgumentsOf(int procedure) => Invariant($"{procedure}, [\"w{procedure % Wares}\", \"w1\"]");

    [GeneratedRegex(@"\[(StateMachine|Command|Query|Procedure)[^\]]*\]")]
    private static partial Regex Attributes();
}
