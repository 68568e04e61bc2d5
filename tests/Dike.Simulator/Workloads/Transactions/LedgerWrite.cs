namespace Dike.Testing.Workloads;

internal sealed record LedgerStep(LedgerKey Key, StepKind Kind, bool HasDelegate);

/// <summary>How one sending of a write ended, at a time in virtual microseconds.</summary>
internal sealed record LedgerAnswer(long At, Outcome Outcome)
{
    public Receipt[]? Values { get; init; }

    /// <summary>From the handler that rejected or threw.</summary>
    public Receipt? Refusal { get; init; }

    public DikeErrorCode? Error { get; init; }
}

internal sealed record DelegateRun(Receipt Receipt, bool IsOfRejection, CommandId CommandId);

/// <summary>A transaction or a plain command, and all that was heard of it.</summary>
internal sealed record LedgerWrite(int Entry, LedgerStep[] Steps, long CalledAt)
{
    public bool IsPlain { get; init; }

    public bool WantsValues { get; init; }

    public string? IdempotencyKey { get; init; }

    public List<LedgerAnswer> Answers { get; } = [];

    public List<DelegateRun> Delegates { get; } = [];

    public IEnumerable<LedgerKey> Keys => Steps.Select(step => step.Key).Distinct();

    public LedgerAnswer? Acknowledgement => Answers.Find(answer => answer.Outcome == Outcome.Applied);

    /// <summary>Whether an answer says that it will never take effect. An abort frees an idempotency key for another run.</summary>
    public bool IsDenied => Answers.Exists(answer =>
        answer.Outcome is Outcome.Refused or Outcome.NotApplied && (IdempotencyKey is null || answer.Error != DikeErrorCode.Aborted));

    /// <returns>The values, if it asks for them.</returns>
    public async Task<Receipt[]?> SendAsync(IDikeClient client, DikeCallOptions options)
    {
        if (IsPlain)
        {
            (LedgerKey key, StepKind kind, bool hasDelegate) = Steps[0];
            Task<Receipt> command = key.IsLarge
                ? client.LargeLedger(key.Name, options).WriteAsync(Entry, 0, kind, hasDelegate)
                : client.Ledger(key.Name, options).WriteAsync(Entry, 0, kind, hasDelegate);
            return [await command.ConfigureAwait(true)];
        }

        if (WantsValues)
        {
            return [.. (await client.TransactAsync(ListWithValues, options).ConfigureAwait(true)).Select(result => result.Value)];
        }

        await client.TransactAsync(ListWithoutValues, options).ConfigureAwait(true);
        return null;
    }

    public override string ToString() =>
        $"Entry {Entry} ({string.Join(", ", Steps.Select(step => $"{step.Kind} {step.Key.Name}{(step.HasDelegate ? " with Then" : "")}"))}"
        + $"{(IsPlain ? "; plain" : "")}{(IdempotencyKey is null ? "" : "; idempotency key")})";

    private List<TransactionResult<Receipt>> ListWithValues(DikeResultTransaction transaction) =>
    [
        .. Steps.Select((step, index) => step.Key.IsLarge
            ? transaction.LargeLedger(step.Key.Name).Write(Entry, index, step.Kind, step.HasDelegate)
            : transaction.Ledger(step.Key.Name).Write(Entry, index, step.Kind, step.HasDelegate)),
    ];

    private void ListWithoutValues(IDikeTransaction transaction)
    {
        foreach ((int index, (LedgerKey key, StepKind kind, bool hasDelegate)) in Steps.Index())
        {
            if (key.IsLarge)
            {
                transaction.LargeLedger(key.Name).Write(Entry, index, kind, hasDelegate);
            }
            else
            {
                transaction.Ledger(key.Name).Write(Entry, index, kind, hasDelegate);
            }
        }
    }
}
