using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

/// <summary>First come, first served, where a helper or a lambda holds the check: its <c>return</c> leaves out one item, unless the loop gives up on it.</summary>
public sealed class DIKE0005HelperTests
{
    private const string State = """
        private readonly Dictionary<string, Bill> bills = [];
        private readonly HashSet<string> names = [];
        private readonly HashSet<string> chosen = [];
        private readonly List<string> log = [];
        private string last = "";
        private int pot;
        private int lacking;
        private bool dirty;
        public sealed class Bill { public int Due { get; set; } public bool Paid { get; set; } }
        private bool TryPay(int due) { if (pot < due) return false; pot -= due; return true; }
        private bool TryPay(int due, out string? why) { why = null; if (pot < due) return false; pot -= due; return true; }
        private bool TryPay(Bill bill) => TryPay(bill.Due);
        private string? Charge(Bill bill) { if (pot < bill.Due) return "empty"; pot -= bill.Due; return null; }
        private void Pay(Bill bill) { if (pot < bill.Due) return; pot -= bill.Due; bill.Paid = true; }
        private bool TakeOne() { if (pot == 0) return false; pot--; return true; }

        """;

    [SampledTheory]
    [InlineData("foreach (Bill bill in bills.Values) if (TryPay(bill.Due)) bill.Paid = true;")]
    [InlineData("foreach (Bill bill in bills.Values) { if (!TryPay(bill)) continue; bill.Paid = true; }")]
    [InlineData("foreach (Bill bill in bills.Values) bill.Paid = TryPay(bill.Due);")]
    [InlineData("foreach (Bill bill in bills.Values) { string? why = Charge(bill); bill.Paid = why is null; }")]
    [InlineData("foreach (Bill bill in bills.Values) Pay(bill);")]
    [InlineData("foreach (Bill bill in bills.Values) TryPay(bill.Due);")]
    [InlineData("foreach (Bill bill in bills.Values) Seat(bill); void Seat(Bill one) { if (pot == 0) return; pot--; one.Paid = true; }")]
    [InlineData("foreach (string name in names) Choose(name); void Choose(string one) { if (chosen.Count >= 3) return; chosen.Add(one); }")]
    [InlineData("bills.Values.ToList().ForEach(bill => { if (pot < bill.Due) return; pot -= bill.Due; });")]
    [InlineData("bills.Values.ToList().ForEach(Pay);")]
    [InlineData("names.ToList().ForEach(Note); void Note(string name) => log.Add(name);")]
    [InlineData("foreach (string name in names) if (TryPay(bills[name])) bills.Remove(name);")]
    [InlineData("foreach (Bill bill in bills.Values) switch (bill.Due) { case > 0: Pay(bill); break; }")]
    [InlineData("if (pot < bills.Values.Where(bill => bill.Paid).Sum(bill => bill.Due)) return default; foreach (Bill bill in bills.Values) Pay(bill);")]
    [InlineData("foreach (string name in names) { int due = name.Sum(letter => letter); if (pot < due) continue; TryPay(due); }")]
    [InlineData("foreach (string name in names) { Bill? bill = Of(name); ArgumentNullException.ThrowIfNull(bill); bill.Paid = TryPay(bill); } Bill? Of(string name) => bills.GetValueOrDefault(name);")]
    [InlineData("foreach (string name in names) if (log.Count < 3) Note(name); log.Sort(StringComparer.Ordinal); void Note(string name) => log.Add(name);")]
    [InlineData("foreach (Bill bill in bills.Values) if (!TryPay(bill.Due)) return Reply.Reject(\"empty\", \"\");")]
    [InlineData("foreach (Bill bill in bills.Values) { if (TryPay(bill)) bill.Paid = true; else throw new InvalidOperationException(); }")]
    [InlineData("foreach (Bill bill in bills.Values) { string? why = Charge(bill); if (why is not null) return Reply.Reject(\"empty\", \"\"); }")]
    [InlineData("foreach (Bill bill in bills.Values) { TryPay(bill.Due, out string? why); if (why is not null) return Reply.Reject(\"empty\", \"\"); }")]
    [InlineData("foreach (Bill bill in bills.Values) switch (Charge(bill)) { case \"empty\": return Reply.Reject(\"empty\", \"\"); }")]
    [InlineData("bool all = true; foreach (Bill bill in bills.Values) all &= TryPay(bill); if (!all) throw new InvalidOperationException();")]
    [InlineData("bool all = true; foreach (Bill bill in bills.Values) if (!TryPay(bill)) all = false; if (!all) throw new InvalidOperationException();")]
    [InlineData("if (!bills.Values.All(bill => TryPay(bill.Due))) throw new InvalidOperationException();")]
    [InlineData("if (!bills.Values.All(TryPay)) throw new InvalidOperationException();")]
    [InlineData("foreach (Bill bill in bills.Values) TakeOne();")]
    [InlineData("foreach (Bill bill in bills.Values) Add(bill); int Add(Bill one) { if (one.Paid) return pot; pot += one.Due; return 0; }")]
    [InlineData("foreach (string name in names) Drop(name); void Drop(string one) { if (chosen.Count == 0) return; chosen.Remove(one); }")]
    [InlineData("foreach (Bill bill in bills.Values) { if (TryPay(bill)) { bill.Paid = true; continue; } return Reply.Reject(\"empty\", \"\"); }")]
    [InlineData("foreach (Bill bill in bills.Values) Must(bill); void Must(Bill one) { one.Paid = true; if (TryPay(one)) return; throw new InvalidOperationException(); }")]
    [InlineData("foreach (string name in names) Choose(name); void Choose(string one) { chosen.Add(one); if (chosen.Count <= 100) return; throw new InvalidOperationException(); }")]
    [InlineData("foreach (Bill bill in bills.Values) { Require(TryPay(bill)); bill.Paid = true; } void Require(bool ok) { if (!ok) throw new InvalidOperationException(); }")]
    [InlineData("int failed = 0; foreach (Bill bill in bills.Values) { bill.Paid = true; if (!TryPay(bill)) failed++; } if (failed > 0) return Reply.Reject(\"empty\", \"\");")]
    [InlineData("HashSet<int> bad = []; foreach (Bill bill in bills.Values) { bill.Paid = true; if (!TryPay(bill)) bad.Add(bill.Due); } if (bad.Count > 0) return Reply.Reject(\"empty\", \"\");")]
    [InlineData("foreach (Bill bill in bills.Values) if (!TryPay(bill)) lacking++; if (lacking > 0) return Reply.Reject(\"empty\", \"\");")]
    [InlineData("foreach (Bill bill in bills.Values) bill.Paid = TryPay(bill) switch { true => true, false => throw new InvalidOperationException() };")]
    [InlineData("if (bills.Values.Where(bill => !TryPay(bill)).Any()) return Reply.Reject(\"empty\", \"\");")]
    [InlineData("if (bills.Values.Select(TryPay).Any(paid => !paid)) return Reply.Reject(\"empty\", \"\");")]
    [InlineData("foreach (Bill bill in bills.Values) Touch(bill); void Touch(Bill one) { one.Paid = true; if (dirty) return; dirty = true; }")]
    [InlineData("foreach (Bill bill in bills.Values) Release(bill); void Release(Bill one) { one.Paid = true; if (pot <= 0) return; pot--; }")]
    [InlineData("foreach (Bill bill in bills.Values) Count(bill); void Count(Bill one) { if (one.Paid || pot >= 100) return; pot++; }")]
    [InlineData("foreach (Bill bill in bills.Values) Clear(bill); void Clear(Bill one) { if (pot == 0) return; pot -= one.Due; one.Due = 0; }")]
    [InlineData("foreach (Bill bill in bills.Values) Rank(bill); void Rank(Bill one) { if (one.Due <= pot) return; pot = one.Due; }")]
    [InlineData("foreach (string name in names) Drop(name); void Drop(string one) { if (chosen.Count is 0) return; chosen.Remove(one); }")]
    [InlineData("lacking = names.Count(_ => TakeOne());")]
    [InlineData("foreach (string name in names) if (\"a/b/c\".StartsWith(name, StringComparison.Ordinal) && name.Length > last.Length) last = name;")]
    [InlineData("foreach (Bill bill in bills.Values) { if (!TryPay(bill)) Fail(); bill.Paid = true; } void Fail() => throw new InvalidOperationException();")]
    [InlineData("foreach (Bill bill in bills.Values) { bool ok = TryPay(bill); Require(ok); bill.Paid = true; } void Require(bool met) { if (!met) throw new InvalidOperationException(); }")]
    [InlineData("bool all = true; foreach (Bill bill in bills.Values) all &= log.All(_ => TryPay(bill)); if (!all) return Reply.Reject(\"short\");")]
    [InlineData("foreach (Bill bill in bills.Values) Must(bill); void Must(Bill one) { if (pot >= one.Due) return; pot += one.Due; if (pot > 99) throw new InvalidOperationException(); }")]
    public async Task Order_ComesThrough_IsFlagged(string body) => Assert.Equal(["DIKE0005"], (await IdsOfAsync(body)).Distinct());

    [SampledTheory]
    [InlineData("foreach (string name in names.Order(StringComparer.Ordinal)) Pay(bills[name]);")]
    [InlineData("bills.Values.ToList().ForEach(Settle); void Settle(Bill one) { pot += one.Due; one.Paid = true; }")]
    public async Task Order_DoesNotMatter_IsQuiet(string body) => Assert.Empty(await IdsOfAsync(body));

    [Fact]
    public async Task Filter_IsAMethod_DoesNotHideTheListBehindIt() => Assert.Contains(
        await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"{State}[Command] public void A() => log.AddRange(names.Where(Keep)); private bool Keep(string one) {{ last = one; return true; }}")),
        said => said is { Id: "DIKE0005", Severity: DiagnosticSeverity.Error });

    /// <summary>Without the hint that a rejection behind a change is costly.</summary>
    private static async Task<IEnumerable<string>> IdsOfAsync(string body) =>
        (await AnalyzerRun.DiagnosticsAsync(Verify.InMachine($"{State}[Command] public Reply A() {{ {body} return default; }}"))).Select(said => said.Id).Where(id => id != "DIKE0059");
}
