using Dike.Analyzers.Tests.Verification;
using Dike.CodeFixes;
using Microsoft.CodeAnalysis;

namespace Dike.Analyzers.Tests.Rules;

public sealed class DIKE0058Tests
{
    [SampledTheory(AllFrom = Tiers.Standard)]
    [InlineData("[Command] public Reply A(int n) { Reply done = Reply.Done.Then(reply => Console.WriteLine([|n|])); n++; return done; }", DiagnosticSeverity.Warning)]
    [InlineData("[Command] public Reply A() { Reply all = Reply.Done; int sum = 0; foreach (int n in numbers) { sum += n; all = all.Then(reply => Console.WriteLine([|sum|])); } return all; }")]
    public Task Fault_IsFlagged(string members, DiagnosticSeverity? severity = null) => Shop.FlagsAsync("DIKE0058", members, severity);

    [SampledTheory]
    [InlineData("[Command] public Reply A() { int sum = 0; foreach (int n in numbers) sum += n; return Reply.Done.Then(reply => Console.WriteLine(sum)); }")]
    [InlineData("[Command] public Reply A() { for (int i = 0; i < count; i++) { if (slots[i] == 0) return Reply.Done.Then(reply => Console.WriteLine(i)); } return Reply.Done; }")]
    [InlineData("[Command] public Reply A(int n) { Reply done = Reply.Done; if (n > 0) done = done.Then(reply => Console.WriteLine(n)); else n++; return done; }")]
    [InlineData("[Command] public Reply A() { Reply all = Reply.Done; foreach (int n in numbers) { int own = n; own++; all = all.Then(reply => Console.WriteLine(own)); } return all; }")]
    [InlineData("[Command] public Reply A() { Reply all = Reply.Done; for (int i = 0; i < 9; i++) { if (i == count) { all = all.Then(reply => Console.WriteLine(i)); break; } } return all; }")]
    [InlineData("[Command] public Reply A(int tries) => Reply.Done.Then(reply => { while (tries-- > 0) Console.WriteLine(); });")]
    public Task NearMiss_IsQuiet(string members) => Shop.IsQuietAsync(members);

    [SlowTheory]
    [InlineData(
        "[Command] public Reply<int> A(int n) { Reply<int> r; r = Reply.From(reply => n * n); n++; return r; }",
        "[Command] public Reply<int> A(int n) { Reply<int> r; var nNow = n; r = Reply.From(reply => nNow * nNow); n++; return r; }")]
    public Task Fix_MendsAllOrIsNotOffered(string members, string? expected) => Shop.FixesAsync<CaptureFixProvider>(members, expected);
}
