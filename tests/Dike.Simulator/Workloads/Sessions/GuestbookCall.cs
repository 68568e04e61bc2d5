namespace Dike.Testing.Workloads;

/// <summary>One entry for guestbooks, and what its caller knows of it.</summary>
internal sealed record GuestbookCall(int Entry, CallKind Kind, string[] Keys, int DelayMs, string? IdempotencyKey)
{
    /// <summary>From its receipt, or from the error that left its outcome unknown. None with an idempotency key.</summary>
    public CommandId Id { get; set; }

    public Outcome Outcome { get; set; } = Outcome.Unknown;

    /// <summary>Whether its first call ended without an outcome, so that its result must stay.</summary>
    public bool WasAbandoned { get; set; }

    /// <returns>The id under which it ran, or none for a transaction or a query.</returns>
    public async Task<CommandId> SendAsync(IDikeClient client, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var options = new DikeCallOptions { IdempotencyKey = IdempotencyKey, CommandId = Id == CommandId.None ? null : Id, Timeout = timeout };
        IGuestbook book = client.Guestbook(Keys[0], options);
        switch (Kind)
        {
            case CallKind.Transaction:
                await client.TransactAsync(SignAll, options, cancellationToken).ConfigureAwait(true);
                return CommandId.None;
            case CallKind.Count:
                await book.EntriesAsync(cancellationToken).ConfigureAwait(true);
                return CommandId.None;
            case CallKind.AppendLater:
                return IdOf(await book.SignLaterAsync(Entry, DelayMs, cancellationToken).ConfigureAwait(true));
            case CallKind.AppendAndCompute:
                return IdOf(await book.SignAndComputeAsync(Entry, cancellationToken).ConfigureAwait(true));
            default:
                return IdOf(await book.SignAsync(Entry, cancellationToken).ConfigureAwait(true));
        }
    }

    private static CommandId IdOf(string receipt) => CommandId.Parse(receipt.TrimEnd());

    private void SignAll(IDikeTransaction transaction)
    {
        foreach (string key in Keys)
        {
            transaction.Guestbook(key).Sign(Entry);
        }
    }
}
