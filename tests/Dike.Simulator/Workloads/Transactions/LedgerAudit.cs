using Dike.Testing.Checkers;

namespace Dike.Testing.Workloads;

internal sealed record LedgerRead(int Number, string Key, long CalledAt, long ReturnedAt, LedgerEnd End);

/// <summary>Compares answers, queries and delegates with the final ledgers.</summary>
/// <param name="isCalm">Whether the run has no faults, so that nothing may abort and no delegate may be skipped.</param>
internal sealed class LedgerAudit(bool isCalm) : IServiceProvider
{
    public SortedDictionary<int, LedgerWrite> Writes { get; } = [];

    public List<LedgerRead> Reads { get; } = [];

    public static void Report(ReplyContext context, Receipt receipt, bool isOfRejection)
    {
        var audit = (LedgerAudit)context.Services.GetService(typeof(LedgerAudit))!;
        audit.Writes[receipt.Entry].Delegates.Add(new DelegateRun(receipt, isOfRejection, context.CommandId));
    }

    public object? GetService(Type serviceType) => serviceType == typeof(LedgerAudit) ? this : null;

    /// <summary>What is wrong, or null.</summary>
    public string? Check(IReadOnlyDictionary<string, long[]> ledgers)
    {
        foreach (LedgerWrite write in Writes.Values)
        {
            Receipt[] stored =
                [.. write.Steps.Select((step, index) => new Receipt(write.Entry, index, Array.IndexOf(ledgers[step.Key.Name], (long)write.Entry)))];
            if ((CheckErrors(write) ?? CheckValues(write, stored) ?? CheckDelegates(write, stored)) is { } failure)
            {
                return $"{write} {failure}. Its places are {string.Join(", ", stored.Select(receipt => receipt.Place))}.";
            }
        }

        if (Reads.Find(read => ledgers[read.Key].ElementAtOrDefault(read.End.Length - 1) != read.End.LastEntry) is { } dirty)
        {
            return $"Read {dirty.Number} of key '{dirty.Key}' saw {dirty.End}, which is not committed.";
        }

        IEnumerable<LedgerCall> reads = Reads.Select(read =>
            new LedgerCall(read.Number, [read.Key], read.CalledAt, read.ReturnedAt, OperationEnd.Done) { Length = read.End.Length });
        return TransactionChecker.Check([.. Writes.Values.SelectMany(CallsOf).Concat(reads).OrderBy(call => call.ReturnedAt)], ledgers);
    }

    private static IEnumerable<LedgerCall> CallsOf(LedgerWrite write)
    {
        OperationEnd end = write.Acknowledgement is not null ? OperationEnd.Done : write.IsDenied ? OperationEnd.NotApplied : OperationEnd.Unknown;
        yield return new(write.Entry, [.. write.Keys.Select(key => key.Name)], write.CalledAt, write.Acknowledgement?.At ?? long.MaxValue, end);

        // A handler that refuses has read its key.
        if (write.Answers.Find(answer => answer.Refusal is not null) is { Refusal: { } refusal, At: var at })
        {
            yield return new(write.Entry, [write.Steps[refusal.Step].Key.Name], write.CalledAt, at, OperationEnd.Done) { Length = refusal.Place };
        }
    }

    private static string? CheckValues(LedgerWrite write, Receipt[] stored) =>
        write.Answers.Find(answer => answer.Values?.SequenceEqual(stored) == false) is { Values: { } values }
            ? $"returned wrong values: {string.Join(", ", values.AsEnumerable())}"
            : null;

    private static DikeErrorCode? ErrorOf(LedgerStep? step) => step?.Kind switch
    {
        StepKind.Reject or StepKind.RejectIfOdd => DikeErrorCode.CommandRejected,
        StepKind.Throw => DikeErrorCode.CommandFailed,
        _ => null,
    };

    private string? CheckErrors(LedgerWrite write)
    {
        List<LedgerAnswer> refused = write.Answers.FindAll(answer => answer.Refusal is not null);
        return write switch
        {
            { Acknowledgement: not null, IsDenied: true } => "was both acknowledged and refused",
            _ when refused.Exists(one => one.Refusal!.Entry != write.Entry || one.Error != ErrorOf(write.Steps.ElementAtOrDefault(one.Refusal.Step)))
                => "got an error that none of its commands causes",
            _ when refused.Exists(one => one.Refusal != refused[0].Refusal) => "got another refusal when it was repeated",
            _ when isCalm && write.Answers.Exists(answer => answer.Error == DikeErrorCode.Aborted) => "was aborted without a fault",
            _ => null,
        };
    }

    private string? CheckDelegates(LedgerWrite write, Receipt[] stored)
    {
        // A fault can turn a rejection into an abort, after which the client runs the transaction again.
        bool mayRunAgain = (write.IdempotencyKey is not null || !write.IsPlain) && !isCalm;
        bool isCommitted = stored[0].Place >= 0;
        List<DelegateRun> runs = write.Delegates;
        IEnumerable<Receipt> due = isCommitted
            ? stored
            : write.Answers.Where(answer => answer.Error == DikeErrorCode.CommandRejected).Select(answer => answer.Refusal!);
        IEnumerable<CommandId> committedIds = runs.Where(run => !run.IsOfRejection).Select(run => run.CommandId);
        return runs switch
        {
            _ when runs.CountBy(run => (run.Receipt.Step, run.IsOfRejection, run.IsOfRejection && mayRunAgain ? run.CommandId : default))
                .Any(times => times.Value > 1) => "ran a delegate twice",
            _ when runs.Exists(run => !run.IsOfRejection && !stored.Contains(run.Receipt)) => "ran the delegate of a part that did not commit",
            _ when isCommitted && runs.Exists(run => run.IsOfRejection && (!mayRunAgain || committedIds.Contains(run.CommandId)))
                => "ran the delegate of a rejection, and committed",
            _ when isCalm && due.Any(one => write.Steps[one.Step].HasDelegate && !runs.Exists(run => run.Receipt == one))
                => "skipped a delegate without a fault",
            _ => null,
        };
    }
}
