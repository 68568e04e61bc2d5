using Dike.Analyzers.Tests.Verification;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0155Tests
{
    private const string No = "Reply.Reject(\"no\")";

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData($"if (count >= 3) return {No}; if (pin != 7) {{ [|count++|]; return {No}; }} count = 0; return Reply.Done;")]
    [InlineData($"if (pin != 7) {{ [|name = \"locked\"|]; [|numbers.Add(pin)|]; return {No}; }} return Reply.Done;")]
    [InlineData($"if (pin != 7) {{ [|orders[name].Amount += 1|]; return {No}; }} return Reply.Done;")]
    [InlineData($"if (pin == 7) return Reply.Done; if ([|++count|] >= 3) return Reply.Reject(\"locked\"); return {No};")]
    [InlineData($"if (pin == 7) return Reply.Done; return [|++count|] >= 3 ? Reply.Reject(\"locked\") : {No};")]
    [InlineData($"if (pin != 7) {{ count = 1; return Reply.Done; }} if (count > 2) [|name = \"\"|]; return {No};")]
    [InlineData($"return pin == 7 ? Reply.Done : [|Fail()|]; Reply Fail() {{ count++; return {No}; }}")]
    [InlineData($"if (pin == 7) {{ Note(); return Reply.Done; }} [|Note()|]; return {No};", "void Note() => Grow(); void Grow() => current.Grow();")]
    [InlineData("if (pin == 7) return Reply.Done; [|count++|]; return Wrong(pin);", $"static Reply Wrong(int pin) => pin < 0 ? {No} : {No};")]
    [InlineData("if (pin == 7) return Reply.Done; [|count++|]; return Wrong;", $"static readonly Reply Wrong = {No};")]
    [InlineData($"if (![|Try(pin)|]) return {No}; return Reply.Done;", "bool Try(int pin) { if (pin == 7) return true; count++; return false; }")]
    [InlineData("if ([|Check(pin)|] is { } no) return no; return Reply.Done;", $"Rejection? Check(int pin) {{ if (pin == 7) return null; count++; return {No}; }}")]
    [InlineData(
        "Reply checking = [|Check(pin)|]; if (checking.IsRejected) return checking; return Reply.Done;",
        $"Reply Check(int pin) {{ if (pin == 7) return Reply.Done; count++; return {No}; }}")]
    [InlineData(
        $"return [|Try(pin)|] switch {{ Outcome.Wrong => {No}, _ => Reply.Done }};",
        "enum Outcome { Right, Wrong } Outcome Try(int pin) { if (pin == 7) return Outcome.Right; count++; return Outcome.Wrong; }")]
    [InlineData($"bool isRight = pin == 7; if (!isRight) [|count++|]; return isRight ? Reply.Done : {No};")]
    [InlineData($"Reply answer = Reply.Done; if (pin != 7) {{ [|count++|]; answer = {No}; }} return answer;")]
    [InlineData($"switch (pin) {{ case 7: return Reply.Done; default: [|count++|]; break; }} return {No};")]
    [InlineData($"if (pin == 7) return Reply.Done; foreach (Order o in open) [|o.Amount = 0|]; return {No};")]
    [InlineData($"if ([|tags.Remove(name)|]) return {No}; return Reply.Done;")]
    [InlineData("if (pin != 7) { [|count++|]; throw new InvalidOperationException(); } return Reply.Done;")]
    [InlineData($"try {{ return Reply.With(checked(pin * pin)).IsRejected ? {No} : Reply.Done; }} catch (OverflowException) {{ [|count++|]; return {No}; }}")]
    public Task Write_ThatAlwaysEndsInAFailure_IsAnError(string body, string helpers = "") => Shop.FlagsAsync("DIKE0155", Command(body, helpers));

    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData($"if (++count >= 3) return {No}; return Reply.Done;")]
    [InlineData($"count -= pin; return count < 0 ? {No} : Reply.Done;")]
    [InlineData($"if (!tags.Add(name)) return {No}; return Reply.Done;")]
    [InlineData($"if (pin == 7) {{ count++; return Reply.Done; }} return {No};")]
    [InlineData($"int tries = count; tries++; cache = tries; return {No};", "[Transient] int cache;")]
    [InlineData($"foreach (Order o in open) {{ if (o.Amount < 0) return {No}; o.Grow(); }} return Reply.Done;")]
    [InlineData($"foreach (Order o in open) {{ o.Grow(); if (o.Amount > pin) continue; return {No}; }} return Reply.Done;")]
    [InlineData($"bool found = false; foreach (Order o in open) if (o.Amount == 0) {{ o.Grow(); found = true; }} return found ? Reply.Done : {No};")]
    [InlineData($"while (true) {{ count++; if (count > pin) break; return {No}; }} return Reply.Done;")]
    [InlineData($"if (!Try(pin)) return {No}; return Reply.Done;", "bool Try(int pin) { if (pin != 7) return false; count++; return true; }")]
    [InlineData("_ = Fail(); return Reply.Done;", $"Reply Fail() {{ count++; return {No}; }}")]
    [InlineData("try { Fail(); } catch (InvalidOperationException) { } return Reply.Done;", "void Fail() { count++; throw new InvalidOperationException(); }")]
    [InlineData($"try {{ if (pin == 7) return Reply.Done; }} finally {{ count++; }} return {No};")]
    public async Task Write_ThatMayBeKept_IsNoError(string body, string helpers = "") =>
        Assert.DoesNotContain(await AnalyzerRun.DiagnosticsAsync(Shop.Source(Command(body, helpers))), said => said.Id == "DIKE0155");

    [Fact]
    public async Task Message_AdvisesAResult()
    {
        Diagnostic said = Assert.Single(await AnalyzerRun.DiagnosticsAsync(Shop.Source(Command($"count++; return {No};", ""))));

        Assert.Contains("A → count; to keep it, return a result", said.GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public Task Command_OfAProcedureThatThenAlwaysRejects_IsAnError() => Procedures.AssertAsync("""
        [Procedure] static void A(bool bad, ProcedureContext c) { if (bad) { c.M("k").Add(); c.Reject("no"); } } // DIKE0155 return a result
        [Procedure] static int B(bool bad, ProcedureContext c) { if (!bad) return 1; c.M("k").Add(); throw c.Reject("no"); } // DIKE0155
        [Procedure] static Reply C(ProcedureContext c) { c.M("k").Add(); return Reply.Reject("no"); } // DIKE0155
        [Procedure] static void D(bool bad, ProcedureContext c) { if (!bad) { Note(c); return; } Note(c); Fail(c); } // DIKE0155
        [Procedure] static void E(ProcedureContext c) { if (c.M("k").Add() > 3) c.Reject("no"); }
        [Procedure] static void F(ProcedureContext c) { c.Reject("no", "at " + c.M("k").Count()); }
        static void Note(ProcedureContext c) => c.M("k").Add();
        static void Fail(ProcedureContext c) => c.Reject("no");
        """);

    private static string Command(string body, string helpers) => $"[Command] public Reply A(int pin) {{ {body} }} {helpers}";
}
