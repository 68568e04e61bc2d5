using Dike.Testing.Workloads;

namespace Dike.Testing.Tests.Checkers;

/// <summary>Each test changes one thing in a valid history: entry 1 committed on two keys, and entry 2 was then rejected.</summary>
public sealed class LedgerAuditTests
{
    private static readonly LedgerStep[] Steps =
        [new(new("a", 1, false), StepKind.Append, HasDelegate: true), new(new("b", 2, false), StepKind.RejectIfOdd, HasDelegate: true)];

    private static readonly LedgerAnswer Abort = new(5, Outcome.Refused) { Error = DikeErrorCode.Aborted };
    private static readonly LedgerAnswer Rejection = new(30, Outcome.Refused) { Error = DikeErrorCode.CommandRejected, Refusal = new(2, 1, 1) };

    private readonly Dictionary<string, long[]> _ledgers = new() { ["a"] = [1], ["b"] = [1] };
    private readonly List<LedgerRead> _reads = [new(3, "b", 1, 2, new(1, 1))];
    private readonly LedgerWrite _rejected = new(2, Steps, 20) { Answers = { Rejection }, Delegates = { new(new(2, 1, 1), true, default) } };

    private LedgerWrite _committed = new(1, Steps, 0)
    {
        Answers = { new(10, Outcome.Applied) { Values = [new(1, 0, 0), new(1, 1, 0)] } },
        Delegates = { new(new(1, 0, 0), false, default), new(new(1, 1, 0), false, default) },
    };

    [Fact]
    public void SwappedValues_Fail() => Refuses("wrong values", () => Array.Reverse(_committed.Answers[0].Values!));

    [Fact]
    public void HalfATransaction_Fails() => Refuses("not atomic", () => _ledgers["b"] = [1, 2]);

    [Fact]
    public void SecondApplication_Fails() => Refuses("2 times", () => _ledgers["a"] = _ledgers["b"] = [1, 1]);

    [Fact]
    public void QueryThatMissesWhatAnEarlierOneSaw_Fails() => Refuses("not serializable", () => _reads.Add(new(4, "a", 3, 4, new(0, 0))));

    [Fact]
    public void QueryOfAnUncommittedEntry_Fails() => Refuses("not committed", () => _reads.Add(new(4, "a", 3, 4, new(1, 2))));

    [Fact]
    public void AbortThatTookEffect_Fails() => Refuses("took effect", () => _committed.Answers[0] = Abort);

    [Fact]
    public void RejectionOnAStaleState_Fails() => Refuses("not serializable", () => _rejected.Answers[0] = Rejection with { Refusal = new(2, 1, 0) });

    [Fact]
    public void ErrorOfAnotherCommand_Fails() => Refuses("none of its", () => _rejected.Answers[0] = Rejection with { Refusal = new(2, 0, 1) });

    [Fact]
    public void RetryWithAnotherRefusal_Fails() => Refuses("repeated", () => _rejected.Answers.Add(Rejection with { Refusal = new(2, 1, 3) }));

    [Fact]
    public void RepeatedDelegate_Fails() => Refuses("twice", () => _rejected.Delegates.Add(_rejected.Delegates[0]));

    [Fact]
    public void DelegateOfAnAbortedPart_Fails() => Refuses("did not commit", () => _rejected.Delegates.Add(new(new(2, 0, 1), false, default)));

    [Fact]
    public void CommitAfterARejectionsDelegate_Fails() => Refuses("and committed", () => _committed.Delegates.Add(new(new(1, 1, 1), true, default)));

    [Fact]
    public void CommitAfterAnAbort_NeedsAnIdempotencyKey()
    {
        Refuses("acknowledged and refused", () => _committed.Answers.Insert(0, Abort));
        _committed = _committed with { IdempotencyKey = "once" };
        Assert.Null(Check(isCalm: false));
    }

    [Fact]
    public void Abort_NeedsAFault()
    {
        Refuses("aborted without", () => _rejected.Answers[0] = Abort, isCalm: true);
        Assert.Null(Check(isCalm: false));
    }

    [Fact]
    public void SkippedDelegate_NeedsAFault()
    {
        Refuses("skipped", _committed.Delegates.Clear, isCalm: true);
        Assert.Null(Check(isCalm: false));
    }

    private void Refuses(string failure, Action change, bool isCalm = false)
    {
        Assert.Null(Check(isCalm));
        change();
        Assert.Contains(failure, Check(isCalm), StringComparison.Ordinal);
    }

    private string? Check(bool isCalm)
    {
        var audit = new LedgerAudit(isCalm) { Writes = { [1] = _committed, [2] = _rejected } };
        audit.Reads.AddRange(_reads);
        return audit.Check(_ledgers);
    }
}
