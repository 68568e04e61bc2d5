using CsCheck;
using Dike.Testing.Checkers;

namespace Dike.Testing.Tests.Checkers;

public sealed class LedgerCheckerTests
{
    private static readonly Dictionary<string, BadLedger> Bad = ((IEnumerable<BadLedger>)
        [.. BadLedgers.Entries, .. BadLedgers.Ledgers, .. BadLedgers.Answers, .. BadLedgers.RealTime]).ToDictionary(bad => bad.Name);

    public static TheoryData<string> BadNames => [.. Bad.Keys];

    [Fact]
    public void Check_GoodRuns_Accepts()
    {
        Assert.Null(BadLedgers.Good.Judge());
        Assert.Null(BadLedgers.InTurn.Judge());
    }

    [Fact]
    public void Check_CommandWithAnUnknownEndTookEffectLast_Accepts() => Assert.Null(BadLedgers.Good.Ledger("a", ledger => [.. ledger, 5]).Judge());

    [Theory]
    [MemberData(nameof(BadNames))]
    public void Check_BadRun_SaysWhatIsWrong(string name)
    {
        string? failure = Bad[name].Run.Judge();
        Assert.NotNull(failure);
        Assert.All(Bad[name].Reasons, reason => Assert.Contains(reason, failure, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a query misses what was answered before it", "1 Add a 1 = 1 @10-20; 2 Read a = 0 @21-30", "a: 1", "#2 ", "the key held 1 in slots [1..end]")]
    [InlineData("a query misses what another one saw before it", "1 Add a 1 unknown @10-20; 2 Read a = 1 @11-15; 3 Read a = 0 @16-30", "a: 1", "#3 ", "the key held 1 in slots")]
    [InlineData("a query sees what was not sent yet", "1 Read a = 1 @10-20; 2 Add a 1 = 1 @21-30", "a: 2", "#1 ", "the key held 0 in slots [0..0]")]
    [InlineData("one with an unknown end took effect before its call", "1 Add a 1 = 2 @10-20; 2 Add a 1 unknown @21-30", "a: 2 1", "#2 ", "slot 2 was known before its call from #1 ")]
    [InlineData("two answers with one place", "1 Add a 1 = 1 @10-20; 2 Add a 1 = 1 @10-20", "a: 1 2", "#2 ", "slot 2 gives 2")]
    [InlineData("a command that cannot be refused was", "1 Add a 1 rejected @10-20", "a: ", "#1 ", "it is in no log")]
    public void Check_BadAnswer_SaysWhatIsWrong(string what, string calls, string ledgers, string who, string reason)
    {
        string? failure = LedgerRun.Parse(calls, ledgers).Judge();
        Assert.True(failure is not null, what);
        Assert.Contains(who, failure, StringComparison.Ordinal);
        Assert.Contains(reason, failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Check_GeneratedRuns_Accepts() => Gen.Int.Seeded().Sample(seed => Assert.Null(LedgerExecution.Run(seed, 200).Judge()), iter: 500);

    [Fact]
    public void Check_GeneratedRunWithoutItsLastAcknowledgedCommand_Rejects() => RejectsAny(
        run => run[run.Ledgers["a"].Last(number => HistoryForm.IsAcknowledged(run[number]))],
        (run, victim) => run.Ledger("a", ledger => ledger[..ledger.IndexOf(victim.Number)]),
        "it was acknowledged, but it is in no log");

    [Fact]
    public void Check_GeneratedRunWithACommandTwice_Rejects() => RejectsAny(
        run => run[run.Ledgers["a"][run.Ledgers["a"].Count / 2]], (run, victim) => run.Ledger("a", ledger => [.. ledger, victim.Number]), "took effect twice");

    [Fact]
    public void Check_GeneratedRunWithAQueryThatSeesNothing_Rejects() => RejectsAny(
        run => run.Calls.Last(call => call is { Kind: OperationKind.LinearizableQuery, End: OperationEnd.Done, Value: > 20 }),
        (run, victim) => run.Call(victim.Number, call => call with { Value = 0 }),
        "the key held ");

    private static void RejectsAny(
        Func<LedgerRun, Operation> choose, Func<LedgerRun, Operation, LedgerRun> change, string reason) => Gen.Int.Seeded().Sample(
        seed =>
        {
            LedgerRun run = LedgerExecution.Run(seed, 200);
            Operation victim = choose(run);
            string? failure = change(run, victim).Judge();
            Assert.NotNull(failure);
            Assert.Contains($"#{victim.Number} ", failure, StringComparison.Ordinal);
            Assert.Contains(reason, failure, StringComparison.Ordinal);
        },
        iter: 200);
}
